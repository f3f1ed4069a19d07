//! A member that a person has fenced stays stopped, also in a new pod, until the fence is lifted. The shop goes on.

use anyhow::{Result, ensure};
use shop_e2e::fixture::with_demo_shop;
use shop_e2e::{TIMEOUT, eventually};

async fn kubectl(line: &str) -> Result<String> {
    let ended = tokio::process::Command::new("kubectl")
        .args(line.split(' '))
        .output()
        .await?;
    ensure!(ended.status.success(), "{line}: {ended:?}");
    Ok(String::from_utf8(ended.stdout)?)
}

async fn shows(line: &str, wanted: &str) {
    eventually(TIMEOUT, wanted, || async {
        let shown = Vec::from_iter(kubectl(line).await?.split_whitespace()).join(" ");
        ensure!(shown.contains(wanted), shown);
        Ok(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_fenced_primary_is_replaced_and_stays_stopped_until_it_is_let_go() {
    with_demo_shop(|demo| async move {
        let pod = demo
            .pod_names("app.kubernetes.io/name=payments-0,role=primary")
            .await
            .remove(0);
        assert!(kubectl(&format!("shop fence {pod}")).await.is_err(), "nobody was asked");
        kubectl(&format!("shop fence {pod} --yes")).await.expect("it is fenced");
        shows("shop psql payments --write -- -Atc select(pg_is_in_recovery())", "f").await;
        shows("shop status", &format!("pod {pod} is fenced")).await;
        kubectl(&format!("delete pod {pod}")).await.expect("it is deleted");
        shows("shop shards", &format!("{pod} standby fenced")).await;
        shows(&format!("get pod {pod} -o jsonpath={{..started}}"), "true").await;
        assert!(kubectl(&format!("exec {pod} -- pg_isready")).await.is_err());
        kubectl(&format!("shop fence --lift {pod}"))
            .await
            .expect("it is lifted");
        shows("shop shards", &format!("{pod} synchronous streaming")).await;
    })
    .await;
}
