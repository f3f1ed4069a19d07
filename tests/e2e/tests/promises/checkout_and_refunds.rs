//! A whole order: reserved, authorised, claimed, captured, confirmed; and its ways back: declined, cancelled, sold out.

use shop_client::payment_token::{DECLINED, PAYS};
use shop_contract::api::CancelReason;
use shop_e2e::fixture::{alone, with_demo_shop};
use shop_e2e::{Customer, SOON, Shop, Storefront, TIMEOUT, catalogue, eventually, ledger};
use uuid::Uuid;

/// Customers at once, and what there is for them.
const CROWD: usize = 60;
const PIECES: u32 = 20;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn money_and_stock_move_together_there_and_back() {
    with_demo_shop(|demo| async move {
        let storefront = demo.storefront().await;
        tokio::join!(
            a_confirmed_order_is_paid_and_has_left_the_stock(&demo, &storefront),
            a_declined_card_cancels_and_gives_the_stock_back(&demo, &storefront),
            a_cancelled_order_is_refunded_and_its_stock_given_back(&demo, &storefront),
        );
    })
    .await;
}

async fn a_confirmed_order_is_paid_and_has_left_the_stock(demo: &Shop, storefront: &Storefront) {
    let (product, customer) = shop_for(demo, storefront, 5).await;
    let order = customer
        .api
        .buy_within(product, PAYS, SOON)
        .await
        .expect("an order is placed");
    eventually(SOON, "it is confirmed", || customer.sees_confirmed(order.id)).await;
    let orders = [order.id];
    let agreed = || ledger::is_balanced(demo, product, 5, &orders);
    let sales = eventually(SOON, "orders, stock and payments agree", agreed).await;
    assert_eq!(sales.len(), 1);
    let stock = ledger::stock(demo, product).await.expect("the stock");
    assert_eq!((stock.on_hand, stock.reserved), (4, 0));
}

async fn a_declined_card_cancels_and_gives_the_stock_back(demo: &Shop, storefront: &Storefront) {
    let (product, customer) = shop_for(demo, storefront, 1).await;
    let order = customer
        .api
        .buy_within(product, DECLINED, SOON)
        .await
        .expect("an order is placed");
    let order = eventually(SOON, "it is cancelled", || customer.sees_cancelled(order.id)).await;
    assert_eq!(order.cancel_reason, Some(CancelReason::PaymentDeclined));
    is_sold_again(demo, &customer, product, order.id).await;
}

async fn a_cancelled_order_is_refunded_and_its_stock_given_back(demo: &Shop, storefront: &Storefront) {
    let (product, customer) = shop_for(demo, storefront, 1).await;
    let order = customer
        .api
        .buy_within(product, PAYS, SOON)
        .await
        .expect("an order is placed");
    eventually(SOON, "it is confirmed", || customer.sees_confirmed(order.id)).await;
    eventually(SOON, "it can be cancelled before it is shipped", || {
        customer.api.cancel_order(order.id)
    })
    .await;
    let order = eventually(SOON, "it is cancelled", || customer.sees_cancelled(order.id)).await;
    assert_eq!(order.cancel_reason, Some(CancelReason::Customer));
    is_sold_again(demo, &customer, product, order.id).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn sixty_customers_for_twenty_pieces_get_no_more() {
    // A crowd fills the machine: some are told that the shop is busy, and press the button again.
    alone()
        .minutes(8)
        .with_demo_shop(|demo| async move {
            let storefront = demo.storefront().await;
            let product = Uuid::now_v7();
            catalogue::add_product(&demo, product, PIECES).await.expect("stock");
            let crowd = crowd(&storefront).await;
            let buying = crowd
                .iter()
                .map(|customer| customer.api.buy_within(product, PAYS, TIMEOUT));
            let mut orders: Vec<Uuid> = Vec::new();
            for answer in futures::future::join_all(buying).await {
                match answer {
                    Ok(order) => orders.push(order.id),
                    Err(error) => assert_eq!(error.kind(), "out-of-stock", "{error}"),
                }
            }
            assert!(
                orders.len() <= PIECES as usize,
                "{} were sold of {PIECES}",
                orders.len()
            );
            buy_the_rest(&crowd[0], product, &mut orders).await;
            let agreed = || ledger::is_balanced(&demo, product, PIECES.into(), &orders);
            let sales = eventually(
                TIMEOUT,
                "all are confirmed and orders, stock and payments agree",
                agreed,
            )
            .await;
            assert!(sales.iter().all(|sale| sale.status == "confirmed"), "{sales:?}");
            let stock = ledger::stock(&demo, product).await.expect("the stock");
            assert_eq!(stock.on_hand, stock.reserved, "what was not sold is held");
        })
        .await;
}

/// A request that failed in the busy shop may have held a piece while others were sent away. It is for sale again
/// within seconds, or after 15 minutes if the process died that held it: nobody waits for that here.
async fn buy_the_rest(customer: &Customer, product: Uuid, orders: &mut Vec<Uuid>) {
    let rest = async {
        while orders.len() < PIECES as usize {
            let next = eventually(TIMEOUT, "the piece is for sale again", || {
                customer.api.buy(product, PAYS)
            });
            orders.push(next.await.id);
        }
    };
    let _ = tokio::time::timeout(SOON, rest).await;
}

async fn crowd(storefront: &Storefront) -> Vec<Customer> {
    let mut crowd = Vec::new();
    while crowd.len() < CROWD {
        crowd.push(eventually(SOON, "a customer registers", || storefront.register()).await);
    }
    crowd
}

/// A product of its own with so many pieces, and a customer.
async fn shop_for(demo: &Shop, storefront: &Storefront, pieces: u32) -> (Uuid, Customer) {
    let product = Uuid::now_v7();
    eventually(SOON, "there is stock", || catalogue::add_product(demo, product, pieces)).await;
    let customer = eventually(SOON, "a customer registers", || storefront.register()).await;
    (product, customer)
}

/// The one piece that came back can be bought, and then orders, stock and payments agree.
async fn is_sold_again(demo: &Shop, customer: &Customer, product: Uuid, cancelled: Uuid) {
    // Not `eventually`, which would change the idempotency key after a request that timed out but took the only piece.
    let begun = std::time::Instant::now();
    let next = loop {
        match customer.api.buy_within(product, PAYS, SOON).await {
            Ok(order) => break order,
            Err(error) => assert!(error.kind() == "out-of-stock" && begun.elapsed() < SOON, "{error}"),
        }
        tokio::time::sleep(std::time::Duration::from_millis(250)).await;
    };
    eventually(SOON, "it is sold to the next", || customer.sees_confirmed(next.id)).await;
    let orders = [cancelled, next.id];
    eventually(SOON, "orders, stock and payments agree", || {
        ledger::is_balanced(demo, product, 1, &orders)
    })
    .await;
}
