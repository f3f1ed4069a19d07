//! One checkout, from intent to a certain end: tried again under the same key until the shop says what became of it.

use super::pause::Pauses;
use crate::client::outcome;
use crate::latency::Latencies;
use crate::order_log::{Line, OrderLog};
use anyhow::{Context, bail};
use shop_client::payment_token::PAYS;
use shop_client::{Client, Error};
use shop_contract::api::{Order, OrderLine};
use std::time::Duration;
use tokio::time::Instant;
use uuid::Uuid;

const ATTEMPTS: u32 = 20;
const PAUSE: (Duration, Duration) = (Duration::from_millis(200), Duration::from_secs(3));

/// Which token pays, by percent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tokens(Vec<(String, u32)>);

#[derive(Debug)]
pub enum End {
    Placed(Box<Order>),
    Refused(u16, String),
    Unknown,
}

/// Where requests and what came of them are noted.
pub struct Recorder {
    pub log: OrderLog,
    pub latencies: Latencies,
    pub pauses: Pauses,
}

impl Tokens {
    const KNOWN: [&'static str; 5] = ["declined", "slow", "timeout", "flaky", "twice"];

    /// From `declined=5,timeout=30`; what is left is `tok_ok`.
    pub fn parse(text: &str) -> anyhow::Result<Self> {
        let mut tokens = Vec::new();
        for part in text.split(',').map(str::trim).filter(|part| !part.is_empty()) {
            let (name, percent) = part
                .split_once('=')
                .with_context(|| format!("`{part}`: expected outcome=percent, such as declined=5"))?;
            if !Self::KNOWN.contains(&name) {
                bail!(
                    "unknown outcome `{name}`: valid outcomes are {}",
                    Self::KNOWN.join(", ")
                );
            }
            let percent: u32 = percent
                .parse()
                .with_context(|| format!("`{part}`: percent must be a number"))?;
            tokens.push((format!("tok_{name}"), percent));
        }
        let sum: u32 = tokens.iter().map(|(_, percent)| *percent).sum();
        anyhow::ensure!(sum <= 100, "--payment adds up to {sum} percent");
        Ok(Self(tokens))
    }

    pub fn choose(&self, percent: u32) -> &str {
        let mut left = percent % 100;
        for (token, share) in &self.0 {
            if left < *share {
                return token;
            }
            left -= share;
        }
        PAYS
    }
}

/// `since` is when the customer wanted it; `lines` of none are the customer's cart.
pub async fn checkout(
    recorder: &Recorder,
    customer: &Client,
    user: Uuid,
    lines: Option<Vec<OrderLine>>,
    token: &str,
    mut since: Instant,
) -> anyhow::Result<End> {
    let (key, log) = (Uuid::now_v7(), &recorder.log);
    log.write(Line::Intent {
        key,
        user,
        token: token.to_owned(),
    })
    .await?;
    let order = shop_client::at_any_price(lines, token);
    recorder.pauses.wanted(key, since);
    let mut pause = PAUSE.0;
    for attempt in 0..ATTEMPTS {
        let answer = customer.place_order(&order, key).await;
        let answered = Instant::now();
        let step = if attempt == 0 { "checkout" } else { "checkout again" };
        recorder.latencies.note(step, since.elapsed(), &outcome(&answer));
        if let Some(end) = end(log, key, user, answer).await? {
            recorder.pauses.ended(key, answered, &end);
            return Ok(end);
        }
        tokio::time::sleep(pause).await;
        pause = (pause * 2).min(PAUSE.1);
        since = Instant::now();
    }
    log.write(Line::Unknown { key, user }).await?;
    recorder.pauses.ended(key, Instant::now(), &End::Unknown);
    Ok(End::Unknown)
}

/// None while nothing is certain.
async fn end(log: &OrderLog, key: Uuid, user: Uuid, answer: Result<Order, Error>) -> anyhow::Result<Option<End>> {
    let error = match answer {
        Ok(order) => {
            let order = Box::new(order);
            log.write(Line::Acknowledged {
                key,
                user,
                order: order.clone(),
            })
            .await?;
            return Ok(Some(End::Placed(order)));
        }
        Err(error) if error.may_have_succeeded() => return Ok(None),
        Err(error) => error,
    };
    let (status, kind) = (
        error.status.map_or(0, |status| status.as_u16()),
        error.kind().to_owned(),
    );
    log.write(Line::Refused {
        key,
        user,
        status,
        kind: kind.clone(),
    })
    .await?;
    Ok(Some(End::Refused(status, kind)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_have_their_shares() {
        let tokens = Tokens::parse("declined=5, timeout=30").unwrap();
        let count = |name: &str| (0..100).filter(|percent| tokens.choose(*percent) == name).count();
        assert_eq!(
            (count("tok_declined"), count("tok_timeout"), count("tok_ok")),
            (5, 30, 65)
        );
        for bad in ["stolen=5", "declined", "declined=x", "declined=60,slow=50"] {
            assert!(Tokens::parse(bad).is_err(), "{bad}");
        }
    }
}
