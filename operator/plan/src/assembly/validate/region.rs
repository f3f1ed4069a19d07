//! `spec.multiRegion`: which region this is, the role that it starts with, and what two regions cannot be combined with.

use super::is_label;
use crate::arbiter::{self, Operation, Stage};
use crate::component::postgres::Shard;
use crate::component::region_link;
use crate::datastore::region::{Settings, Synchronous};
use crate::names;
use crate::observed::Observed;
use crate::passwords::Round;
use crate::shop::{Bytes, ValidatedShop};
use crate::template::annotation;
use crate::topology::sizing::Compute;
use crate::validation::{Context, Problems, compute};
use jiff::SignedDuration;
use shop_api::region::{
    MultiRegion, REGION_ANNOTATION, REQUEST_ANNOTATION, Region, RegionPhase, RegionStatus, Rejoin, Replication,
};
use shop_api::spec::GatewayServiceType;
use shop_api::{ShopDeployment, ShopDeploymentSpec};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

const FIELD: &str = "spec.multiRegion";

const LINK: Compute = Compute {
    cpu: 100,
    least_cpu: 5,
    memory: Bytes(32 << 20),
    memory_limit: Bytes(256 << 20),
};

pub(super) fn validate(shop: &ShopDeployment, context: &Context, problems: &mut Problems) -> Option<Settings> {
    let recorded = context.status.and_then(|status| status.region.as_ref());
    let Some(spec) = &shop.spec.multi_region else {
        if let Some(role) = recorded.filter(|it| it.phase != RegionPhase::Active) {
            let rule = format!(
                "can be removed only in the active region, and region {} is {:?}: delete this ShopDeployment to drop \
                 the region",
                role.name, role.phase
            );
            problems.add(FIELD, "nothing", rule);
        }
        return None;
    };
    check_fields(spec, problems);
    check_combinations(context, problems);
    let synchronous = synchronous(spec, context, problems);
    let is_preview = shop.metadata.uid.is_none();
    let name = recorded.map(|it| it.name.as_str());
    let name = name.or(annotation(&shop.metadata, REGION_ANNOTATION));
    let name = name.or(context.inputs.region.as_deref());
    let name = name.or(is_preview.then_some(spec.preferred_region.as_str()));
    let (own, peer) = match (spec.regions.as_slice(), name) {
        ([own, peer] | [peer, own], Some(name)) if own.name == name => (own.clone(), peer.clone()),
        ([_, _], _) => {
            let rule = match name {
                Some(name) => format!("must include {name:.63}, which is the region of this cluster"),
                None => "must include the region of this cluster: set the operator's chart value region".into(),
            };
            let listed = Vec::from_iter(spec.regions.iter().map(|it| it.name.as_str()));
            problems.add(format!("{FIELD}.regions"), listed.join(", "), rule);
            return None;
        }
        _ => return None,
    };
    let field = format!("{FIELD}.link.resources");
    Some(Settings {
        role: recorded
            .cloned()
            .unwrap_or_else(|| first_role(&own.name, context, is_preview)),
        own,
        peer,
        preferred: spec.preferred_region.clone(),
        request: annotation(&shop.metadata, REQUEST_ANNOTATION).map(str::to_owned),
        image: context.image(None, names::OPERATOR),
        resources: compute::resources(context, &field, &spec.link.resources, LINK, problems).0,
        synchronous,
        has_serving_standby: spec.has_serving_standby(),
    })
}

/// Only a shop that has run in one region is known to have the only copy of its data. Volumes without a recorded role
/// may belong to a region that has been replaced in the meantime.
fn first_role(name: &str, context: &Context, is_preview: bool) -> RegionStatus {
    let has_run_alone = context.status.is_some_and(|it| !it.components.is_empty());
    let has_volumes = shop_contract::database::KNOWN
        .iter()
        .any(|database| context.shape.has_database(context.shop, database));
    let last_epoch = context.status.and_then(|it| it.last_region_epoch);
    let (phase, epoch) = if has_run_alone || is_preview {
        (RegionPhase::Active, last_epoch.unwrap_or(1))
    } else if has_volumes {
        (RegionPhase::Fenced, 0)
    } else {
        (RegionPhase::Joining, 0)
    };
    RegionStatus {
        name: name.into(),
        phase,
        epoch,
        ..RegionStatus::default()
    }
}

fn check_fields(spec: &MultiRegion, problems: &mut Problems) {
    let regions = format!("{FIELD}.regions");
    let endpoint = |it: &Region| (it.address.clone(), it.port.unwrap_or(shop_contract::port::LINK_PEER));
    match spec.regions.as_slice() {
        [first, second] if first.name == second.name => {
            problems.add(&regions, &first.name, "must have different names")
        }
        [first, second] if endpoint(first) == endpoint(second) => {
            problems.add(&regions, &first.address, "must have different addresses");
        }
        [_, _] => {}
        other => problems.add(&regions, other.len(), "must have exactly two entries"),
    }
    for (index, region) in spec.regions.iter().enumerate() {
        let Region { name, address, .. } = region;
        if let Some(url) = region.gateway_url.as_ref().filter(|it| !is_origin(it)) {
            let rule = "must consist of https:// or http://, a host and optionally a port";
            problems.add(format!("{regions}[{index}].gatewayUrl"), url, rule);
        }
        if name.len() > 20 || !is_label(name) {
            let rule = "must have at most 20 characters: lower-case letters, digits and '-', starting with a letter";
            problems.add(format!("{regions}[{index}].name"), name, rule);
        }
        if address.parse::<IpAddr>().is_err() && !is_dns_name(address) {
            let rule = "must be a DNS name in lower case or an IP address, without a port or a scheme";
            problems.add(format!("{regions}[{index}].address"), address, rule);
        }
    }
    if !spec.regions.iter().any(|it| it.name == spec.preferred_region) {
        let rule = "must be the name of one of the regions";
        problems.add(format!("{FIELD}.preferredRegion"), &spec.preferred_region, rule);
    }
    let is_node_port = spec.link.service_type == Some(GatewayServiceType::NodePort);
    if let Some(port) = spec.link.node_port.filter(|_| !is_node_port) {
        problems.add(format!("{FIELD}.link.nodePort"), port, "requires serviceType NodePort");
    }
}

fn synchronous(spec: &MultiRegion, context: &Context, problems: &mut Problems) -> Option<Synchronous> {
    let text = spec.failover_after.as_deref().unwrap_or("15s");
    let failover_after = text.parse().map(|it: SignedDuration| it.as_secs()).unwrap_or_default();
    if !(10..=3600).contains(&failover_after) {
        let rule =
            "must be a duration from 10s to 1h, because the active region needs time to continue without its standby";
        problems.add(format!("{FIELD}.failoverAfter"), text, rule);
    }
    if spec.replication == Replication::Asynchronous {
        return None;
    }
    for (name, database) in context.spec.postgres.databases() {
        if database.synchronous == Some(false) && database.replicas != Some(0) {
            let rule = format!(
                "cannot be combined with {FIELD}.replication: Synchronous, because a local failover could lose commits"
            );
            problems.add(format!("spec.postgres.{name}.synchronous"), false, rule);
        }
    }
    let Some(witness) = &spec.witness else {
        let rule =
            "is required for Synchronous replication, because two regions cannot tell a lost region from a cut link";
        problems.add(format!("{FIELD}.witness"), "nothing", rule);
        return None;
    };
    // Only the services of this release are known to wait at the barrier.
    let has_other_images = context.spec.services.values().any(|it| it.image.is_some());
    Some(Synchronous {
        rejoins: spec.rejoin.map_or(!has_other_images, |it| it == Rejoin::Automatic),
        witness_secret: witness.kubeconfig_secret_ref.name.clone(),
        failover_after_seconds: failover_after.unsigned_abs(),
    })
}

fn is_origin(url: &str) -> bool {
    let Some(rest) = url.strip_prefix("https://").or(url.strip_prefix("http://")) else {
        return false;
    };
    let rest = rest.strip_suffix('/').unwrap_or(rest);
    let with_port = rest.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok());
    let host = with_port.map_or(rest, |(host, _)| host);
    match host.strip_prefix('[').and_then(|it| it.strip_suffix(']')) {
        Some(address) => address.parse::<Ipv6Addr>().is_ok(),
        None => host.parse::<Ipv4Addr>().is_ok() || is_dns_name(&host.to_lowercase()),
    }
}

fn is_dns_name(text: &str) -> bool {
    let is_part =
        |part: &str| (1..=63).contains(&part.len()) && !part.starts_with('-') && is_label(&format!("a{part}"));
    let is_number = |part: &str| part.bytes().all(|byte| byte.is_ascii_digit());
    text.len() <= 253 && text.split('.').all(is_part) && !text.rsplit('.').next().is_some_and(is_number)
}

/// Only the databases are replicated, so nothing else may hold state that a promoted region would lack.
fn check_combinations(context: &Context, problems: &mut Problems) {
    let spec = context.spec;
    let has_own_pictures = spec
        .storage
        .as_ref()
        .is_some_and(|it| it.picture_bucket.is_some() && it.external.is_none());
    let has_slots = spec
        .postgres
        .databases()
        .any(|(_, it)| !it.replication_slots.is_empty());
    let is_restoring = spec.backup.as_ref().is_some_and(|it| it.restore_to.is_some());
    let conflicts = [
        (!spec.tls.enabled || !context.is_encrypted(), "spec.tls.enabled: false"),
        (spec.postgres.external.is_some(), "spec.postgres.external"),
        (spec.redis.external.is_some(), "spec.redis.external"),
        (spec.rabbitmq.external.is_some(), "spec.rabbitmq.external"),
        (spec.kafka.is_some(), "spec.kafka"),
        (spec.opensearch.is_some(), "spec.opensearch"),
        (has_slots, "the replicationSlots of a database"),
        (has_own_pictures, "pictures in the shop's own object store"),
        (spec.restore_from.is_some(), "spec.restoreFrom"),
        (is_restoring, "spec.backup.restoreTo"),
    ];
    for (_, other) in conflicts.into_iter().filter(|(is_set, _)| *is_set) {
        let rule = format!("cannot be combined with {other}: see the limits in docs/regions.md");
        problems.add(FIELD, "two regions", rule);
    }
}

/// Checks the edits that add a region, or that would add a database to one region only.
pub(in crate::assembly) fn check_edit(
    object: &ShopDeployment,
    shop: &ValidatedShop,
    seen: &Observed,
    problems: &mut Problems,
) {
    let accepted = seen.accepted_spec.known().filter(|it| it.shop == shop.uid);
    let regions_before = accepted.and_then(|it| it.spec.multi_region.as_ref());
    if shop.region.is_none() && regions_before.is_some_and(|it| it.replication == Replication::Synchronous) {
        // Only the link can lift the barrier, at which the services wait until their pods have been replaced.
        let rule = "can be removed only after replication has been set to Asynchronous";
        problems.add(FIELD, "nothing", rule);
    }
    let (Some(region), Some(before)) = (&shop.region, accepted.map(|it| &it.spec)) else {
        return;
    };
    if region.phase() != RegionPhase::Joining && added_databases(before) != added_databases(&shop.spec) {
        let rule = "cannot gain a database or change paymentsDatabase while spec.multiRegion is set: remove the standby \
                    region first";
        problems.add("spec.postgres", "another set of databases", rule);
    }
    if before.multi_region.is_some() {
        return;
    }
    // This region becomes active, so its databases must be known not to be the copy of another region.
    let is_writable = |shard: &Shard<'_>| {
        let view = shard.view(seen);
        view.known()
            .is_some_and(|it| it.primary().is_some() && !it.is_standby_cluster())
    };
    if let Some(shard) = region_link::shards(shop).iter().find(|it| !is_writable(it)) {
        let rule = format!(
            "can be added only while every database has a writable primary, and {} has none",
            shard.words()
        );
        return problems.add(FIELD, "two regions", rule);
    }
    let mut running = object.status.as_ref().map(arbiter::in_status).unwrap_or_default();
    running.extend(shop.operations.iter().cloned());
    let is_rotating = crate::passwords::step(seen).round() != Round::DropFormer;
    running.extend(is_rotating.then(|| Operation::of_shop(Stage::PasswordRotation)));
    let waiting = shop.transfers.iter().filter(|(_, it)| it.source_in_use);
    running.extend(waiting.map(|(subject, _)| Operation::of_shop(Stage::Transfer(*subject))));
    if let Some(other) = Operation::of_shop(Stage::TwoRegions).blocker(&running) {
        problems.add(
            FIELD,
            "two regions",
            format!("can be added only after {other} has ended"),
        );
    }
}

fn added_databases(spec: &ShopDeploymentSpec) -> (Vec<&str>, bool) {
    let optional = crate::transfer::optional_databases(&spec.postgres);
    (optional.collect(), spec.postgres.has_payments_in_shards())
}
