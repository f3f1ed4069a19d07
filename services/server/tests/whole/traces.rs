//! What a collector receives of checkouts, and that the shop does not depend on it.

use crate::collector::{Collector, Span};
use crate::sells::is_confirmed;
use crate::shop::{Shop, traced, until};
use anyhow::{Context, Result};
use futures::future::try_join_all;
use shop_client::payment_token::{FLAKY, PAYS};
use shop_contract::database::ORDERS;
use shop_kit_telemetry::trace::SpanContext;
use tokio::net::TcpSocket;
use uuid::Uuid;

/// Children in the order of the alphabet. Without the call for prices, which are cached.
const CHECKOUT: &str = "\
order: POST /api/v1/orders
 order: POST inventory
  inventory: POST /internal/v1/reservations
   inventory: select inventory_reserve
 order: insert order_idempotency
 order: insert orders
 order: publish order.placed
  payment: process payment.work
   payment: authorize payment
   payment: publish payment.authorized
    inventory: process inventory.work
     inventory: publish stock.claimed
      payment: process payment.work
       payment: capture payment
       payment: publish payment.captured
        order: process order.work
         order: publish order.confirmed
          recommendation: process analytics.work
          recommendation: process recommendation.work
          user: process email.work
           user: send mail
          user: process notification.work
  recommendation: process analytics.work
  user: process notification.work
";
const SERVER: &str = "POST /api/v1/orders";
const PRICES: &str = "GET product";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn each_checkout_is_one_trace_with_every_hop() -> Result<()> {
    let collector = Collector::start().await?;
    let shop = Shop::exporting_to(&collector.url).await?;
    let (product, (_, customer)) = (shop.sell(100).await?, shop.api.new_customer().await?);
    let checkout = async |token| {
        let (customer, root) = traced(&customer, true);
        let order = customer.buy(product, token).await?.id;
        has_every_hop(&collector, root, order).await.map(|()| (root, order))
    };

    let (root, order) = checkout(PAYS).await?;
    let prices = collector.span(root, "GET /internal/v1/offers").await?;
    assert_eq!(prices.parent, collector.span(root, PRICES).await?.id);
    let resource = ["service.name", "shop", "k8s.pod.name"].map(|name| prices.get(name));
    assert_eq!(resource, ["product", "tea", "tea-all-in-one-0"]);
    assert_eq!(collector.span(root, "insert orders").await?.get("shard"), "0");
    for message in ["order placed", "order confirmed"] {
        let line = shop.process.log_line(message).await?;
        assert!(
            line["trace_id"] == root.trace_id() && line["order_id"] == order.to_string(),
            "{line}"
        );
        assert!(line["service"] == "order" && line["shard"] == 0, "{line}");
    }
    let exemplar = format!(" # {{trace_id=\"{}\"}} ", root.trace_id());
    assert!(shop.process.metrics().await?.contains(&exemplar));

    // In shared batches; one call is made again from the table, and one is answered by two webhooks.
    try_join_all([PAYS, PAYS, PAYS, PAYS, FLAKY, "tok_twice"].map(&checkout)).await?;
    shop.counts("shop_revenue_minor_total", "EUR", 7 * 1250).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn of_a_trace_that_is_not_sampled_only_the_errors_are_exported() -> Result<()> {
    let collector = Collector::start().await?;
    let shop = Shop::exporting_to(&collector.url).await?;
    let (product, (_, customer)) = (shop.sell(2).await?, shop.api.new_customer().await?);
    let (customer, root) = traced(&customer, false);

    shop.execute(ORDERS, "alter table order_history add check (false)")
        .await?;
    let order = customer.buy(product, FLAKY).await?.id.to_string();
    assert_eq!(shop.process.log_line("order placed").await?["order_id"], order);
    for (name, error) in [("authorize payment", "no_answer"), ("process order.work", "failed")] {
        let span = collector.span(root, name).await?;
        assert_eq!((span.get("error.type"), span.get("order_id")), (error, &*order));
    }

    shop.execute(ORDERS, "alter table outbox add check (false) not valid")
        .await?;
    customer.buy(product, PAYS).await.expect_err("its event is refused");
    let (request, line) = (
        collector.span(root, SERVER).await?,
        shop.process.log_line("unexpected").await?,
    );
    assert_eq!((request.get("error.type"), request.get("shard")), ("500", "0"));
    assert_eq!(collector.span(root, "insert orders").await?.parent, request.id);
    assert!(
        line["trace_id"] == root.trace_id() && line["request_id"] == request.get("request_id"),
        "{line}"
    );
    let others: Vec<Span> = collector
        .all()
        .into_iter()
        .filter(|span| span.error.is_none())
        .collect();
    assert!(others.is_empty(), "{others:?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_collector_that_is_down_or_hangs_fails_nothing() -> Result<()> {
    // Refuses connections until it listens.
    let socket = TcpSocket::new_v4()?;
    socket.bind("127.0.0.1:0".parse()?)?;
    let shop = Shop::exporting_to(&format!("http://{}", socket.local_addr()?)).await?;
    let (product, (_, customer)) = (shop.sell(3).await?, shop.api.new_customer().await?);
    let (customer, root) = traced(&customer, true);
    let sells = async || is_confirmed(&customer, customer.buy(product, PAYS).await?.id).await;

    sells().await?;
    let dropped = async || shop.process.metric("shop_spans_total", "dropped").await;
    until(dropped, |spans| *spans > Some(0)).await?;

    let listener = socket.listen(8)?;
    customer.cart().await?;
    let unanswered = tokio::time::timeout(shop_kit_testshards::TIMEOUT, listener.accept()).await??;
    sells().await?;

    drop(unanswered);
    let collector = Collector::at(listener)?;
    sells().await?;
    collector.span(root, SERVER).await?;
    shop.process.log_line("takes spans again").await?;
    assert_eq!(shop.process.logged("spans are dropped")?.len(), 1);
    Ok(())
}

async fn has_every_hop(collector: &Collector, root: SpanContext, order: Uuid) -> Result<()> {
    let traceparent = root.to_string();
    let gateway = traceparent.split('-').nth(2).context("a span's id")?;
    let drawn = async || anyhow::Ok(tree(&collector.trace(root), gateway, 0));
    until(drawn, |tree| tree == CHECKOUT).await?;
    for span in collector.trace(root) {
        let before_its_id =
            [PRICES, "insert order_idempotency"].contains(&&*span.name) || span.get("service.name") == "product";
        assert!(before_its_id || span.get("order_id") == order.to_string(), "{span:?}");
    }
    Ok(())
}

/// Attempts that failed are left out, and what was repeated is there once.
fn tree(spans: &[Span], parent: &str, depth: usize) -> String {
    let shown = |span: &&Span| span.parent == parent && span.name != PRICES && span.error.is_none();
    let branch = |span: &Span| {
        let (service, below) = (span.get("service.name"), tree(spans, &span.id, depth + 1));
        format!("{:depth$}{service}: {}\n{below}", "", span.name)
    };
    let branches: std::collections::BTreeSet<String> = spans.iter().filter(shown).map(branch).collect();
    branches.into_iter().collect()
}
