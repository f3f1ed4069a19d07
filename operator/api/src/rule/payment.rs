//! Rules of `spec.payment`.

use super::rule;
use kube::core::Rule;

pub fn a_provider_has_its_secret() -> Rule {
    rule(
        "(self.provider == 'stripe') == has(self.secretRef)",
        "the provider stripe needs a secretRef, and test takes none",
    )
}

pub fn a_provider_stays() -> Rule {
    rule(
        "has(self.payment) || !has(oldSelf.payment) || oldSelf.payment.provider == 'test'",
        "without spec.payment everything would be free: if that is meant, set its provider to test",
    )
}
