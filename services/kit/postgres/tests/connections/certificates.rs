//! A pool outlives the certificates with which it was opened.

use super::*;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};
use shop_contract::tls::{AUTHORITIES, CERTIFICATE, KEY};
use shop_kit_tls::Tls;
use sqlx::ConnectOptions;
use std::path::Path;
use tokio_rustls::TlsAcceptor;

/// Replaces the CA, the certificate and the key, as the kubelet does at the end of a CA rotation.
fn issue(folder: &Path) {
    let mut authority = CertificateParams::default();
    authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let authority = CertifiedIssuer::self_signed(authority, KeyPair::generate().unwrap()).unwrap();
    let key = KeyPair::generate().unwrap();
    let request = CertificateParams::new(["127.0.0.1".to_owned()]).unwrap();
    let certificate = request.signed_by(&key, &authority).unwrap();
    for (name, content) in [
        (AUTHORITIES, authority.pem()),
        (CERTIFICATE, certificate.pem()),
        (KEY, key.serialize_pem()),
    ] {
        std::fs::write(folder.join(name), content).unwrap();
    }
}

/// Terminates mutual TLS in front of the database, as PgBouncer does, with the files that `tls` has at each connection.
async fn require_tls(database: &mut OneDatabase, tls: Tls) {
    const SSL_REQUEST_BYTES: usize = 8;
    let (listener, there) = on_the_way(database).await;
    database.credentials.tls = Some(tls.clone());
    tokio::spawn(async move {
        while let Ok((mut client, _)) = listener.accept().await {
            let (tls, there) = (tls.clone(), there.clone());
            tokio::spawn(async move {
                client.read_exact(&mut [0; SSL_REQUEST_BYTES]).await?;
                client.write_all(b"S").await?;
                let mut client = TlsAcceptor::from(Arc::new(tls.server_config().unwrap()))
                    .accept(client)
                    .await?;
                tokio::io::copy_bidirectional(&mut client, &mut TcpStream::connect(there).await?).await
            });
        }
    });
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn every_new_connection_uses_the_current_certificate_and_authority() {
    let (mut database, folder) = (database().await, tempfile::tempdir().unwrap());
    issue(folder.path());
    require_tls(&mut database, Tls::Folder(folder.path().to_owned())).await;
    // The pool of an external server has no spare pool, whose own options could hide a stale certificate.
    database.credentials.external = Some(database.credentials.database.clone());
    database.timeouts.connections = 2;
    let pool = database.pool("postgres/test");
    let _held = pool.begin().await.unwrap();

    issue(folder.path());
    assert_eq!(number(&pool, "select 1").await, 1);

    issue(folder.path());
    pool.connect_options().connect().await.unwrap();
}
