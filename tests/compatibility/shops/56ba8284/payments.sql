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
    published_at timestamp with time zone,
    "position" bigint NOT NULL,
    stream_offset bigint
);
CREATE SEQUENCE public.payment_outbox_position
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.payment_outbox_position OWNED BY public.payment_outbox."position";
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
ALTER TABLE ONLY public.payment_outbox ALTER COLUMN "position" SET DEFAULT nextval('public.payment_outbox_position'::regclass);
INSERT INTO public.payment_ended_sessions VALUES
	('01a2e170-ddbe-742a-8173-388a662ad6a9', '2027-01-04 16:03:20.177976+00');
INSERT INTO public.payment_idempotency VALUES
	('01a2e170-d914-74bc-aa57-fd00a64fa63c', 'refund', '\xa8f02ef8d8b985d8b5d5e610468f32018068e4edafc44e6ee5b7d2f994876011', '01a2e170-e508-73f7-b4e4-6b335282ad17', 201, '/api/v1/payments/01a2e170-e470-7199-974f-bbe025c5a710', '{"id":"01a2e170-e50b-732c-879e-9aaed6ece3ab","payment_id":"01a2e170-e470-7199-974f-bbe025c5a710","amount_minor":300,"status":"pending","reason":"Late","created_at":"2027-01-04T16:03:21.993428Z"}', '2027-01-04 16:03:21.992798+00');
INSERT INTO public.payment_inbox VALUES
	('payment.work', '01a2e170-dfb4-71bc-93ce-8d3edf57db32', '2027-01-04 16:03:20.668056+00'),
	('payment.work', '01a2e170-e005-7193-85d4-c42ef17f807e', '2027-01-04 16:03:20.748467+00'),
	('payment.work', '01a2e170-e036-74cc-a085-2f4dd0d2ea39', '2027-01-04 16:03:20.773187+00'),
	('payment.work', '01a2e170-e063-70e4-baf0-9d599021dcf9', '2027-01-04 16:03:20.819304+00'),
	('payment.work', '01a2e170-e0a3-72e7-b506-f8804d5898e1', '2027-01-04 16:03:20.89315+00'),
	('payment.work', '01a2e170-e44a-75e5-97fe-b0a22d2d987a', '2027-01-04 16:03:21.838582+00'),
	('payment.work', '01a2e170-e494-7276-8b65-b36eba3c549f', '2027-01-04 16:03:21.904947+00'),
	('payment.work', '01a2e170-e568-7405-aef7-895a63bf9531', '2027-01-04 16:03:22.121738+00'),
	('payment.work', '01a2e170-e5b2-7408-afe2-cf4c1f8ea766', '2027-01-04 16:03:22.199155+00');
INSERT INTO public.payment_migrations VALUES
	(1, 'payment', '2027-01-04 16:03:18.369321+00', true, '\x3b11b7318cd2d2e5ecddd79d4d2642df829e2151a5c13d267b5b9cde24d366abc93674ed7670285be1375f0cdcf5101e', 13708960),
	(2, 'sessions', '2027-01-04 16:03:18.386171+00', true, '\x4485e5d42f12489eec65a0ac0dee5f2ee5d6a0cdcf87281023317b1f459320f15d15e3bf22cbcd9952b61b4bb4116c21', 1209304),
	(3, 'providers', '2027-01-04 16:03:18.387605+00', true, '\x8dd659cddecd331abbf53b562d7bf3055c08bd6009a0a8b9fc19c033fc907acf900569dd0080db8d613de504f7ab9dcc', 1819747),
	(4, 'stream', '2027-01-04 16:03:18.389648+00', true, '\x75496f92b2adb1c0d75f8eb69a448c11628a35f4f3f9548ae9c7b48a7dd591130984b4f0aa47621ea440e919890a7ebc', 1700032);
INSERT INTO public.payment_outbox VALUES
	('01a2e170-dfe4-7643-874a-4107e61a1c3b', 'payment.declined', '{"event_id":"01a2e170-dfe4-7643-874a-4107e61a1c3b","payment_id":"01a2e170-dfde-7424-81ae-ba045d52ce0b","order_id":"01a2e170-dfa7-7675-a237-30b8a500dfb2","user_id":"01a2e170-dca6-7413-9050-feee55076699","amount_minor":1615,"currency":"EUR","refunded_minor":0,"reason":"the card was declined","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":1,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:03:20.676315Z"}', '2027-01-04 16:03:20.674504+00', '2027-01-04 16:03:20.674504+00', 1, '2027-01-04 16:03:20.699416+00', 1, NULL),
	('01a2e170-e048-7520-ae85-1565009ca1b4', 'payment.authorized', '{"event_id":"01a2e170-e048-7520-ae85-1565009ca1b4","payment_id":"01a2e170-e045-7624-97ff-5e4c553c608b","order_id":"01a2e170-e02c-776d-9f9b-b56846cbb7e2","user_id":"01a2e170-dca6-7413-9050-feee55076699","amount_minor":1615,"currency":"EUR","refunded_minor":0,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":1,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:03:20.776452Z"}', '2027-01-04 16:03:20.776117+00', '2027-01-04 16:03:20.776117+00', 1, '2027-01-04 16:03:20.781835+00', 2, NULL),
	('01a2e170-e07b-7718-b87a-2df035b374d8', 'payment.captured', '{"event_id":"01a2e170-e07b-7718-b87a-2df035b374d8","payment_id":"01a2e170-e045-7624-97ff-5e4c553c608b","order_id":"01a2e170-e02c-776d-9f9b-b56846cbb7e2","user_id":"01a2e170-dca6-7413-9050-feee55076699","amount_minor":1615,"currency":"EUR","refunded_minor":0,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":1,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:03:20.827205Z"}', '2027-01-04 16:03:20.826203+00', '2027-01-04 16:03:20.826203+00', 1, '2027-01-04 16:03:20.84058+00', 3, NULL),
	('01a2e170-e3c2-7034-abc3-56c2be07b55f', 'payment.refunded', '{"event_id":"01a2e170-e3c2-7034-abc3-56c2be07b55f","payment_id":"01a2e170-e045-7624-97ff-5e4c553c608b","order_id":"01a2e170-e02c-776d-9f9b-b56846cbb7e2","user_id":"01a2e170-dca6-7413-9050-feee55076699","amount_minor":1615,"currency":"EUR","refunded_minor":1615,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":1,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:03:21.666424Z"}', '2027-01-04 16:03:21.665301+00', '2027-01-04 16:03:21.665301+00', 1, '2027-01-04 16:03:21.688696+00', 4, NULL),
	('01a2e170-e474-71fa-8a21-833e43612411', 'payment.authorized', '{"event_id":"01a2e170-e474-71fa-8a21-833e43612411","payment_id":"01a2e170-e470-7199-974f-bbe025c5a710","order_id":"01a2e170-e428-7436-8755-bc4e11fea5d6","user_id":"01a2e170-dca6-7413-9050-feee55076699","amount_minor":2740,"currency":"EUR","refunded_minor":0,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":2,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:03:21.844839Z"}', '2027-01-04 16:03:21.844255+00', '2027-01-04 16:03:21.844255+00', 1, '2027-01-04 16:03:21.870199+00', 5, NULL),
	('01a2e170-e4b8-7658-b6b7-b17e4a1986ae', 'payment.captured', '{"event_id":"01a2e170-e4b8-7658-b6b7-b17e4a1986ae","payment_id":"01a2e170-e470-7199-974f-bbe025c5a710","order_id":"01a2e170-e428-7436-8755-bc4e11fea5d6","user_id":"01a2e170-dca6-7413-9050-feee55076699","amount_minor":2740,"currency":"EUR","refunded_minor":0,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":2,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:03:21.912466Z"}', '2027-01-04 16:03:21.911897+00', '2027-01-04 16:03:21.911897+00', 1, '2027-01-04 16:03:21.939403+00', 6, NULL),
	('01a2e170-e52f-77bf-8e12-24a20f62f17c', 'payment.refunded', '{"event_id":"01a2e170-e52f-77bf-8e12-24a20f62f17c","payment_id":"01a2e170-e470-7199-974f-bbe025c5a710","order_id":"01a2e170-e428-7436-8755-bc4e11fea5d6","user_id":"01a2e170-dca6-7413-9050-feee55076699","amount_minor":300,"currency":"EUR","refunded_minor":300,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":2,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:03:22.031327Z"}', '2027-01-04 16:03:22.026009+00', '2027-01-04 16:03:22.026009+00', 1, '2027-01-04 16:03:22.054785+00', 7, NULL),
	('01a2e170-e58e-7262-917c-f3c8d087dc3f', 'payment.authorized', '{"event_id":"01a2e170-e58e-7262-917c-f3c8d087dc3f","payment_id":"01a2e170-e58b-75d3-8f6d-39a6306bf0c9","order_id":"01a2e170-e561-7037-b278-aa8ead4db4b6","user_id":"01a2e170-dca6-7413-9050-feee55076699","amount_minor":3865,"currency":"EUR","refunded_minor":0,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":3,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:03:22.126707Z"}', '2027-01-04 16:03:22.125737+00', '2027-01-04 16:03:22.125737+00', 1, '2027-01-04 16:03:22.151944+00', 8, NULL),
	('01a2e170-e5e5-71b7-a7fd-dced3613f5ec', 'payment.captured', '{"event_id":"01a2e170-e5e5-71b7-a7fd-dced3613f5ec","payment_id":"01a2e170-e58b-75d3-8f6d-39a6306bf0c9","order_id":"01a2e170-e561-7037-b278-aa8ead4db4b6","user_id":"01a2e170-dca6-7413-9050-feee55076699","amount_minor":3865,"currency":"EUR","refunded_minor":0,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":3,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:03:22.213420Z"}', '2027-01-04 16:03:22.212465+00', '2027-01-04 16:03:22.212465+00', 1, '2027-01-04 16:03:22.237664+00', 9, NULL),
	('01a2e170-e68f-759b-8c74-c449ffe634d7', 'payment.refunded', '{"event_id":"01a2e170-e68f-759b-8c74-c449ffe634d7","payment_id":"01a2e170-e58b-75d3-8f6d-39a6306bf0c9","order_id":"01a2e170-e561-7037-b278-aa8ead4db4b6","user_id":"01a2e170-dca6-7413-9050-feee55076699","amount_minor":1125,"currency":"EUR","refunded_minor":1125,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":3,"price_minor":1250}],"synthetic":false,"at":"2027-01-04T16:03:22.383283Z"}', '2027-01-04 16:03:22.38261+00', '2027-01-04 16:03:22.38261+00', 1, '2027-01-04 16:03:22.407003+00', 10, NULL);
INSERT INTO public.payment_refunds VALUES
	('01a2e170-e0bf-74d0-9ed6-194aa4f0769a', '01a2e170-e045-7624-97ff-5e4c553c608b', 1615, 'done', 'the order was cancelled', NULL, 0, '2027-01-04 16:03:36.662308+00', '2027-01-04 16:03:20.89315+00'),
	('01a2e170-e50b-732c-879e-9aaed6ece3ab', '01a2e170-e470-7199-974f-bbe025c5a710', 300, 'done', 'Late', '01a2e170-d914-74bc-aa57-fd00a64fa63c', 0, '2027-01-04 16:03:37.021858+00', '2027-01-04 16:03:21.993428+00'),
	('643be58b-8fc3-404d-c0fe-289263ced89a', '01a2e170-e58b-75d3-8f6d-39a6306bf0c9', 1125, 'done', 'goods were returned or cancelled', NULL, 0, '2027-01-04 16:03:37.379233+00', '2027-01-04 16:03:22.316481+00');
INSERT INTO public.payments VALUES
	('01a2e170-dfde-7424-81ae-ba045d52ce0b', '01a2e170-dfa7-7675-a237-30b8a500dfb2', '01a2e170-dca6-7413-9050-feee55076699', 'declined', false, true, 1615, 'EUR', 'tok_declined', '[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":1,"price_minor":1250}]', 0, 'the card was declined', false, 0, '2027-01-04 16:03:20.748467+00', NULL, '2027-01-04 16:03:20.668056+00', NULL, NULL, NULL, 0, NULL),
	('01a2e170-e045-7624-97ff-5e4c553c608b', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', '01a2e170-dca6-7413-9050-feee55076699', 'refunded', true, true, 1615, 'EUR', 'tok_ok', '[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":1,"price_minor":1250}]', 1615, NULL, false, 0, '2027-01-04 16:03:21.665301+00', NULL, '2027-01-04 16:03:20.773187+00', NULL, NULL, NULL, 0, NULL),
	('01a2e170-e470-7199-974f-bbe025c5a710', '01a2e170-e428-7436-8755-bc4e11fea5d6', '01a2e170-dca6-7413-9050-feee55076699', 'captured', true, false, 2740, 'EUR', 'tok_ok', '[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":2,"price_minor":1250}]', 300, NULL, false, 0, '2027-01-04 16:03:22.026009+00', NULL, '2027-01-04 16:03:21.838582+00', NULL, NULL, NULL, 0, NULL),
	('01a2e170-e58b-75d3-8f6d-39a6306bf0c9', '01a2e170-e561-7037-b278-aa8ead4db4b6', '01a2e170-dca6-7413-9050-feee55076699', 'captured', true, false, 3865, 'EUR', 'tok_ok', '[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":3,"price_minor":1250}]', 1125, NULL, false, 0, '2027-01-04 16:03:22.38261+00', NULL, '2027-01-04 16:03:22.121738+00', NULL, NULL, NULL, 1125, NULL);
INSERT INTO public.provider_ledger VALUES
	('01a2e170-dfde-7424-81ae-ba045d52ce0b', 'authorize', '01a2e170-dfde-7424-81ae-ba045d52ce0b', '01a2e170-dfa7-7675-a237-30b8a500dfb2', 1615, 'EUR', 'declined', 'the card was declined', 1, 1, DEFAULT, false, '2027-01-04 16:03:20.673497+00'),
	('01a2e170-e045-7624-97ff-5e4c553c608b', 'authorize', '01a2e170-e045-7624-97ff-5e4c553c608b', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', 1615, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:03:20.775662+00'),
	('01a2e170-e045-7624-97ff-5e4c553c608b/capture', 'capture', '01a2e170-e045-7624-97ff-5e4c553c608b', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', 1615, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:03:20.825584+00'),
	('01a2e170-e045-7624-97ff-5e4c553c608b/refund/01a2e170-e0bf-74d0-9ed6-194aa4f0769a', 'refund', '01a2e170-e045-7624-97ff-5e4c553c608b', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', 1615, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:03:21.664816+00'),
	('01a2e170-e470-7199-974f-bbe025c5a710', 'authorize', '01a2e170-e470-7199-974f-bbe025c5a710', '01a2e170-e428-7436-8755-bc4e11fea5d6', 2740, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:03:21.843611+00'),
	('01a2e170-e470-7199-974f-bbe025c5a710/capture', 'capture', '01a2e170-e470-7199-974f-bbe025c5a710', '01a2e170-e428-7436-8755-bc4e11fea5d6', 2740, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:03:21.911437+00'),
	('01a2e170-e470-7199-974f-bbe025c5a710/refund/01a2e170-e50b-732c-879e-9aaed6ece3ab', 'refund', '01a2e170-e470-7199-974f-bbe025c5a710', '01a2e170-e428-7436-8755-bc4e11fea5d6', 300, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:03:22.024968+00'),
	('01a2e170-e58b-75d3-8f6d-39a6306bf0c9', 'authorize', '01a2e170-e58b-75d3-8f6d-39a6306bf0c9', '01a2e170-e561-7037-b278-aa8ead4db4b6', 3865, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:03:22.125232+00'),
	('01a2e170-e58b-75d3-8f6d-39a6306bf0c9/capture', 'capture', '01a2e170-e58b-75d3-8f6d-39a6306bf0c9', '01a2e170-e561-7037-b278-aa8ead4db4b6', 3865, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:03:22.21014+00'),
	('01a2e170-e58b-75d3-8f6d-39a6306bf0c9/refund/643be58b-8fc3-404d-c0fe-289263ced89a', 'refund', '01a2e170-e58b-75d3-8f6d-39a6306bf0c9', '01a2e170-e561-7037-b278-aa8ead4db4b6', 1125, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:03:22.381104+00');
INSERT INTO public.reconciliation_checks VALUES
	('outbox_fresh', '2027-01-04 16:03:19.902098+00'),
	('captured_once', '2027-01-04 16:03:19.943977+00'),
	('paid_once', '2027-01-04 16:03:19.943977+00'),
	('paid_claimed', '2027-01-04 16:03:19.943977+00'),
	('order_settled', '2027-01-04 16:03:19.943977+00'),
	('cancelled_released', '2027-01-04 16:03:19.943977+00'),
	('reservation_expired', '2027-01-04 16:03:19.943977+00'),
	('payment_has_order', '2027-01-04 16:03:19.943977+00'),
	('money', '2027-01-04 16:03:19.963928+00'),
	('stock_level', '2027-01-04 16:03:19.971581+00'),
	('stock_movements', '2027-01-04 16:03:19.971581+00');
INSERT INTO public.reconciliation_cursors VALUES
	('recent', '01a2e16e-1a38-0000-0000-000000000000', '[]', '2027-01-04 16:03:19.943603+00', false),
	('earlier-days', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '[]', '2027-01-04 16:03:19.952788+00', true),
	('latest-days', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '[]', '2027-01-04 16:03:19.961066+00', true),
	('stock', '00000000-0000-0000-0000-000000000000', '[]', '2027-01-04 16:03:19.971953+00', false);
INSERT INTO public.reconciliation_lease VALUES
	('check', '01a2e170-d8f6-74aa-aedf-e4775a74d4d1', '2027-01-04 16:04:19.602727+00');
INSERT INTO public.reconciliation_migrations VALUES
	(1, 'reconciliation', '2027-01-04 16:03:18.474671+00', true, '\xba2e5915e5e865083c58b1f032260c0482527e090e211e6a35784656c5d27ac113810e1cc2cd8c89e1275b2f8bbb3d93', 11946952),
	(2, 'lost orders', '2027-01-04 16:03:18.48699+00', true, '\x37380a0ed7b153101590e1c395df4440f551a846fca7ea27d7c72b3868bfd3f7a000c593149b06da5812b98425807cb4', 2500811),
	(3, 'days', '2027-01-04 16:03:18.491975+00', true, '\x96649ebe99b0230e6bb335aa95295b2ba09c97ff72878054d611fcb7a9b504d4a0aa2a9ec2f81b3ed5c126846e21bcd7', 1737162);
SELECT pg_catalog.setval('public.payment_outbox_position', 10, true);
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
CREATE INDEX payment_outbox_unstreamed ON public.payment_outbox USING btree ("position", id) WHERE (stream_offset IS NULL);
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
