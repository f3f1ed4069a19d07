//! The built-in services and the custom ones.

use super::replicas::{PODS_AT_PEAK, Wish, replicas};
use super::{all_in_one, is_label};
use crate::capacity::part;
use crate::certificates::{CLIENT, OPERATOR};
use crate::component::{ENGINES, kafka, observability, opensearch, postgres};
use crate::names::AUTHORITY;
use crate::operation::autoscale::queues_of;
use crate::shop::Service;
use crate::topology::sizing::Compute;
use crate::transfer::optional_databases;
use crate::validation::Problems;
use crate::validation::{Context, compute};
use shop_api::spec;
use shop_contract::api::INTERNAL;
use shop_contract::service::{self, BuiltIn};
use shop_contract::{database, port};

/// `<shop>-<service>-<worker>` and the suffixes of its pods fit into 63 characters.
const MAX_NAME: usize = 20;
/// Messages, of up to 64 events each, beyond those that the workers have taken already.
const TARGET_BACKLOG: u16 = 25;
/// Names of other parts of a shop, beside the engines': a service called so would share object names with them.
const RESERVED_NAMES: [&str; 6] = ["accepted-spec", "all-in-one", "gateway", "secrets", "shard-map", "shop"];

pub fn services(context: &Context, problems: &mut Problems) -> Vec<Service> {
    let mut all = if all_in_one::wanted(context) {
        vec![all_in_one::service(context, problems)]
    } else {
        built_in_services(context, problems)
    };
    let is_custom = |name: &String| service::ALL.iter().all(|known| known.name != name.as_str());
    for (name, spec) in context.spec.services.iter().filter(|(name, _)| is_custom(name)) {
        all.push(custom(context, name, spec, problems));
    }
    check_routes(&all, problems);
    all
}

fn built_in_services(context: &Context, problems: &mut Problems) -> Vec<Service> {
    let unwritten = spec::Service::default();
    let spec_of = |known: &BuiltIn| context.spec.services.get(known.name).unwrap_or(&unwritten);
    let all = service::all(context.placement()).iter();
    all.map(|known| built_in(context, known, spec_of(known), problems))
        .collect()
}

fn built_in(context: &Context, known: &'static BuiltIn, spec: &spec::Service, problems: &mut Problems) -> Service {
    if spec.port.is_some() || spec.route.is_some() {
        let rule = "a built-in service has a fixed port and route: omit both";
        problems.add(format!("spec.services.{}", known.name), known.name, rule);
    }
    if let Some(tls) = spec.tls {
        let rule = "a built-in service follows spec.tls: omit it";
        problems.add(format!("spec.services.{}.tls", known.name), tls, rule);
    }
    let routes = known.routes.iter().map(|route| (*route).to_owned()).collect();
    let sized = match known.name {
        // Customers log in first, which costs more than their checkout.
        "order" | "product" | "inventory" | "user" => context.sizes.service.for_checkouts(),
        _ => context.sizes.service,
    };
    Service {
        built_in: Some(known),
        image: spec.image.clone().unwrap_or_else(|| context.inputs.images.of("server")),
        port: port::SERVICE,
        routes,
        ..common(context, known.name, spec, sized, problems)
    }
}

fn custom(context: &Context, name: &str, spec: &spec::Service, problems: &mut Problems) -> Service {
    let field = format!("spec.services.{name}");
    if !is_label(name) || name.len() > MAX_NAME {
        let rule = format!(
            "a service's name has at most {MAX_NAME} lower-case letters, digits and '-', starting with a letter"
        );
        problems.add(&field, name, rule);
    }
    if spec.worker.is_some() {
        problems.add(
            format!("{field}.worker"),
            name,
            "a custom service has no worker: omit it",
        );
    }
    let has_tls = spec.tls == Some(true);
    if collides(context, name) || has_tls && [AUTHORITY, CLIENT, OPERATOR].contains(&name) {
        problems.add(
            &field,
            name,
            "is the name of another component of the shop: choose another",
        );
    }
    if spec.image.is_none() || spec.port.is_none() {
        problems.add(
            &field,
            name,
            format!(
                "a custom service needs image and port (the built-in services are {})",
                built_in_names()
            ),
        );
    }
    if let Some(port) = spec.port.filter(|port| *port < 1024 || *port == port::SERVICE_ADMIN) {
        problems.add(
            format!("{field}.port"),
            port,
            format!("must be between 1024 and 65535 and not {}", port::SERVICE_ADMIN),
        );
    }
    Service {
        image: spec.image.clone().unwrap_or_default(),
        port: spec.port.unwrap_or(port::SERVICE),
        has_tls,
        routes: spec.route.clone().into_iter().collect(),
        ..common(context, name, spec, context.sizes.service, problems)
    }
}

fn built_in_names() -> String {
    let names: Vec<&str> = service::ALL.iter().map(|known| known.name).collect();
    names.join(", ")
}

fn collides(context: &Context, name: &str) -> bool {
    let is_or_extends =
        |taken: &str| name == taken || name.strip_prefix(taken).is_some_and(|rest| rest.starts_with('-'));
    let workers = service::ALL
        .iter()
        .flat_map(|known| known.workers.iter().map(|worker| format!("{}-{worker}", known.name)));
    // Custom services may have had these names before there were such engines.
    let optional = [
        (kafka::NAME, context.spec.kafka.is_some()),
        (opensearch::NAME, context.spec.opensearch.is_some()),
    ];
    let engines = ENGINES
        .into_iter()
        .filter(|engine| !engine.is_optional())
        .map(|engine| engine.name());
    RESERVED_NAMES
        .into_iter()
        .chain(engines)
        .chain(database::ALL)
        .any(is_or_extends)
        || optional.contains(&(name.trim_end_matches("-pods"), true))
        || optional_databases(&context.spec.postgres).any(|database| belongs_to(database, name))
        || observability::PARTS.contains(&name)
        || workers.into_iter().any(|worker| worker == name)
}

/// The name of an optional database, and other names that begin with it, stay available, because a shop may have had such
/// services before it had the database.
fn belongs_to(database: &str, name: &str) -> bool {
    let rest = name.strip_prefix(database).and_then(|it| it.strip_prefix('-'));
    rest.is_some_and(|it| it == "pooler" || it.starts_with(|first: char| first.is_ascii_digit()))
        || name == part::of_database(database)
        || name == postgres::names::mover_label(database)
}

/// What every service has; image, port and routes are the caller's to fill in.
pub fn common(context: &Context, name: &str, spec: &spec::Service, sized: Compute, problems: &mut Problems) -> Service {
    let field = format!("spec.services.{name}");
    let worker_part = format!("{name}-work");
    // Without a queue there is nothing to share.
    let is_alone = queues_of(name).is_empty();
    let sized = context.for_peak(
        &worker_part,
        if is_alone { 1 } else { PODS_AT_PEAK },
        context.for_peak(name, PODS_AT_PEAK, sized),
    );
    let (resources, _) = compute::resources(context, &format!("{field}.resources"), &spec.resources, sized, problems);
    if let Some(first) = spec
        .env_from
        .first()
        .filter(|_| shop_contract::service::ALL.iter().any(|it| it.name == name))
    {
        problems.add(
            format!("{field}.envFrom"),
            &first.secret_ref.name,
            "is allowed only for a custom service",
        );
    }
    for key in spec.env.keys().filter(|key| key.starts_with("SHOP_")) {
        problems.add(
            format!("{field}.env"),
            key,
            "names starting with SHOP_ are set by the operator",
        );
    }
    let (pods, worker) = (context.sizes.pods_of(name), spec.worker.clone().unwrap_or_default());
    let of_api = Wish {
        field: &field,
        part: name,
        replicas: spec.replicas,
        autoscaling: spec.autoscaling.as_ref(),
        follows_policy: spec.port.is_none(),
        resources: &spec.resources,
        sized,
        least: pods.api,
        most_for_load: 2 * PODS_AT_PEAK,
        most: 1000,
    };
    let of_worker = Wish {
        field: &format!("{field}.worker"),
        part: &worker_part,
        replicas: worker.replicas,
        autoscaling: worker.autoscaling.as_ref(),
        follows_policy: !is_alone,
        least: pods.worker,
        ..of_api
    };
    let backlog = format!("{field}.worker.targetBacklog");
    Service {
        name: name.into(),
        built_in: None,
        image: String::new(),
        port: 0,
        has_tls: true,
        routes: Vec::new(),
        replicas: replicas(context, &of_api, problems),
        worker_replicas: replicas(context, &of_worker, problems),
        target_backlog: problems.between(&backlog, worker.target_backlog, TARGET_BACKLOG, (10, 50_000)),
        resources,
        env: spec.env.clone(),
        pool_size: context.sizes.pool_size,
    }
}

/// The longest prefix wins at the gateway, so a custom route may lie above a built-in one, but never on or below it, and no
/// two custom services have the same.
fn check_routes(all: &[Service], problems: &mut Problems) {
    let under = |path: &str, prefix: &str| {
        path.strip_prefix(prefix)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    for service in all.iter().filter(|service| service.built_in.is_none()) {
        for route in service.routes.iter().filter(|route| under(route, INTERNAL)) {
            let rule = format!("must not be under {INTERNAL}: the gateway blocks those paths");
            problems.add(format!("spec.services.{}.route", service.name), route, rule);
        }
    }
    for (at, service) in all.iter().enumerate().filter(|(_, service)| service.built_in.is_none()) {
        for (route, other) in service
            .routes
            .iter()
            .flat_map(|route| all[..at].iter().map(move |other| (route, other)))
        {
            let takes = |theirs: &String| route == theirs || (other.built_in.is_some() && under(route, theirs));
            if other.routes.iter().any(takes) {
                let rule = format!("is already the route of service {}", other.name);
                problems.add(format!("spec.services.{}.route", service.name), route, rule);
            }
        }
    }
}
