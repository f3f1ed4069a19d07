//! The certificates that a plan asks for, and those that were observed. See docs/decisions/tls.md.

mod seen;

use crate::names;
pub(crate) use seen::mounted;
pub use seen::{Authority, Certificate, Certificates, Issued, Offer, Server, Signer, are_in_use, has_tls};
use serde::{Deserialize, Serialize};
use shop_api::spec::{GatewayTls, IssuerRef};
use std::collections::{BTreeMap, BTreeSet};

/// The holder of the certificate with which the operator calls.
pub const OPERATOR: &str = "operator";

/// That of the one for custom services and the user's tools.
pub const CLIENT: &str = "client";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Wanted {
    /// The name of its Secret.
    pub authority: String,
    pub round: Option<Round>,
    /// The others, by name.
    pub secrets: BTreeMap<String, Secret>,
    /// Recorded in whatever is issued.
    pub rotate: String,
    /// What the next round waits for, in words.
    pub waiting: Option<String>,
    /// Who signs, or is to; `None`: the operator.
    pub issuer: Option<IssuerRef>,
    /// The Secret whose offer names the authority that this round brings in.
    pub next_from: Option<String>,
    /// No round can begin before the issuer has signed one of each.
    pub waits_for_issuer: bool,
    pub public: Option<PublicOrder>,
}

/// After each, all Secrets are renewed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Round {
    /// Nobody relies on another authority.
    Create,
    TrustNext,
    SignWithNext,
    DropFormer,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Secret {
    pub hosts: BTreeSet<String>,
    pub is_due: bool,
    pub request: Request,
    /// What the gateway shows to customers.
    pub public: Option<Public>,
}

/// To the issuer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    None,
    Open,
    /// Its offer goes into the Secret.
    Signed,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Public {
    Own,
    /// From the Secret of this name.
    Given(String),
    /// What was given before stays in force.
    Kept,
}

/// A Certificate of cert-manager, which keeps the Secret of its name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicOrder {
    pub name: String,
    pub hostnames: Vec<String>,
    pub issuer: IssuerRef,
}

/// The Secret that the user or cert-manager fills.
pub fn given_name(shop: &str, tls: &GatewayTls) -> Option<String> {
    let issued = tls.issuer_ref.as_ref().map(|_| names::public_certificate(shop));
    issued.or_else(|| Some(tls.secret_ref.as_ref()?.name.clone()))
}
