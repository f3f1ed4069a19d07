SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE public.payment_ended_sessions (
    id uuid NOT NULL,
    ended_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.payment_idempotency (
    owner uuid NOT NULL,
    key text NOT NULL,
    fingerprint bytea NOT NULL,
    token uuid NOT NULL,
    status integer,
    location text,
    body text,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.payment_inbox (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.payment_migrations (
    version bigint NOT NULL,
    description text NOT NULL,
    installed_on timestamp with time zone DEFAULT now() NOT NULL,
    success boolean NOT NULL,
    checksum bytea NOT NULL,
    execution_time bigint NOT NULL
);
CREATE TABLE public.payment_outbox (
    id uuid NOT NULL,
    kind text NOT NULL,
    payload text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    retry_at timestamp with time zone DEFAULT now() NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    published_at timestamp with time zone
);
CREATE TABLE public.payment_refunds (
    id uuid NOT NULL,
    payment_id uuid NOT NULL,
    amount_minor bigint NOT NULL,
    state text DEFAULT 'pending'::text NOT NULL,
    reason text,
    requested_by uuid,
    attempts integer DEFAULT 0 NOT NULL,
    due_at timestamp with time zone DEFAULT now() NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT payment_refunds_amount_minor_check CHECK ((amount_minor > 0)),
    CONSTRAINT payment_refunds_state_check CHECK ((state = ANY (ARRAY['pending'::text, 'done'::text, 'declined'::text])))
);
CREATE TABLE public.payment_webhooks (
    event_id uuid NOT NULL,
    key text NOT NULL,
    outcome text NOT NULL,
    received_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.payments (
    id uuid NOT NULL,
    order_id uuid NOT NULL,
    user_id uuid NOT NULL,
    state text NOT NULL,
    claimed boolean DEFAULT false NOT NULL,
    cancelled boolean DEFAULT false NOT NULL,
    amount_minor bigint NOT NULL,
    currency text NOT NULL,
    token text NOT NULL,
    lines text NOT NULL,
    refunded_minor bigint DEFAULT 0 NOT NULL,
    reason text,
    synthetic boolean NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    due_at timestamp with time zone DEFAULT now() NOT NULL,
    traceparent text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    reference text,
    client_secret text,
    dispute jsonb,
    credited_minor bigint DEFAULT 0 NOT NULL,
    statement_due_at timestamp with time zone,
    CONSTRAINT payments_amount_minor_check CHECK ((amount_minor >= 0)),
    CONSTRAINT payments_check CHECK (((refunded_minor >= 0) AND (refunded_minor <= amount_minor))),
    CONSTRAINT payments_state_check CHECK ((state = ANY (ARRAY['new'::text, 'authorizing'::text, 'authorized'::text, 'declined'::text, 'capturing'::text, 'captured'::text, 'voiding'::text, 'voided'::text, 'refunding'::text, 'refunded'::text, 'tombstone'::text])))
);
CREATE TABLE public.provider_ledger (
    key text NOT NULL,
    operation text NOT NULL,
    payment_id uuid NOT NULL,
    order_id uuid NOT NULL,
    amount_minor bigint NOT NULL,
    currency text NOT NULL,
    outcome text NOT NULL,
    reason text,
    attempts integer DEFAULT 1 NOT NULL,
    needed_attempts integer DEFAULT 1 NOT NULL,
    took_effect boolean GENERATED ALWAYS AS ((attempts >= needed_attempts)) STORED NOT NULL,
    synthetic boolean NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT provider_ledger_operation_check CHECK ((operation = ANY (ARRAY['authorize'::text, 'capture'::text, 'void'::text, 'refund'::text]))),
    CONSTRAINT provider_ledger_outcome_check CHECK ((outcome = ANY (ARRAY['done'::text, 'declined'::text])))
);
CREATE TABLE public.provider_webhooks (
    event_id uuid NOT NULL,
    key text NOT NULL,
    outcome text NOT NULL,
    reason text,
    deliveries_left integer NOT NULL
);
CREATE TABLE public.reconciliation_audit (
    id uuid NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    invariant text NOT NULL,
    object text NOT NULL,
    action text NOT NULL,
    why text NOT NULL,
    before text NOT NULL,
    after text,
    error text
);
CREATE TABLE public.reconciliation_checks (
    invariant text NOT NULL,
    checked_at timestamp with time zone NOT NULL
);
CREATE TABLE public.reconciliation_cursors (
    name text NOT NULL,
    "position" uuid NOT NULL,
    sums text DEFAULT '[]'::text NOT NULL,
    started_at timestamp with time zone DEFAULT now() NOT NULL,
    has_ended boolean DEFAULT false NOT NULL
);
CREATE TABLE public.reconciliation_days (
    day integer NOT NULL,
    currency text NOT NULL,
    orders bigint NOT NULL,
    confirmed_minor bigint NOT NULL,
    captured_minor bigint NOT NULL,
    refunded_minor bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.reconciliation_findings (
    invariant text NOT NULL,
    object text NOT NULL,
    detail text NOT NULL,
    first_seen timestamp with time zone DEFAULT now() NOT NULL,
    last_seen timestamp with time zone DEFAULT now() NOT NULL,
    resolved_at timestamp with time zone,
    repairs integer DEFAULT 0 NOT NULL,
    repair_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.reconciliation_lease (
    name text NOT NULL,
    holder uuid NOT NULL,
    until timestamp with time zone NOT NULL
);
CREATE TABLE public.reconciliation_lost_orders (
    order_id uuid NOT NULL,
    user_id uuid NOT NULL,
    amount_minor bigint NOT NULL,
    currency text NOT NULL,
    found_at timestamp with time zone DEFAULT now() NOT NULL,
    decision text DEFAULT 'few'::text NOT NULL,
    decided_by text,
    decided_at timestamp with time zone,
    settled_at timestamp with time zone,
    CONSTRAINT reconciliation_lost_orders_decision_check CHECK ((decision = ANY (ARRAY['few'::text, 'waiting'::text, 'refund'::text, 'keep'::text, 'sent'::text])))
);
CREATE TABLE public.reconciliation_migrations (
    version bigint NOT NULL,
    description text NOT NULL,
    installed_on timestamp with time zone DEFAULT now() NOT NULL,
    success boolean NOT NULL,
    checksum bytea NOT NULL,
    execution_time bigint NOT NULL
);
CREATE TABLE public.reconciliation_totals (
    currency text NOT NULL,
    orders bigint NOT NULL,
    confirmed_minor bigint NOT NULL,
    captured_minor bigint NOT NULL,
    refunded_minor bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL
);
INSERT INTO public.payment_ended_sessions VALUES
	('01a2e16f-ffbf-70d5-87a0-c8415116fc25', '2027-01-04 16:02:23.358039+00');
INSERT INTO public.payment_idempotency VALUES
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'refund', '\xe1c2ac0c554481fb696ef1ecc5d7382763f0f74e49f78eee8f74551d8ddc7d77', '01a2e170-06f0-73a0-b95f-beed469fe11d', 201, '/api/v1/payments/01a2e170-0682-71fa-9a10-038e5a434b03', '{"id":"01a2e170-06f3-7779-b0c2-b3f6c8f87de4","payment_id":"01a2e170-0682-71fa-9a10-038e5a434b03","amount_minor":300,"status":"pending","reason":"Late","created_at":"2027-01-04T16:02:25.138528Z"}', '2027-01-04 16:02:25.137894+00');
INSERT INTO public.payment_inbox VALUES
	('payment.work', '01a2e170-012b-7125-a58a-d03201de2568', '2027-01-04 16:02:23.693542+00'),
	('payment.work', '01a2e170-0175-75fe-95b6-4fb2e0211769', '2027-01-04 16:02:23.768151+00'),
	('payment.work', '01a2e170-0182-7325-bb4d-94b97a16f880', '2027-01-04 16:02:23.778873+00'),
	('payment.work', '01a2e170-01cc-7336-b50d-2e8608dd6057', '2027-01-04 16:02:23.853398+00'),
	('payment.work', '01a2e170-021e-71c6-bae5-d47a8d348b26', '2027-01-04 16:02:23.924262+00'),
	('payment.work', '01a2e170-0661-7304-a91b-843a0fe8342f', '2027-01-04 16:02:25.025594+00'),
	('payment.work', '01a2e170-06a8-737d-8218-ccae5324a74f', '2027-01-04 16:02:25.094508+00'),
	('payment.work', '01a2e170-0784-7413-941c-00281ba00223', '2027-01-04 16:02:25.317834+00'),
	('payment.work', '01a2e170-07cb-7783-b09b-a1fc8e7596ed', '2027-01-04 16:02:25.384354+00');
INSERT INTO public.payment_migrations VALUES
	(1, 'payment', '2027-01-04 16:02:22.030646+00', true, '\x3b11b7318cd2d2e5ecddd79d4d2642df829e2151a5c13d267b5b9cde24d366abc93674ed7670285be1375f0cdcf5101e', 17707835),
	(2, 'sessions', '2027-01-04 16:02:22.048802+00', true, '\x4485e5d42f12489eec65a0ac0dee5f2ee5d6a0cdcf87281023317b1f459320f15d15e3bf22cbcd9952b61b4bb4116c21', 1068190),
	(3, 'providers', '2027-01-04 16:02:22.050083+00', true, '\x8dd659cddecd331abbf53b562d7bf3055c08bd6009a0a8b9fc19c033fc907acf900569dd0080db8d613de504f7ab9dcc', 2274768);
INSERT INTO public.payment_outbox VALUES
	('01a2e170-0155-71aa-b034-4eafb4489ca5', 'payment.declined', '{"event_id":"01a2e170-0155-71aa-b034-4eafb4489ca5","payment_id":"01a2e170-014f-72a6-b9fa-6549d2b10491","order_id":"01a2e170-0123-7168-bf90-42664f49cb16","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","amount_minor":1615,"currency":"EUR","refunded_minor":0,"reason":"the card was declined","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":1,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:02:23.701099Z"}', '2027-01-04 16:02:23.70058+00', '2027-01-04 16:02:23.70058+00', 1, '2027-01-04 16:02:23.724617+00'),
	('01a2e170-01a9-7580-83e4-65e25857e5df', 'payment.authorized', '{"event_id":"01a2e170-01a9-7580-83e4-65e25857e5df","payment_id":"01a2e170-01a4-7673-9f63-e27fdbb7174c","order_id":"01a2e170-017e-746f-adf8-cd8251f985a4","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","amount_minor":1615,"currency":"EUR","refunded_minor":0,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":1,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:02:23.785282Z"}', '2027-01-04 16:02:23.784776+00', '2027-01-04 16:02:23.784776+00', 1, '2027-01-04 16:02:23.809114+00'),
	('01a2e170-01f2-70a3-a801-abaf62baeccb', 'payment.captured', '{"event_id":"01a2e170-01f2-70a3-a801-abaf62baeccb","payment_id":"01a2e170-01a4-7673-9f63-e27fdbb7174c","order_id":"01a2e170-017e-746f-adf8-cd8251f985a4","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","amount_minor":1615,"currency":"EUR","refunded_minor":0,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":1,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:02:23.858294Z"}', '2027-01-04 16:02:23.856697+00', '2027-01-04 16:02:23.856697+00', 1, '2027-01-04 16:02:23.882559+00'),
	('01a2e170-05de-769b-9f16-ed3a7dddc66d', 'payment.refunded', '{"event_id":"01a2e170-05de-769b-9f16-ed3a7dddc66d","payment_id":"01a2e170-01a4-7673-9f63-e27fdbb7174c","order_id":"01a2e170-017e-746f-adf8-cd8251f985a4","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","amount_minor":1615,"currency":"EUR","refunded_minor":1615,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":1,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:02:24.862021Z"}', '2027-01-04 16:02:24.861028+00', '2027-01-04 16:02:24.861028+00', 1, '2027-01-04 16:02:24.88437+00'),
	('01a2e170-0686-735c-a4d0-f8fe8c3c6326', 'payment.authorized', '{"event_id":"01a2e170-0686-735c-a4d0-f8fe8c3c6326","payment_id":"01a2e170-0682-71fa-9a10-038e5a434b03","order_id":"01a2e170-0639-73c8-b7f5-d756704ec789","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","amount_minor":2740,"currency":"EUR","refunded_minor":0,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":2,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:02:25.030604Z"}', '2027-01-04 16:02:25.03003+00', '2027-01-04 16:02:25.03003+00', 1, '2027-01-04 16:02:25.053698+00'),
	('01a2e170-06cc-76cf-a14a-d6f2866116c3', 'payment.captured', '{"event_id":"01a2e170-06cc-76cf-a14a-d6f2866116c3","payment_id":"01a2e170-0682-71fa-9a10-038e5a434b03","order_id":"01a2e170-0639-73c8-b7f5-d756704ec789","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","amount_minor":2740,"currency":"EUR","refunded_minor":0,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":2,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:02:25.100162Z"}', '2027-01-04 16:02:25.099447+00', '2027-01-04 16:02:25.099447+00', 1, '2027-01-04 16:02:25.103195+00'),
	('01a2e170-0748-73be-abdd-39030124b83a', 'payment.refunded', '{"event_id":"01a2e170-0748-73be-abdd-39030124b83a","payment_id":"01a2e170-0682-71fa-9a10-038e5a434b03","order_id":"01a2e170-0639-73c8-b7f5-d756704ec789","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","amount_minor":300,"currency":"EUR","refunded_minor":300,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":2,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:02:25.224607Z"}', '2027-01-04 16:02:25.223032+00', '2027-01-04 16:02:25.223032+00', 1, '2027-01-04 16:02:25.247943+00'),
	('01a2e170-07ab-726c-bc61-dbd8f7e9aeac', 'payment.authorized', '{"event_id":"01a2e170-07ab-726c-bc61-dbd8f7e9aeac","payment_id":"01a2e170-07a7-76fd-8c57-6d11e9768384","order_id":"01a2e170-0780-768f-8e39-fcfa922c2993","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","amount_minor":3865,"currency":"EUR","refunded_minor":0,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":3,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:02:25.323668Z"}', '2027-01-04 16:02:25.323011+00', '2027-01-04 16:02:25.323011+00', 1, '2027-01-04 16:02:25.346991+00'),
	('01a2e170-07ed-769b-bccb-b96e3a2a0235', 'payment.captured', '{"event_id":"01a2e170-07ed-769b-bccb-b96e3a2a0235","payment_id":"01a2e170-07a7-76fd-8c57-6d11e9768384","order_id":"01a2e170-0780-768f-8e39-fcfa922c2993","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","amount_minor":3865,"currency":"EUR","refunded_minor":0,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":3,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:02:25.389323Z"}', '2027-01-04 16:02:25.388458+00', '2027-01-04 16:02:25.388458+00', 1, '2027-01-04 16:02:25.39631+00'),
	('01a2e170-08ad-74e9-8244-95cf799e9f11', 'payment.refunded', '{"event_id":"01a2e170-08ad-74e9-8244-95cf799e9f11","payment_id":"01a2e170-07a7-76fd-8c57-6d11e9768384","order_id":"01a2e170-0780-768f-8e39-fcfa922c2993","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","amount_minor":1125,"currency":"EUR","refunded_minor":1125,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":3,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:02:25.581575Z"}', '2027-01-04 16:02:25.580842+00', '2027-01-04 16:02:25.580842+00', 1, '2027-01-04 16:02:25.605616+00');
INSERT INTO public.payment_refunds VALUES
	('01a2e170-0239-7106-87bf-fdab2cfa9779', '01a2e170-01a4-7673-9f63-e27fdbb7174c', 1615, 'done', 'the order was cancelled', NULL, 0, '2027-01-04 16:02:39.858009+00', '2027-01-04 16:02:23.924262+00'),
	('01a2e170-06f3-7779-b0c2-b3f6c8f87de4', '01a2e170-0682-71fa-9a10-038e5a434b03', 300, 'done', 'Late', '01a2e16f-fc75-72e1-91c7-120444229c5f', 0, '2027-01-04 16:02:40.2186+00', '2027-01-04 16:02:25.138528+00'),
	('db9f730a-9c9d-01fb-71b7-e0070bd12213', '01a2e170-07a7-76fd-8c57-6d11e9768384', 1125, 'done', 'goods were returned or cancelled', NULL, 0, '2027-01-04 16:02:40.578198+00', '2027-01-04 16:02:25.449569+00');
INSERT INTO public.payments VALUES
	('01a2e170-014f-72a6-b9fa-6549d2b10491', '01a2e170-0123-7168-bf90-42664f49cb16', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'declined', false, true, 1615, 'EUR', 'tok_declined', '[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":1,"price_minor":1250}]', 0, 'the card was declined', false, 0, '2027-01-04 16:02:23.768151+00', NULL, '2027-01-04 16:02:23.693542+00', NULL, NULL, NULL, 0, NULL),
	('01a2e170-01a4-7673-9f63-e27fdbb7174c', '01a2e170-017e-746f-adf8-cd8251f985a4', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'refunded', true, true, 1615, 'EUR', 'tok_ok', '[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":1,"price_minor":1250}]', 1615, NULL, false, 0, '2027-01-04 16:02:24.861028+00', NULL, '2027-01-04 16:02:23.778873+00', NULL, NULL, NULL, 0, NULL),
	('01a2e170-0682-71fa-9a10-038e5a434b03', '01a2e170-0639-73c8-b7f5-d756704ec789', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'captured', true, false, 2740, 'EUR', 'tok_ok', '[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":2,"price_minor":1250}]', 300, NULL, false, 0, '2027-01-04 16:02:25.223032+00', NULL, '2027-01-04 16:02:25.025594+00', NULL, NULL, NULL, 0, NULL),
	('01a2e170-07a7-76fd-8c57-6d11e9768384', '01a2e170-0780-768f-8e39-fcfa922c2993', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'captured', true, false, 3865, 'EUR', 'tok_ok', '[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":3,"price_minor":1250}]', 1125, NULL, false, 0, '2027-01-04 16:02:25.580842+00', NULL, '2027-01-04 16:02:25.317834+00', NULL, NULL, NULL, 1125, NULL);
INSERT INTO public.provider_ledger VALUES
	('01a2e170-014f-72a6-b9fa-6549d2b10491', 'authorize', '01a2e170-014f-72a6-b9fa-6549d2b10491', '01a2e170-0123-7168-bf90-42664f49cb16', 1615, 'EUR', 'declined', 'the card was declined', 1, 1, DEFAULT, false, '2027-01-04 16:02:23.699681+00'),
	('01a2e170-01a4-7673-9f63-e27fdbb7174c', 'authorize', '01a2e170-01a4-7673-9f63-e27fdbb7174c', '01a2e170-017e-746f-adf8-cd8251f985a4', 1615, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:02:23.78402+00'),
	('01a2e170-01a4-7673-9f63-e27fdbb7174c/capture', 'capture', '01a2e170-01a4-7673-9f63-e27fdbb7174c', '01a2e170-017e-746f-adf8-cd8251f985a4', 1615, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:02:23.856285+00'),
	('01a2e170-01a4-7673-9f63-e27fdbb7174c/refund/01a2e170-0239-7106-87bf-fdab2cfa9779', 'refund', '01a2e170-01a4-7673-9f63-e27fdbb7174c', '01a2e170-017e-746f-adf8-cd8251f985a4', 1615, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:02:24.860233+00'),
	('01a2e170-0682-71fa-9a10-038e5a434b03', 'authorize', '01a2e170-0682-71fa-9a10-038e5a434b03', '01a2e170-0639-73c8-b7f5-d756704ec789', 2740, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:02:25.029455+00'),
	('01a2e170-0682-71fa-9a10-038e5a434b03/capture', 'capture', '01a2e170-0682-71fa-9a10-038e5a434b03', '01a2e170-0639-73c8-b7f5-d756704ec789', 2740, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:02:25.098747+00'),
	('01a2e170-0682-71fa-9a10-038e5a434b03/refund/01a2e170-06f3-7779-b0c2-b3f6c8f87de4', 'refund', '01a2e170-0682-71fa-9a10-038e5a434b03', '01a2e170-0639-73c8-b7f5-d756704ec789', 300, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:02:25.222097+00'),
	('01a2e170-07a7-76fd-8c57-6d11e9768384', 'authorize', '01a2e170-07a7-76fd-8c57-6d11e9768384', '01a2e170-0780-768f-8e39-fcfa922c2993', 3865, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:02:25.322135+00'),
	('01a2e170-07a7-76fd-8c57-6d11e9768384/capture', 'capture', '01a2e170-07a7-76fd-8c57-6d11e9768384', '01a2e170-0780-768f-8e39-fcfa922c2993', 3865, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:02:25.387848+00'),
	('01a2e170-07a7-76fd-8c57-6d11e9768384/refund/db9f730a-9c9d-01fb-71b7-e0070bd12213', 'refund', '01a2e170-07a7-76fd-8c57-6d11e9768384', '01a2e170-0780-768f-8e39-fcfa922c2993', 1125, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:02:25.580328+00');
INSERT INTO public.reconciliation_checks VALUES
	('outbox_fresh', '2027-01-04 16:02:23.16184+00'),
	('captured_once', '2027-01-04 16:02:23.207542+00'),
	('paid_once', '2027-01-04 16:02:23.207542+00'),
	('paid_claimed', '2027-01-04 16:02:23.207542+00'),
	('order_settled', '2027-01-04 16:02:23.207542+00'),
	('cancelled_released', '2027-01-04 16:02:23.207542+00'),
	('reservation_expired', '2027-01-04 16:02:23.207542+00'),
	('payment_has_order', '2027-01-04 16:02:23.207542+00'),
	('money', '2027-01-04 16:02:23.234496+00'),
	('stock_level', '2027-01-04 16:02:23.241448+00'),
	('stock_movements', '2027-01-04 16:02:23.241448+00');
INSERT INTO public.reconciliation_cursors VALUES
	('recent', '01a2e16d-3b90-0000-0000-000000000000', '[]', '2027-01-04 16:02:23.206922+00', false),
	('earlier-days', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '[]', '2027-01-04 16:02:23.218953+00', true),
	('latest-days', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '[]', '2027-01-04 16:02:23.226523+00', true),
	('stock', '00000000-0000-0000-0000-000000000000', '[]', '2027-01-04 16:02:23.242095+00', false);
INSERT INTO public.reconciliation_lease VALUES
	('check', '01a2e16f-fc69-7158-9dfb-d6bfed0401a9', '2027-01-04 16:03:22.844019+00');
INSERT INTO public.reconciliation_migrations VALUES
	(1, 'reconciliation', '2027-01-04 16:02:22.124877+00', true, '\xba2e5915e5e865083c58b1f032260c0482527e090e211e6a35784656c5d27ac113810e1cc2cd8c89e1275b2f8bbb3d93', 7887573),
	(2, 'lost orders', '2027-01-04 16:02:22.133209+00', true, '\x37380a0ed7b153101590e1c395df4440f551a846fca7ea27d7c72b3868bfd3f7a000c593149b06da5812b98425807cb4', 2004782),
	(3, 'days', '2027-01-04 16:02:22.135408+00', true, '\x96649ebe99b0230e6bb335aa95295b2ba09c97ff72878054d611fcb7a9b504d4a0aa2a9ec2f81b3ed5c126846e21bcd7', 1570500);
ALTER TABLE ONLY public.payment_ended_sessions
    ADD CONSTRAINT payment_ended_sessions_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.payment_idempotency
    ADD CONSTRAINT payment_idempotency_pkey PRIMARY KEY (owner, key);
ALTER TABLE ONLY public.payment_inbox
    ADD CONSTRAINT payment_inbox_pkey PRIMARY KEY (consumer, event_id);
ALTER TABLE ONLY public.payment_migrations
    ADD CONSTRAINT payment_migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY public.payment_outbox
    ADD CONSTRAINT payment_outbox_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.payment_refunds
    ADD CONSTRAINT payment_refunds_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.payment_webhooks
    ADD CONSTRAINT payment_webhooks_pkey PRIMARY KEY (event_id);
ALTER TABLE ONLY public.payments
    ADD CONSTRAINT payments_order_id_key UNIQUE (order_id);
ALTER TABLE ONLY public.payments
    ADD CONSTRAINT payments_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.provider_ledger
    ADD CONSTRAINT provider_ledger_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.provider_webhooks
    ADD CONSTRAINT provider_webhooks_pkey PRIMARY KEY (event_id);
ALTER TABLE ONLY public.reconciliation_audit
    ADD CONSTRAINT reconciliation_audit_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.reconciliation_checks
    ADD CONSTRAINT reconciliation_checks_pkey PRIMARY KEY (invariant);
ALTER TABLE ONLY public.reconciliation_cursors
    ADD CONSTRAINT reconciliation_cursors_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.reconciliation_days
    ADD CONSTRAINT reconciliation_days_pkey PRIMARY KEY (day, currency);
ALTER TABLE ONLY public.reconciliation_findings
    ADD CONSTRAINT reconciliation_findings_pkey PRIMARY KEY (invariant, object);
ALTER TABLE ONLY public.reconciliation_lease
    ADD CONSTRAINT reconciliation_lease_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.reconciliation_lost_orders
    ADD CONSTRAINT reconciliation_lost_orders_pkey PRIMARY KEY (order_id);
ALTER TABLE ONLY public.reconciliation_migrations
    ADD CONSTRAINT reconciliation_migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY public.reconciliation_totals
    ADD CONSTRAINT reconciliation_totals_pkey PRIMARY KEY (currency);
CREATE INDEX payment_idempotency_age ON public.payment_idempotency USING btree (created_at);
CREATE INDEX payment_inbox_age ON public.payment_inbox USING btree (handled_at);
CREATE INDEX payment_outbox_done ON public.payment_outbox USING btree (published_at) WHERE (published_at IS NOT NULL);
CREATE INDEX payment_outbox_due ON public.payment_outbox USING btree (id) WHERE (published_at IS NULL);
CREATE INDEX payment_refunds_due ON public.payment_refunds USING btree (due_at) WHERE (state = 'pending'::text);
CREATE INDEX payment_refunds_of_payment ON public.payment_refunds USING btree (payment_id, id);
CREATE INDEX payment_webhooks_age ON public.payment_webhooks USING btree (received_at);
CREATE UNIQUE INDEX payments_by_reference ON public.payments USING btree (reference) WHERE (reference IS NOT NULL);
CREATE INDEX payments_disputed ON public.payments USING btree (id) WHERE (dispute IS NOT NULL);
CREATE INDEX payments_due ON public.payments USING btree (due_at) WHERE (state = ANY (ARRAY['authorizing'::text, 'capturing'::text, 'voiding'::text]));
CREATE INDEX payments_of_user ON public.payments USING btree (user_id, id DESC);
CREATE INDEX payments_statements_due ON public.payments USING btree (statement_due_at) WHERE (statement_due_at IS NOT NULL);
CREATE INDEX payments_synthetic ON public.payments USING btree (created_at) WHERE synthetic;
CREATE INDEX payments_tombstones ON public.payments USING btree (created_at) WHERE (state = 'tombstone'::text);
CREATE INDEX provider_ledger_of_order ON public.provider_ledger USING btree (order_id);
CREATE INDEX provider_ledger_synthetic ON public.provider_ledger USING btree (at) WHERE synthetic;
CREATE INDEX provider_webhooks_due ON public.provider_webhooks USING btree (event_id) WHERE (deliveries_left > 0);
CREATE INDEX reconciliation_audit_open ON public.reconciliation_audit USING btree (object) WHERE ((after IS NULL) AND (error IS NULL));
CREATE INDEX reconciliation_findings_done ON public.reconciliation_findings USING btree (resolved_at) WHERE (resolved_at IS NOT NULL);
CREATE INDEX reconciliation_findings_of_object ON public.reconciliation_findings USING btree (object) WHERE (resolved_at IS NULL);
CREATE INDEX reconciliation_findings_open ON public.reconciliation_findings USING btree (first_seen) WHERE (resolved_at IS NULL);
CREATE INDEX reconciliation_lost_orders_found ON public.reconciliation_lost_orders USING btree (found_at);
CREATE INDEX reconciliation_lost_orders_open ON public.reconciliation_lost_orders USING btree (decision) WHERE (settled_at IS NULL);
ALTER TABLE ONLY public.payment_refunds
    ADD CONSTRAINT payment_refunds_payment_id_fkey FOREIGN KEY (payment_id) REFERENCES public.payments(id) ON DELETE CASCADE;
