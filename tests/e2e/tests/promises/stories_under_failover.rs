//! A shop with Stripe and a mail server plays every story, and its shard's primary is deleted in the middle of each.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use anyhow::ensure;
use k8s_openapi::api::core::v1::Secret;
use kube::api::{Patch, PatchParams};
use serde_json::json;
use shop_api::spec::ShopDeployment;
use shop_e2e::catalogue::run_in_pod;
use shop_e2e::fixture::minutes;
use shop_e2e::{Shop, TIMEOUT, eventually, fault, receiver};
use shop_stories::stripe::{KEY, SECRET, Stripe};
use shop_stories::{MailServer, PASSWORD, Person, STOREFRONT, Stage, customer, log_in};
use std::cell::Cell;

async fn primary(shop: &Shop) -> Vec<String> {
    shop.pod_names("app.kubernetes.io/name=orders-0,role=primary").await
}

async fn delete_primary(shop: &Shop, deleted: &Cell<Vec<String>>) {
    eventually(TIMEOUT, "the shard has a standby that can take over", || async {
        shop.is_settled().await?;
        ensure!(shop.ready_pods("app.kubernetes.io/name=orders-0,role").await?.len() == 2);
        let standbys = shop
            .sql(
                "orders",
                "select count(*) from pg_stat_replication where sync_state <> 'async'",
            )
            .await;
        ensure!(standbys == "1");
        Ok(())
    })
    .await;
    let primary = primary(shop).await;
    fault::kill(&shop.cluster, shop.namespace(), &primary).await;
    deleted.set(primary);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn every_story_ends_well() {
    let test = async |shop: Shop| {
        let here = receiver::listen(&shop).await.unwrap().local_addr().unwrap().ip();
        let (mails, stripe) = tokio::join!(MailServer::start(here), Stripe::start(here));
        let keys = json!({"stripe-key": KEY, "stripe-webhook-secret": SECRET, "signing-secret": SECRET});
        let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "keys"}, "stringData": keys});
        shop.cluster
            .api::<Secret>(shop.namespace())
            .patch("keys", &PatchParams::apply("e2e"), &Patch::Apply(secret))
            .await
            .unwrap();
        shop.comes_up().await;
        shop.edit(json!({
            "email": {"host": here, "port": mails.address.port(), "tls": "none", "from": "Tea <shop@tea.example>", "storefrontUrl": STOREFRONT},
            "payment": {"provider": "stripe", "url": stripe.url, "publishableKey": "pk_test_1", "secretRef": {"name": "keys"}},
            "webhooks": [{"name": "erp", "url": format!("{}/hook", stripe.url), "secretRef": {"name": "keys"}}],
        }))
        .await;
        shop.settles().await;
        let (shops, free) = (
            shop.cluster.api::<ShopDeployment>(shop.namespace()),
            Patch::Merge(json!({"spec": {"payment": null}})),
        );
        let refusal = shops
            .patch(&shop.name, &PatchParams::default(), &free)
            .await
            .unwrap_err();
        assert!(refusal.to_string().contains("would be free"), "{refusal}");

        let storefront = shop.storefront().await;
        stripe.report_to(&storefront.address).await;
        let nobody = Person(storefront.api);
        let (_, email) = customer(&nobody).await;
        run_in_pod(&shop, "user", &["grant", "--email", &email, "--role", "admin"])
            .await
            .unwrap();
        let (deleted, mut done) = (Cell::default(), 0);
        loop {
            // A token would not last for all of them.
            let admin = log_in(&nobody, &email, PASSWORD).await;
            let stage = Stage {
                nobody: nobody.clone(),
                admin,
                mails: &mails,
                stripe: &stripe,
                turning_point: &|| Box::pin(delete_primary(&shop, &deleted)),
            };
            let Some(story) = shop_stories::all(&stage).into_iter().nth(done) else {
                break;
            };
            story.await;
            // A primary that is back before its standby has taken over was no failover: that story is played again.
            let (before, after) = (deleted.take(), primary(&shop).await);
            println!("story {done}: from {before:?} to {after:?}");
            done += usize::from(after.len() == 1 && after != before);
        }
        run_in_pod(&shop, "reconciliation", &["reconcile"]).await.unwrap();
        shop.becomes_ready().await;
    };
    minutes(30)
        .with_tiny_shop("stories", json!({"postgres": {"orders": {"replicas": 1}}}), test)
        .await;
}
