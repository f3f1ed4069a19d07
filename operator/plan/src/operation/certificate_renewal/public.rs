//! What the gateway shows to customers.

use crate::certificates::{Certificate, Certificates, Public, PublicOrder, given_name};
use crate::names;
use crate::shop::ValidatedShop;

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
