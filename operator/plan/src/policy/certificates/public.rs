//! What the gateway shows to customers.

use super::{Certificate, Certificates};
use crate::names;
use crate::shop::ValidatedShop;
use serde::{Deserialize, Serialize};
use shop_api::spec::{GatewayTls, IssuerRef};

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

pub(super) fn order(shop: &ValidatedShop) -> Option<PublicOrder> {
    Some(PublicOrder {
        name: names::public_certificate(&shop.name),
        hostnames: shop.gateway.hostnames.clone(),
        issuer: shop.spec.gateway.tls.issuer_ref.clone()?,
    })
}

pub(super) fn choose(shop: &ValidatedShop, found: &Certificates) -> Public {
    match (given_name(&shop.name, &shop.spec.gateway.tls), given(shop, found)) {
        (None, _) => Public::Own,
        (Some(name), Some(Ok(_))) => Public::Given(name),
        (Some(_), _) => Public::Kept,
    }
}

/// The user's certificate, or why it is not used. `None`: there is none, or it has not been read.
pub(super) fn given<'a>(shop: &ValidatedShop, found: &'a Certificates) -> Option<Result<&'a Certificate, String>> {
    let certificate = match found.given.get(&given_name(&shop.name, &shop.spec.gateway.tls)?)? {
        Ok(certificate) => certificate,
        Err(why) => return Some(Err(why.clone())),
    };
    // An alias that it lacks is only reported: that must not keep a renewal from the main name.
    let hostname = shop.gateway.hostnames.first();
    Some(if shop.now >= certificate.not_after {
        Err(format!("its certificate expired at {}", certificate.not_after))
    } else if shop.now < certificate.not_before {
        Err(format!(
            "its certificate is not valid before {}",
            certificate.not_before
        ))
    } else if let Some(hostname) = hostname.filter(|hostname| !certificate.is_for(hostname)) {
        Err(format!("its certificate is not for {hostname}"))
    } else {
        Ok(certificate)
    })
}
