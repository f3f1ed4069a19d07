-- Copies `payments` into the tables of the first current migrations. The order of the old columns has been checked against
-- payments.txt.

insert into payments (id, order_id, user_id, state, claimed, cancelled, amount_minor, currency, token,
    lines, refunded_minor, reason, synthetic, attempts, due_at, created_at)
select id, order_id, user_id, state, claimed, cancelled, amount_cents, currency, token,
    legacy.in_minor_units(lines), refunded_cents, reason, synthetic, attempts, due_at, created_at
from legacy.payments;

insert into provider_ledger (key, operation, payment_id, order_id, amount_minor, currency,
    outcome, reason, attempts, needed_attempts, synthetic, at)
select key, replace(operation, 'authorise', 'authorize'), payment_id, order_id, amount_cents, currency,
    outcome, reason, attempts, needed_attempts, synthetic, at
from legacy.provider_ledger;

insert into payment_refunds select * from legacy.payment_refunds;
insert into payment_webhooks select * from legacy.payment_webhooks;
insert into provider_webhooks select * from legacy.provider_webhooks;
insert into payment_idempotency select * from legacy.payment_idempotency;
insert into payment_inbox select * from legacy.payment_inbox;
insert into payment_outbox
select id, kind, legacy.in_minor_units(payload), created_at, retry_at, attempts, published_at from legacy.payment_outbox;

-- The lease and the cursors are not copied, so the reconciliation service starts a new scan.
insert into reconciliation_findings select * from legacy.books_findings;
insert into reconciliation_checks select * from legacy.books_checks;
insert into reconciliation_totals select * from legacy.books_totals;
insert into reconciliation_audit select * from legacy.books_audit;
