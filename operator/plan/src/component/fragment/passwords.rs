//! How pods follow a change of passwords: those of services are replaced in each round, all others read files.

use super::env;
use super::volume::PodVolumes;
use crate::component::workload::Pod;
use crate::names::{self, key};
use crate::shop::ValidatedShop;
use crate::task::SecretRef;

pub const FOLDER: &str = "/etc/shop/passwords";
pub const VOLUME: &str = "passwords";
const SUFFIX: &str = "SHOP_LOGIN_SUFFIX";

/// The one of a user's two logins that is in use, in the environment of a pod that is [`Pod::replaced_with_passwords`].
pub fn login(user: &str) -> String {
    format!("{user}$({SUFFIX})")
}

pub fn path(key: &str) -> String {
    format!("{FOLDER}/{key}")
}

impl Pod {
    /// It names the step as a key, so it cannot start with values from before that.
    pub fn replaced_with_passwords(mut self, shop: &ValidatedShop, deployment: &str) -> Self {
        let step = shop.awaiting_their_turn.get(deployment).unwrap_or(&shop.password_step);
        let variables = [(SUFFIX, key::LOGIN_SUFFIX.into()), ("SHOP_PASSWORDS_STEP", step.key())];
        let variables = variables.map(|(name, key)| env::secret(name, &SecretRef::of(&shop.name, key)));
        self.annotations.insert(names::PASSWORDS_ANNOTATION.into(), step.key());
        if let Some(container) = self.spec.containers.first_mut() {
            container.env.get_or_insert_default().splice(0..0, variables);
        }
        self
    }
}

impl PodVolumes {
    pub fn passwords(self, shop: &ValidatedShop, keys: &[&str]) -> Self {
        self.secret(VOLUME, &names::secret_in_use(&shop.name), keys, FOLDER, None)
    }
}
