//! Kills and starts nodes at the request of the end-to-end tests, which run as the user and not as root.
//! A request is one line, `kill NODE` or `start NODE`. The answer is `ok` or an error message.

use std::fs::Permissions;
use std::io::{BufRead, BufReader, Write};
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::Path;

use anyhow::{Context, Result, bail};

use shop_dev::place::Place;
use shop_dev::user;
use shop_dev::verbs::node::{self, Fault};

const STOP: &str = "stop";

/// Answers requests while `work` runs, on a socket that only the user can reach.
pub fn serve_during<T>(place: &Place, work: impl FnOnce(&Path) -> Result<T>) -> Result<T> {
    let folder = tempfile::Builder::new()
        .permissions(Permissions::from_mode(0o700))
        .tempdir()?;
    let socket = folder.path().join("nodes");
    let listener = UnixListener::bind(&socket).with_context(|| format!("cannot listen on {}", socket.display()))?;
    user::chown(&socket)?;
    user::chown(folder.path())?;
    let place = place.clone();
    std::thread::spawn(move || serve(&place, &listener));
    let result = work(&socket);
    writeln!(UnixStream::connect(&socket)?, "{STOP}")?;
    result
}

fn serve(place: &Place, listener: &UnixListener) {
    for mut stream in listener.incoming().flatten() {
        let mut request = String::new();
        let _ = BufReader::new(&stream).read_line(&mut request);
        if request.trim() == STOP {
            return;
        }
        let done = parse(request.trim()).and_then(|fault| node::carry_out(place, &fault));
        let answer = done.map_or_else(|error| format!("{error:#}"), |_| "ok".to_owned());
        let _ = stream.write_all(answer.as_bytes());
    }
}

fn parse(request: &str) -> Result<Fault> {
    match request.split_once(' ') {
        Some(("kill", node)) => Ok(Fault::Kill { node: node.into() }),
        Some(("start", node)) => Ok(Fault::Start { node: node.into() }),
        _ => bail!("unknown request {request:?}"),
    }
}
