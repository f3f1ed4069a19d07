//! What is wrong with a shop's certificates.

use super::days;
use super::public::given;
use crate::certificates::{Certificate, Certificates, OPERATOR, Server, given_name};
use crate::names;
use crate::observed::Observed;
use crate::operation::rotate;
use crate::shop::ValidatedShop;
use jiff::{SignedDuration, Timestamp};

/// By default cert-manager renews one of 90 days when 30 are left.
const EXPIRES_SOON: SignedDuration = days(14);
const INTERMEDIATE_EXPIRES_SOON: SignedDuration = days(3);
const LOADED_WITHIN: SignedDuration = SignedDuration::from_mins(5);
const STUCK_AFTER: SignedDuration = SignedDuration::from_hours(1);

/// What a person has to see to, in words.
pub fn problems(shop: &ValidatedShop, seen: &Observed) -> Vec<String> {
    let mut problems = Vec::new();
    let Some(found) = seen.certificates.known().filter(|_| shop.is_encrypted) else {
        return problems;
    };
    let name = given_name(&shop.name, &shop.spec.gateway.tls).unwrap_or_default();
    if let Some((issuer, why)) = shop.spec.gateway.tls.issuer_ref.as_ref().zip(found.unissued.get(&name)) {
        problems.push(format!(
            "{issuer} of spec.gateway.tls has not issued Certificate {name}: {why}"
        ));
    }
    let secret = format!("Secret {name} of spec.gateway.tls");
    match given(shop, found) {
        Some(Err(why)) => problems.push(format!(
            "{secret} is not used, and the gateway keeps its current certificate: {why}"
        )),
        Some(Ok(given)) if shop.now >= warning_time(given) => {
            problems.push(format!("the certificate in {secret} expires at {}", given.not_after));
        }
        Some(Ok(given)) => {
            let missing = shop.gateway.hostnames.iter().find(|name| !given.is_for(name));
            problems.extend(missing.map(|alias| format!("the certificate in {secret} is not for {alias}")));
        }
        None => {}
    }
    problems.extend(of_issuer(shop, found));
    let is_replacing = found
        .authority
        .as_ref()
        .is_some_and(|authority| authority.trusted.len() > 1);
    let late = |Server { pod, uid, secret, .. }: Server| {
        let waited = shop.now.duration_since(found.issued[&secret].updated);
        match found.presented.get(&uid)? {
            Ok(_) => (waited >= LOADED_WITHIN)
                .then(|| format!("pod {pod} has not loaded its new certificate: delete the pod")),
            Err(why) if why.starts_with("invalid peer certificate") => {
                (waited >= LOADED_WITHIN).then(|| format!("pod {pod} has an {why}: delete the pod"))
            }
            Err(why) => {
                (is_replacing && waited >= STUCK_AFTER).then(|| format!("pod {pod} is blocking the CA rotation: {why}"))
            }
        }
    };
    problems.extend(found.unconfirmed(seen).into_iter().find_map(late));
    problems
}

fn of_issuer(shop: &ValidatedShop, found: &Certificates) -> Option<String> {
    let issuer = shop.spec.tls.issuer_ref.as_ref()?;
    let public = names::public_certificate(&shop.name);
    if let Some((name, why)) = found.unissued.iter().find(|(name, _)| **name != public) {
        let first_end = found.issued.values().map(|issued| issued.certificate.not_after).min();
        let kept = first_end.map_or(String::new(), |end| {
            format!(", and the current certificates remain valid until {end}")
        });
        return Some(format!(
            "{issuer} of spec.tls has not signed CertificateRequest {name}{kept}: {why}"
        ));
    }
    let authority = found.authority.as_ref()?;
    let root = &authority.signer.as_ref().filter(|signer| signer.issuer.is_some())?.root;
    let own = found.issued.get(&names::certificate(&shop.name, OPERATOR))?;
    if rotate::is_asked(shop, rotate::AUTHORITY, &authority.rotate) && own.rotate == shop.rotate {
        return Some(format!(
            "{issuer} of spec.tls still has the same root, so old certificates are still accepted: replace the root, \
             then change {} again",
            names::ROTATE_ANNOTATION
        ));
    }
    let end = own.certificate.chain_ends();
    if end < own.certificate.not_after && shop.now >= end - INTERMEDIATE_EXPIRES_SOON {
        return Some(format!("an intermediate of {issuer} of spec.tls expires at {end}"));
    }
    (shop.now >= warning_time(root)).then(|| format!("the root of {issuer} of spec.tls expires at {}", root.not_after))
}

/// The times at which [`problems`] can change, including the validity period of the user's certificate.
pub(super) fn deadlines(found: &Certificates, seen: &Observed) -> Vec<Timestamp> {
    let mut all = Vec::new();
    for given in found.given.values().flatten() {
        all.extend([given.not_before, warning_time(given), given.not_after]);
    }
    let signer = found.authority.as_ref().and_then(|authority| authority.signer.as_ref());
    all.extend(signer.map(|signer| warning_time(&signer.root)));
    for issued in found.issued.values() {
        all.push(issued.certificate.chain_ends() - INTERMEDIATE_EXPIRES_SOON);
    }
    for server in found.unconfirmed(seen) {
        let updated = found.issued[&server.secret].updated;
        all.extend([updated + LOADED_WITHIN, updated + STUCK_AFTER]);
    }
    all
}

/// From this time on, the status reports that the certificate expires soon.
fn warning_time(certificate: &Certificate) -> Timestamp {
    let lifetime = certificate.not_after.duration_since(certificate.not_before);
    certificate.not_after - EXPIRES_SOON.min(lifetime / 6)
}
