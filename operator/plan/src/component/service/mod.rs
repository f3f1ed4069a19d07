//! A service of the shop, built in or the user's own: its API behind the gateway and, for some, workers beside it.
//! Comes in: the validated service. Goes out: objects and health; it has no tasks.

mod environment;
mod objects;
mod pod;
#[cfg(test)]
mod tests;
mod wake;
pub(crate) mod worker_reports;

use super::workload_status::{only_rolls_out, stateless, wanted};
use super::{external, provider};
use crate::contract::{Caller, Component, ComponentPlan, Holder, Listener, PlanError};
use crate::health::{Health, State};
use crate::names;
use crate::object::ComponentId;
use crate::observed::Observed;
use crate::shop::{self, Replicas, ValidatedShop};
use shop_contract::port::SERVICE_ADMIN;
use shop_contract::service::{BuiltIn, INVENTORY, PRODUCT, Uses};

/// Label value of everything here.
pub const NAME: &str = "service";

pub struct Service {
    pub name: String,
    /// `None`: the user's own.
    pub built_in: Option<&'static BuiltIn>,
}

/// One Deployment of a service: the API (`worker: None`) or a worker.
#[derive(Clone, Copy)]
struct Program<'a> {
    shop: &'a ValidatedShop,
    service: &'a shop::Service,
    worker: Option<&'static str>,
}

impl Component for Service {
    fn id(&self) -> ComponentId {
        ComponentId(format!("{NAME}/{}", self.name))
    }

    /// The datastores it uses: without them its first start would only fail and back off.
    fn needs(&self) -> Vec<ComponentId> {
        self.built_in
            .into_iter()
            .flat_map(|built_in| built_in.uses)
            .filter_map(|uses| provider(*uses))
            .map(|(component, _)| component)
            .collect()
    }

    fn plan(&self, shop: &ValidatedShop, seen: &Observed) -> Result<ComponentPlan, PlanError> {
        let service = self.of(shop)?;
        let stamps = external::gate::stamps(shop, service, seen);
        let objects = programs(shop, service)
            .into_iter()
            .flat_map(|program| objects::objects(&program, self.id(), stamps.as_deref()));
        Ok(ComponentPlan {
            objects: objects.collect(),
            ..ComponentPlan::default()
        })
    }

    fn listeners(&self, shop: &ValidatedShop) -> Vec<Listener> {
        let Ok(service) = self.of(shop) else { return Vec::new() };
        let callers = match self.built_in {
            None => Some(Caller::CustomServices),
            Some(built_in) if *built_in == PRODUCT => Some(Caller::UsersOf(Uses::Product)),
            Some(built_in) if *built_in == INVENTORY => Some(Caller::UsersOf(Uses::Inventory)),
            Some(_) => None,
        };
        // To see its certificate.
        let operator = service.has_tls.then_some(Caller::Operator);
        let api = Listener::new(
            &self.name,
            service.port,
            callers.into_iter().chain([Caller::Gateway]).chain(operator),
        );
        let admin = |program: Program<'_>| {
            let callers = [Caller::Monitoring].into_iter().chain(worker_reports::caller(&program));
            Listener::new(&program.label(), SERVICE_ADMIN, callers)
        };
        let scraped = programs(shop, service).into_iter().filter(|_| self.built_in.is_some());
        let woken = programs(shop, service)
            .into_iter()
            .filter_map(|program| wake::listener(&program));
        scraped.map(admin).chain([api]).chain(woken).collect()
    }

    fn certificates(&self, shop: &ValidatedShop) -> Vec<Holder> {
        let host = names::host(&shop.namespace, &names::service(&shop.name, &self.name));
        let has_tls = self.of(shop).is_ok_and(|service| service.has_tls);
        Vec::from_iter(has_tls.then(|| Holder::new(&self.name, [host])))
    }

    fn health(&self, shop: &ValidatedShop, seen: &Observed) -> Health {
        let service = match self.of(shop) {
            Ok(service) => service,
            Err(error) => return Health::unknown(error.reason),
        };
        health(&programs(shop, service), seen)
    }
}

impl Service {
    fn of<'a>(&self, shop: &'a ValidatedShop) -> Result<&'a shop::Service, PlanError> {
        let found = shop.services.iter().find(|service| service.name == self.name);
        found.ok_or_else(|| PlanError {
            component: self.id(),
            reason: format!("the shop has no service {}", self.name),
        })
    }
}

fn programs<'a>(shop: &'a ValidatedShop, service: &'a shop::Service) -> Vec<Program<'a>> {
    let workers = service.built_in.map_or(&[][..], |built_in| built_in.workers);
    let worker = |worker: &&'static str| Program {
        shop,
        service,
        worker: Some(*worker),
    };
    std::iter::once(Program {
        shop,
        service,
        worker: None,
    })
    .chain(workers.iter().map(worker))
    .collect()
}

/// The API first: a service whose worker is down is Degraded, its customers are still served.
fn health(programs: &[Program<'_>], seen: &Observed) -> Health {
    let mut sum = Health::new(State::Ready, "", 0, 0);
    for program in programs {
        let wanted = wanted(program.shop, seen, NAME, &program.label(), program.replicas());
        let one = stateless(seen, NAME, &program.label(), &program.object(), wanted);
        sum.ready += one.ready;
        sum.wanted += one.wanted;
        let state = match (program.worker, one.state) {
            (Some(_), State::Unavailable) if sum.serves() => State::Degraded,
            (_, state) => state,
        };
        if sum.state == State::Ready && state != State::Ready {
            (sum.state, sum.message) = (state, one.message);
        } else if only_rolls_out(&sum) && state != State::Ready && !only_rolls_out(&one) {
            sum.message = one.message;
        }
    }
    sum
}

impl Program<'_> {
    /// `order`, `order-work`.
    fn label(&self) -> String {
        self.worker.map_or(self.service.name.clone(), |worker| {
            format!("{}-{worker}", self.service.name)
        })
    }

    /// The name of its Deployment.
    fn object(&self) -> String {
        match self.worker {
            None => names::service(&self.shop.name, &self.service.name),
            Some(worker) => names::worker(&self.shop.name, &self.service.name, worker),
        }
    }

    fn replicas(&self) -> &Replicas {
        self.worker
            .map_or(&self.service.replicas, |_| &self.service.worker_replicas)
    }
}
