//! Payments and the provider's ledger.

use super::location::IS_TRANSFERRED;
use super::snapshot::select_ids;
use super::{Sources, Standbys};
use crate::facts::{Ledger, PaymentRow};
use shop_contract::api::payment::DisputeStatus;
use shop_kit_postgres::{Shard, StoreError, Time, Transaction, parsed, parsed_optional};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{AssertSqlSafe, Postgres, Row};
use std::collections::{HashMap, HashSet};
use uuid::Uuid;

/// By order.
#[derive(Default)]
pub(super) struct Payments {
    /// A database's clock, in seconds since 1970.
    pub now_seconds: i64,
    pub rows: HashMap<Uuid, PaymentRow>,
    pub ledgers: HashMap<Uuid, Ledger>,
    /// The tiers of the shards that did not answer, and the orders whose payments the other shards have.
    silent: Vec<String>,
    in_shards: HashSet<Uuid>,
}

impl Payments {
    /// The shards that did not answer and may have the payment of this order.
    pub fn unknown_in(&self, order: Uuid) -> Option<String> {
        (!self.silent.is_empty() && !self.in_shards.contains(&order)).then(|| self.silent.join(", "))
    }

    /// An order has one payment. If damage has left a second one in another shard, the first is the one that took money.
    fn add_shard(&mut self, shard: Self) {
        self.now_seconds = shard.now_seconds;
        for (order, payment) in shard.rows {
            if self.rows.get(&order).is_none_or(|known| payment.id < known.id) {
                self.rows.insert(order, payment);
            }
            self.in_shards.insert(order);
        }
        for (order, ledger) in shard.ledgers {
            let sum = self.ledgers.entry(order).or_default();
            sum.authorizations += ledger.authorizations;
            sum.voids += ledger.voids;
            sum.captures += ledger.captures;
            sum.captured_minor += ledger.captured_minor;
            sum.refunded_minor += ledger.refunded_minor;
        }
    }

    /// Adds what the transfer has not copied yet.
    fn add_central(&mut self, mut central: Self) {
        central.rows.retain(|order, _| !self.in_shards.contains(order));
        central.ledgers.retain(|order, _| !self.in_shards.contains(order));
        self.rows.extend(central.rows);
        self.ledgers.extend(central.ledgers);
    }
}

/// Reads the database `payments` before the shards, so that a payment which is copied meanwhile is not missed.
pub(super) async fn read(sources: &Sources, standbys: &Standbys, orders: &[Uuid]) -> Result<Payments, StoreError> {
    let (location, mut central) = (&sources.payment_location, Payments::default());
    if location.includes_central() {
        let reader = standbys.payments.reader(&sources.payments);
        let (found, is_transferred) = reader.read(|it| read_in(it, orders, IS_TRANSFERRED)).await?;
        location.learn(is_transferred);
        if is_transferred.is_none() && !location.includes_shards() {
            return Ok(found);
        }
        central = found;
    }
    let mut all = Payments {
        now_seconds: Time::now().0.as_second(),
        ..Payments::default()
    };
    let read = |Shard { pool, .. }| async move {
        let reader = standbys.orders.reader(&pool);
        reader.read(|it| read_in(it, orders, "true")).await
    };
    for answer in sources.shards.read_all(read).await {
        match answer {
            Ok((shard, _)) => all.add_shard(shard),
            Err(error) => all.silent.push(error.tier().to_string()),
        }
    }
    all.add_central(central);
    Ok(all)
}

/// Also returns the value of the SQL expression `flag`. It is read first, so the payments are at least as recent.
async fn read_in(
    mut snapshot: Transaction,
    orders: &[Uuid],
    flag: &str,
) -> Result<(Payments, Option<bool>), StoreError> {
    let now = sqlx::query(AssertSqlSafe(format!(
        "select extract(epoch from clock_timestamp())::bigint, {flag}"
    )));
    let rows = sqlx::query(
        "select id, order_id, user_id, state, amount_minor, currency, refunded_minor, reason, lines, synthetic, cancelled, \
         credited_minor, dispute ->> 'status' as dispute, in_review, \
         coalesce(test_payment, starts_with(token, 'tok_') and amount_minor > 0) as test_payment, \
         state = 'refunding' or exists (select from payment_refunds as refund where refund.payment_id = payments.id \
         and refund.state = 'pending') as refunding from payments where order_id = any($1)",
    );
    // What took effect at the provider, whether or not its answer arrived.
    let ledgers = sqlx::query(
        "select order_id, \
           count(*) filter (where operation = 'authorize') as authorizations, \
           count(*) filter (where operation = 'void') as voids, \
           count(*) filter (where operation = 'capture') as captures, \
           coalesce(sum(amount_minor) filter (where operation = 'capture'), 0)::bigint as captured_minor, \
           coalesce(sum(amount_minor) filter (where operation = 'refund'), 0)::bigint as refunded_minor \
         from provider_ledger where order_id = any($1) and outcome = 'done' and took_effect and not synthetic \
         group by order_id",
    );
    let (now_seconds, flag) = snapshot
        .fetch_one(now, |row| Ok((row.try_get(0)?, row.try_get(1)?)))
        .await?;
    let rows = snapshot.fetch_all(rows.bind(orders), payment).await?;
    let ledgers = snapshot.fetch_all(ledgers.bind(orders), ledger).await?;
    snapshot.commit().await?;
    let mut ledgers = HashMap::from_iter(ledgers);
    // A bank may take back what was refunded already, and nobody can repair that.
    for (order, _) in rows.iter().filter(|(_, it)| it.dispute == Some(DisputeStatus::Lost)) {
        ledgers
            .entry(*order)
            .and_modify(|it: &mut Ledger| it.refunded_minor = it.refunded_minor.min(it.captured_minor));
    }
    let payments = Payments {
        now_seconds,
        rows: rows.into_iter().collect(),
        ledgers,
        ..Payments::default()
    };
    Ok((payments, flag))
}

fn payment(row: &PgRow) -> sqlx::Result<(Uuid, PaymentRow)> {
    let payment = PaymentRow {
        id: row.try_get("id")?,
        user: row.try_get("user_id")?,
        state: parsed(row, "state")?,
        amount_minor: row.try_get("amount_minor")?,
        currency: row.try_get("currency")?,
        refunded_minor: row.try_get("refunded_minor")?,
        refunding: row.try_get("refunding")?,
        credited_minor: row.try_get("credited_minor")?,
        dispute: parsed_optional(row, "dispute")?,
        in_review: row.try_get("in_review")?,
        test_payment: row.try_get("test_payment")?,
        cancelled: row.try_get("cancelled")?,
        reason: row.try_get("reason")?,
        lines: serde_json::from_str(row.try_get("lines")?).unwrap_or_default(),
        synthetic: row.try_get("synthetic")?,
    };
    Ok((row.try_get("order_id")?, payment))
}

fn ledger(row: &PgRow) -> sqlx::Result<(Uuid, Ledger)> {
    let ledger = Ledger {
        authorizations: row.try_get("authorizations")?,
        voids: row.try_get("voids")?,
        captures: row.try_get("captures")?,
        captured_minor: row.try_get("captured_minor")?,
        refunded_minor: row.try_get("refunded_minor")?,
    };
    Ok((row.try_get("order_id")?, ledger))
}

pub(super) fn between(after: Uuid, before: Uuid, limit: i64) -> Query<'static, Postgres, PgArguments> {
    let select = select_ids(
        "select order_id from ( \
           (select order_id from payments where order_id > $1 and order_id < $2 order by order_id limit $3) union \
           (select distinct order_id from provider_ledger where order_id > $1 and order_id < $2 order by order_id limit $3) \
         ) ids order by order_id limit $3",
    );
    select.bind(after).bind(before).bind(limit)
}
