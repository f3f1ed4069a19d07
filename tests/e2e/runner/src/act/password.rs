//! Every password is changed while no datastore restarts. Afterwards the servers themselves are asked which they take.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::Value;

use super::{Admin, certificate};
use crate::datastores;
use shop_dev::wait;

/// All pods of services are replaced in it.
const ROUND: Duration = Duration::from_secs(600);

const DATASTORES: &str = "statefulset.kubernetes.io/pod-name";
/// Labels of pods, a key, and a script that succeeds there if the password `$0` is taken. `$1` is the suffix of the login.
const LOGINS: [(&str, &str, &str); 9] = [
    (
        "app.kubernetes.io/name=orders-0",
        "orders-password",
        r#"PGPASSWORD=$0 psql -h localhost -U "orders$1" -d orders -c ''"#,
    ),
    (
        "app.kubernetes.io/name=orders-0",
        "postgres-superuser",
        "PGPASSWORD=$0 psql -h localhost -c ''",
    ),
    (
        "app.kubernetes.io/name=orders-0",
        "postgres-monitor",
        "PGPASSWORD=$0 psql -h localhost -U monitor -d postgres -c ''",
    ),
    (
        "app.kubernetes.io/name=orders-0",
        "postgres-patroni",
        r#"printf 'DELETE /restart HTTP/1.0\r\nAuthorization: Basic %s\r\n\r\n' "$(printf "operator:$0" | base64 -w 0)" |
           openssl s_client -quiet -connect "localhost:$REST_PORT" -cert "$SHOP_TLS/tls.crt" -key "$SHOP_TLS/tls.key" | grep '^HTTP.* 404'"#,
    ),
    (
        "app.kubernetes.io/name=orders-0-pooler",
        "postgres-pooler",
        r#"PGPASSWORD=$0 psql -U "pooler$1" pgbouncer -c 'show version'"#,
    ),
    (
        "app.kubernetes.io/name=redis",
        "redis-password",
        r#"valkey-cli -e -s "$SOCKET" --user shop --pass "$0" ping"#,
    ),
    (
        "app.kubernetes.io/name=rabbitmq",
        "rabbitmq-shop",
        r#"rabbitmqctl authenticate_user "shop$1" "$0""#,
    ),
    (
        "app.kubernetes.io/name=rabbitmq",
        "rabbitmq-admin",
        r#"rabbitmqctl authenticate_user operator "$0""#,
    ),
    (
        "app.kubernetes.io/name=rabbitmq",
        "erlang-cookie",
        r#"rabbitmqctl eval "erlang:get_cookie()." | grep -F -- "$0""#,
    ),
];

pub fn rotate(admin: &mut Admin<'_>) -> Result<String> {
    admin.wait_until_settled()?;
    let containers = || -> Result<Vec<Value>> {
        let container = |pod: &Value| pod["status"]["containerStatuses"][0]["containerID"].clone();
        Ok(admin.pods(DATASTORES)?.iter().map(container).collect())
    };
    let (running, before) = (containers()?, datastores::secrets(admin.kube)?);
    let step = || -> Result<u32> {
        let keys = datastores::secrets(admin.kube)?.into_keys();
        Ok(keys
            .filter_map(|key| key.strip_prefix("step-")?.parse().ok())
            .max()
            .unwrap_or_default())
    };
    let first = step()?;
    certificate::ask_for(admin, "passwords")?;
    for round in 1..=3 {
        wait::until_ok(&format!("round {round} begins"), ROUND, Duration::from_secs(5), || {
            ensure!(step()? >= first + round, "{}", admin.shop()?["status"]["message"]);
            Ok(())
        })?;
    }
    wait::until_ok("round 3 ends", ROUND, Duration::from_secs(5), || {
        let message = admin.shop()?["status"]["message"].to_string();
        ensure!(!message.contains("passwords"), "{message}");
        Ok(())
    })?;
    admin.wait_until_settled()?;
    let after = datastores::secrets(admin.kube)?;
    for (labels, key, script) in LOGINS {
        for pod in admin.pods(labels)? {
            let name = pod["metadata"]["name"].as_str().unwrap_or_default();
            admin.until("only the new passwords are taken", || {
                let takes = [&before, &after].map(|values| {
                    let command = [
                        "exec",
                        name,
                        "--",
                        "sh",
                        "-c",
                        script,
                        &values[key],
                        &values["login-suffix"],
                    ];
                    admin.run(&command).is_ok()
                });
                ensure!(
                    takes == [false, true],
                    "whether {name} takes the old {key} and the new one: {takes:?}"
                );
                Ok(())
            })?;
        }
    }
    ensure!(containers()? == running, "a datastore was restarted");
    Ok("new passwords".into())
}
