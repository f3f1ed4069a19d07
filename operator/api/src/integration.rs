//! The systems around a shop: `spec.payment`, `spec.staffLogin` and `spec.webhooks`.

use crate::component::observability::{BASE_URL, SecretRef};
use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use shop_contract::event::NOTIFICATION_WORK;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rule::a_provider_has_its_secret()]))]
pub struct Payment {
    /// `stripe`, or `test`, where whoever sends the token `tok_ok` has paid.
    pub provider: PaymentProvider,
    /// With `stripe`: a Secret of the shop's namespace with the keys `stripe-key` and `stripe-webhook-secret`. New values in it are
    /// read when pods of `payment` start.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<SecretRef>,
    /// With `stripe` and a storefront: the public key, `pk_…`, for the card form.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256), regex(pattern = "^pk_[A-Za-z0-9_]+$"))]
    pub publishable_key: Option<String>,
    /// Of a proxy or a stand-in; default: `https://api.stripe.com`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512), regex(pattern = BASE_URL))]
    pub url: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum PaymentProvider {
    Test,
    Stripe,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct StaffLogin {
    /// Exactly as its tokens name it, such as `https://login.example.com/realms/staff`.
    #[schemars(
        length(max = 512),
        regex(pattern = r"^https://[A-Za-z0-9.:-]+(/[A-Za-z0-9._~/-]*)?$")
    )]
    pub issuer: String,
    /// Of a confidential client.
    #[schemars(length(min = 1, max = 256))]
    pub client_id: String,
    /// A Secret of the shop's namespace with the key `oidc-client-secret`, and with `ca.crt` if the issuer's authority is not public.
    pub secret_ref: SecretRef,
    /// The page of your back office that people come back to.
    #[schemars(length(max = 512), regex(pattern = BASE_URL))]
    pub redirect_url: String,
    /// Separated by spaces; default: `openid email profile`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256))]
    pub scopes: Option<String>,
    /// The claim of the ID token that lists groups; default: `groups`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256))]
    pub groups_claim: Option<String>,
    /// The first whose group somebody is in counts. Who is in none is refused.
    #[schemars(length(min = 1, max = 32))]
    pub roles: Vec<GroupRole>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct GroupRole {
    /// As the claim has it.
    #[schemars(length(min = 1, max = 256))]
    pub group: String,
    /// `merchant`, `support` or `admin`.
    #[schemars(extend("enum" = ["merchant", "support", "admin"]))]
    pub role: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct EventWebhook {
    /// Lower-case letters, digits and `-`. What waits to be delivered is kept under it.
    #[schemars(length(min = 1, max = 40), regex(pattern = r"^[a-z0-9][a-z0-9-]*$"))]
    pub name: String,
    /// It may be in the cluster.
    #[schemars(length(max = 512), regex(pattern = BASE_URL))]
    pub url: String,
    /// Default: all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32), extend("items" = {"type": "string", "enum": NOTIFICATION_WORK.routing_keys}))]
    pub events: Vec<String>,
    /// A Secret of the shop's namespace whose key `signing-secret` is `whsec_` and at least 24 bytes in base64.
    pub secret_ref: SecretRef,
}
