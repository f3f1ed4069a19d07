//! What the values of a Secret say. A certificate counts only together with its key.

use super::{ISSUER, NEXT, ROTATE, SIGNED_BY, SIGNER, Values, get};
use jiff::Timestamp;
use sha2::{Digest, Sha256};
use shop_contract::tls::{AUTHORITIES, CERTIFICATE, KEY, UPDATED};
use shop_plan::certificates::{Authority, Certificate, Issued, Offer, Signer};
use shop_plan::component::gateway::{PUBLIC_CERTIFICATE, PUBLIC_KEY};
use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use x509_parser::extensions::GeneralName;
use x509_parser::pem::Pem;
use x509_parser::public_key::PublicKey;

/// `None` unless it trusts whoever signs, and has somebody who does or will.
pub fn authority(values: &Values) -> Option<Authority> {
    let trusted = trusted(values)?;
    let of = |keys: [&str; 3]| match values.contains_key(keys[0]) {
        true => signer(values, keys)
            .filter(|found| trusted.contains(&found.root.fingerprint))
            .map(Some),
        false => Some(None),
    };
    let (signer, next) = (of(SIGNER)?, of(NEXT)?);
    (signer.is_some() || next.is_some()).then(|| Authority {
        signer,
        has_next: next.is_some(),
        trusted,
        rotate: get(values, ROTATE).to_owned(),
    })
}

fn signer(values: &Values, [certificate, key, issuer]: [&str; 3]) -> Option<Signer> {
    let issuer = values.get(issuer).cloned();
    let root = match issuer {
        Some(_) => described(get(values, certificate))?,
        None => pair(values, certificate, key).ok()?,
    };
    Some(Signer { root, issuer })
}

pub fn offer(values: &Values) -> Result<Offer, String> {
    let signer = signer(values, [AUTHORITIES, KEY, ISSUER]);
    Ok(Offer {
        certificate: pair(values, CERTIFICATE, KEY)?,
        signer: signer.ok_or("it does not provide its root certificate in status.ca")?,
    })
}

pub fn issued(values: &Values) -> Option<Issued> {
    let certificate = pair(values, CERTIFICATE, KEY).ok()?;
    let public = match values.contains_key(PUBLIC_CERTIFICATE) || values.contains_key(PUBLIC_KEY) {
        true => Some(pair(values, PUBLIC_CERTIFICATE, PUBLIC_KEY).ok()?),
        false => None,
    };
    Some(Issued {
        given: public.filter(|public| *public != certificate),
        certificate,
        signer: get(values, SIGNED_BY).to_owned(),
        trusted: trusted(values)?,
        updated: get(values, UPDATED).parse().ok()?,
        rotate: get(values, ROTATE).to_owned(),
    })
}

/// The user's Secret for the gateway, or what is wrong with it.
pub fn given(values: &Values) -> Result<Certificate, String> {
    pair(values, CERTIFICATE, KEY)
}

pub fn fingerprint(der: &[u8]) -> String {
    Sha256::digest(der).iter().map(|byte| format!("{byte:02x}")).collect()
}

fn trusted(values: &Values) -> Option<BTreeSet<String>> {
    let all = chain(get(values, AUTHORITIES))?;
    Some(all.iter().map(|pem| fingerprint(&pem.contents)).collect())
}

/// `None` unless it has certificates, and nothing else.
pub(super) fn chain(text: &str) -> Option<Vec<Pem>> {
    let read = |pem: Result<Pem, _>| pem.ok().filter(|pem| pem.parse_x509().is_ok());
    let all: Vec<Pem> = Pem::iter_from_buffer(text.as_bytes())
        .map(read)
        .collect::<Option<_>>()?;
    (!all.is_empty()).then_some(all)
}

fn pair(values: &Values, certificate: &str, key: &str) -> Result<Certificate, String> {
    if let Some(missing) = [certificate, key].into_iter().find(|name| !values.contains_key(*name)) {
        return Err(format!("it has no key {missing}"));
    }
    let unreadable = || format!("{certificate} is not a PEM certificate chain");
    let chain = chain(get(values, certificate)).ok_or_else(unreadable)?;
    let first = chain[0].parse_x509().map_err(|_| unreadable())?;
    let fits = shop_kit_tls::signing_key(get(values, certificate), get(values, key)).is_ok();
    // Envoy would refuse other kinds.
    if !fits || !matches!(first.public_key().parsed(), Ok(PublicKey::RSA(_) | PublicKey::EC(_))) {
        return Err(format!(
            "{key} is not the key of the first certificate in {certificate}, or is not an unencrypted RSA (2,048 to \
             4,096 bits), P-256 or P-384 key"
        ));
    }
    described(get(values, certificate)).ok_or_else(unreadable)
}

fn described(text: &str) -> Option<Certificate> {
    let chain = chain(text)?;
    let first = chain[0].parse_x509().ok()?;
    let names = first.subject_alternative_name().ok()?;
    let hosts = names.iter().flat_map(|names| &names.value.general_names);
    let host = |name: &GeneralName<'_>| match name {
        GeneralName::DNSName(host) => Some(host.to_lowercase()),
        GeneralName::IPAddress(bytes) => Some(Ipv4Addr::from(<[u8; 4]>::try_from(*bytes).ok()?).to_string()),
        _ => None,
    };
    let time = |seconds| Timestamp::from_second(seconds).unwrap_or(Timestamp::MAX);
    let intermediate = |pem: &Pem| {
        let end = pem.parse_x509().ok()?.validity().not_after.timestamp();
        Some((fingerprint(&pem.contents), time(end)))
    };
    Some(Certificate {
        fingerprint: fingerprint(&chain[0].contents),
        chain: chain[1..].iter().map(intermediate).collect::<Option<_>>()?,
        hosts: hosts.filter_map(host).collect(),
        not_before: time(first.validity().not_before.timestamp()),
        not_after: time(first.validity().not_after.timestamp()),
    })
}
