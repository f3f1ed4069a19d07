//! The section `spec.gateway`.

use super::replicas::{PODS_AT_PEAK, Wish, replicas};
use super::traffic;
use crate::component::gateway::{NAME, THREADS};
use crate::names;
use crate::shop::{Bytes, Gateway};
use crate::validation::service_policy;
use crate::validation::{Context, Problems, compute};
use ipnet::IpNet;
use jiff::SignedDuration;
use shop_api::ShopDeploymentSpec;
use shop_api::rule::{
    A_SECOND_TO_AN_HOUR, BODY_SIZE, DRAIN_TIME, NEEDS_A_HOSTNAME, NEEDS_LOAD_BALANCER, NEEDS_NAMED_ORIGINS,
    NEEDS_NODE_PORTS, NOT_EVERYBODY,
};
use shop_api::spec::{
    self, Cidr, ExternalTrafficPolicy, GatewayHttp, GatewayLimits, GatewayServiceType, HttpMethod, Role,
};
use shop_contract::api::{CART, CATEGORIES, ORDERS, PRODUCTS, SESSIONS, USERS};
use shop_contract::service::ALL;
use std::net::IpAddr;

pub(super) fn validate(context: &Context, problems: &mut Problems) -> Gateway {
    let (spec, sizes) = (&context.spec.gateway, &context.sizes);
    let field = "spec.gateway.resources";
    let wish = Wish {
        field: "spec.gateway",
        part: NAME,
        replicas: spec.replicas,
        autoscaling: spec.autoscaling.as_ref(),
        follows_policy: false,
        resources: &spec.resources,
        sized: context
            .for_peak(NAME, PODS_AT_PEAK, sizes.gateway)
            .with_threads(THREADS),
        least: sizes.gateway_replicas,
        most_for_load: 100,
        most: 100,
    };
    let (resources, memory) = compute::resources(context, field, &spec.resources, wish.sized, problems);
    for (field, port) in [
        ("spec.gateway.nodePort", spec.node_port),
        ("spec.gateway.tls.nodePort", spec.tls.node_port),
    ] {
        let Some(port) = port else { continue };
        problems.between(field, Some(port), port, (30000, 32767));
        if spec.service_type == GatewayServiceType::ClusterIP {
            problems.add(field, port, NEEDS_NODE_PORTS);
        }
    }
    if let Some(port) = spec.tls.node_port.filter(|port| spec.node_port == Some(*port)) {
        problems.add(
            "spec.gateway.tls.nodePort",
            port,
            "must differ from spec.gateway.nodePort",
        );
    }
    let is_ours = |name: &&String| name.starts_with(&format!("{}-", context.shop)) && name.ends_with("-certificate");
    if let Some(name) = spec.tls.secret_ref.as_ref().map(|secret| &secret.name).filter(is_ours) {
        let rule = format!(
            "must not be named like the operator's own Secrets, {}",
            names::certificate(context.shop, "…")
        );
        problems.add("spec.gateway.tls.secretRef.name", name, rule);
    }
    if let Some(issuer) = &spec.tls.issuer_ref {
        let field = "spec.gateway.tls.issuerRef";
        if spec.tls.secret_ref.is_some() {
            problems.add(field, issuer, "must not be set together with secretRef");
        }
        if spec.hostname.is_none() {
            problems.add(field, issuer, NEEDS_A_HOSTNAME);
        }
    }
    let is_inside = spec.service_type == GatewayServiceType::ClusterIP;
    if let Some(policy) = spec.external_traffic_policy.filter(|_| is_inside) {
        let field = "spec.gateway.externalTrafficPolicy";
        problems.add(field, format!("{policy:?}"), NEEDS_NODE_PORTS);
    }
    if let Some(cors) = &spec.cors
        && cors.allow_credentials
        && cors.allow_origins.iter().any(|origin| origin == "*")
    {
        problems.add("spec.gateway.cors.allowCredentials", true, NEEDS_NAMED_ORIGINS);
    }
    check_authorization(context.spec, problems);
    let limits = spec.limits.clone().unwrap_or_default();
    let received = limits.request_received_timeout.as_ref();
    let trusted = spec
        .client_address
        .as_ref()
        .and_then(|all| all.trusted_proxies.as_deref());
    let is_public = spec.service_type == GatewayServiceType::LoadBalancer;
    let redirects = spec.tls.http.map_or(is_public, |http| http == GatewayHttp::Redirect);
    check_load_balancer(spec, problems);
    let is_local = spec.external_traffic_policy == Some(ExternalTrafficPolicy::Local);
    let drain_time = spec.drain_time.as_ref();
    let drain_time =
        drain_time.and_then(|it| service_policy::duration("spec.gateway.drainTime".into(), it, DRAIN_TIME, problems));
    Gateway {
        image: context.image(spec.image.as_ref(), "gateway"),
        replicas: replicas(context, &wish, problems),
        resources,
        service_type: spec.service_type,
        node_port: spec.node_port,
        ip_family_policy: spec.ip_family_policy,
        is_local,
        // A load balancer needs several health checks to leave a node whose last gateway has stopped, and to find the next.
        drain_time: drain_time.unwrap_or(SignedDuration::from_secs(if is_local { 45 } else { 5 })),
        memory,
        hostnames: hostnames(spec, problems),
        redirects: redirects && context.is_encrypted(),
        trusted_proxies: networks("spec.gateway.clientAddress.trustedProxies", trusted, problems),
        max_request_body: max_request_body(&limits, problems),
        request_received_timeout: timeout("requestReceivedTimeout", received, problems)
            .unwrap_or(SignedDuration::from_mins(1)),
        // Longer than clients and load balancers commonly keep one, 60 to 90 s: they close it, and lose no request.
        idle_timeout: timeout("idleTimeout", limits.idle_timeout.as_ref(), problems)
            .unwrap_or(SignedDuration::from_mins(2)),
        rate_limit: traffic::rate_limit(context.spec, problems),
        max_outbox_events: traffic::max_outbox_events(context.spec, problems),
        policies: traffic::policies(context.spec, problems),
    }
}

fn check_load_balancer(spec: &spec::Gateway, problems: &mut Problems) {
    let has_settings = spec.load_balancer_class.is_some() || spec.load_balancer_source_ranges.is_some();
    if has_settings && spec.service_type != GatewayServiceType::LoadBalancer {
        problems.add(
            "spec.gateway.serviceType",
            format!("{:?}", spec.service_type),
            NEEDS_LOAD_BALANCER,
        );
    }
    // Recent API servers refuse a network that has host bits.
    let is_network = |text: &&String| text.parse::<IpNet>().is_ok_and(|it| it == it.trunc());
    for range in spec
        .load_balancer_source_ranges
        .iter()
        .flatten()
        .filter(|it| !is_network(it))
    {
        let rule = "must be the first address of a network and its prefix length, such as 10.1.0.0/24";
        problems.add("spec.gateway.loadBalancerSourceRanges", range, rule);
    }
}

/// What no customer can do without. The synthetic order does not browse, so `Ready` would not tell.
const BUYING: [(HttpMethod, &str); 6] = [
    (HttpMethod::Get, PRODUCTS),
    (HttpMethod::Get, CATEGORIES),
    (HttpMethod::Get, CART),
    (HttpMethod::Put, "/api/v1/cart/lines"),
    (HttpMethod::Post, ORDERS),
    (HttpMethod::Get, ORDERS),
];

/// Where a POST comes from somebody who has no token, and what a rule would do.
const ANONYMOUS: [(&str, &str); 4] = [
    (SESSIONS, "customers could not log in"),
    ("/api/v1/sessions/refresh", "customers could not stay logged in"),
    (USERS, "customers could not register"),
    (
        "/api/v1/payments/webhooks",
        "the payment provider's webhooks would be rejected",
    ),
];

/// A rule with a misspelt path would protect nothing.
fn check_authorization(spec: &ShopDeploymentSpec, problems: &mut Problems) {
    let lies_in = |inner: &str, outer: &str| {
        format!("{inner}/")
            .to_lowercase()
            .starts_with(&format!("{outer}/").to_lowercase())
    };
    let custom = spec.services.values().filter_map(|service| service.route.as_deref());
    let routes = Vec::from_iter(ALL.iter().flat_map(|service| service.routes).copied().chain(custom));
    for (index, rule) in spec.gateway.authorization.iter().flatten().enumerate() {
        let (field, path) = (format!("spec.gateway.authorization[{index}].path"), &rule.path);
        let covers = |(method, call): &(HttpMethod, &str)| {
            lies_in(call, path) && rule.methods.as_ref().is_none_or(|all| all.contains(method))
        };
        let is_for_staff = rule.roles.as_ref().is_some_and(|all| !all.contains(&Role::Customer));
        if !routes.iter().any(|route| lies_in(path, route) || lies_in(route, path)) {
            problems.add(
                field,
                path,
                format!("no service handles this path; the routes are {}", routes.join(", ")),
            );
        } else if let Some((call, harm)) = ANONYMOUS.iter().find(|(call, _)| covers(&(HttpMethod::Post, call))) {
            problems.add(field, path, format!("{harm}: POST {call} must work without a token"));
        } else if let Some((method, call)) = BUYING.iter().find(|call| is_for_staff && covers(call)) {
            let method = format!("{method:?}").to_uppercase();
            let rule = format!("customers need {method} {call} to buy: list other methods, or add the role customer");
            problems.add(field, path, rule);
        }
    }
}

fn hostnames(spec: &spec::Gateway, problems: &mut Problems) -> Vec<String> {
    let mut names = Vec::from_iter(spec.hostname.clone());
    for alias in spec.aliases.iter().flatten() {
        if spec.hostname.is_none() {
            problems.add("spec.gateway.aliases", alias, NEEDS_A_HOSTNAME);
        } else if !names.contains(alias) {
            names.push(alias.clone());
        }
    }
    names
}

pub(super) fn networks(field: &str, written: Option<&[Cidr]>, problems: &mut Problems) -> Vec<(IpAddr, u8)> {
    let network = |Cidr(text): &Cidr| {
        let rule = match text.parse::<IpNet>() {
            Ok(network) if network.prefix_len() > 0 => return Some((network.network(), network.prefix_len())),
            Ok(_) => NOT_EVERYBODY,
            Err(_) => "must be a network, such as 10.1.0.0/24 or 2001:db8::/32",
        };
        problems.add(field, text, rule);
        None
    };
    written.into_iter().flatten().filter_map(network).collect()
}

fn max_request_body(limits: &GatewayLimits, problems: &mut Problems) -> Bytes {
    let (field, written) = ("spec.gateway.limits.maxRequestBody", limits.max_request_body.as_ref());
    let size = problems.bytes(field, written).unwrap_or(Bytes(1 << 20));
    if let Some(written) = written.filter(|_| !(64 << 10..=16 << 20).contains(&size.0)) {
        problems.add(field, &written.0, BODY_SIZE);
    }
    size
}

fn timeout(name: &str, written: Option<&String>, problems: &mut Problems) -> Option<SignedDuration> {
    service_policy::duration(
        format!("spec.gateway.limits.{name}"),
        written?,
        A_SECOND_TO_AN_HOUR,
        problems,
    )
}
