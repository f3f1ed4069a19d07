//! A RabbitMQ node without data founds a cluster only when all others are empty too, and otherwise joins theirs.

use shop_contract::event::{OUTBOX_MARK, VHOST};
use std::process::Command;

const MODULE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../images/rabbitmq/shop_membership.erl");

#[test]
#[ignore = "needs Erlang; ./shop test runs it"]
fn an_empty_node_never_founds_a_second_cluster() {
    let test = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/shop_membership.escript");
    let done = Command::new("escript")
        .args([test, MODULE])
        .output()
        .expect("Erlang is there");
    let told = String::from_utf8_lossy(&done.stdout);
    assert!(done.status.success() && told.contains("13 cases, 0 wrong"), "{told}");
}

#[test]
fn it_knows_the_markers_of_the_outboxes() {
    let text = std::fs::read_to_string(MODULE).expect("the module is there");
    let marker = format!("<<\"{VHOST}\">>, exchange, <<\"{OUTBOX_MARK}\", _/binary>>");
    assert!(text.contains(&marker), "{marker}");
}
