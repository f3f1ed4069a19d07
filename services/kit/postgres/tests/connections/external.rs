//! A pool of an external server, whose name leads to a standby for some time after a failover.

use shop_contract::shard_map::Address;
use shop_kit_config::Secret;
use shop_kit_postgres::{Credentials, Pool, Timeouts};
use shop_kit_testbed::Postgres;
use shop_kit_testshards::TIMEOUT;
use tokio::net::{TcpListener, TcpStream};

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn no_connection_to_a_former_primary_is_kept() {
    let primary = Postgres::start().await.unwrap();
    let standby = primary.standby().await.unwrap();
    let name = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let at = Address {
        host: "127.0.0.1".into(),
        port: name.local_addr().unwrap().port(),
    };
    let [mut next, later] = [&standby, &primary].map(|it| (it.host().to_owned(), it.port()));
    tokio::spawn(async move {
        while let Ok((mut client, _)) = name.accept().await {
            let mut server = TcpStream::connect(std::mem::replace(&mut next, later.clone()))
                .await
                .unwrap();
            tokio::spawn(async move { tokio::io::copy_bidirectional(&mut client, &mut server).await });
        }
    });
    let credentials = Credentials {
        database: "catalog".into(),
        external: Some("postgres".into()),
        user: primary.superuser().into(),
        password: Secret::new(primary.password()),
        tls: None,
    };
    let timeouts = Timeouts {
        acquire: TIMEOUT,
        statement: TIMEOUT,
        connections: 1,
        barrier: None,
        accepts_standby: false,
    };
    let pool = Pool::lazy("postgres/catalog", &at, &credentials, timeouts);
    let mut transaction = pool.begin().await.unwrap();
    transaction.execute("create table written ()").await.unwrap();
    transaction.commit().await.unwrap();
}
