//! A node that is lost closes no connection, and for up to a minute Services lead new ones to its pods, those of DNS too.
//! So a silent peer is given up, an attempt to connect is soon followed by another, and names are remembered.
//! See docs/failover.md.

mod losses;
mod names;

pub use losses::Losses;
pub use names::Names;

use filedescriptor::FileDescriptor;
use socket2::{SockRef, TcpKeepalive};
use std::os::fd::RawFd;
use std::time::Duration;

/// For so long the peer's kernel may leave data unacknowledged: three retransmissions. A slow process is not affected.
const PEER_LOST: Duration = Duration::from_millis(2500);
/// Of keepalives, the least that Linux can do.
const KEEPALIVE: Duration = Duration::from_secs(1);
/// Then another attempt to connect begins: RFC 8305, "Connection Attempt Delay".
pub const ATTEMPT_DELAY: Duration = Duration::from_millis(250);
const ATTEMPTS: u32 = 12;

/// For calls of these URLs. Must be called inside a runtime.
pub fn http_client(client: reqwest::ClientBuilder, urls: &[&str]) -> reqwest::ClientBuilder {
    client
        .dns_resolver(names_of(urls))
        // Shared among the addresses of a name.
        .connect_timeout(ATTEMPT_DELAY * ATTEMPTS)
        .tcp_keepalive(KEEPALIVE)
        .tcp_keepalive_interval(KEEPALIVE)
        .tcp_user_timeout(PEER_LOST)
}

fn names_of(urls: &[&str]) -> Names {
    let names = Names::default();
    for url in urls.iter().filter_map(|url| reqwest::Url::parse(url).ok()) {
        url.domain().inspect(|name| names.learn(name));
    }
    names
}

/// Has the kernel end this process's connections to a port when their peer is lost. For a library that gives no access to
/// its sockets, as sqlx does. Returns how many there are.
pub fn detect_lost_peers(port: u16) -> usize {
    let set = |entry: std::fs::DirEntry| {
        let number: RawFd = entry.file_name().to_str()?.parse().ok()?;
        // The number may be another file's by now. A copy stays what it is.
        let copy = FileDescriptor::dup(&number).ok()?;
        let socket = SockRef::from(&copy);
        socket
            .peer_addr()
            .ok()?
            .as_socket()
            .filter(|peer| peer.port() == port)?;
        let keepalive = TcpKeepalive::new().with_time(KEEPALIVE).with_interval(KEEPALIVE);
        socket.set_tcp_keepalive(&keepalive).ok()?;
        socket.set_tcp_user_timeout(Some(PEER_LOST)).ok()
    };
    let open = std::fs::read_dir("/proc/self/fd").into_iter().flatten().flatten();
    open.filter_map(set).count()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::{TcpListener, TcpStream};

    #[tokio::test]
    async fn names_are_known_before_their_first_call() {
        let names = names_of(&["https://localhost:8080"]);
        let known = async {
            while names.remembered("localhost").is_none() {
                tokio::task::yield_now().await;
            }
        };
        tokio::time::timeout(Duration::from_secs(30), known).await.unwrap();
    }

    #[test]
    fn only_connections_to_that_port_are_changed() {
        let listeners = [(); 2].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
        let addresses = listeners.each_ref().map(|listener| listener.local_addr().unwrap());
        let streams = addresses.map(|address| TcpStream::connect(address).unwrap());
        assert_eq!(detect_lost_peers(addresses[0].port()), 1);
        let timeouts = streams.map(|stream| SockRef::from(&stream).tcp_user_timeout().unwrap());
        assert_eq!(timeouts, [Some(PEER_LOST), None]);
    }
}
