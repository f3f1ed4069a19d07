//! `kubectl shop` does what docs/kubectl-shop.md says, for a user who has only the rights that it lists.

use k8s_openapi::api::rbac::v1::{Role, RoleBinding};
use kube::api::{Api, Patch, PatchParams};
use serde_json::{Value, json};
use shop_e2e::fixture::with_demo_shop;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually};
use std::process::Stdio;

const MANUAL: &str = include_str!("../../../../docs/kubectl-shop.md");

#[derive(Debug)]
struct Ended {
    code: i32,
    text: String,
    complaint: String,
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn the_plugin_works_with_the_rights_of_its_page() {
    with_demo_shop(|demo| async move {
        grant(&demo).await;
        eventually(TIMEOUT, "all checks pass", || succeeds("check", Vec::new())).await;
        let storefront = demo.storefront().await;
        let customer = eventually(SOON, "a customer registers", || storefront.register()).await;
        let order = eventually(SOON, "it buys", || customer.buy()).await;
        eventually(SOON, "the order is confirmed", || customer.sees_confirmed(order.id)).await;
        let (id, shard) = (order.id.to_string(), format!("orders-{}", order.shard));

        let status = said("status", &[]).await;
        let is_plain = status.lines().all(|line| line.len() <= 60 || line.contains("://")) && !status.contains('\x1b');
        assert!(
            is_plain && status.contains("postgres") && status.contains("not shown"),
            "{status}"
        );
        let before = run("check --pre", "check --pre", &[]).await;
        assert!(
            before.code == 1 && before.text.contains("you may not create"),
            "{before:?}"
        );
        let capacity = said("capacity", &[]).await;
        assert!(
            capacity.contains("size small") && capacity.contains("cost: unknown"),
            "{capacity}"
        );
        assert!(parsed(&said("operations", &["-o", "json"]).await).is_array());
        assert!(said("version", &[]).await.contains("(demo)"));

        let found = parsed(&said("order", &[&id, "-o", "json"]).await);
        let states = [
            &found["shard"],
            &found["order"]["status"],
            &found["payment"]["state"],
            &found["stock"],
        ];
        assert_eq!(states, [&shard, "confirmed", "captured", "claimed"], "{found}");
        assert!(found["history"].to_string().contains("payment.captured"), "{found}");
        assert_eq!(
            run("order", "order", &[&uuid::Uuid::now_v7().to_string()]).await.code,
            1
        );
        // Who may not look is not told that there is none.
        assert_eq!(run("shards", "order", &[&id]).await.code, 2);
        eventually(SOON, "the order has a trace", || succeeds("trace", vec![&id])).await;
        said("logs", &[]).await;
        assert!(
            said("logs --from-pods", &["part:catalog-0", "--since", "1d"])
                .await
                .contains("demo-catalog-0-")
        );

        let count = format!("select count(*) from orders where id = '{id}'");
        assert_eq!(said("psql", &[&shard, "--", "-Atc", &count]).await, "1\n");
        let written = run("psql", "psql", &[&shard, "--", "-c", "delete from carts where false"]).await;
        assert!(written.complaint.contains("read-only transaction"), "{written:?}");

        let bundle = std::env::temp_dir().join(format!("{id}.tar.gz"));
        let made = std::process::Command::new("kubectl-shop")
            .args(["report", "--since", "2m", "-f"])
            .arg(&bundle)
            .output();
        let unpacked = std::process::Command::new("tar").arg("-xzOf").arg(&bundle).output();
        std::fs::remove_file(&bundle).unwrap_or_else(|_| panic!("{made:?}"));
        let content = String::from_utf8_lossy(&unpacked.expect("tar").stdout).into_owned();
        assert!(content.contains("name: demo-orders-0-0") && content.contains("the leader with the lock"));
        assert!(content.contains("kind: FailoverDrill") && content.contains("name: shop-operator-drills-"));
        for key in ["postgres-patroni", "postgres-pooler", "token-seed", "webhook-secret"] {
            assert!(
                !content.contains(&demo.secret(key).await.expect("it has one")),
                "{key} is in the bundle"
            );
        }

        assert!(said("rotate", &["passwords", "--dry-run"]).await.starts_with("dry run"));
        assert!(said("suspend", &["--dry-run"]).await.starts_with("dry run"));
        let unasked = run("suspend", "suspend", &[]).await;
        assert!(unasked.code == 1 && unasked.complaint.contains("--yes"), "{unasked:?}");
        assert!(said("resume", &[]).await.contains("nothing to do"));

        assert!(
            said("fence", &["demo-orders-0-0", "--dry-run"])
                .await
                .contains("would be fenced")
        );
        assert!(said("drill list", &[]).await.contains("suspended"));
        assert!(said("drill abort", &[]).await.contains("no run"));
        for (arguments, why) in [
            ("nightly", "--yes"),
            ("daily --yes", "has no drill daily"),
            ("nodeCut --yes --for 5s", "merely because the fault ends"),
            ("diskHang --yes --on redis", "must be one of"),
            ("podKill --yes --on orders-7", "has no shard 7"),
        ] {
            let refused = run("drill run", "drill run", &Vec::from_iter(arguments.split(' '))).await;
            assert!(refused.code == 1 && format!("{refused:?}").contains(why), "{refused:?}");
        }
        let shown = run("drill show", "drill show", &["demo-podkill-orders-7", "-o", "json"]).await;
        assert_eq!(parsed(&shown.text)["verdict"], "Refused");

        let member = async |role: &str| {
            let id = customer.id.to_string();
            let shards = parsed(&succeeds("shards --customer", vec![&id, "-o", "json"]).await?);
            assert_eq!(shards[0]["name"], shard);
            let mut members = shards[0]["members"].as_array().into_iter().flatten();
            let pod = members
                .find(|member| member["role"] == role)
                .and_then(|member| member["pod"].as_str());
            pod.map(str::to_owned)
                .ok_or_else(|| anyhow::anyhow!("no member is {role}: {shards}"))
        };
        let standby = eventually(SOON, "it has a synchronous standby", || member("synchronous")).await;
        let former = demo.pod_names("app.kubernetes.io/name=recommendation").await;
        let (switchover, restart) = ([&shard, "--to", &standby], ["recommendation", "--wait"]);
        tokio::join!(said("switchover", &switchover), said("restart", &restart));
        assert_eq!(
            eventually(SOON, "it has a primary", || member("primary")).await,
            standby
        );
        assert!(said("switchover", &switchover).await.contains("already"));
        let present = demo
            .ready_pods("app.kubernetes.io/name=recommendation")
            .await
            .expect("they can be listed");
        let present = Vec::from_iter(present.into_iter().filter_map(|pod| pod.metadata.name));
        assert!(
            !present.is_empty() && present.iter().all(|pod| !former.contains(pod)),
            "{former:?} became {present:?}"
        );
        eventually(TIMEOUT, "the shard is whole again", || async {
            anyhow::ensure!(member("synchronous").await? != standby);
            succeeds("check", Vec::new()).await
        })
        .await;
    })
    .await;
}

/// For each row of the table a user, who may do what it needs.
async fn grant(demo: &Shop) {
    let (roles, bindings): (Api<Role>, Api<RoleBinding>) =
        (demo.cluster.api(demo.namespace()), demo.cluster.api(demo.namespace()));
    let (_, rights) = MANUAL.split_once("## RBAC permissions").expect("it has that section");
    for row in rights.lines().filter_map(|line| line.strip_prefix("| `")) {
        let cells = Vec::from_iter(row.split('|'));
        let name = user(cells[0].trim_end_matches(['`', ' ']));
        let rules = cells[1]
            .split('`')
            .skip(1)
            .step_by(2)
            .chain(["list shopdeployments"])
            .map(|right| {
                let (verbs, resource) = right.split_once(' ').expect("verbs and a resource");
                json!({"apiGroups": ["*"], "resources": [resource], "verbs": Vec::from_iter(verbs.split(','))})
            });
        let (version, options) = ("rbac.authorization.k8s.io/v1", PatchParams::apply("e2e"));
        let role =
            json!({"apiVersion": version, "kind": "Role", "metadata": {"name": name}, "rules": Vec::from_iter(rules)});
        roles.patch(&name, &options, &Patch::Apply(role)).await.expect("a Role");
        let binding = json!({"apiVersion": version, "kind": "RoleBinding", "metadata": {"name": name},
            "subjects": [{"kind": "User", "name": name}],
            "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": name}});
        bindings
            .patch(&name, &options, &Patch::Apply(binding))
            .await
            .expect("a RoleBinding");
    }
}

fn user(row: &str) -> String {
    format!("e2e-{}", row.replace(" --", "-").replace(' ', "-"))
}

/// With the rights of this row.
async fn run(row: &str, command: &str, arguments: &[&str]) -> Ended {
    let mut kubectl = tokio::process::Command::new("kubectl");
    kubectl
        .args(["shop", "--as", &user(row)])
        .args(command.split(' '))
        .args(arguments);
    let output = kubectl
        .env("COLUMNS", "60")
        .stdin(Stdio::null())
        .output()
        .await
        .expect("kubectl");
    Ended {
        code: output.status.code().unwrap_or(-1),
        text: String::from_utf8_lossy(&output.stdout).into_owned(),
        complaint: String::from_utf8_lossy(&output.stderr).into_owned(),
    }
}

async fn succeeds(command: &str, arguments: Vec<&str>) -> anyhow::Result<String> {
    let ended = run(command, command, &arguments).await;
    anyhow::ensure!(ended.code == 0, "{command} {arguments:?}: {ended:?}");
    Ok(ended.text)
}

async fn said(command: &str, arguments: &[&str]) -> String {
    succeeds(command, arguments.into()).await.expect("it succeeds")
}

fn parsed(text: &str) -> Value {
    serde_json::from_str(text).expect("JSON")
}
