//! Rules of `spec.payment`.

use super::rule;
use kube::core::Rule;

pub fn a_provider_has_its_secret() -> Rule {
    rule(
        "(self.provider == 'stripe') == has(self.secretRef)",
        "secretRef is required for the provider stripe and not allowed for the provider test",
    )
}

pub fn a_provider_stays() -> Rule {
    rule(
        "has(self.payment) || !has(oldSelf.payment) || oldSelf.payment.provider == 'test'",
        "spec.payment cannot be removed, because all orders would be free; if that is intended, set provider to test",
    )
}
