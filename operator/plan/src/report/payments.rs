//! `PaymentsLive`: whether customers pay with real money. The plan shows the part of it that follows from the spec.

use super::conditions::Conditions;
use crate::component::service::worker_reports;
use crate::datastore::workers::Keys;
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use shop_api::ShopDeploymentSpec;
use shop_api::condition::{CURRENCY_NOT_SUPPORTED, KEY_MISMATCH, KEY_REFUSED, NO_RATE_LIMIT, PAYMENTS_LIVE, SUSPENDED};
use shop_api::spec::{GatewayServiceType, Payment};
use shop_contract::charge;

struct Finding {
    status: &'static str,
    reason: &'static str,
    message: String,
}

fn finding(status: &'static str, reason: &'static str, message: impl Into<String>) -> Finding {
    let message = message.into();
    Finding {
        status,
        reason,
        message,
    }
}

/// The most serious finding decides the status and the reason. The message contains all findings.
pub fn set(shop: &ValidatedShop, seen: &Observed, conditions: &mut Conditions) {
    let keys = worker_reports::keys(&shop.name, seen).filter(|_| !shop.suspend);
    let of_keys = shop
        .spec
        .stripe()
        .and_then(|stripe| of_keys(stripe, keys, shop.suspend));
    let mut findings = Vec::from_iter(of_keys.into_iter().chain(of_spec(&shop.spec)));
    findings.sort_by_key(|it| {
        ["False", "Unknown", "True"]
            .iter()
            .position(|status| *status == it.status)
    });
    let message = Vec::from_iter(findings.iter().map(|it| it.message.as_str())).join(". ");
    let (status, reason) = findings
        .first()
        .map_or(("True", "LiveKey"), |it| (it.status, it.reason));
    conditions.set(PAYMENTS_LIVE, status, reason, &message);
}

pub fn warnings(spec: &ShopDeploymentSpec) -> impl Iterator<Item = String> {
    of_spec(spec).into_iter().map(|it| it.message)
}

fn of_spec(spec: &ShopDeploymentSpec) -> Vec<Finding> {
    let Some(stripe) = spec.stripe() else {
        return vec![without_stripe(spec)];
    };
    let mut findings = Vec::new();
    let currency = spec.storefront.as_ref().and_then(|it| it.currency.as_deref());
    if let Some(currency) = currency.filter(|it| !charge::is_supported(it)) {
        let message = format!(
            "Stripe cannot charge every amount in {currency}, so many checkouts and refunds are refused: choose \
             another spec.storefront.currency"
        );
        findings.push(finding("False", CURRENCY_NOT_SUPPORTED, message));
    }
    if spec.takes_test_payments() {
        let message =
            "the shop takes test cards and charges no money, because spec.payment.publishableKey is a test key";
        findings.push(finding("False", "TestKey", message));
    } else if stripe.publishable_key.is_none() {
        let message = "it is unknown whether Stripe is in test mode or in live mode: set spec.payment.publishableKey";
        findings.push(finding("Unknown", "ModeUnknown", message));
    }
    let remedy = match &spec.policies.rate_limit {
        None => Some("set spec.policies.rateLimit"),
        Some(limit) => limit
            .shadow_mode
            .then_some("turn off spec.policies.rateLimit.shadowMode"),
    };
    if let Some(remedy) = remedy {
        let message = format!("no rate limit keeps a client from testing stolen cards or guessing vouchers: {remedy}");
        findings.push(finding("True", NO_RATE_LIMIT, message));
    }
    findings
}

fn without_stripe(spec: &ShopDeploymentSpec) -> Finding {
    if spec.payment.is_some() {
        let message = "the shop takes test cards and charges no money, because spec.payment.provider is test";
        return finding("False", "TestProvider", message);
    }
    let message = if is_exposed(spec) {
        "anyone who can reach the gateway can order without paying, because the gateway is exposed and spec.payment is \
         not set: set spec.payment.provider to stripe, or to test if this is intended"
    } else {
        "the shop takes test cards and charges no money, because spec.payment is not set"
    };
    finding("False", "ProviderNotSet", message)
}

/// Whether the spec suggests that the gateway can be reached from outside the cluster.
fn is_exposed(spec: &ShopDeploymentSpec) -> bool {
    use GatewayServiceType::{LoadBalancer, NodePort};
    matches!(spec.gateway.service_type, LoadBalancer | NodePort)
        || spec.gateway.hostname.is_some()
        || !spec.network_policy.gateway_namespaces.is_empty()
}

fn of_keys(stripe: &Payment, keys: Option<Keys>, is_suspended: bool) -> Option<Finding> {
    let secret = stripe.secret_ref.as_ref().map_or("", |it| &it.name);
    let restart = "then restart the pods of the payment service";
    match keys {
        Some(keys) if keys.is_refused => {
            let message = format!(
                "Stripe refuses the secret key, so no customer can pay: correct stripe-key in the Secret {secret}, {restart}"
            );
            Some(finding("False", KEY_REFUSED, message))
        }
        Some(keys) if keys.is_mismatched => {
            let message = format!(
                "a test key is combined with a live key, so no customer can pay: correct spec.payment.publishableKey, \
                 or correct stripe-key in the Secret {secret} and {restart}"
            );
            Some(finding("False", KEY_MISMATCH, message))
        }
        Some(_) => None,
        None if is_suspended => Some(finding(
            "Unknown",
            SUSPENDED,
            "the keys of a suspended shop are not checked",
        )),
        None => {
            let message = "no payment worker has reported whether Stripe accepts the secret key";
            Some(finding("Unknown", "NotObserved", message))
        }
    }
}

#[cfg(test)]
mod tests;
