//! Adjusts derived values until the services' connections fit into the poolers, so that only written ones can get a spec refused.

use crate::component::postgres::size::MOST_POOLERS;
use crate::shop::{Replicas, ValidatedShop};
use crate::topology::connections::{self, RESERVED};

pub fn fit(shop: &mut ValidatedShop) {
    let services = shop.services.clone();
    lower_maxima(shop);
    while add_poolers(shop) {
        shop.services.clone_from(&services);
        lower_maxima(shop);
    }
}

/// Gives each database with too many clients two more poolers, which keeps the number of voters odd, unless their pools would
/// have to shrink. A spec thus stays valid when a new capacity model needs fewer poolers for their CPU.
fn add_poolers(shop: &mut ValidatedShop) -> bool {
    let (budgets, mut has_added) = (connections::budgets(shop), false);
    for (database, budget) in shop.datastores.databases.iter_mut().zip(budgets) {
        let more = database.pooler.replicas + 2;
        let servers = connections::most_pods(more) * database.pooler.pool_size + RESERVED;
        if budget.clients > budget.clients_accepted
            && u64::from(more) <= MOST_POOLERS
            && servers <= database.max_connections
        {
            database.pooler.replicas = more;
            if let Some(moving) = &mut database.moving {
                moving.other.pooler.replicas = moving.other.pooler.replicas.max(more);
            }
            has_added = true;
        }
    }
    has_added
}

/// Lowers the maxima that nobody wrote until the connections of all pods fit.
fn lower_maxima(shop: &mut ValidatedShop) {
    let mut has_lowered = true;
    while std::mem::take(&mut has_lowered) {
        let budgets = connections::budgets(shop);
        let overdrawn = Vec::from_iter(budgets.iter().filter(|budget| budget.problem().is_some()));
        for service in &mut shop.services {
            if overdrawn
                .iter()
                .all(|budget| connections::clients(service, &budget.database) == 0)
            {
                continue;
            }
            let spec = shop.spec.services.get(&service.name);
            let of_api = spec.and_then(|spec| spec.autoscaling.as_ref()?.max_replicas);
            let of_worker = spec.and_then(|spec| spec.worker.as_ref()?.autoscaling.as_ref()?.max_replicas);
            for pair in [
                (&mut service.replicas, of_api),
                (&mut service.worker_replicas, of_worker),
            ] {
                if let (Replicas::Auto(auto), None) = pair
                    && auto.max > auto.min
                {
                    auto.max -= 1;
                    has_lowered = true;
                }
            }
        }
    }
}
