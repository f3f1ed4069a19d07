//! The worker of `user`, until told to stop: the relay of every shard, the consumers for mails and notifications, the
//! senders of mails and of webhook deliveries, and the sweep.

use crate::TABLES;
use crate::config::WorkConfig;
use crate::job::mails::Mails;
use crate::job::notifications::Notifications;
use crate::job::sweep;
use crate::mail::{MailMetrics, MailSender, MailSettings, Smtp};
use crate::schedule::ShardWaker;
use crate::webhook::{WebhookClient, WebhookMetrics, WebhookRules, WebhookSender};
use anyhow::anyhow;
use prometheus::Registry;
use shop_contract::env;
use shop_contract::event::{EMAIL_WORK, NOTIFICATION_WORK};
use shop_kit_events::{Consumer, EventMetrics, relay_all_shards};
use shop_kit_postgres::ShardedPool;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

pub async fn work(
    shards: ShardedPool,
    config: WorkConfig,
    registry: &Registry,
    stop: CancellationToken,
) -> anyhow::Result<()> {
    let (events, broker) = (EventMetrics::new(registry)?, config.broker);
    let (metrics, smtp) = (MailMetrics::new(registry)?, smtp(&config.mail)?);
    let waker = ShardWaker::default();
    let mails = Mails {
        shards: shards.clone(),
        metrics: metrics.clone(),
        to_be_sent: smtp.is_some(),
        waker: waker.clone(),
    };
    let mail_sender = smtp.map(|smtp| MailSender {
        shards: shards.clone(),
        smtp,
        metrics,
        waker,
    });
    let webhook_sender = WebhookSender {
        shards: shards.clone(),
        endpoint: None,
        client: WebhookClient::new(config.webhooks)?,
        metrics: WebhookMetrics::new(registry)?,
        waker: ShardWaker::default(),
    };
    let trusted = WebhookClient::new(WebhookRules { allow_private: true })?;
    let mut senders = Vec::from_iter(config.endpoints.into_iter().map(|endpoint| WebhookSender {
        endpoint: Some(Arc::new(endpoint)),
        client: trusted.clone(),
        waker: ShardWaker::default(),
        ..webhook_sender.clone()
    }));
    senders.push(webhook_sender);
    let notifications = Notifications {
        shards: shards.clone(),
        senders: senders.clone(),
    };
    let mails = Consumer::new(EMAIL_WORK, broker.clone(), mails, stop.clone());
    let notifications = Consumer::new(NOTIFICATION_WORK, broker.clone(), notifications, stop.clone());
    tokio::join!(
        relay_all_shards(shards.clone(), TABLES, broker, events.clone(), stop.clone()),
        mails.metrics(events.clone()).linger().run(),
        notifications.metrics(events).linger().run(),
        async {
            if let Some(sender) = mail_sender {
                sender.run(stop.clone()).await;
            }
        },
        futures::future::join_all(senders.into_iter().map(|it| it.run(stop.clone()))),
        stop.run_until_cancelled(sweep::run(&shards)),
    );
    Ok(())
}

fn smtp(settings: &MailSettings) -> anyhow::Result<Option<Smtp>> {
    let Some(server) = &settings.server else {
        tracing::warn!("{} is not set: mails are kept as `unsent`", env::SMTP_HOST);
        return Ok(None);
    };
    let smtp = Smtp::new(&settings.letterhead, server).map_err(|error| anyhow!(error))?;
    Ok(Some(smtp))
}
