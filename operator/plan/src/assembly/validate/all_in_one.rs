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

static BUILT_IN: LazyLock<Vec<(Placement, BuiltIn)>> =
    LazyLock::new(|| Placement::all().map(|it| (it, unite(service::all(it)))).collect());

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
    let found = BUILT_IN.iter().find(|(it, _)| *it == placement);
    let (_, known) = found.expect("`Placement::all` has every placement");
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
