//! Asks the agents of a shop's gateway which configuration is in force.

use futures::future::join_all;
use shop_plan::component::gateway::View;
use std::collections::BTreeMap;
use std::time::Duration;

const DEADLINE: Duration = Duration::from_secs(3);

pub async fn read_view(urls: &BTreeMap<String, String>) -> View {
    let client = &shop_kit_tls::plain_http_client();
    let asked = urls.iter().map(|(pod, url)| async move {
        let answer = client.get(url).timeout(DEADLINE).send().await.ok()?;
        Some((pod.clone(), answer.error_for_status().ok()?.json().await.ok()?))
    });
    join_all(asked).await.into_iter().flatten().collect()
}
