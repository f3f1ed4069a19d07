//! Which certificates are issued now, and when the authority is replaced. Comes in: what the components need, what the
//! Secrets hold, and what servers present. Goes out: at most one round, and for each Secret whether it is renewed.
//! A round begins only when every pod has the one before. See docs/decisions/tls.md.

mod seen;

pub use seen::{Authority, Certificate, Certificates, Issued, Server, are_in_use, has_tls};

use super::rotate;
use crate::component::gateway;
use crate::contract::{Component, Holder};
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
use crate::{names, pod};
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

pub const LIFETIME: SignedDuration = days(30);
/// So long the operator may be away.
const RENEWED_BEFORE: SignedDuration = days(20);
pub const AUTHORITY_LIFETIME: SignedDuration = days(360);
const REPLACED_BEFORE: SignedDuration = days(180);
/// By default cert-manager renews one of 90 days when 30 are left.
const GIVEN_EXPIRES_SOON: SignedDuration = days(14);
/// For pods that only call, and so cannot be asked. A kubelet updates their files every 60 to 90 s.
const FILES_ARRIVE_WITHIN: SignedDuration = SignedDuration::from_mins(2);
const LOADED_WITHIN: SignedDuration = SignedDuration::from_mins(5);
const STUCK_AFTER: SignedDuration = SignedDuration::from_hours(1);

/// The holder of the certificate with which the operator calls.
pub const OPERATOR: &str = "operator";
/// That of the one for custom services and the user's tools.
pub const CLIENT: &str = "client";

const fn days(count: i64) -> SignedDuration {
    SignedDuration::from_hours(24 * count)
}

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
    /// What the gateway shows to customers.
    pub public: Option<Public>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Public {
    Own,
    /// From the user's Secret of this name.
    Given(String),
    /// What was given before stays in force.
    Kept,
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
    let mounted = seen::mounted(seen).into_iter();
    let mounted = mounted.filter_map(|name| Some((name.to_owned(), found.issued.get(name)?.certificate.hosts.clone())));
    let secret = |(name, hosts): (String, _)| (name.clone(), secret(shop, found, &name, hosts));
    let mut secrets: BTreeMap<String, Secret> = mounted.chain(holders).map(secret).collect();
    let (round, waiting) = match next_round(shop, found, &secrets, seen) {
        Ok(round) => (round, None),
        Err(waiting) => (None, Some(waiting)),
    };
    secrets.values_mut().for_each(|secret| secret.is_due |= round.is_some());
    Some(Wanted {
        authority: names::authority(&shop.name),
        round,
        secrets,
        rotate: shop.rotate.clone(),
        waiting,
    })
}

fn secret(shop: &ValidatedShop, found: &Certificates, name: &str, hosts: BTreeSet<String>) -> Secret {
    let given = given(shop, found).map(Result::ok);
    let public = (name == names::certificate(&shop.name, gateway::NAME)).then(|| match (given_name(shop), given) {
        (None, _) => Public::Own,
        (Some(name), Some(Some(_))) => Public::Given(name.to_owned()),
        (Some(_), _) => Public::Kept,
    });
    let is_current = |(authority, issued): (&Authority, &Issued)| {
        let Issued { certificate, .. } = issued;
        let is_fresh = |signer: &Certificate| {
            certificate.issuer == signer.subject
                && certificate.hosts == hosts
                && shop.now < certificate.not_after - RENEWED_BEFORE
                && !rotate::is_asked(shop, rotate::CERTIFICATES, &issued.rotate)
                && match public {
                    Some(Public::Own) => issued.given.is_none(),
                    Some(Public::Given(_)) => issued.given.as_ref() == given.flatten(),
                    Some(Public::Kept) | None => true,
                }
        };
        issued.trusted == authority.trusted && signer(authority, shop.now).is_none_or(is_fresh)
    };
    Secret {
        is_due: !found
            .authority
            .as_ref()
            .zip(found.issued.get(name))
            .is_some_and(is_current),
        hosts,
        public,
    }
}

fn signer(authority: &Authority, now: Timestamp) -> Option<&Certificate> {
    authority.signer.as_ref().filter(|signer| now < signer.not_after)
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
    let begin = if is_relied_on { Round::TrustNext } else { Round::Create };
    let Some(authority) = &found.authority else {
        return Ok(Some(begin));
    };
    let signer = signer(authority, shop.now);
    let (number, next) = match signer {
        _ if authority.has_next => (1, Round::SignWithNext),
        None => return Ok(Some(begin)),
        Some(_) if authority.trusted.len() > 1 => (2, Round::DropFormer),
        Some(signer) => {
            let is_due = shop.now >= signer.not_after - REPLACED_BEFORE
                || rotate::is_asked(shop, rotate::AUTHORITY, &authority.rotate);
            return Ok(is_due.then_some(begin));
        }
    };
    if !is_relied_on {
        return Ok(Some(next));
    }
    let waits = |what: &str| format!("the authority is being replaced: round {number} of 3 waits for {what}");
    let is_on_its_way = |(name, secret): (&String, &Secret)| match found.issued.get(name) {
        Some(issued) => secret.is_due || shop.now < issued.updated + FILES_ARRIVE_WITHIN,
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

fn given_name(shop: &ValidatedShop) -> Option<&str> {
    Some(&shop.spec.gateway.tls.secret_ref.as_ref()?.name)
}

/// The user's certificate, or why it is not used. `None`: there is none, or it has not been read.
fn given<'a>(shop: &ValidatedShop, found: &'a Certificates) -> Option<Result<&'a Certificate, String>> {
    let certificate = match found.given.get(given_name(shop)?)? {
        Ok(certificate) => certificate,
        Err(why) => return Some(Err(why.clone())),
    };
    let hostname = shop.gateway.hostname.as_ref();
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

/// What a person has to see to, in words.
pub fn problems(shop: &ValidatedShop, seen: &Observed) -> Vec<String> {
    let mut problems = Vec::new();
    let Some(found) = seen.certificates.known().filter(|_| shop.is_encrypted) else {
        return problems;
    };
    let secret = format!("Secret {} of spec.gateway.tls", given_name(shop).unwrap_or_default());
    match given(shop, found) {
        Some(Err(why)) => problems.push(format!(
            "{secret} is not used, and the gateway keeps the certificate it has: {why}"
        )),
        Some(Ok(given))
            if shop.now
                >= given.not_after - GIVEN_EXPIRES_SOON.min(given.not_after.duration_since(given.not_before) / 6) =>
        {
            problems.push(format!("the certificate in {secret} expires at {}", given.not_after));
        }
        _ => {}
    }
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
                (is_replacing && waited >= STUCK_AFTER).then(|| format!("pod {pod} holds up the new authority: {why}"))
            }
        }
    };
    problems.extend(found.unconfirmed(seen).into_iter().find_map(late));
    problems
}
