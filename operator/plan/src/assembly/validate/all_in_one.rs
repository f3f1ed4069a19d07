//! The smallest size runs every built-in service in one process. For everything after validation that process is a
//! service like any other, which has all routes and uses all that any of them uses.

use super::services::common;
use crate::names::ALL_IN_ONE;
use crate::shop::Service;
use crate::validation::Context;
use crate::validation::Problems;
use shop_api::spec;
use shop_contract::port;
use shop_contract::service::{self, ALL, BuiltIn, Uses};
use std::sync::LazyLock;

static BUILT_IN: LazyLock<BuiltIn> = LazyLock::new(|| unite(service::ALL));
static WITH_PAYMENTS_IN_SHARDS: LazyLock<BuiltIn> = LazyLock::new(|| {
    unite(service::all(service::Placement {
        has_payments_in_shards: true,
        has_stock_database: false,
    }))
});

/// Its workers run inside it.
fn unite(services: &[BuiltIn]) -> BuiltIn {
    let routes: Vec<&'static str> = services.iter().flat_map(|known| known.routes).copied().collect();
    let mut uses: Vec<Uses> = Vec::new();
    for used in services.iter().flat_map(|known| known.uses) {
        if !uses.contains(used) {
            uses.push(*used);
        }
    }
    // Made once per process, for as long as it lives.
    BuiltIn {
        name: ALL_IN_ONE,
        routes: routes.leak(),
        uses: uses.leak(),
        workers: &[],
    }
}

/// Naming a built-in service in the spec asks for services of their own.
pub fn wanted(context: &Context) -> bool {
    context.sizes.one_process && ALL.iter().all(|known| !context.spec.services.contains_key(known.name))
}

pub fn service(context: &Context, problems: &mut Problems) -> Service {
    let known: &'static BuiltIn = match context.spec.postgres.has_payments_in_shards() {
        true => &WITH_PAYMENTS_IN_SHARDS,
        false => &BUILT_IN,
    };
    let routes = known.routes.iter().map(|route| (*route).to_owned()).collect();
    Service {
        built_in: Some(known),
        image: context.inputs.images.of("server"),
        port: port::SERVICE,
        routes,
        ..common(
            context,
            ALL_IN_ONE,
            &spec::Service::default(),
            context.sizes.all_in_one,
            problems,
        )
    }
}
