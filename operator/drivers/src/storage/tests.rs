use super::*;
use crate::Connections;
use shop_plan::datastore::Target;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::process::Command;

/// Set in the child process of the proxy test: the address of the external store.
const EXTERNAL_STORE: &str = "SHOP_TEST_EXTERNAL_STORE";

fn value(_: &SecretRef) -> Result<String, String> {
    Ok("key".to_owned())
}

fn secrets() -> Secrets<'static> {
    Secrets {
        values: &value,
        tls: None,
    }
}

fn store(endpoint: String, keys: Keys) -> Store {
    Store {
        endpoint,
        region: UNNAMED_REGION.into(),
        is_virtual_host: false,
        buckets: vec!["images".into()],
        keys,
    }
}

fn own_store(endpoint: String) -> Store {
    store(endpoint, Keys::Generated { secret: "keys".into() })
}

async fn listen() -> (TcpListener, String) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    (listener, address)
}

/// Reads the head of a request and returns its first line.
async fn request(stream: &mut BufReader<TcpStream>) -> String {
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") && stream.read_line(&mut head).await.unwrap() > 0 {}
    head.lines().next().unwrap_or_default().to_owned()
}

/// The server accepts two connections and no more. It closes the first one when the third request arrives.
#[tokio::test]
async fn polls_share_a_connection_and_replace_it_when_the_server_closes_it() {
    let (listener, address) = listen().await;
    let server = tokio::spawn(async move {
        for answers in [2, 1] {
            let mut stream = BufReader::new(listener.accept().await.unwrap().0);
            for _ in 0..answers {
                assert_eq!(request(&mut stream).await, "HEAD /images HTTP/1.1");
                let answer = b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n";
                stream.write_all(answer).await.unwrap();
            }
            request(&mut stream).await;
        }
    });
    let target = Target::Storage(own_store(format!("http://{address}")));
    let mut kept = Connections::default();
    for _ in 0..3 {
        let view = crate::read_view(&target, &mut kept, &secrets()).await.unwrap();
        assert_eq!(view.storage(), Some(&View::default()));
    }
    drop(kept);
    server.await.unwrap();
}

/// A test cannot change its own environment, so it runs itself in a child process.
#[tokio::test]
async fn only_an_external_store_is_reached_through_the_proxy() {
    if let Ok(external) = std::env::var(EXTERNAL_STORE) {
        let (listener, own) = listen().await;
        tokio::spawn(async move { drop(listener.accept().await) });
        let external = store(format!("https://{external}"), Keys::External { secret: "keys".into() });
        for store in [own_store(format!("https://{own}")), external] {
            assert!(read_view(&store, &mut None, &secrets()).await.is_err());
        }
        return;
    }
    let ((proxy, proxy_address), (_store, external)) = (listen().await, listen().await);
    let mut child = Command::new(std::env::current_exe().unwrap())
        .arg("only_an_external_store_is_reached_through_the_proxy")
        .env_clear()
        .env("HTTPS_PROXY", format!("http://{proxy_address}"))
        .env(EXTERNAL_STORE, &external)
        .stdout(std::process::Stdio::null())
        .kill_on_drop(true)
        .spawn()
        .unwrap();
    let mut stream = tokio::select! {
        accepted = proxy.accept() => BufReader::new(accepted.unwrap().0),
        ended = child.wait() => panic!("no request reached the proxy: {ended:?}"),
    };
    assert_eq!(request(&mut stream).await, format!("CONNECT {external} HTTP/1.1"));
    drop(stream);
    assert!(child.wait().await.unwrap().success());
}

#[tokio::test]
async fn with_virtual_host_addressing_the_bucket_is_in_the_host_name() {
    let (listener, address) = listen().await;
    let client = shop_kit_tls::http_client(None).resolve("images.store.test", address.parse().unwrap());
    let store = Store {
        is_virtual_host: true,
        ..own_store(format!("http://store.test:{}", listener.local_addr().unwrap().port()))
    };
    let server = tokio::spawn(async move {
        let mut stream = BufReader::new(listener.accept().await.unwrap().0);
        let line = request(&mut stream).await;
        stream
            .write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n")
            .await
            .unwrap();
        line
    });
    let view = read_view(&store, &mut Some(client.build().unwrap()), &secrets()).await;
    assert_eq!(view.unwrap(), View::default());
    assert_eq!(server.await.unwrap(), "HEAD / HTTP/1.1");
}
