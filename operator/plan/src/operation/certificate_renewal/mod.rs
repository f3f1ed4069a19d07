//! Which certificates are issued now, and when the authority is replaced. Comes in: what the components need, what the
//! Secrets hold, and what servers present. Goes out: at most one round, and for each Secret whether it is renewed.
//! A round begins only when every pod has the one before. See docs/decisions/tls.md.

mod problems;
mod public;

use crate::certificates::{
    Authority, CLIENT, Certificates, Issued, OPERATOR, Request, Round, Secret, Server, Signer, Wanted, mounted,
};
pub use problems::problems;

use super::rotate;
use crate::component::gateway;
use crate::contract::{Component, Holder};
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
use crate::{names, pod};
use jiff::{SignedDuration, Timestamp};
use std::collections::{BTreeMap, BTreeSet};

/// After a third of it a certificate is renewed. For the rest the operator may be away.
pub const LIFETIME: SignedDuration = days(30);
pub const AUTHORITY_LIFETIME: SignedDuration = days(360);
const REPLACED_BEFORE: SignedDuration = days(180);
/// For pods that only call, and so cannot be asked. A kubelet updates their files every 60 to 90 s.
const FILES_ARRIVE_WITHIN: SignedDuration = SignedDuration::from_mins(2);
/// For a round in which only the trusted authorities change, which no server shows.
const UNSEEN_WITHIN: SignedDuration = SignedDuration::from_mins(4);

const fn days(count: i64) -> SignedDuration {
    SignedDuration::from_hours(24 * count)
}

pub fn plan(shop: &ValidatedShop, components: &[Box<dyn Component>], seen: &Observed) -> Option<Wanted> {
    let none = Certificates::default();
    let found = match (&seen.certificates, &seen.pods) {
        (Seen::Unknown(_), _) | (_, Seen::Unknown(_)) => return None,
        (found, _) => found.known().unwrap_or(&none),
    };
    if !shop.is_encrypted {
        return None;
    }
    let holders = components.iter().flat_map(|component| component.certificates(shop));
    let named = |holder: Holder| {
        (
            names::certificate(&shop.name, &holder.name),
            BTreeSet::from_iter(holder.hosts),
        )
    };
    let holders = holders
        .chain([OPERATOR, CLIENT].map(|name| Holder::new(name, [])))
        .map(named);
    // Also of services that are on their way out.
    let mounted = mounted(seen).into_iter();
    let mounted = mounted.filter_map(|name| Some((name.to_owned(), found.issued.get(name)?.certificate.hosts.clone())));
    let secret = |(name, hosts): (String, _)| (name.clone(), secret(shop, found, &name, hosts));
    let mut secrets: BTreeMap<String, Secret> = mounted.chain(holders).map(secret).collect();
    let (mut round, mut waiting) = match next_round(shop, found, &secrets, seen) {
        Ok(round) => (round, None),
        Err(waiting) => (None, Some(waiting)),
    };
    let next_from = foreign_offers(shop, found).next().cloned();
    // Nobody is given up for an issuer that signs only some of the certificates.
    let is_new = |issuer: &String| signer(shop, found).is_none_or(|signer| signer.issuer.as_ref() != Some(issuer));
    let mut awaited = None;
    if let Some(issuer) =
        issuer(shop).filter(|issuer| matches!(round, Some(Round::Create | Round::TrustNext)) && is_new(issuer))
    {
        let signed = BTreeSet::from_iter(foreign_offers(shop, found));
        for (name, secret) in secrets.iter_mut().filter(|(name, _)| !signed.contains(name)) {
            secret.request = Request::Open;
            awaited = Some(format!("{issuer} has not signed CertificateRequest {name}"));
        }
    }
    if awaited.is_some() {
        (round, waiting) = (None, awaited.clone());
    }
    for secret in secrets.values_mut().filter(|_| round.is_some()) {
        (secret.is_due, secret.request) = (true, Request::None);
    }
    Some(Wanted {
        authority: names::authority(&shop.name),
        round,
        secrets,
        rotate: shop.rotate.clone(),
        waiting,
        issuer: shop.spec.tls.issuer_ref.clone(),
        next_from,
        waits_for_issuer: awaited.is_some(),
        public: public::order(shop),
    })
}

fn secret(shop: &ValidatedShop, found: &Certificates, name: &str, hosts: BTreeSet<String>) -> Secret {
    let public = (name == names::certificate(&shop.name, gateway::NAME)).then(|| public::choose(shop, found));
    let (signer, issued) = (signer(shop, found), found.issued.get(name));
    let is_fresh = |issued: &Issued, signer: &Signer| {
        let is_asked = |what| rotate::is_asked(shop, what, &issued.rotate);
        issued.signer == signer.id()
            && issued.certificate.hosts == hosts
            && shop.now < renewal_time(issued, signer)
            // Only a new certificate tells whether an issuer has another root by now.
            && !(is_asked(rotate::CERTIFICATES) || signer.issuer.is_some() && is_asked(rotate::AUTHORITY))
    };
    let is_current = |(authority, issued): (&Authority, &Issued)| {
        issued.trusted == authority.trusted && signer.is_none_or(|signer| is_fresh(issued, signer))
    };
    let is_due = !found.authority.as_ref().zip(issued).is_some_and(is_current);
    let request = match (
        signer.filter(|signer| is_due && signer.issuer.is_some()),
        found.offers.get(name),
    ) {
        (None, _) => Request::None,
        (Some(signer), Some(offer)) if offer.signer == *signer && offer.certificate.hosts == hosts => Request::Signed,
        (Some(_), _) => Request::Open,
    };
    Secret {
        hosts,
        is_due,
        request,
        public,
    }
}

fn renewal_time(issued: &Issued, signer: &Signer) -> Timestamp {
    let certificate = &issued.certificate;
    let end = certificate
        .not_after
        .min(certificate.chain_ends())
        .min(signer.root.not_after);
    issued.updated + end.duration_since(issued.updated) / 3
}

/// The times at which a certificate is renewed, the CA or its rotation advances, or a problem is reported.
pub fn deadlines(shop: &ValidatedShop, seen: &Observed) -> Vec<Timestamp> {
    let Some(found) = seen.certificates.known().filter(|_| shop.is_encrypted) else {
        return Vec::new();
    };
    let mut all = problems::deadlines(found, seen);
    if let Some(signer) = signer(shop, found) {
        all.extend([signer.root.not_after, signer.root.not_after - REPLACED_BEFORE]);
        all.extend(found.issued.values().map(|issued| renewal_time(issued, signer)));
    }
    let is_rotating = |authority: &Authority| authority.has_next || authority.trusted.len() > 1;
    if found.authority.as_ref().is_some_and(is_rotating) {
        for issued in found.issued.values() {
            all.extend([issued.updated + FILES_ARRIVE_WITHIN, issued.updated + UNSEEN_WITHIN]);
        }
    }
    all
}

fn issuer(shop: &ValidatedShop) -> Option<String> {
    shop.spec.tls.issuer_ref.as_ref().map(ToString::to_string)
}

/// `None`: nobody can sign with the present root. An issuer cannot once it has another, and is not asked unless the spec names it.
fn signer<'a>(shop: &ValidatedShop, found: &'a Certificates) -> Option<&'a Signer> {
    let authority = found.authority.as_ref()?;
    let can_sign = |signer: &&Signer| {
        shop.now < signer.root.not_after
            && (signer.issuer.is_none() || signer.issuer == issuer(shop) && !authority.has_next)
    };
    authority.signer.as_ref().filter(can_sign)
}

/// The Secrets for which the issuer has signed with another root than the present one, or as another issuer.
fn foreign_offers<'a>(shop: &ValidatedShop, found: &'a Certificates) -> impl Iterator<Item = &'a String> {
    let is_foreign = move |offered: &Signer| offered.issuer == issuer(shop) && Some(offered) != signer(shop, found);
    found
        .offers
        .iter()
        .filter(move |(_, offer)| is_foreign(&offer.signer))
        .map(|(name, _)| name)
}

/// `Err` says what is waited for.
fn next_round(
    shop: &ValidatedShop,
    found: &Certificates,
    secrets: &BTreeMap<String, Secret>,
    seen: &Observed,
) -> Result<Option<Round>, String> {
    let mut pods = seen.pods.known().into_iter().flatten();
    let is_relied_on = pods.any(|pod| pod::ip(pod).is_some()) && !found.issued.is_empty();
    // An issuer may fail to replace what has been issued.
    let begin = if is_relied_on || issuer(shop).is_some() && !found.issued.is_empty() {
        Round::TrustNext
    } else {
        Round::Create
    };
    let Some(authority) = &found.authority else {
        return Ok(Some(begin));
    };
    let signer = signer(shop, found);
    let (number, next) = match signer {
        _ if authority.has_next => (1, Round::SignWithNext),
        None => return Ok(Some(begin)),
        Some(_) if foreign_offers(shop, found).next().is_some() => return Ok(Some(begin)),
        Some(_) if authority.trusted.len() > 1 => (2, Round::DropFormer),
        Some(signer) => {
            let is_old = shop.now >= signer.root.not_after - REPLACED_BEFORE
                || rotate::is_asked(shop, rotate::AUTHORITY, &authority.rotate);
            let is_due = signer.issuer != issuer(shop) || signer.issuer.is_none() && is_old;
            return Ok(is_due.then_some(begin));
        }
    };
    if !is_relied_on
        && !secrets
            .iter()
            .any(|(name, secret)| secret.is_due && found.issued.contains_key(name))
    {
        return Ok(Some(next));
    }
    let waits = |what: &str| format!("the CA is being replaced: round {number} of 3 waits for {what}");
    let patience = if signer.is_some() {
        FILES_ARRIVE_WITHIN
    } else {
        UNSEEN_WITHIN
    };
    let is_on_its_way = |(name, secret): (&String, &Secret)| match found.issued.get(name) {
        Some(issued) => secret.is_due || shop.now < issued.updated + patience,
        None => signer.is_some(),
    };
    if secrets.iter().any(is_on_its_way) {
        return Err(waits("the files to reach all pods"));
    }
    // Without a signer the certificates have not changed, and tell nothing.
    match found.unconfirmed(seen).first().filter(|_| signer.is_some()) {
        None => Ok(Some(next)),
        Some(Server { pod, uid, .. }) => Err(waits(&match found.presented.get(uid) {
            Some(Err(why)) => format!("pod {pod}: {why}"),
            _ => format!("pod {pod} to load its certificate"),
        })),
    }
}
