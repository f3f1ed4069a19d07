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
CREATE TABLE public.books_audit (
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
CREATE TABLE public.books_checks (
    invariant text NOT NULL,
    checked_at timestamp with time zone NOT NULL
);
CREATE TABLE public.books_cursors (
    name text NOT NULL,
    "position" uuid NOT NULL,
    sums text DEFAULT '[]'::text NOT NULL,
    started_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.books_findings (
    invariant text NOT NULL,
    object text NOT NULL,
    detail text NOT NULL,
    first_seen timestamp with time zone DEFAULT now() NOT NULL,
    last_seen timestamp with time zone DEFAULT now() NOT NULL,
    resolved_at timestamp with time zone,
    repairs integer DEFAULT 0 NOT NULL,
    repair_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.books_lease (
    name text NOT NULL,
    holder uuid NOT NULL,
    until timestamp with time zone NOT NULL
);
CREATE TABLE public.books_migrations (
    version bigint NOT NULL,
    description text NOT NULL,
    installed_on timestamp with time zone DEFAULT now() NOT NULL,
    success boolean NOT NULL,
    checksum bytea NOT NULL,
    execution_time bigint NOT NULL
);
CREATE TABLE public.books_totals (
    currency text NOT NULL,
    orders bigint NOT NULL,
    confirmed_cents bigint NOT NULL,
    captured_cents bigint NOT NULL,
    refunded_cents bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL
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
    amount_cents bigint NOT NULL,
    state text DEFAULT 'pending'::text NOT NULL,
    reason text,
    requested_by uuid,
    attempts integer DEFAULT 0 NOT NULL,
    due_at timestamp with time zone DEFAULT now() NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT payment_refunds_amount_cents_check CHECK ((amount_cents > 0)),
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
    amount_cents bigint NOT NULL,
    currency text NOT NULL,
    token text NOT NULL,
    lines text NOT NULL,
    refunded_cents bigint DEFAULT 0 NOT NULL,
    reason text,
    synthetic boolean NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    due_at timestamp with time zone DEFAULT now() NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    changed_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT payments_amount_cents_check CHECK ((amount_cents >= 0)),
    CONSTRAINT payments_check CHECK (((refunded_cents >= 0) AND (refunded_cents <= amount_cents))),
    CONSTRAINT payments_state_check CHECK ((state = ANY (ARRAY['new'::text, 'authorizing'::text, 'authorized'::text, 'declined'::text, 'capturing'::text, 'captured'::text, 'voiding'::text, 'voided'::text, 'refunding'::text, 'refunded'::text, 'tombstone'::text])))
);
CREATE TABLE public.provider_ledger (
    key text NOT NULL,
    operation text NOT NULL,
    payment_id uuid NOT NULL,
    order_id uuid NOT NULL,
    amount_cents bigint NOT NULL,
    currency text NOT NULL,
    outcome text NOT NULL,
    reason text,
    attempts integer DEFAULT 1 NOT NULL,
    needed_attempts integer DEFAULT 1 NOT NULL,
    took_effect boolean GENERATED ALWAYS AS ((attempts >= needed_attempts)) STORED NOT NULL,
    synthetic boolean NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT provider_ledger_operation_check CHECK ((operation = ANY (ARRAY['authorise'::text, 'capture'::text, 'void'::text, 'refund'::text]))),
    CONSTRAINT provider_ledger_outcome_check CHECK ((outcome = ANY (ARRAY['done'::text, 'declined'::text])))
);
CREATE TABLE public.provider_webhooks (
    event_id uuid NOT NULL,
    key text NOT NULL,
    outcome text NOT NULL,
    reason text,
    deliveries_left integer NOT NULL
);
INSERT INTO public.books_checks VALUES
	('outbox_fresh', '2027-01-04 16:10:17.838686+00'),
	('captured_once', '2027-01-04 16:10:17.860781+00'),
	('paid_once', '2027-01-04 16:10:17.860781+00'),
	('paid_claimed', '2027-01-04 16:10:17.860781+00'),
	('order_settled', '2027-01-04 16:10:17.860781+00'),
	('cancelled_released', '2027-01-04 16:10:17.860781+00'),
	('reservation_expired', '2027-01-04 16:10:17.860781+00'),
	('payment_has_order', '2027-01-04 16:10:17.860781+00'),
	('money', '2027-01-04 16:10:17.87298+00'),
	('stock_level', '2027-01-04 16:10:17.876198+00'),
	('stock_movements', '2027-01-04 16:10:17.876198+00');
INSERT INTO public.books_cursors VALUES
	('recent', '01a2e174-7b08-0000-0000-000000000000', '[]', '2027-01-04 16:10:17.860453+00'),
	('full', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '[]', '2027-01-04 16:10:17.873189+00'),
	('stock', '00000000-0000-0000-0000-000000000000', '[]', '2027-01-04 16:10:17.876416+00');
INSERT INTO public.books_lease VALUES
	('check', '01a2e177-3b59-7365-8021-c286fb122de6', '2027-01-04 16:11:17.727235+00');
INSERT INTO public.books_migrations VALUES
	(1, 'books', '2027-01-04 16:10:17.217352+00', true, '\x5a83db54ac72f1f9f73569d97c7adf5b451705ab4b6f01dbeeced165f01fcb8ca957f782eba7f4a58c718dd1bf03446d', 7406373);
INSERT INTO public.payment_idempotency VALUES
	('01a2e177-3b6b-7736-9941-4bd7b8e5262c', 'refund', '\x913b2812ab126ef0dff1aa471e7b50e459b9835fa8fc7b478c4ec2627f849810', '01a2e177-4166-7367-8119-fabd6a4495c3', 201, '/api/v1/payments/01a2e177-4111-748a-b6de-f713dc77ccff', '{"id":"01a2e177-4168-77a7-b8a9-60c98d8f96ab","payment_id":"01a2e177-4111-748a-b6de-f713dc77ccff","amount_cents":300,"status":"pending","reason":"Late","created_at":"2027-01-04T16:10:18.855261Z"}', '2027-01-04 16:10:18.854729+00');
INSERT INTO public.payment_inbox VALUES
	('payment.work', '01a2e177-3e03-7653-bb03-f7f154258e81', '2027-01-04 16:10:18.065648+00'),
	('payment.work', '01a2e177-3eaf-7333-aa3b-619b301f3c44', '2027-01-04 16:10:18.188957+00'),
	('payment.work', '01a2e177-3ec6-75f7-b476-aaf0c265904b', '2027-01-04 16:10:18.21554+00'),
	('payment.work', '01a2e177-3f09-7618-b8c9-bfbe64620722', '2027-01-04 16:10:18.325096+00'),
	('payment.work', '01a2e177-3f84-73b2-a07e-9f989a10c371', '2027-01-04 16:10:18.391305+00'),
	('payment.work', '01a2e177-4102-72f3-8e9a-2080a78cbede', '2027-01-04 16:10:18.767971+00'),
	('payment.work', '01a2e177-412a-7694-82de-4986b889e9a0', '2027-01-04 16:10:18.809094+00'),
	('payment.work', '01a2e177-419a-711b-8a2f-4b5b69481efc', '2027-01-04 16:10:18.921824+00'),
	('payment.work', '01a2e177-41c0-7229-bbb1-b337c2935da2', '2027-01-04 16:10:18.962906+00');
INSERT INTO public.payment_migrations VALUES
	(1, 'payments', '2027-01-04 16:10:17.143011+00', true, '\xc80acf4d8ccd7effd1f13fec1ec88fd652d1764e243aa4e2562601d2d2231c3d8926b8c050aa1851e77f334a4ecf2177', 7310614),
	(2, 'events', '2027-01-04 16:10:17.150822+00', true, '\xcf22486cabc74232b04e5d6f9fbf3562eec0360ae80f2d74010e88ae7ac0f2b7622fa32d8668804f4028dd691b5b0f4e', 4367555),
	(3, 'test provider', '2027-01-04 16:10:17.155399+00', true, '\xa47f386c908b4b123292260aa5cace55ff32ba17310bb8e3469bf7b94a7db8bad17dce22d4bab2d2dfad7d0923300625', 3568589);
INSERT INTO public.payment_outbox VALUES
	('01a2e177-3e58-72e5-9d56-0f0054870e25', 'payment.declined', '{"event_id":"01a2e177-3e58-72e5-9d56-0f0054870e25","payment_id":"01a2e177-3e54-758f-9854-c2c806ca2cb7","order_id":"01a2e177-3dff-7255-8073-d44870407012","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","amount_cents":1250,"currency":"EUR","reason":"the card was declined","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"synthetic":false,"at":"2027-01-04T16:10:18.072273621Z"}', '2027-01-04 16:10:18.071694+00', '2027-01-04 16:10:18.071694+00', 1, '2027-01-04 16:10:18.147752+00'),
	('01a2e177-3eeb-7441-883a-3b1d5622d874', 'payment.authorized', '{"event_id":"01a2e177-3eeb-7441-883a-3b1d5622d874","payment_id":"01a2e177-3ee8-7560-8d08-fd4d27c1a322","order_id":"01a2e177-3ec4-7121-81f0-2366983046a2","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","amount_cents":1250,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"synthetic":false,"at":"2027-01-04T16:10:18.219116029Z"}', '2027-01-04 16:10:18.21875+00', '2027-01-04 16:10:18.21875+00', 1, '2027-01-04 16:10:18.241943+00'),
	('01a2e177-3f57-72a5-9b40-c3e5e8f501af', 'payment.captured', '{"event_id":"01a2e177-3f57-72a5-9b40-c3e5e8f501af","payment_id":"01a2e177-3ee8-7560-8d08-fd4d27c1a322","order_id":"01a2e177-3ec4-7121-81f0-2366983046a2","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","amount_cents":1250,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"synthetic":false,"at":"2027-01-04T16:10:18.327788741Z"}', '2027-01-04 16:10:18.327317+00', '2027-01-04 16:10:18.327317+00', 1, '2027-01-04 16:10:18.349825+00'),
	('01a2e177-40f1-7699-906c-4d2a23f90f88', 'payment.refunded', '{"event_id":"01a2e177-40f1-7699-906c-4d2a23f90f88","payment_id":"01a2e177-3ee8-7560-8d08-fd4d27c1a322","order_id":"01a2e177-3ec4-7121-81f0-2366983046a2","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","amount_cents":1250,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"synthetic":false,"at":"2027-01-04T16:10:18.737881236Z"}', '2027-01-04 16:10:18.737008+00', '2027-01-04 16:10:18.737008+00', 1, '2027-01-04 16:10:18.761948+00'),
	('01a2e177-4113-7021-b15e-6afe1f0cd7c6', 'payment.authorized', '{"event_id":"01a2e177-4113-7021-b15e-6afe1f0cd7c6","payment_id":"01a2e177-4111-748a-b6de-f713dc77ccff","order_id":"01a2e177-4100-74f3-94c3-b077e3e0dd61","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","amount_cents":2500,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":2,"price_cents":1250}],"synthetic":false,"at":"2027-01-04T16:10:18.771735615Z"}', '2027-01-04 16:10:18.771378+00', '2027-01-04 16:10:18.771378+00', 1, '2027-01-04 16:10:18.788064+00'),
	('01a2e177-413c-776b-aa7e-7a41d0f01a6f', 'payment.captured', '{"event_id":"01a2e177-413c-776b-aa7e-7a41d0f01a6f","payment_id":"01a2e177-4111-748a-b6de-f713dc77ccff","order_id":"01a2e177-4100-74f3-94c3-b077e3e0dd61","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","amount_cents":2500,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":2,"price_cents":1250}],"synthetic":false,"at":"2027-01-04T16:10:18.812453359Z"}', '2027-01-04 16:10:18.812163+00', '2027-01-04 16:10:18.812163+00', 1, '2027-01-04 16:10:18.833331+00'),
	('01a2e177-418c-7481-8524-3269aba699b9', 'payment.refunded', '{"event_id":"01a2e177-418c-7481-8524-3269aba699b9","payment_id":"01a2e177-4111-748a-b6de-f713dc77ccff","order_id":"01a2e177-4100-74f3-94c3-b077e3e0dd61","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","amount_cents":300,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":2,"price_cents":1250}],"synthetic":false,"at":"2027-01-04T16:10:18.892256344Z"}', '2027-01-04 16:10:18.891186+00', '2027-01-04 16:10:18.891186+00', 1, '2027-01-04 16:10:18.914984+00'),
	('01a2e177-41ad-74f7-b3ee-0bd93a141e60', 'payment.authorized', '{"event_id":"01a2e177-41ad-74f7-b3ee-0bd93a141e60","payment_id":"01a2e177-41aa-7398-9168-49fb92cb1f18","order_id":"01a2e177-4199-76c9-9907-c474a0d51444","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","amount_cents":3750,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":3,"price_cents":1250}],"synthetic":false,"at":"2027-01-04T16:10:18.925141027Z"}', '2027-01-04 16:10:18.924822+00', '2027-01-04 16:10:18.924822+00', 1, '2027-01-04 16:10:18.938351+00'),
	('01a2e177-41d6-72c1-8c22-bc10570e99c8', 'payment.captured', '{"event_id":"01a2e177-41d6-72c1-8c22-bc10570e99c8","payment_id":"01a2e177-41aa-7398-9168-49fb92cb1f18","order_id":"01a2e177-4199-76c9-9907-c474a0d51444","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","amount_cents":3750,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":3,"price_cents":1250}],"synthetic":false,"at":"2027-01-04T16:10:18.96632787Z"}', '2027-01-04 16:10:18.966004+00', '2027-01-04 16:10:18.966004+00', 1, '2027-01-04 16:10:18.983159+00');
INSERT INTO public.payment_refunds VALUES
	('01a2e177-3f98-7669-a0fd-710145baf0f5', '01a2e177-3ee8-7560-8d08-fd4d27c1a322', 1250, 'done', 'the order was cancelled', NULL, 0, '2027-01-04 16:10:33.734031+00', '2027-01-04 16:10:18.391305+00'),
	('01a2e177-4168-77a7-b8a9-60c98d8f96ab', '01a2e177-4111-748a-b6de-f713dc77ccff', 300, 'done', 'Late', '01a2e177-3b6b-7736-9941-4bd7b8e5262c', 0, '2027-01-04 16:10:33.888879+00', '2027-01-04 16:10:18.855261+00');
INSERT INTO public.payments VALUES
	('01a2e177-3e54-758f-9854-c2c806ca2cb7', '01a2e177-3dff-7255-8073-d44870407012', '01a2e177-3c56-7468-8395-4416aa961f13', 'declined', false, true, 1250, 'EUR', 'tok_declined', '[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}]', 0, 'the card was declined', false, 0, '2027-01-04 16:10:18.188957+00', '2027-01-04 16:10:18.065648+00', '2027-01-04 16:10:18.188957+00'),
	('01a2e177-3ee8-7560-8d08-fd4d27c1a322', '01a2e177-3ec4-7121-81f0-2366983046a2', '01a2e177-3c56-7468-8395-4416aa961f13', 'refunded', true, true, 1250, 'EUR', 'tok_ok', '[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}]', 1250, NULL, false, 0, '2027-01-04 16:10:18.737008+00', '2027-01-04 16:10:18.21554+00', '2027-01-04 16:10:18.737008+00'),
	('01a2e177-4111-748a-b6de-f713dc77ccff', '01a2e177-4100-74f3-94c3-b077e3e0dd61', '01a2e177-3c56-7468-8395-4416aa961f13', 'captured', true, false, 2500, 'EUR', 'tok_ok', '[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":2,"price_cents":1250}]', 300, NULL, false, 0, '2027-01-04 16:10:18.891186+00', '2027-01-04 16:10:18.767971+00', '2027-01-04 16:10:18.891186+00'),
	('01a2e177-41aa-7398-9168-49fb92cb1f18', '01a2e177-4199-76c9-9907-c474a0d51444', '01a2e177-3c56-7468-8395-4416aa961f13', 'captured', true, false, 3750, 'EUR', 'tok_ok', '[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":3,"price_cents":1250}]', 0, NULL, false, 0, '2027-01-04 16:10:18.966004+00', '2027-01-04 16:10:18.921824+00', '2027-01-04 16:10:18.966004+00');
INSERT INTO public.provider_ledger VALUES
	('01a2e177-3e54-758f-9854-c2c806ca2cb7', 'authorise', '01a2e177-3e54-758f-9854-c2c806ca2cb7', '01a2e177-3dff-7255-8073-d44870407012', 1250, 'EUR', 'declined', 'the card was declined', 1, 1, DEFAULT, false, '2027-01-04 16:10:18.071036+00'),
	('01a2e177-3ee8-7560-8d08-fd4d27c1a322', 'authorise', '01a2e177-3ee8-7560-8d08-fd4d27c1a322', '01a2e177-3ec4-7121-81f0-2366983046a2', 1250, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:10:18.218366+00'),
	('01a2e177-3ee8-7560-8d08-fd4d27c1a322/capture', 'capture', '01a2e177-3ee8-7560-8d08-fd4d27c1a322', '01a2e177-3ec4-7121-81f0-2366983046a2', 1250, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:10:18.326914+00'),
	('01a2e177-3ee8-7560-8d08-fd4d27c1a322/refund/01a2e177-3f98-7669-a0fd-710145baf0f5', 'refund', '01a2e177-3ee8-7560-8d08-fd4d27c1a322', '01a2e177-3ec4-7121-81f0-2366983046a2', 1250, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:10:18.736507+00'),
	('01a2e177-4111-748a-b6de-f713dc77ccff', 'authorise', '01a2e177-4111-748a-b6de-f713dc77ccff', '01a2e177-4100-74f3-94c3-b077e3e0dd61', 2500, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:10:18.77092+00'),
	('01a2e177-4111-748a-b6de-f713dc77ccff/capture', 'capture', '01a2e177-4111-748a-b6de-f713dc77ccff', '01a2e177-4100-74f3-94c3-b077e3e0dd61', 2500, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:10:18.811681+00'),
	('01a2e177-4111-748a-b6de-f713dc77ccff/refund/01a2e177-4168-77a7-b8a9-60c98d8f96ab', 'refund', '01a2e177-4111-748a-b6de-f713dc77ccff', '01a2e177-4100-74f3-94c3-b077e3e0dd61', 300, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:10:18.890709+00'),
	('01a2e177-41aa-7398-9168-49fb92cb1f18', 'authorise', '01a2e177-41aa-7398-9168-49fb92cb1f18', '01a2e177-4199-76c9-9907-c474a0d51444', 3750, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:10:18.924439+00'),
	('01a2e177-41aa-7398-9168-49fb92cb1f18/capture', 'capture', '01a2e177-41aa-7398-9168-49fb92cb1f18', '01a2e177-4199-76c9-9907-c474a0d51444', 3750, 'EUR', 'done', NULL, 1, 1, DEFAULT, false, '2027-01-04 16:10:18.9655+00');
ALTER TABLE ONLY public.books_audit
    ADD CONSTRAINT books_audit_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.books_checks
    ADD CONSTRAINT books_checks_pkey PRIMARY KEY (invariant);
ALTER TABLE ONLY public.books_cursors
    ADD CONSTRAINT books_cursors_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.books_findings
    ADD CONSTRAINT books_findings_pkey PRIMARY KEY (invariant, object);
ALTER TABLE ONLY public.books_lease
    ADD CONSTRAINT books_lease_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.books_migrations
    ADD CONSTRAINT books_migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY public.books_totals
    ADD CONSTRAINT books_totals_pkey PRIMARY KEY (currency);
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
CREATE INDEX books_audit_open ON public.books_audit USING btree (object) WHERE ((after IS NULL) AND (error IS NULL));
CREATE INDEX books_findings_done ON public.books_findings USING btree (resolved_at) WHERE (resolved_at IS NOT NULL);
CREATE INDEX books_findings_of_object ON public.books_findings USING btree (object) WHERE (resolved_at IS NULL);
CREATE INDEX books_findings_open ON public.books_findings USING btree (first_seen) WHERE (resolved_at IS NULL);
CREATE INDEX payment_idempotency_age ON public.payment_idempotency USING btree (created_at);
CREATE INDEX payment_inbox_age ON public.payment_inbox USING btree (handled_at);
CREATE INDEX payment_outbox_done ON public.payment_outbox USING btree (published_at) WHERE (published_at IS NOT NULL);
CREATE INDEX payment_outbox_due ON public.payment_outbox USING btree (id) WHERE (published_at IS NULL);
CREATE INDEX payment_refunds_due ON public.payment_refunds USING btree (due_at) WHERE (state = 'pending'::text);
CREATE INDEX payment_refunds_of_payment ON public.payment_refunds USING btree (payment_id, id);
CREATE INDEX payment_webhooks_age ON public.payment_webhooks USING btree (received_at);
CREATE INDEX payments_due ON public.payments USING btree (due_at) WHERE (state = ANY (ARRAY['authorizing'::text, 'capturing'::text, 'voiding'::text]));
CREATE INDEX payments_of_user ON public.payments USING btree (user_id, id DESC);
CREATE INDEX payments_synthetic ON public.payments USING btree (created_at) WHERE synthetic;
CREATE INDEX payments_tombstones ON public.payments USING btree (created_at) WHERE (state = 'tombstone'::text);
CREATE INDEX provider_ledger_of_order ON public.provider_ledger USING btree (order_id);
CREATE INDEX provider_ledger_synthetic ON public.provider_ledger USING btree (at) WHERE synthetic;
CREATE INDEX provider_webhooks_due ON public.provider_webhooks USING btree (event_id) WHERE (deliveries_left > 0);
ALTER TABLE ONLY public.payment_refunds
    ADD CONSTRAINT payment_refunds_payment_id_fkey FOREIGN KEY (payment_id) REFERENCES public.payments(id) ON DELETE CASCADE;
