//! Reads the other region's record through the link, and the replication of this region's leaders.

use crate::postgres::region::read_leader;
use crate::{Error, Secrets, limit, postgres};
use futures::future::join_all;
use shop_contract::port::LINK_CONTROL;
use shop_kit_tls::Tls;
use shop_plan::datastore::region::{Leader, Record, Target, View};
use shop_plan::datastore::witness::Reading;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::AsyncReadExt;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

/// Longer than the link waits for the other region, so that its reason arrives.
const LINK_DEADLINE: Duration = Duration::from_secs(7);
const LEADER_DEADLINE: Duration = Duration::from_secs(7);

type Answer = (Result<Record, String>, Option<Reading>);

pub(crate) async fn read_view(target: &Target, secrets: &Secrets<'_>) -> View {
    let leaders = target.leaders.iter().map(|(label, host)| async move {
        let leader = timeout(LEADER_DEADLINE, ask_leader(host, target, secrets)).await;
        Some((label.clone(), leader.ok()?.ok()?))
    });
    let peer = async {
        let tls = secrets.tls.as_ref().ok_or("the operator has no certificate yet")?;
        let answer = timeout(LINK_DEADLINE, ask_link(&target.link, tls)).await;
        let answer = answer.unwrap_or_else(|elapsed| Err(elapsed.into()));
        answer.map_err(|error| format!("the operator gets no answer from the link in its own region: {error}"))
    };
    let (answer, leaders): (Result<Answer, String>, _) = tokio::join!(peer, join_all(leaders));
    let (peer, witness) = answer.unwrap_or_else(|why| (Err(why), None));
    View {
        peer,
        witness,
        leaders: leaders.into_iter().flatten().collect(),
    }
}

async fn ask_leader(host: &str, target: &Target, secrets: &Secrets<'_>) -> Result<Leader, Error> {
    let login = postgres::superuser(host, &target.superuser_password, secrets).await?;
    Ok(read_leader(&login).await?)
}

/// The link answers every connection with a line of JSON, and with a second line if it has a witness.
async fn ask_link(host: &str, tls: &Tls) -> io::Result<Answer> {
    let stream = TcpStream::connect((host, LINK_CONTROL)).await?;
    let name = host.to_owned().try_into().map_err(io::Error::other)?;
    let connector = TlsConnector::from(Arc::new(tls.client_config()));
    let (stream, mut answer) = (connector.connect(name, stream).await?, Vec::new());
    stream.take(limit::REPORT as u64).read_to_end(&mut answer).await?;
    let mut lines = answer.splitn(2, |byte| *byte == b'\n');
    let peer = serde_json::from_slice(lines.next().unwrap_or_default())?;
    Ok((peer, lines.next().map(serde_json::from_slice).transpose()?))
}
