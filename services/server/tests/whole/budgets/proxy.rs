//! A TCP proxy in front of PostgreSQL that records connections and round trips. Each listener leads to one database,
//! whichever database the client asks for, so one server can hold all shards of a shop.

use super::protocol::{Decoder, Kind, Request, redirect};
use crate::process::free_address;
use anyhow::{Context, Result};
use shop_contract::shard_map::Address;
use shop_kit_testshards::OneDatabase;
use sqlx::{Connection, Executor, PgConnection};
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt, BufReader, BufWriter};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};

/// A round trip is recorded before the server receives its request. Whatever a test sees in a database has therefore
/// been recorded.
#[derive(Clone, Debug)]
pub struct RoundTrip {
    /// The client's `application_name`.
    pub process: String,
    pub database: String,
    pub connection: usize,
    pub request: Request,
    /// Whether the server has answered that no transaction is open.
    pub ends_transaction: bool,
}

#[derive(Default)]
struct Log {
    round_trips: Vec<RoundTrip>,
    connections: usize,
    /// The label of the database whose requests are held back.
    frozen: Option<String>,
}

/// Clones share the log.
#[derive(Clone, Default)]
pub struct Proxy(Arc<Mutex<Log>>);

impl Proxy {
    /// Returns the address at which clients reach `database`. Its round trips are recorded under `label`.
    pub async fn listen(&self, label: &str, database: OneDatabase) -> Result<Address> {
        let listener = TcpListener::bind((free_address()?.ip(), 0)).await?;
        let (at, proxy, label) = (listener.local_addr()?, self.clone(), label.to_owned());
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                tokio::spawn(proxy.clone().carry(client, label.clone(), database.clone()));
            }
        });
        Ok(Address {
            host: at.ip().to_string(),
            port: at.port(),
        })
    }

    /// From now on, this database accepts connections and requests, but receives none of them until it is thawed with `None`.
    pub fn freeze(&self, label: Option<&str>) {
        self.log().frozen = label.map(str::to_owned);
    }

    async fn until_thawed(&self, label: &str) {
        while self.log().frozen.as_deref() == Some(label) {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    /// The number of connections that clients have opened.
    pub fn connections(&self) -> usize {
        self.log().connections
    }

    /// The number of round trips so far, which is also the position of the next one.
    pub fn position(&self) -> usize {
        self.log().round_trips.len()
    }

    pub fn since(&self, position: usize) -> Vec<RoundTrip> {
        self.log().round_trips[position..].to_vec()
    }

    fn log(&self) -> MutexGuard<'_, Log> {
        lock(&self.0)
    }

    /// Ends when either side closes its connection.
    async fn carry(self, mut client: TcpStream, label: String, database: OneDatabase) -> Result<()> {
        let connection = {
            let mut log = self.log();
            log.connections += 1;
            log.connections
        };
        self.until_thawed(&label).await;
        let mut server = TcpStream::connect((database.address.host.as_str(), database.address.port)).await?;
        client.set_nodelay(true)?;
        server.set_nodelay(true)?;
        let mut body = vec![0; (client.read_u32().await? as usize).saturating_sub(4)];
        client.read_exact(&mut body).await?;
        let (process, startup) = redirect(&body, &database.credentials.database).context("no StartupMessage")?;
        server.write_all(&startup).await?;

        let (mut decoder, unanswered) = (Decoder::default(), Mutex::new(VecDeque::<usize>::new()));
        let on_request = |tag: u8, body: &[u8]| {
            if let Some(request) = decoder.read(tag, body) {
                let mut log = self.log();
                lock(&unanswered).push_back(log.round_trips.len());
                log.round_trips.push(RoundTrip {
                    process: process.clone(),
                    database: label.clone(),
                    connection,
                    request,
                    ends_transaction: false,
                });
            }
        };
        let on_answer = |tag: u8, body: &[u8]| {
            // The first ReadyForQuery ends the login, and answers no request.
            let answered = (tag == b'Z').then(|| lock(&unanswered).pop_front()).flatten();
            if let Some(position) = answered {
                self.log().round_trips[position].ends_transaction = body == b"I";
            }
        };
        let ((from_client, to_client), (from_server, to_server)) = (client.into_split(), server.into_split());
        tokio::select! {
            ended = forward(from_client, to_server, on_request, || self.until_thawed(&label)) => ended,
            ended = forward(from_server, to_client, on_answer, || async {}) => ended,
        }
    }
}

/// Shows the tag and the body of each message to `inspect`, and passes the message on when `wait` has returned.
async fn forward<F: Future<Output = ()>>(
    from: OwnedReadHalf,
    to: OwnedWriteHalf,
    mut inspect: impl FnMut(u8, &[u8]) + Send,
    wait: impl Fn() -> F,
) -> Result<()> {
    let (mut from, mut to) = (BufReader::new(from), BufWriter::new(to));
    loop {
        let tag = from.read_u8().await?;
        let length = from.read_u32().await?;
        let mut body = vec![0; (length as usize).saturating_sub(4)];
        from.read_exact(&mut body).await?;
        inspect(tag, &body);
        wait().await;
        to.write_u8(tag).await?;
        to.write_u32(length).await?;
        to.write_all(&body).await?;
        if from.buffer().is_empty() {
            to.flush().await?;
        }
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn every_round_trip_is_attributed_to_its_statement() -> Result<()> {
    let (proxy, database) = (Proxy::default(), OneDatabase::start(&[]).await?);
    let login = database.credentials.clone();
    let Address { host, port } = proxy.listen("shard", database).await?;
    let (user, password) = (&login.user, login.password.expose());
    let url = format!("postgres://{user}:{password}@{host}:{port}/other?sslmode=disable&application_name=client");
    let mut connection = PgConnection::connect(&url).await?;
    connection.execute("begin").await?;
    for word in ["first", "second"] {
        let query = sqlx::query("select\n  $1::text").bind(word);
        query.execute(&mut connection).await?;
    }
    connection.execute("commit").await?;
    connection.ping().await?;

    let recorded = proxy.since(0);
    let summary = recorded
        .iter()
        .map(|it| (it.request.kind, it.request.text.as_str(), it.ends_transaction));
    let expected = [
        (Kind::Statement, "begin", false),
        (Kind::Prepare, "select $1::text", false),
        (Kind::Statement, "select $1::text", false),
        (Kind::Statement, "select $1::text", false),
        (Kind::Statement, "commit", true),
        (Kind::Ping, "(ping)", true),
    ];
    assert_eq!(Vec::from_iter(summary), expected);
    assert!(recorded[3].request.mentions("second") && !recorded[3].request.mentions("first"));
    assert_eq!((recorded[0].process.as_str(), proxy.connections()), ("client", 1));
    Ok(())
}
