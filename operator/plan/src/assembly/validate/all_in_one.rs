//! The smallest size runs every built-in service in one process. For everything after validation that process is a
//! service like any other, which has all routes and uses all that any of them uses.

use super::services::common;
use crate::names::ALL_IN_ONE;
use crate::shop::Service;
use crate::validation::Context;
use crate::validation::Problems;
use shop_api::spec;
use shop_contract::port;
use shop_contract::service::{self, ALL, BuiltIn, Placement, Uses};
use std::sync::LazyLock;

/// By whether the payments are in the shards, and then by whether the stock has a database.
static BUILT_IN: LazyLock<[[BuiltIn; 2]; 2]> = LazyLock::new(|| {
    [false, true].map(|has_payments_in_shards| {
        [false, true].map(|has_stock_database| {
            unite(service::all(Placement {
                has_payments_in_shards,
                has_stock_database,
            }))
        })
    })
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
    let placement = context.placement();
    let known: &'static BuiltIn =
        &BUILT_IN[usize::from(placement.has_payments_in_shards)][usize::from(placement.has_stock_database)];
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
