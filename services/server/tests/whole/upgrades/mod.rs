//! Upgrades of shops that earlier releases have written. See tests/compatibility/README.md.

mod api;
mod content;
mod legacy;
mod recorder;
mod recording;
mod transfer;

use crate::datastores::{Datastores, run};
use crate::process::SERVER;
use crate::sells::is_confirmed;
use crate::shop::Shop;
use anyhow::{Result, ensure};
use api::{ADMIN, ALICE, Api, BOB, Request, differences};
use content::Content;
use recording::{Exchange, Recording};
use serde_json::json;
use shop_client::payment_token::PAYS;
use shop_contract::event::QUEUES;

/// The recordings that must exist. The test also finds those that are added later.
const RELEASES: [&str; 3] = [legacy::COMMIT, "adbb165d", "56ba8284"];

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn every_recorded_release_is_upgraded_without_loss() -> Result<()> {
    let mut commits = recording::commits()?;
    commits.extend(RELEASES.map(str::to_owned));
    commits.remove(legacy::COMMIT);
    for commit in commits {
        upgrade(&commit).await.map_err(|error| error.context(commit))?;
    }
    Ok(())
}

async fn upgrade(commit: &str) -> Result<()> {
    let datastores = Datastores::start(&[]).await?;
    let recording = recording::load(commit, &datastores).await?;
    let before = Content::read(&datastores).await?;
    run(SERVER, &["migrate"], &datastores.environment).await?;
    before.is_kept_in(Content::read(&datastores).await?)?;

    let shop = Shop::on(datastores).await?;
    resume(&shop, &recording).await
}

/// Checks that the current services continue where the recorded release stopped.
async fn resume(shop: &Shop, recording: &Recording) -> Result<()> {
    let api = Api::new(&shop.url)?;
    let refresh = json!({"refresh_token": recording.refresh_token});
    api.call(Request::anonymous("POST sessions/refresh", refresh)).await?;

    let unfinished = format!("GET orders/{}", recording.unfinished_order);
    api.wait_for(BOB, &unfinished, json!({"status": "confirmed"})).await?;
    replay(&api, &recording.exchanges).await?;

    // An old order is refunded, and a new order takes stock of an old product.
    let (order, cancel) = (recording.open_order, json!(null));
    let cancel = Request::new(ADMIN, &format!("POST orders/{order}/cancel"), cancel);
    api.call(cancel).await?;
    let refunded = json!({"items": [{"status": "refunded"}]});
    let payment = format!("GET payments?order_id={order}");
    api.wait_for(ALICE, &payment, refunded).await?;
    let (_, customer) = shop.api.new_customer().await?;
    is_confirmed(&customer, customer.buy(recording.unlisted_product, PAYS).await?.id).await?;

    run(SERVER, &["reconcile"], &shop.environment).await?;
    for queue in QUEUES {
        let rejected = shop.broker.waiting_in(queue.dead_letters).await;
        ensure!(rejected == 0, "{rejected} events are in {}", queue.dead_letters);
    }
    Ok(())
}

/// Sends each request again. The response must have the recorded status and fields, and may have more fields.
async fn replay(api: &Api, exchanges: &[Exchange]) -> Result<()> {
    ensure!(!exchanges.is_empty(), "the recording has no requests");
    let mut problems = Vec::new();
    for exchange in exchanges {
        let request = &exchange.request;
        let response = api.send(request).await?;
        let mut found = differences(&exchange.response, &response.body);
        if response.status != exchange.status {
            found = vec![format!("the status is {}: {}", response.status, response.body)];
        } else if request.key.is_some() && response.status < 300 && !response.replayed {
            found.push("the request was executed a second time".to_owned());
        }
        problems.extend(found.iter().map(|problem| format!("{}: {problem}", request.line)));
    }
    ensure!(problems.is_empty(), "responses have changed:\n{}", problems.join("\n"));
    Ok(())
}
