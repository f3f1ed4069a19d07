//! What is known of a shop's certificates. Never a key.

use crate::datastore::{postgres, rabbitmq, redis};
use crate::observed::Observed;
use crate::template;
use crate::{names, pod};
use jiff::Timestamp;
use k8s_openapi::api::core::v1::{Pod, PodTemplateSpec};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The names of the ports at which a pod presents it, and whether PostgreSQL's protocol comes before TLS there.
const PORTS: [(&str, bool); 8] = [
    ("postgres", true),
    ("pgbouncer", true),
    ("redis", false),
    ("amqp", false),
    ("https", false),
    ("s3", false),
    ("kafka", false),
    ("search", false),
];

/// Without those that cannot be read, or do not fit their key.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Certificates {
    pub authority: Option<Authority>,
    /// By Secret.
    pub issued: BTreeMap<String, Issued>,
    /// The user's Secret for the gateway, by its name, or what is wrong with it.
    pub given: BTreeMap<String, Result<Certificate, String>>,
    /// By the uid of a pod: the fingerprint that it has presented last, or why it has not.
    pub presented: BTreeMap<String, Result<String, String>>,
    /// By Secret: what cert-manager has signed for it, and is not in it yet.
    pub offers: BTreeMap<String, Offer>,
    /// By Secret: why cert-manager has not.
    pub unissued: BTreeMap<String, String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Certificate {
    pub fingerprint: String,
    pub hosts: BTreeSet<String>,
    pub not_before: Timestamp,
    pub not_after: Timestamp,
    /// The intermediates that come with it: the fingerprint of each, and its end.
    pub chain: Vec<(String, Timestamp)>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Signer {
    pub root: Certificate,
    /// The issuer of cert-manager; `None`: the operator has the key.
    pub issuer: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Offer {
    pub certificate: Certificate,
    pub signer: Signer,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Authority {
    /// `None`: its key is lost.
    pub signer: Option<Signer>,
    /// One that is trusted, and does not sign yet.
    pub has_next: bool,
    /// Fingerprints.
    pub trusted: BTreeSet<String>,
    /// What [`names::ROTATE_ANNOTATION`] said when the last one was made.
    pub rotate: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Issued {
    pub certificate: Certificate,
    /// See [`Signer::id`].
    pub signer: String,
    pub trusted: BTreeSet<String>,
    pub updated: Timestamp,
    pub rotate: String,
    /// The copy of the user's certificate, in the gateway's Secret.
    pub given: Option<Certificate>,
}

/// A ready pod that presents its certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Server {
    pub pod: String,
    pub uid: String,
    pub ip: String,
    pub port: u16,
    pub is_postgres: bool,
    /// To call it by.
    pub host: String,
    pub secret: String,
}

impl Certificate {
    /// When the first of its intermediates expires. Issuers sign for longer than they live themselves.
    pub fn chain_ends(&self) -> Timestamp {
        self.chain.iter().map(|(_, end)| *end).min().unwrap_or(Timestamp::MAX)
    }

    /// A wildcard stands for one label (RFC 9525, 6.3).
    pub fn is_for(&self, host: &str) -> bool {
        let wildcard = host.split_once('.').map(|(_, domain)| format!("*.{domain}"));
        self.hosts.contains(host) || wildcard.is_some_and(|wildcard| self.hosts.contains(&wildcard))
    }
}

impl Signer {
    pub fn id(&self) -> String {
        format!(
            "{} {}",
            self.issuer.as_deref().unwrap_or("operator"),
            self.root.fingerprint
        )
    }
}

impl Certificates {
    /// Those that have not been seen with the certificate of their Secret.
    pub fn unconfirmed(&self, seen: &Observed) -> Vec<Server> {
        let pods = seen.pods.known().into_iter().flatten();
        let serving = pods.filter(|pod| pod::is_ready(pod) && !pod::is_terminating(pod));
        serving.filter_map(|pod| self.if_unconfirmed(pod)).collect()
    }

    fn if_unconfirmed(&self, pod: &Pod) -> Option<Server> {
        let secret = secret_of(&pod.metadata)?;
        let Certificate { fingerprint, hosts, .. } = &self.issued.get(secret)?.certificate;
        if self.presented.get(pod::uid(pod)) == Some(&Ok(fingerprint.clone())) {
            return None;
        }
        let port = |(name, is_postgres): (&str, bool)| Some((pod::port(pod, name)?, is_postgres));
        let (port, is_postgres) = PORTS.into_iter().find_map(port)?;
        let is_service = |host: &&String| host.ends_with(".svc") && !host.starts_with('*');
        Some(Server {
            pod: pod::name(pod).into(),
            uid: pod::uid(pod).into(),
            ip: pod::ip(pod)?.into(),
            port,
            is_postgres,
            host: hosts.iter().find(is_service)?.clone(),
            secret: secret.into(),
        })
    }
}

/// Whether the datastores speak TLS; `None` while none runs or is about to.
pub fn are_in_use(seen: &Observed) -> Option<bool> {
    let sets = seen.stateful_sets.known().into_iter().flatten();
    let specs = sets.filter_map(|set| set.spec.as_ref());
    let templates = specs
        .filter(|spec| spec.replicas != Some(0))
        .filter_map(|spec| spec.template.metadata.as_ref());
    let pods = seen.pods.known().into_iter().flatten().map(|pod| &pod.metadata);
    let can_speak = [postgres::NAME, redis::NAME, rabbitmq::NAME];
    let is_datastore =
        |meta: &&ObjectMeta| label(meta, names::COMPONENT).is_some_and(|name| can_speak.contains(&name.as_str()));
    let running = templates.chain(pods.clone()).filter(is_datastore);
    let has_tls = |meta| label(meta, names::TLS_LABEL).is_some();
    // With only external datastores, the services alone must agree with each other.
    let services = pods.filter(|meta| template::annotation(meta, names::EXTERNAL_ANNOTATION).is_some());
    running.map(has_tls).max().or_else(|| services.map(has_tls).max())
}

pub fn has_tls(template: &PodTemplateSpec) -> bool {
    let meta = template.metadata.as_ref();
    meta.and_then(|meta| label(meta, names::TLS_LABEL)).is_some()
}

/// The Secrets that pods have, or are made with.
pub fn mounted(seen: &Observed) -> BTreeSet<&str> {
    let pods = seen.pods.known().into_iter().flatten().map(|pod| Some(&pod.metadata));
    let deployments = seen.deployments.known().into_iter().flatten();
    let templates = deployments.map(|one| one.spec.as_ref()?.template.metadata.as_ref());
    pods.chain(templates).flatten().filter_map(secret_of).collect()
}

fn secret_of(pod: &ObjectMeta) -> Option<&str> {
    template::annotation(pod, names::CERTIFICATE_ANNOTATION)
}

fn label<'a>(meta: &'a ObjectMeta, key: &str) -> Option<&'a String> {
    meta.labels.as_ref()?.get(key)
}
