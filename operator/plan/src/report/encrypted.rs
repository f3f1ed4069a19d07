//! `Encrypted`: whether the parts of the shop speak TLS, and how far a change of that has come.

use super::Running;
use super::conditions::Conditions;
use crate::certificates::given_name;
use shop_api::condition::{ENCRYPTED, REPLACING_AUTHORITY, WAITING_FOR_ISSUER};

pub fn set(Running { shop, plan, .. }: Running, conditions: &mut Conditions) {
    let status = if shop.is_encrypted { "True" } else { "False" };
    let waiting = plan
        .certificates
        .as_ref()
        .and_then(|wanted| Some((wanted, wanted.waiting.as_deref()?)));
    let (reason, message) = if shop.is_encrypted != shop.spec.tls.enabled {
        let how = "spec.tls.enabled takes effect when no datastore is running: set spec.suspend, wait until the shop's \
             pods are gone, and unset it";
        ("NeedsSuspension", how)
    } else if !shop.is_encrypted {
        ("Disabled", "spec.tls.enabled is false")
    } else if let Some((wanted, waiting)) = waiting {
        (
            if wanted.waits_for_issuer {
                WAITING_FOR_ISSUER
            } else {
                REPLACING_AUTHORITY
            },
            waiting,
        )
    } else if plan.certificates.as_ref().is_some_and(|wanted| wanted.round.is_none())
        || conditions.before(ENCRYPTED).is_none()
    {
        let is_unknown = shop.gateway.redirects && given_name(&shop.name, &shop.spec.gateway.tls).is_none();
        let hint = "customers are redirected to HTTPS with a certificate that no browser trusts: set \
             spec.gateway.tls.secretRef or issuerRef, or set spec.gateway.tls.http to Serve if a load balancer \
             terminates TLS";
        ("AsExpected", if is_unknown { hint } else { "" })
    } else {
        // Between two rounds, or while the Secrets are being read.
        return;
    };
    conditions.set(ENCRYPTED, status, reason, message);
}
