//! One mail per fact, whatever comes twice or breaks on the way.

use crate::mailserver::{TestMail, header};
use crate::setup::{Setup, Worker, broker, event, publish};
use prometheus::Registry;
use shop_contract::event::{
    EMAIL_WORK, ORDER_CANCELLED, ORDER_CONFIRMED, ORDER_SHIPPED, PAYMENT_REFUNDED, PaymentEvent, USER_REGISTERED,
    UserRegistered,
};
use shop_kit_testbroker::TestBroker;
use shop_kit_testshards::{TIMEOUT, held_at_barrier};
use shop_user::mail::{MailData, MailMetrics, MailSettings, send_due};
use shop_user::store::mail::{self, NewMail, add};
use shop_user::store::unsent::{Requeued, requeue};
use std::collections::HashSet;
use std::time::{Duration, Instant};
use uuid::Uuid;

pub const SENT: &str = "select count(*) from user_mails where state = 'sent'";
const UNSENT: &str = "select count(*) from user_mails where state = 'unsent'";
const WAITING: &str = "select count(*) from user_mails where state = 'waiting'";

pub fn metrics() -> MailMetrics {
    MailMetrics::new(&Registry::new()).unwrap()
}

/// Keeps so many mails to one address, to be sent.
pub async fn keep(setup: &Setup, address: &str, count: usize) {
    keep_as(setup, address, count, true).await;
}

/// As a program with or without a mail server keeps them.
async fn keep_as(setup: &Setup, address: &str, count: usize, to_be_sent: bool) {
    let user = setup.customer(0, address).await;
    let mails = (0..count).map(|_| NewMail {
        cause: None,
        event_id: Uuid::now_v7(),
        object_id: Uuid::now_v7(),
        kind: ORDER_SHIPPED.to_owned(),
        user_id: user,
        data: MailData::default(),
    });
    let (pool, mails) = (setup.pool(0), mails.collect::<Vec<_>>());
    let kept = add(&pool, &mails, to_be_sent).await.unwrap();
    assert_eq!(kept, count as u64);
}

pub async fn until_mails(mail: &TestMail, count: usize) {
    let begun = Instant::now();
    while mail.mails().len() < count {
        assert!(
            begun.elapsed() < TIMEOUT,
            "{} mails came, not {count}",
            mail.mails().len()
        );
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Publishes twice that so much of the customer's order was refunded.
async fn refund(broker: &TestBroker, user: Uuid, amount_minor: i64) {
    let refunded = PaymentEvent {
        event_id: Uuid::now_v7(),
        payment_id: Uuid::now_v7(),
        order_id: event(user).order_id,
        user_id: user,
        amount_minor,
        currency: "EUR".to_owned(),
        refunded_minor: 0,
        dispute: None,
        reason: None,
        lines: Vec::new(),
        synthetic: false,
        at: "2026-11-24T12:00:02Z".to_owned(),
        test_payment: true,
        in_review: false,
    };
    let body = serde_json::to_vec(&refunded).unwrap();
    for _ in 0..2 {
        broker.publish(PAYMENT_REFUNDED, refunded.event_id, &body).await;
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn every_partial_refund_of_an_order_is_mailed() {
    let (setup, broker) = tokio::join!(Setup::start(), broker());
    let mail = TestMail::start();
    let user = setup.customer(0, "ada@example.com").await;
    refund(&broker, user, 500).await;
    refund(&broker, user, 790).await;
    let worker = Worker::start(&setup, &broker, mail.settings());
    until_mails(&mail, 2).await;
    broker.until_waiting(EMAIL_WORK.name, 0).await;
    worker.stop().await;
    let mails = mail.mails();
    let with = |text: &str| mails.iter().filter(|mail| mail.contains(text)).count();
    assert_eq!(
        (
            with("5.00 EUR"),
            with("7.90 EUR"),
            with("This is a test order."),
            mails.len()
        ),
        (1, 1, 2, 2),
        "{mails:?}"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn every_fact_is_mailed_once_to_its_customer_as_text_and_html() {
    let (setup, broker) = tokio::join!(Setup::start(), broker());
    let mail = TestMail::start();
    let worker = Worker::start(&setup, &broker, mail.settings());
    let user = setup.customer(1, "ada@example.com").await;
    let registered = UserRegistered {
        event_id: Uuid::now_v7(),
        user_id: user,
        synthetic: false,
    };
    let body = serde_json::to_vec(&registered).unwrap();
    broker.publish(USER_REGISTERED, registered.event_id, &body).await;
    for kind in [ORDER_CONFIRMED, ORDER_SHIPPED, ORDER_CANCELLED] {
        let mut event = event(user);
        event.test_payment = kind == ORDER_SHIPPED;
        publish(&broker, kind, &event).await;
        publish(&broker, kind, &event).await;
    }
    // Published again under another id, as after a repair.
    publish(&broker, ORDER_CONFIRMED, &event(user)).await;
    refund(&broker, user, 1290).await;
    setup.until(1, SENT, 5).await;
    broker.until_waiting(EMAIL_WORK.name, 0).await;
    worker.stop().await;
    let mails = mail.mails();
    let ids: HashSet<String> = mails.iter().map(|mail| header(mail, "Message-ID")).collect();
    assert_eq!((mails.len(), ids.len()), (5, 5));
    for mail in &mails {
        assert_eq!(header(mail, "X-Envelope-To"), "ada@example.com");
        assert!(header(mail, "Message-ID").ends_with("@tea.example>"), "{mail}");
        assert_eq!(header(mail, "Auto-Submitted"), "auto-generated");
        assert!(mail.contains("text/plain") && mail.contains("text/html"), "{mail}");
    }
    // The shipment and the refund.
    assert_eq!(
        mails
            .iter()
            .filter(|mail| mail.contains("This is a test order."))
            .count(),
        2
    );
    assert!(mails.iter().any(|mail| mail.contains("Total: 12.90 EUR")));
    assert!(mails.iter().any(|mail| header(mail, "Subject") == "Welcome to Tea"));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn test_customers_and_deleted_ones_get_no_mail() {
    let (setup, broker) = tokio::join!(Setup::start(), broker());
    let user = setup.customer(0, "gone@example.com").await;
    setup.execute(0, "update users set deleted_at = now()").await;
    let mail = TestMail::start();
    let worker = Worker::start(&setup, &broker, mail.settings());
    publish(&broker, ORDER_SHIPPED, &event(user)).await;
    publish(&broker, ORDER_SHIPPED, &event(setup.two.user_in(0))).await;
    let known = setup.customer(0, "ada@example.com").await;
    let mut synthetic = event(known);
    synthetic.synthetic = true;
    publish(&broker, ORDER_SHIPPED, &synthetic).await;
    publish(&broker, ORDER_CONFIRMED, &event(known)).await;
    setup.until(0, SENT, 1).await;
    worker.stop().await;
    broker.until_waiting(EMAIL_WORK.name, 0).await;
    assert_eq!(setup.count(0, "select count(*) from user_mails").await, 1);
    assert_eq!(mail.mails().len(), 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn without_a_server_mails_are_kept_as_unsent_and_counted() {
    let (setup, broker) = tokio::join!(Setup::start(), broker());
    let none = MailSettings {
        letterhead: Default::default(),
        server: None,
    };
    let worker = Worker::start(&setup, &broker, none);
    let user = setup.customer(0, "ada@example.com").await;
    publish(&broker, ORDER_SHIPPED, &event(user)).await;
    setup.until(0, UNSENT, 1).await;
    broker.until_waiting(EMAIL_WORK.name, 0).await;
    let begun = Instant::now();
    while !worker.metrics().contains(r#"shop_mails_total{outcome="unsent"} 1"#) {
        assert!(begun.elapsed() < TIMEOUT, "{}", worker.metrics());
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    worker.stop().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn mails_kept_without_a_server_are_sent_once_there_is_one_unless_they_are_old() {
    let (setup, broker) = tokio::join!(Setup::start(), broker());
    let none = MailSettings {
        letterhead: Default::default(),
        server: None,
    };
    let before = Worker::start(&setup, &broker, none);
    let user = setup.customer(0, "ada@example.com").await;
    publish(&broker, ORDER_CONFIRMED, &event(user)).await;
    publish(&broker, ORDER_SHIPPED, &event(user)).await;
    setup.until(0, UNSENT, 2).await;
    before.stop().await;
    let aged = "update user_mails set created_at = now() - interval '25 hours' where kind = 'order.confirmed'";
    setup.execute(0, aged).await;

    let mail = TestMail::start();
    let worker = Worker::start(&setup, &broker, mail.settings());
    setup.until(0, SENT, 1).await;
    let expired = "select count(*) from user_mails where state = 'expired' and kind = 'order.confirmed' \
                   and settled_at is not null";
    setup.until(0, expired, 1).await;
    assert!(
        worker.metrics().contains(r#"shop_mails_total{outcome="expired"} 1"#),
        "{}",
        worker.metrics()
    );
    // Another worker without a mail server goes on for a while.
    keep_as(&setup, "eve@example.com", 1, false).await;
    setup.until(0, SENT, 2).await;
    worker.stop().await;
    let mails = mail.mails();
    let to: HashSet<String> = mails.iter().map(|mail| header(mail, "X-Envelope-To")).collect();
    assert_eq!(to, ["ada@example.com", "eve@example.com"].map(str::to_owned).into());
    assert!(
        mails
            .iter()
            .any(|mail| header(mail, "Message-ID").starts_with("<order.shipped."))
    );
    assert_eq!((setup.count(0, UNSENT).await, mails.len()), (0, 2));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn more_kept_mails_than_one_statement_takes_are_all_looked_at() {
    let setup = Setup::start().await;
    keep_as(&setup, "ada@example.com", 2_300, false).await;
    let requeued = requeue(&setup.pool(0)).await.unwrap();
    assert_eq!((requeued.waiting, requeued.expired), (2_300, 0));
    assert_eq!(requeue(&setup.pool(0)).await.unwrap(), Requeued::default());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn old_mails_are_all_removed_however_many_there_are() {
    let setup = Setup::start().await;
    keep_as(&setup, "ada@example.com", 12_000, true).await;
    let aged = "update user_mails set state = 'sent', settled_at = now() - interval '91 days'";
    setup.execute(0, aged).await;
    keep_as(&setup, "eve@example.com", 1, true).await;
    mail::sweep(&setup.pool(0)).await.unwrap();
    assert_eq!(setup.count(0, "select count(*) from user_mails").await, 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn two_senders_never_send_the_same_mail() {
    let setup = Setup::start().await;
    let mail = TestMail::start();
    keep(&setup, "ada@example.com", 100).await;
    let (pool, smtp) = (setup.pool(0), mail.smtp());
    let sender = async || while send_due(&pool, &smtp, &metrics()).await.unwrap().has_more {};
    tokio::join!(sender(), sender(), sender());
    setup.until(0, SENT, 100).await;
    let ids: HashSet<String> = mail.mails().iter().map(|mail| header(mail, "Message-ID")).collect();
    assert_eq!((mail.mails().len(), ids.len()), (100, 100));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_sender_killed_between_sending_and_recording_repeats_under_the_same_message_id() {
    let setup = Setup::start().await;
    let mail = TestMail::start();
    keep(&setup, "stuck@example.com", 1).await;
    let (pool, smtp) = (setup.pool(0), mail.smtp());
    let killed = tokio::spawn(async move { send_due(&pool, &smtp, &metrics()).await });
    until_mails(&mail, 1).await;
    killed.abort();
    let _ = killed.await;
    // Until the lease ends nobody else may send it.
    let (pool, smtp) = (setup.pool(0), mail.smtp());
    let sent = send_due(&pool, &smtp, &metrics()).await.unwrap();
    assert!(!sent.has_more && sent.next_due.is_some(), "{sent:?}");
    assert_eq!((setup.count(0, WAITING).await, mail.mails().len()), (1, 1));
    let ended = "update user_mails set due_at = now(), recipient = 'ada@example.com'";
    setup.execute(0, ended).await;
    send_due(&pool, &smtp, &metrics()).await.unwrap();
    setup.until(0, SENT, 1).await;
    let ids: HashSet<String> = mail.mails().iter().map(|mail| header(mail, "Message-ID")).collect();
    assert_eq!((mail.mails().len(), ids.len()), (2, 1));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn while_the_server_is_unreachable_mails_wait_and_lose_no_attempt() {
    let setup = Setup::start().await;
    let mut mail = TestMail::start();
    keep(&setup, "ada@example.com", 40).await;
    mail.stop();
    let (pool, smtp) = (setup.pool(0), mail.smtp());
    for _ in 0..2 {
        send_due(&pool, &smtp, &metrics()).await.unwrap();
    }
    let untried = "select count(*) from user_mails where state = 'waiting' and attempts = 0";
    assert_eq!(setup.count(0, untried).await, 40);
    let with_detail = "select count(*) from user_mails where detail like 'Connection error%'";
    assert!(setup.count(0, with_detail).await > 0);
    mail.restart();
    setup.execute(0, "update user_mails set due_at = now()").await;
    while send_due(&pool, &smtp, &metrics()).await.unwrap().has_more {}
    setup.until(0, SENT, 40).await;
    assert_eq!(mail.mails().len(), 40);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_refused_mail_is_given_up_and_a_deferred_one_is_retried() {
    let setup = Setup::start().await;
    let mail = TestMail::start();
    for address in [
        "refused@example.com",
        "later@example.com",
        "no address",
        "ada@example.com",
    ] {
        keep(&setup, address, 1).await;
    }
    let sent = send_due(&setup.pool(0), &mail.smtp(), &metrics()).await.unwrap();
    assert!(sent.next_due.is_some(), "the sender must wake for the retry");
    let failed = "select count(*) from user_mails where state = 'failed' and \
                  (detail like '%no such mailbox%' or detail like 'the address%')";
    let later = "select count(*) from user_mails where state = 'waiting' and attempts = 1 and due_at > now() \
                 and claim is null and detail like '%try again later%'";
    assert_eq!((setup.count(0, failed).await, setup.count(0, later).await), (2, 1));
    assert_eq!((setup.count(0, SENT).await, mail.mails().len()), (1, 1));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_address_that_the_server_cannot_take_holds_up_no_other() {
    let (setup, mail) = (Setup::start().await, TestMail::start());
    for (address, count) in [
        ("odd@example.com", 1),
        ("jörg@example.com", 1),
        ("foreign@example.com", 1),
        ("ada@bücher.example", 29),
    ] {
        keep(&setup, address, count).await;
    }
    send_due(&setup.pool(0), &mail.smtp(), &metrics()).await.unwrap();
    assert_eq!((setup.count(0, SENT).await, setup.count(0, WAITING).await), (29, 1));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_mail_is_sent_only_after_the_standby_region_has_it() {
    let (setup, mail) = (Setup::start().await, TestMail::start());
    keep(&setup, "ada@example.com", 1).await;
    let (guarded, smtp, metrics) = (
        setup.two.open_with_barrier().get(0).unwrap().pool,
        mail.smtp(),
        metrics(),
    );
    let is_silent = async || assert_eq!(mail.mails().len(), 0);
    let sent = held_at_barrier(&setup.pool(0), send_due(&guarded, &smtp, &metrics), is_silent).await;
    assert!(sent.unwrap().unwrap().has_sent);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_failing_barrier_uses_up_no_attempt_of_a_mail() {
    let (setup, mail) = (Setup::start().await, TestMail::start());
    keep(&setup, "ada@example.com", 2).await;
    setup.break_barrier().await;
    let guarded = setup.two.open_with_barrier().get(0).unwrap().pool;
    send_due(&guarded, &mail.smtp(), &metrics()).await.unwrap_err();
    let untried = "select count(*) from user_mails where state = 'waiting' and attempts = 0 and claim is null";
    assert_eq!((setup.count(0, untried).await, mail.mails().len()), (2, 0));
}
