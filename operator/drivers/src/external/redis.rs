//! An external Redis. The check runs the commands of the product cache on a key that expires at once.

use super::{CHECK_TIMEOUT, Login, Outcome, on};
use redis::{AsyncConnectionConfig, ErrorKind, IntoConnectionInfo, RedisConnectionInfo, RedisError, Value, cmd};
use shop_kit_tls::redis_address;
use shop_plan::datastore::external::View;

const KEY: &str = "shop:preflight";
const SCRIPT: &str = "redis.call('GET', KEYS[1]) return redis.call('SET', KEYS[1], '', 'PX', 1)";
const NEEDS_CLUSTER: &str = "it runs in cluster mode: set spec.redis.external.cluster to true";

pub(super) async fn check(login: &Login<'_>, is_cluster: bool) -> Outcome<View> {
    on(login.endpoint(), CHECK_TIMEOUT, inspect(login, is_cluster)).await?;
    Ok(View::default())
}

async fn inspect(login: &Login<'_>, is_cluster: bool) -> Outcome<()> {
    let connecting = async {
        let account = RedisConnectionInfo::default()
            .set_username(&login.user)
            .set_password(&login.password);
        let address = redis_address(&login.endpoint().host, login.endpoint().port, login.tls.as_ref())?;
        let client = redis::Client::open(address.into_connection_info()?.set_redis_settings(account))?;
        let unlimited = AsyncConnectionConfig::new()
            .set_connection_timeout(None)
            .set_response_timeout(None);
        client.get_multiplexed_async_connection_with_config(&unlimited).await
    };
    let mut connection = connecting.await.map_err(|error: RedisError| match error.kind() {
        ErrorKind::AuthenticationFailed => login.refused(),
        _ => login.unreachable(error),
    })?;
    // This comes first, because a server in cluster mode may happen to hold the slot of the key.
    let slots = cmd("CLUSTER")
        .arg("SLOTS")
        .query_async::<Vec<Value>>(&mut connection)
        .await;
    // Some providers answer for a single server as if it were a cluster of one shard.
    if !is_cluster && slots.is_ok_and(|ranges| ranges.len() != 1) {
        return Err(NEEDS_CLUSTER.into());
    }
    let mut commands = vec![
        ("PING", cmd("PING")),
        ("GET", cmd("GET").arg(KEY).clone()),
        ("EVAL with GET and SET", cmd("EVAL").arg(SCRIPT).arg(1).arg(KEY).clone()),
    ];
    commands.extend(is_cluster.then(|| ("CLUSTER SLOTS", cmd("CLUSTER").arg("SLOTS").clone())));
    for (name, command) in commands {
        match command.query_async::<Value>(&mut connection).await {
            // A server checks permissions before it redirects.
            Err(error) if error.redirect_node().is_some() && is_cluster => {}
            Err(error) if error.redirect_node().is_some() => return Err(NEEDS_CLUSTER.into()),
            Err(error) => {
                return Err(format!(
                    "user {} cannot run {name} on keys that match shop:*: {error}",
                    login.user
                ));
            }
            Ok(_) => {}
        }
    }
    Ok(())
}
