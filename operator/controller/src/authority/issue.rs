//! New values for the Secrets. Every certificate has a new key.

use super::{ISSUER, NEXT, ROTATE, SIGNED_BY, SIGNER, Values, get, read};
use jiff::{SignedDuration, Timestamp};
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, Error, ExtendedKeyUsagePurpose, IsCa, Issuer,
    KeyPair, KeyUsagePurpose,
};
use shop_contract::tls::{AUTHORITIES, CERTIFICATE, KEY, UPDATED};
use shop_plan::certificates::{Public, Request, Round, Secret, Wanted};
use shop_plan::component::gateway::{PUBLIC_CERTIFICATE, PUBLIC_KEY};
use shop_plan::operation::certificate_renewal::{AUTHORITY_LIFETIME, LIFETIME};
use std::collections::BTreeMap;
use std::time::SystemTime;

/// For nodes whose clock is behind.
const BACKDATED_BY: SignedDuration = SignedDuration::from_hours(1);

/// Secrets by name.
pub type Secrets = BTreeMap<String, Values>;

/// What all Secrets are to hold, that of the authority first. `present` are those that can be used, and the user's.
pub fn all(
    wanted: &Wanted,
    present: &Secrets,
    offers: &Secrets,
    now: Timestamp,
) -> Result<Vec<(String, Values)>, Error> {
    let authority = &wanted.authority;
    let mut signing = present.get(authority).cloned().unwrap_or_default();
    if signing.is_empty() {
        // Whoever was trusted stays so.
        let issued = wanted.secrets.keys().filter_map(|name| present.get(name));
        let newest = issued.max_by_key(|values| get(values, UPDATED));
        set(
            &mut signing,
            AUTHORITIES,
            newest.map_or("", |values| get(values, AUTHORITIES)),
        );
    }
    if let Some(round) = wanted.round {
        let offer = wanted.next_from.as_ref().and_then(|name| offers.get(name));
        take(round, &mut signing, offer, &wanted.rotate, now)?;
    }
    let signer = read::authority(&signing).and_then(|authority| authority.signer);
    let signer = signer.filter(|signer| now < signer.root.not_after);
    let mut all = vec![(authority.to_owned(), signing.clone())];
    for (name, secret) in &wanted.secrets {
        let before = present.get(name).cloned().unwrap_or_default();
        let renewed = match &signer {
            Some(signer) if secret.is_due && signer.issuer.is_none() => {
                Some((sign(name, secret, &signing, now)?, signer))
            }
            Some(signer) if secret.request == Request::Signed => {
                offers.get(name).map(|offer| (pair(offer, [CERTIFICATE, KEY]), signer))
            }
            _ => None,
        };
        let mut values = before.clone();
        let is_updated = renewed.is_some() || get(&before, AUTHORITIES) != get(&signing, AUTHORITIES);
        if let Some(([certificate, key], signer)) = renewed {
            values.extend([(CERTIFICATE.into(), certificate), (KEY.into(), key)]);
            set(&mut values, SIGNED_BY, &signer.id());
            set(&mut values, ROTATE, &wanted.rotate);
        }
        if values.is_empty() {
            continue;
        }
        if is_updated {
            set(&mut values, AUTHORITIES, get(&signing, AUTHORITIES));
            set(&mut values, UPDATED, &now.to_string());
        }
        if let Some(public) = &secret.public {
            let shown = given(public, &before, present).unwrap_or_else(|| pair(&values, [CERTIFICATE, KEY]));
            values.extend([PUBLIC_CERTIFICATE.into(), PUBLIC_KEY.into()].into_iter().zip(shown));
        }
        all.push((name.clone(), values));
    }
    Ok(all)
}

/// Without an `offer` of the issuer, the next authority is the operator's own.
fn take(round: Round, values: &mut Values, offer: Option<&Values>, rotate: &str, now: Timestamp) -> Result<(), Error> {
    match round {
        Round::Create => {
            values.clear();
            take(Round::TrustNext, values, offer, rotate, now)?;
            take(Round::SignWithNext, values, offer, rotate, now)?;
        }
        Round::TrustNext => {
            let [certificate, key, issuer] = NEXT;
            let ([root, signs], by) = match offer {
                Some(offer) => (pair(offer, [AUTHORITIES, ISSUER]), issuer),
                None => (own_root(now)?, key),
            };
            if !get(values, AUTHORITIES).contains(&root) {
                values.entry(AUTHORITIES.into()).or_default().push_str(&root);
            }
            set(values, certificate, &root);
            set(values, by, &signs);
            set(values, ROTATE, rotate);
        }
        Round::SignWithNext => {
            for (from, to) in NEXT.into_iter().zip(SIGNER) {
                match values.remove(from) {
                    Some(next) => values.insert(to.into(), next),
                    None => values.remove(to),
                };
            }
        }
        Round::DropFormer => {
            let own = get(values, CERTIFICATE).to_owned();
            set(values, AUTHORITIES, &own);
        }
    }
    Ok(())
}

/// On P-256, which all engines take. The library's default is P-384, which makes each handshake several times as costly.
pub(super) fn new_key() -> Result<KeyPair, Error> {
    KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)
}

/// Certificate and key.
pub(super) fn own_root(now: Timestamp) -> Result<[String; 2], Error> {
    // A name of its own, because libraries look an issuer up by that.
    let name = format!("shop-operator {:016x}", rand::random::<u64>());
    let (key, mut parameters) = (new_key()?, parameters(&name, [], now, AUTHORITY_LIFETIME)?);
    parameters.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    parameters.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    Ok([parameters.self_signed(&key)?.pem(), key.serialize_pem()])
}

/// The common name in the certificate of a Secret.
pub(super) fn holder(secret: &str) -> &str {
    secret.trim_end_matches("-certificate")
}

/// Certificate and key.
pub(super) fn sign(name: &str, secret: &Secret, signing: &Values, now: Timestamp) -> Result<[String; 2], Error> {
    let issuer = Issuer::from_ca_cert_pem(get(signing, CERTIFICATE), KeyPair::from_pem(get(signing, KEY))?)?;
    let key = new_key()?;
    let mut parameters = parameters(holder(name), secret.hosts.clone(), now, LIFETIME)?;
    parameters.is_ca = IsCa::ExplicitNoCa;
    parameters.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    parameters.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
    if !secret.hosts.is_empty() {
        parameters.extended_key_usages.push(ExtendedKeyUsagePurpose::ServerAuth);
    }
    parameters.use_authority_key_identifier_extension = true;
    Ok([parameters.signed_by(&key, &issuer)?.pem(), key.serialize_pem()])
}

/// Certificate and key for customers, unless they are shown the gateway's own.
fn given(public: &Public, before: &Values, present: &Secrets) -> Option<[String; 2]> {
    match public {
        Public::Given(name) => Some(pair(present.get(name)?, [CERTIFICATE, KEY])),
        Public::Kept => read::issued(before)?
            .given
            .map(|_| pair(before, [PUBLIC_CERTIFICATE, PUBLIC_KEY])),
        Public::Own => None,
    }
}

fn pair(values: &Values, keys: [&str; 2]) -> [String; 2] {
    keys.map(|key| get(values, key).to_owned())
}

pub(super) fn parameters(
    name: &str,
    hosts: impl IntoIterator<Item = String>,
    now: Timestamp,
    lifetime: SignedDuration,
) -> Result<CertificateParams, Error> {
    let mut parameters = CertificateParams::new(Vec::from_iter(hosts))?;
    parameters.distinguished_name = DistinguishedName::new();
    parameters.distinguished_name.push(DnType::CommonName, name);
    parameters.not_before = SystemTime::from(now - BACKDATED_BY).into();
    parameters.not_after = SystemTime::from(now + lifetime).into();
    Ok(parameters)
}

fn set(values: &mut Values, key: &str, value: &str) {
    values.insert(key.to_owned(), value.to_owned());
}
