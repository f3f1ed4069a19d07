//! The worker: relay, consumer, calls that are due, the test provider's webhooks and the sweep, until told to stop. Then the
//! calls in progress are answered and written.

use crate::TABLES;
use crate::databases::Databases;
use crate::job::answer_writer::AnswerWriter;
use crate::job::calls::Calls;
use crate::job::events::PaymentHandler;
use crate::job::expire;
use crate::job::retry::retry_due;
use crate::job::statements;
use crate::job::sweep::{self, sweep};
use crate::job::transfer::Transfer;
use crate::provider::{Provider, deliver_webhooks};
use shop_contract::event::PAYMENT_WORK;
use shop_kit_config::Secret;
use shop_kit_events::{Broker, Consumer, EventMetrics, relay_all_shards, relay_one};
use shop_kit_process::run_periodically;
use tokio_util::sync::CancellationToken;

pub struct Worker<P> {
    pub databases: Databases,
    /// Only in a shop that stores its payments in the shards.
    pub transfer: Option<Transfer>,
    pub keep_months: Option<u32>,
    pub broker: Broker,
    pub metrics: EventMetrics,
    pub webhook_secret: Secret,
    pub calls: Calls<P>,
    pub answers: AnswerWriter,
}

impl<P: Provider> Worker<P> {
    pub async fn run(self, stop: CancellationToken) {
        let Self {
            databases,
            transfer,
            keep_months,
            broker,
            metrics,
            webhook_secret,
            calls,
            answers,
        } = self;
        let handler = PaymentHandler {
            databases: databases.clone(),
            calls: calls.clone(),
        };
        let consumer = Consumer::new(PAYMENT_WORK, broker.clone(), handler, stop.clone()).metrics(metrics.clone());
        let (due, all_begun) = (
            retry_due(databases.clone(), calls.clone(), stop.clone()),
            CancellationToken::new(),
        );
        let begin = async {
            tokio::join!(consumer.run(), due);
            all_begun.cancel();
        };
        // What the last batch needs is still called: its messages are acknowledged.
        let ended = async {
            all_begun.cancelled().await;
            calls.finish().await;
        };
        let in_shards = async {
            if let Some(shards) = stop.run_until_cancelled(databases.wait_for_shards()).await {
                relay_all_shards(shards.clone(), TABLES, broker.clone(), metrics.clone(), stop.clone()).await;
            }
        };
        let transfer = async {
            if let Some(transfer) = &transfer {
                transfer.run(&stop).await;
            }
        };
        tokio::join!(
            // Reconciliation writes its repairs to this outbox in either layout.
            relay_one(
                databases.central.clone(),
                TABLES,
                broker.clone(),
                metrics.clone(),
                stop.clone()
            ),
            Box::pin(in_shards),
            Box::pin(transfer),
            begin,
            answers.run(databases.clone(), calls.clone(), ended),
            deliver_webhooks(databases.clone(), webhook_secret, calls.metrics.clone(), stop.clone()),
            statements::run(&databases, &calls, &stop),
            calls.provider.run(&stop),
            Box::pin(expire::work(&databases, keep_months, &stop)),
            run_periodically("sweep", sweep::EVERY, &stop, || sweep(
                &databases,
                &calls.worker_metrics,
                keep_months
            )),
        );
    }
}
