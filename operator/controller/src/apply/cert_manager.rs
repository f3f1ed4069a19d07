//! Orders certificates from cert-manager. Its kinds are not watched, because most clusters lack them: open orders are asked
//! after. What goes wrong holds up nothing else, and is told by the next pass.

use super::{Applier, PARALLEL_REQUESTS, short};
use crate::authority::request::{self, Answer, Request};
use crate::context::FIELD_MANAGER;
use futures::{StreamExt, stream};
use kube::api::{ApiResource, DeleteParams, DynamicObject, GroupVersionKind, Patch, PatchParams};
use kube::{Api, Resource};
use serde_json::{Value, json};
use shop_api::spec::IssuerRef;
use shop_plan::certificates::{self, PublicOrder, Wanted};
use shop_plan::names;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

const REQUEST: &str = "CertificateRequest";
const CERTIFICATE: &str = "Certificate";
/// So long an answer may take before that is told. Then it is asked after seldom.
const PATIENCE: Duration = Duration::from_secs(30);
const SOON: Duration = Duration::from_secs(2);
/// A refused request is made anew when it is as old as the trouble was before it, or after this time.
const RETRY_AT_LATEST: Duration = Duration::from_secs(15 * 60);

#[derive(Debug, Default)]
pub struct Orders {
    /// By Secret.
    open: BTreeMap<String, Open>,
    public: Option<(PublicOrder, Instant)>,
}

#[derive(Clone, Debug)]
struct Open {
    request: Request,
    made: Instant,
    /// When the first of a row of refused ones was made.
    first_made: Instant,
}

pub async fn order(applier: &Applier<'_>, wanted: &Wanted) {
    let open = wanted
        .secrets
        .iter()
        .filter(|(_, secret)| secret.request == certificates::Request::Open);
    let open = BTreeMap::from_iter(open.map(|(name, secret)| (name, &secret.hosts)));
    let surplus = {
        let known = &mut applier.memory.lock().certificates;
        let is_public = |name: &String| wanted.public.as_ref().is_some_and(|public| public.name == *name);
        known
            .facts
            .unissued
            .retain(|name, _| open.contains_key(name) || is_public(name));
        Vec::from_iter(
            known
                .orders
                .open
                .extract_if(.., |name, _| !open.contains_key(name))
                .map(|(name, _)| name),
        )
    };
    for name in surplus {
        delete(applier, REQUEST, &name).await;
    }
    if let Some(issuer) = &wanted.issuer {
        let steps = Vec::from_iter(
            open.into_iter()
                .map(|(name, hosts)| advance(applier, name, hosts, issuer)),
        );
        stream::iter(steps).buffer_unordered(PARALLEL_REQUESTS).count().await;
    }
    order_public(applier, wanted.public.as_ref()).await;
}

async fn advance(applier: &Applier<'_>, name: &str, hosts: &BTreeSet<String>, issuer: &IssuerRef) {
    let open = applier.memory.lock().certificates.orders.open.get(name).cloned();
    let Some(open) = open.filter(|open| open.request.hosts == *hosts && open.request.issuer == *issuer) else {
        return place(applier, name, hosts, issuer, Instant::now()).await;
    };
    let age = open.made.elapsed();
    let answer = match api(applier, REQUEST).get(name).await {
        Ok(live) => open.request.answer(&live.data["status"], jiff::Timestamp::now()),
        Err(kube::Error::Api(status)) if status.code == 404 => {
            let told = applier.memory.lock().certificates.facts.unissued.get(name).cloned();
            Answer::Refused(told.unwrap_or_else(|| "it was deleted".into()))
        }
        Err(error) => Answer::Pending(words(&error)),
    };
    let again = match answer {
        Answer::Signed(values) => {
            applier.memory.lock().certificates.offer(name, values);
            applier.memory.lock().certificates.orders.open.remove(name);
            tell(applier, name, None);
            delete(applier, REQUEST, name).await;
            Duration::ZERO
        }
        Answer::Refused(_) if age >= (open.made - open.first_made).clamp(PATIENCE, RETRY_AT_LATEST) => {
            return place(applier, name, hosts, issuer, open.first_made).await;
        }
        Answer::Pending(_) if age < PATIENCE => SOON,
        Answer::Refused(why) | Answer::Pending(why) => {
            tell(applier, name, Some(why));
            PATIENCE
        }
    };
    applier.context.queue.wake_in(applier.key.clone(), again);
}

/// In the place of an earlier request, whose key is no longer known.
async fn place(applier: &Applier<'_>, name: &str, hosts: &BTreeSet<String>, issuer: &IssuerRef, first_made: Instant) {
    let placed = async {
        let (request, spec) = Request::new(name, hosts, issuer).map_err(|error| error.to_string())?;
        let open = Open {
            request,
            made: Instant::now(),
            first_made,
        };
        applier
            .memory
            .lock()
            .certificates
            .orders
            .open
            .insert(name.to_owned(), open);
        delete(applier, REQUEST, name).await;
        apply(applier, REQUEST, name, spec).await
    };
    if let Err(why) = placed.await {
        tell(applier, name, Some(why));
    }
    applier.context.queue.wake_in(applier.key.clone(), SOON);
}

async fn order_public(applier: &Applier<'_>, wanted: Option<&PublicOrder>) {
    let before = applier.memory.lock().certificates.orders.public.clone();
    match (wanted, before) {
        (None, None) => return,
        (Some(wanted), Some((before, at))) if *wanted == before && at.elapsed() < PATIENCE => return,
        (None, Some((before, _))) => delete(applier, CERTIFICATE, &before.name).await,
        (Some(wanted), _) => {
            let live = apply(applier, CERTIFICATE, &wanted.name, request::public(wanted)).await;
            tell(
                applier,
                &wanted.name,
                live.map_or_else(Some, |live| request::not_ready(&live.data["status"])),
            );
        }
    }
    applier.memory.lock().certificates.orders.public = wanted.map(|wanted| (wanted.clone(), Instant::now()));
}

fn tell(applier: &Applier<'_>, name: &str, why: Option<String>) {
    let why = why.as_deref().map(short);
    let unissued = &mut applier.memory.lock().certificates.facts.unissued;
    let before = match why.clone() {
        Some(why) => unissued.insert(name.to_owned(), why),
        None => unissued.remove(name),
    };
    if before != why {
        applier.context.queue.wake_in(applier.key.clone(), SOON);
    }
}

async fn apply(applier: &Applier<'_>, kind: &str, name: &str, spec: Value) -> Result<DynamicObject, String> {
    let metadata = json!({
        "name": name,
        "labels": names::labels(&applier.key.name, "certificate", "certificate"),
        "ownerReferences": Vec::from_iter(applier.shop.controller_owner_ref(&())),
    });
    let body = json!({"apiVersion": "cert-manager.io/v1", "kind": kind, "metadata": metadata, "spec": spec});
    let params = PatchParams::apply(FIELD_MANAGER).force();
    let applied = api(applier, kind).patch(name, &params, &Patch::Apply(body)).await;
    applied.map_err(|error| words(&error))
}

/// What stays goes with the shop.
async fn delete(applier: &Applier<'_>, kind: &str, name: &str) {
    let _ = api(applier, kind).delete(name, &DeleteParams::default()).await;
}

fn words(error: &kube::Error) -> String {
    match error {
        kube::Error::Api(status) if status.code == 404 => "cert-manager is not installed".into(),
        kube::Error::Api(status) => status.message.clone(),
        other => other.to_string(),
    }
}

fn api(applier: &Applier<'_>, kind: &str) -> Api<DynamicObject> {
    let resource = ApiResource::from_gvk(&GroupVersionKind::gvk("cert-manager.io", "v1", kind));
    Api::namespaced_with(applier.context.client.clone(), &applier.key.namespace, &resource)
}
