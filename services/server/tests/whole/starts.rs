//! What the commands of `shop-server` do when a database cannot be used at their start.

use crate::datastores::{Datastores, run};
use crate::environment::{Servers, environment};
use crate::process::SERVER;
use anyhow::Result;
use shop_contract::env;
use shop_kit_postgres::Timeouts;
use std::net::Ipv4Addr;
use std::time::{Duration, Instant};
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};

/// Returns the port of a relay that closes every connection at first, for longer than one statement waits for a connection.
async fn late_pooler(host: String, port: u16) -> Result<u16> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
    let own_port = listener.local_addr()?.port();
    tokio::spawn(async move {
        let (silence, mut first_attempt) = (Timeouts::default().acquire + Duration::from_secs(2), None);
        while let Ok((mut client, _)) = listener.accept().await {
            if first_attempt.get_or_insert_with(Instant::now).elapsed() < silence {
                continue;
            }
            let host = host.clone();
            tokio::spawn(async move {
                let mut server = TcpStream::connect((host, port)).await?;
                copy_bidirectional(&mut client, &mut server).await
            });
        }
    });
    Ok(own_port)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_service_waits_for_a_pooler_that_answers_later_than_the_primary() -> Result<()> {
    let servers = Datastores::start(&[]).await?;
    let starts = async |service, host, port| {
        let pooler = late_pooler(servers.postgres.host().to_owned(), servers.postgres.port()).await?;
        let mut environment = servers.environment.clone();
        environment.extend([(host, Ipv4Addr::LOCALHOST.to_string()), (port, pooler.to_string())]);
        run(SERVER, &["migrate", service], &environment).await
    };
    tokio::try_join!(
        starts("product", env::CATALOG_HOST, env::CATALOG_PORT),
        starts("inventory", env::CATALOG_HOST, env::CATALOG_PORT),
        starts("recommendation", env::CATALOG_HOST, env::CATALOG_PORT),
        starts("payment", env::PAYMENTS_HOST, env::PAYMENTS_PORT),
    )?;
    Ok(())
}

#[tokio::test]
async fn dead_letters_are_not_replayed_without_a_primary_if_the_region_may_be_a_standby() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let failure = async |arguments: &[&str], may_be_standby: bool| {
        let mut environment = environment(&Servers::nobody(), folder.path());
        environment.push((env::SERVING_STANDBY, may_be_standby.to_string()));
        let error = run(SERVER, arguments, &environment).await.expect_err("nothing answers");
        error
            .to_string()
            .contains("its promotion would discard replayed messages")
    };
    let (replay, list) = (["dead-letters", "replay", "--all"], ["dead-letters", "list"]);
    // The other two fail later, at the broker.
    let is_refused = tokio::join!(failure(&replay, true), failure(&replay, false), failure(&list, true));
    assert_eq!(is_refused, (true, false, false));
    Ok(())
}
