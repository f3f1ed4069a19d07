//! What the commands of `shop-server` do when a database cannot be used at their start.

use crate::datastores::{Datastores, run};
use crate::environment::{Servers, environment};
use crate::process::SERVER;
use anyhow::Result;
use shop_contract::env;
use std::net::Ipv4Addr;
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};

/// Returns the port of a relay that closes its first two connections, as a pooler does that has no primary yet.
async fn late_pooler(host: String, port: u16) -> Result<u16> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
    let own_port = listener.local_addr()?.port();
    tokio::spawn(async move {
        for _ in 0..2 {
            drop(listener.accept().await);
        }
        while let Ok((mut client, _)) = listener.accept().await {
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
    for (service, host, port) in [
        ("product", env::CATALOG_HOST, env::CATALOG_PORT),
        ("inventory", env::CATALOG_HOST, env::CATALOG_PORT),
        ("recommendation", env::CATALOG_HOST, env::CATALOG_PORT),
        ("payment", env::PAYMENTS_HOST, env::PAYMENTS_PORT),
    ] {
        let pooler = late_pooler(servers.postgres.host().to_owned(), servers.postgres.port()).await?;
        let mut environment = servers.environment.clone();
        environment.extend([(host, Ipv4Addr::LOCALHOST.to_string()), (port, pooler.to_string())]);
        run(SERVER, &["migrate", service], &environment).await?;
    }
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
