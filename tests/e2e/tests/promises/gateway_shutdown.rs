//! A gateway that is stopped answers the requests that it has begun, and tells their clients to connect anew.

use k8s_openapi::api::core::v1::Pod;
use kube::ResourceExt;
use kube::api::{Api, DeleteParams};
use shop_contract::port::GATEWAY;
use shop_e2e::fixture::with_demo_shop;
use shop_e2e::pod::address_of;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

/// More than the notice that every pod has.
const SLOW_UPLOAD_TIME: Duration = Duration::from_secs(9);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_gateway_that_stops_answers_what_it_has_begun() {
    with_demo_shop(|demo| async move {
        let gateways = demo.ready_pods("app.kubernetes.io/name=gateway").await;
        let mut staying = gateways.expect("pods").into_iter();
        let gateway = staying.find(|pod| pod.metadata.deletion_timestamp.is_none());
        let gateway = gateway.expect("a gateway");
        let address = format!("{}:{GATEWAY}", address_of(&gateway).expect("an address"));
        let mut client = TcpStream::connect(address).await.expect("a connection");
        let head = "POST /api/v1/products HTTP/1.1\r\nhost: shop\r\ncontent-length: 2\r\n\r\n{";
        client.write_all(head.as_bytes()).await.expect("it listens");

        let pods: Api<Pod> = demo.cluster.api(demo.namespace());
        let deleted = pods.delete(&gateway.name_any(), &DeleteParams::default()).await;
        deleted.expect("it can be deleted");
        tokio::time::sleep(SLOW_UPLOAD_TIME).await;

        client.write_all(b"}").await.expect("it still listens");
        let mut answer = String::new();
        client.read_to_string(&mut answer).await.expect("an answer");
        assert!(
            answer.starts_with("HTTP/1.1 401") && answer.contains("connection: close"),
            "{answer}"
        );
    })
    .await;
}
