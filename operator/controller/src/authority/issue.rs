//! New values for the Secrets. Every certificate has a new key: ECDSA on P-256, which all engines take.

use super::{NEXT_CERTIFICATE, NEXT_KEY, ROTATE, Values, get, read};
use jiff::{SignedDuration, Timestamp};
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, Error, ExtendedKeyUsagePurpose, IsCa, Issuer,
    KeyPair, KeyUsagePurpose,
};
use shop_contract::tls::{AUTHORITIES, CERTIFICATE, KEY, UPDATED};
use shop_plan::component::gateway::{PUBLIC_CERTIFICATE, PUBLIC_KEY};
use shop_plan::policy::certificates::{AUTHORITY_LIFETIME, LIFETIME, Public, Round, Secret, Wanted};
use std::collections::BTreeMap;
use std::time::SystemTime;

/// For nodes whose clock is behind.
const BACKDATED_BY: SignedDuration = SignedDuration::from_hours(1);

/// Secrets by name.
pub type Secrets = BTreeMap<String, Values>;

/// What all Secrets are to hold, that of the authority first. `present` are those that can be used, and the user's.
pub fn all(wanted: &Wanted, present: &Secrets, now: Timestamp) -> Result<Vec<(String, Values)>, Error> {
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
        take(round, &mut signing, &wanted.rotate, now)?;
    }
    let can_sign = read::given(&signing).is_ok_and(|signer| now < signer.not_after);
    let mut all = vec![(authority.to_owned(), signing.clone())];
    for (name, secret) in &wanted.secrets {
        let mut values = present.get(name).cloned().unwrap_or_default();
        if values.is_empty() && !can_sign {
            continue;
        }
        if secret.is_due {
            if can_sign {
                values = certificate(name, secret, &signing, present, now)?;
                set(&mut values, ROTATE, &wanted.rotate);
            }
            set(&mut values, AUTHORITIES, get(&signing, AUTHORITIES));
            set(&mut values, UPDATED, &now.to_string());
        }
        all.push((name.clone(), values));
    }
    Ok(all)
}

fn take(round: Round, values: &mut Values, rotate: &str, now: Timestamp) -> Result<(), Error> {
    match round {
        Round::Create => {
            values.clear();
            take(Round::TrustNext, values, rotate, now)?;
            take(Round::SignWithNext, values, rotate, now)?;
        }
        Round::TrustNext => {
            // A name of its own, because libraries look an issuer up by that.
            let name = format!("shop-operator {:016x}", rand::random::<u64>());
            let (key, mut parameters) = (KeyPair::generate()?, parameters(&name, [], now, AUTHORITY_LIFETIME)?);
            parameters.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
            parameters.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
            let certificate = parameters.self_signed(&key)?.pem();
            values.entry(AUTHORITIES.into()).or_default().push_str(&certificate);
            set(values, NEXT_CERTIFICATE, &certificate);
            set(values, NEXT_KEY, &key.serialize_pem());
            set(values, ROTATE, rotate);
        }
        Round::SignWithNext => {
            for (from, to) in [(NEXT_CERTIFICATE, CERTIFICATE), (NEXT_KEY, KEY)] {
                let next = values.remove(from).unwrap_or_default();
                set(values, to, &next);
            }
        }
        Round::DropFormer => {
            let own = get(values, CERTIFICATE).to_owned();
            set(values, AUTHORITIES, &own);
        }
    }
    Ok(())
}

fn certificate(
    name: &str,
    secret: &Secret,
    signing: &Values,
    present: &Secrets,
    now: Timestamp,
) -> Result<Values, Error> {
    let issuer = Issuer::from_ca_cert_pem(get(signing, CERTIFICATE), KeyPair::from_pem(get(signing, KEY))?)?;
    let holder = name.trim_end_matches("-certificate");
    let (key, mut parameters) = (
        KeyPair::generate()?,
        parameters(holder, secret.hosts.clone(), now, LIFETIME)?,
    );
    parameters.is_ca = IsCa::ExplicitNoCa;
    parameters.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    parameters.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
    if !secret.hosts.is_empty() {
        parameters.extended_key_usages.push(ExtendedKeyUsagePurpose::ServerAuth);
    }
    parameters.use_authority_key_identifier_extension = true;
    let own = [parameters.signed_by(&key, &issuer)?.pem(), key.serialize_pem()];
    let pair = |values: &Values, keys: [&str; 2]| keys.map(|key| get(values, key).to_owned());
    let has_given = |values: &&Values| read::issued(values).is_some_and(|issued| issued.given.is_some());
    let public = secret.public.as_ref().map(|public| match public {
        Public::Given(given) => present.get(given).map(|given| pair(given, [CERTIFICATE, KEY])),
        Public::Kept => present
            .get(name)
            .filter(has_given)
            .map(|before| pair(before, [PUBLIC_CERTIFICATE, PUBLIC_KEY])),
        Public::Own => None,
    });
    let public = public
        .into_iter()
        .flat_map(|given| given.unwrap_or_else(|| own.clone()));
    let keys = [CERTIFICATE, KEY, PUBLIC_CERTIFICATE, PUBLIC_KEY].map(str::to_owned);
    Ok(keys.into_iter().zip(own.clone().into_iter().chain(public)).collect())
}

fn parameters(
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
