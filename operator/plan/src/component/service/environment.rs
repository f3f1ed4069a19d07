//! The environment of a service: for each thing it uses, the names of `shop_contract::env`. The user's own variables
//! come last; validation has refused those that start with `SHOP_`.

use super::{Program, wake};
use crate::component::fragment::env::{optional_secret, plain, secret};
use crate::component::{external, kafka, observability, opensearch, postgres, provider, storage};
use crate::names::{self, key};
use crate::shop::{self, ValidatedShop};
use crate::task::SecretRef;
use crate::transfer::Subject;
use k8s_openapi::api::core::v1::{EnvVar, EnvVarSource, ResourceFieldSelector};
use k8s_openapi::apimachinery::pkg::api::resource::Quantity;
use shop_api::spec::{EventWebhook, Payment, StaffLogin};
use shop_contract::service::{BuiltIn, INVENTORY, PRODUCT, Uses};
use shop_contract::{env, port};

pub fn environment(program: &Program<'_>) -> Vec<EnvVar> {
    let service = program.service;
    let user = service.env.iter().map(|(name, value)| plain(name, value));
    let traced = observability::otlp_endpoint(program.shop).filter(|_| !service.env.contains_key(env::OTLP_ENDPOINT));
    // OpenTelemetry's libraries read it, so that the spans of a custom service join the gateway's.
    let user = traced.map(|url| plain(env::OTLP_ENDPOINT, url)).into_iter().chain(user);
    let Some(built_in) = service.built_in else {
        return user.collect();
    };
    let shop = program.shop;
    let always = vec![
        plain(env::SHOP, shop.name.as_str()),
        plain(env::LISTEN, format!("[::]:{}", service.port)),
        plain(env::LISTEN_ADMIN, format!("[::]:{}", port::SERVICE_ADMIN)),
        plain(env::POOL_SIZE, service.pool_size.to_string()),
        accepted(shop, env::SYNTHETIC_KEY, key::SYNTHETIC_KEY),
        wake::variable(program),
        cpu_request(),
    ];
    always
        .into_iter()
        .chain(built_in.uses.iter().flat_map(|uses| of(*uses, shop)))
        .chain(
            shop.restored_at
                .map(|it| plain(env::TOKENS_SINCE, it.as_second().to_string())),
        )
        .chain(shop.has_barrier().then(|| plain(env::REPLICATION_BARRIER, "true")))
        .chain(shop.has_serving_standby().then(|| plain(env::SERVING_STANDBY, "true")))
        .chain(user)
        .collect()
}

/// The kubelet supplies the value, so it also follows a request that the user or an admission controller has changed.
fn cpu_request() -> EnvVar {
    let request = ResourceFieldSelector {
        resource: "requests.cpu".into(),
        divisor: Some(Quantity("1m".into())),
        container_name: None,
    };
    EnvVar {
        name: env::CPU_REQUEST.into(),
        value: None,
        value_from: Some(EnvVarSource {
            resource_field_ref: Some(request),
            ..EnvVarSource::default()
        }),
    }
}

fn key_of(shop: &ValidatedShop, name: &str, key: &str) -> EnvVar {
    secret(name, &SecretRef::of(&shop.name, key))
}

fn accepted(shop: &ValidatedShop, name: &str, key: &str) -> EnvVar {
    secret(name, &SecretRef::of(&shop.name, key).accepted())
}

/// A datastore tells itself how it is found.
pub fn of(uses: Uses, shop: &ValidatedShop) -> Vec<EnvVar> {
    if let Some(datastore) = external::gate::providing(shop, uses) {
        return external::client::environment(datastore, shop);
    }
    if let Some((_, engine)) = provider(uses) {
        return engine.environment(uses, shop);
    }
    match uses {
        Uses::TokenSeed => vec![key_of(shop, env::TOKEN_SEED, key::TOKEN_SEED)],
        Uses::TokenPublicKey => vec![key_of(shop, env::TOKEN_PUBLIC_KEY, key::TOKEN_PUBLIC_KEY)],
        Uses::Product => vec![plain(env::PRODUCT_URL, url(shop, &PRODUCT))],
        Uses::Inventory => vec![plain(env::INVENTORY_URL, url(shop, &INVENTORY))],
        Uses::WebhookSecret => vec![accepted(shop, env::WEBHOOK_SECRET, key::WEBHOOK_SECRET)],
        Uses::Pictures => storage::pictures(shop).unwrap_or_default(),
        Uses::Stream => kafka::environment(shop).unwrap_or_default(),
        Uses::Search => opensearch::environment(shop).unwrap_or_default(),
        Uses::Smtp => smtp(shop),
        Uses::PaymentProvider if shop.spec.restore_from.as_ref().is_some_and(|it| it.rehearsal) => {
            vec![plain(env::REHEARSAL, "true")]
        }
        Uses::PaymentProvider => shop.spec.payment.iter().flat_map(stripe).collect(),
        Uses::PaymentTransfer => vec![transfer(Subject::Payments, shop)],
        Uses::StockTransfer => vec![transfer(Subject::Stock, shop)],
        Uses::ContentTransfer => vec![transfer(Subject::Content, shop)],
        Uses::AnalyticsTransfer => vec![transfer(Subject::Analytics, shop)],
        Uses::PaymentProviderName => Vec::from_iter(shop.spec.stripe().map(|_| plain(env::PAYMENT_PROVIDER, "stripe"))),
        Uses::Erasure => {
            let days = shop.spec.erasure.as_ref().and_then(|it| it.evidence_days);
            Vec::from_iter(number(env::EVIDENCE_DAYS, days))
        }
        Uses::Staff => Vec::from_iter(shop.spec.staff.as_ref().map(|it| json(env::STAFF, it))),
        Uses::StaffLogin => shop.spec.staff_login.iter().flat_map(oidc).collect(),
        Uses::Webhooks => webhooks(&shop.spec.webhooks),
        Uses::Repairs => Vec::from_iter(number(env::REPAIRS_PER_HOUR, shop.spec.repairs_per_hour)),
        Uses::Standbys => postgres::standbys_environment(shop),
        // Whatever is neither here nor an engine's fails a test.
        _ => Vec::new(),
    }
}

fn transfer(subject: Subject, shop: &ValidatedShop) -> EnvVar {
    plain(subject.terms().variable, transfer_mode(subject, shop))
}

pub fn transfer_mode(subject: Subject, shop: &ValidatedShop) -> &'static str {
    match shop.transfers.get(&subject).is_some_and(|it| it.has_begun()) {
        true => env::TRANSFER_START,
        false => env::TRANSFER_PREPARE,
    }
}

/// A field that is not set has no variable, so that a new field replaces no pod. The service knows the default.
fn number(name: &str, written: Option<u16>) -> Option<EnvVar> {
    written.map(|number| plain(name, number.to_string()))
}

fn users_own(secret: &str, key: &str) -> SecretRef {
    SecretRef {
        secret: secret.into(),
        key: key.into(),
    }
}

fn stripe(payment: &Payment) -> Vec<EnvVar> {
    let Some(of) = &payment.secret_ref else {
        return Vec::new();
    };
    let mut variables = vec![
        plain(
            env::STRIPE_URL,
            payment.url.as_deref().unwrap_or("https://api.stripe.com"),
        ),
        secret(env::STRIPE_KEY, &users_own(&of.name, "stripe-key")),
        secret(
            env::STRIPE_WEBHOOK_SECRET,
            &users_own(&of.name, "stripe-webhook-secret"),
        ),
    ];
    let publishable_key = payment.publishable_key.as_ref();
    variables.extend(publishable_key.map(|key| plain(env::STRIPE_PUBLISHABLE_KEY, key)));
    variables.extend(number(env::STRIPE_RATE, payment.calls_per_second));
    variables
}

fn oidc(login: &StaffLogin) -> [EnvVar; 3] {
    [
        json(env::OIDC, login),
        secret(
            env::OIDC_SECRET,
            &users_own(&login.secret_ref.name, "oidc-client-secret"),
        ),
        optional_secret(env::OIDC_AUTHORITY, &users_own(&login.secret_ref.name, "ca.crt")),
    ]
}

fn webhooks(all: &[EventWebhook]) -> Vec<EnvVar> {
    let key = |(index, it): (usize, &EventWebhook)| {
        secret(
            &format!("{}_{index}", env::WEBHOOKS),
            &users_own(&it.secret_ref.name, "signing-secret"),
        )
    };
    all.iter()
        .enumerate()
        .map(key)
        .chain((!all.is_empty()).then(|| json(env::WEBHOOKS, all)))
        .collect()
}

/// The kubelet would take `$(NAME)` for another variable.
fn json(name: &str, value: impl serde::Serialize) -> EnvVar {
    plain(name, serde_json::json!(value).to_string().replace('$', "$$"))
}

fn smtp(shop: &ValidatedShop) -> Vec<EnvVar> {
    let Some(email) = &shop.email else {
        return Vec::new();
    };
    let mut variables = vec![
        plain(env::SMTP_HOST, email.host.as_str()),
        plain(env::SMTP_PORT, email.port.to_string()),
        plain(env::SMTP_TLS, email.tls),
        plain(env::SMTP_FROM, email.from.as_str()),
    ];
    variables.extend(email.storefront_url.iter().map(|url| plain(env::STOREFRONT_URL, url)));
    variables.extend(number(env::SMTP_RATE, email.messages_per_second));
    variables.extend(number(env::SMTP_CONNECTIONS, email.max_connections));
    if let Some(name) = &email.secret {
        let of = |key| users_own(name, key);
        variables.push(secret(env::SMTP_USER, &of("user")));
        variables.push(secret(env::SMTP_PASSWORD, &of("password")));
        variables.push(optional_secret(env::SMTP_AUTHORITY, &of("ca.crt")));
    }
    variables
}

/// Where one service calls another; where all are one process, it calls itself.
fn url(shop: &ValidatedShop, service: &BuiltIn) -> String {
    let found = shop.services.iter().find(|found| found.name == service.name);
    let of = |found: &shop::Service| {
        let host = names::service(&shop.name, service.name);
        names::address(&shop.namespace, &host, found.port)
    };
    let address = found.map_or_else(|| format!("127.0.0.1:{}", port::SERVICE), of);
    let scheme = if shop.is_encrypted { "https" } else { "http" };
    format!("{scheme}://{address}")
}
