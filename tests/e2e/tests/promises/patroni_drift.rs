//! What a person switches off with `patronictl` is switched on again, and the shop's events keep a record of it.

use shop_e2e::fixture::with_demo_shop;
use shop_e2e::{SOON, event, eventually, pod};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn synchronous_replication_comes_back() {
    with_demo_shop(|demo| async move {
        let edit = [
            "patronictl",
            "edit-config",
            "--force",
            "--set",
            "synchronous_mode=false",
        ];
        pod::run(&demo, "demo-payments-0-0", &edit).await.expect("it is edited");
        let is_on = ["sh", "-c", "patronictl show-config | grep -q '^synchronous_mode: true'"];
        eventually(SOON, "it is on again", || pod::run(&demo, "demo-payments-0-0", &is_on)).await;
        event::is_told(
            &demo,
            "Normal",
            &["DatabaseConfigured"],
            "demo-payments-0: synchronous_mode",
        )
        .await;
    })
    .await;
}
