//! Audience → the size of the shop: its shape, and the least that gateway and services have; the datastores' is in their folders.
//! `capacity` raises that where the load needs more, and whatever the user writes wins in `validate`.

use crate::capacity::ONE_THREAD;
use crate::shop::Bytes;
use shop_api::spec::{Audience, ShopDeploymentSpec};

/// How large a shop is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tier {
    /// Up to 10,000 daily users: one of everything.
    Tiny,
    /// Up to 100,000; the default.
    Small,
    /// Up to a million.
    Medium,
    /// Up to ten million.
    Large,
    /// Above.
    Huge,
}

/// Compute of one pod. From small on a datastore requests all the memory it may use, so that no node takes it away.
#[derive(Clone, Copy, Debug)]
pub struct Compute {
    /// Requested, in thousandths of a core: what a pod is sure of on a busy node. No limit: a throttled datastore fails
    /// over for no reason.
    pub cpu: u64,
    /// What is left of that at least with `overcommit`.
    pub least_cpu: u64,
    /// Requested.
    pub memory: Bytes,
    pub memory_limit: Bytes,
}

impl Compute {
    /// Requests are also weights: on a saturated node, who has more goes first. With `overcommit` so many millicores stay.
    pub fn at_least(self, millicores: u64) -> Self {
        Self {
            least_cpu: millicores.min(self.cpu),
            ..self
        }
    }

    /// Of a part that a checkout waits for. With less it waits for seconds while the pods of a lost node start again.
    pub fn for_checkouts(self) -> Self {
        self.at_least(20)
    }

    /// The gateway also handles every request that the services reject. With the weight of a service, requests wait
    /// for CPU in the gateway of a saturated node, where admission control does not see them.
    fn for_gateway(self) -> Self {
        self.at_least(60)
    }

    /// No more CPU than these can use.
    pub fn with_threads(self, threads: u64) -> Self {
        Self {
            cpu: self.cpu.min(threads * ONE_THREAD),
            ..self
        }
    }

    /// The same with small requests, for a cluster on which a shop is only tried out.
    pub fn overcommitted(self) -> Self {
        Self {
            cpu: (self.cpu / 20).max(self.least_cpu),
            memory: Bytes(self.memory.0 / 4),
            ..self
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub struct Sizes {
    pub gateway_replicas: u16,
    pub gateway: Compute,
    /// Services a page view or a checkout waits for, and workers an order's way leads through.
    pub service_replicas: u16,
    pub worker_replicas: u16,
    /// All others, which customers do not wait for.
    pub side_replicas: u16,
    pub side_worker_replicas: u16,
    /// Of a custom service, whose work nobody has measured.
    pub custom_replicas: u16,
    pub service: Compute,
    /// All built-in services in one process, which then has the memory of `all_in_one`.
    pub one_process: bool,
    pub all_in_one: Compute,
    /// Connections of one service's API, or of one worker, to each shard and to each other database.
    pub pool_size: u32,
}

/// Pods of one service's API, and of each of its workers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pods {
    pub api: u16,
    pub worker: u16,
}

impl Sizes {
    pub fn pods_of(&self, service: &str) -> Pods {
        let (front, saga) = (self.service_replicas, self.worker_replicas);
        let (side, side_worker) = (self.side_replicas, self.side_worker_replicas);
        let pods = |api, worker| Pods { api, worker };
        match service {
            "order" | "inventory" => pods(front, saga),
            "payment" => pods(side, saga),
            "recommendation" => pods(side, side_worker),
            // One is enough: it compares what the others wrote, and a second would find the same.
            "reconciliation" => pods(side, 1),
            "user" | "product" | crate::names::ALL_IN_ONE => pods(front, side_worker),
            _ => pods(self.custom_replicas, 1),
        }
    }
}

const MI: u64 = 1 << 20;
pub const GI: u64 = 1 << 30;

/// The tier the numbers ask for: by daily users, raised by the busiest second and by the orders.
pub fn tier(audience: &Audience) -> Tier {
    let users = audience.daily_active_users.unwrap_or(Audience::DEFAULT_USERS).0;
    let peak = audience
        .peak_requests_per_second
        .map_or(0, |count| count.0.saturating_mul(100));
    let orders = audience.orders_per_day.map_or(0, |count| count.0);
    match users.max(peak).max(orders) {
        0..=10_000 => Tier::Tiny,
        10_001..=100_000 => Tier::Small,
        100_001..=1_000_000 => Tier::Medium,
        1_000_001..=10_000_000 => Tier::Large,
        _ => Tier::Huge,
    }
}

/// Whether its requests are meant to carry its audience. Those of a shop that is tried out are tokens.
pub fn reserves_cpu(spec: &ShopDeploymentSpec) -> bool {
    !spec.overcommit && tier(&spec.audience) > Tier::Tiny
}

impl Tier {
    pub fn name(self) -> String {
        format!("{self:?}").to_lowercase()
    }

    /// Factor on memory, CPU and volumes of a datastore above small.
    pub fn scale(self) -> u64 {
        match self {
            Tier::Tiny | Tier::Small | Tier::Medium => 1,
            Tier::Large => 4,
            Tier::Huge => 8,
        }
    }
}

/// What common volumes offer.
pub const LARGEST_VOLUME: Bytes = Bytes(16 * 1024 * GI);

/// Whole GiB, up to the largest volume.
pub fn volume(bytes: u64) -> Bytes {
    Bytes(bytes.div_ceil(GI).clamp(1, LARGEST_VOLUME.0 / GI) * GI)
}

pub fn compute(cpu: u64, memory_mi: u64, limit_mi: u64) -> Compute {
    Compute {
        cpu,
        least_cpu: 5,
        memory: Bytes(memory_mi * MI),
        memory_limit: Bytes(limit_mi * MI),
    }
}

pub fn sizes(tier: Tier) -> Sizes {
    match tier {
        Tier::Tiny => tiny(),
        Tier::Small => Sizes {
            gateway_replicas: 2,
            gateway: compute(100, 160, 384).for_gateway(),
            service_replicas: 2,
            worker_replicas: 2,
            custom_replicas: 2,
            service: compute(100, 64, 256),
            one_process: false,
            ..tiny()
        },
        Tier::Medium => grown(3),
        Tier::Large => grown(12),
        Tier::Huge => grown(40),
    }
}

fn tiny() -> Sizes {
    Sizes {
        gateway_replicas: 1,
        gateway: compute(10, 64, 384),
        service_replicas: 1,
        worker_replicas: 1,
        custom_replicas: 1,
        side_replicas: 1,
        side_worker_replicas: 1,
        service: compute(10, 24, 256),
        one_process: true,
        all_in_one: compute(25, 96, 384),
        pool_size: 5,
    }
}

fn grown(custom_replicas: u16) -> Sizes {
    Sizes {
        gateway_replicas: 3,
        gateway: compute(250, 384, 1024).for_gateway(),
        service_replicas: 3,
        worker_replicas: 2,
        side_replicas: 2,
        side_worker_replicas: 1,
        custom_replicas,
        service: compute(250, 128, 512),
        one_process: false,
        all_in_one: compute(250, 256, 512),
        pool_size: 10,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shop_api::spec::Count;

    fn audience(users: u64) -> Audience {
        Audience {
            daily_active_users: Some(Count(users)),
            ..Audience::default()
        }
    }

    #[test]
    fn an_overcommitted_gateway_outweighs_the_services() {
        for sizes in [Tier::Small, Tier::Large].map(sizes) {
            let [gateway, service] = [sizes.gateway, sizes.service.for_checkouts()].map(|it| it.overcommitted().cpu);
            assert!(gateway >= 3 * service, "{gateway}, {service}");
        }
    }

    #[test]
    fn the_edges_belong_to_the_lower_tier() {
        let tiers = [
            (10_000, Tier::Tiny),
            (10_001, Tier::Small),
            (1_000_000, Tier::Medium),
            (10_000_001, Tier::Huge),
        ];
        for (users, wanted) in tiers {
            assert_eq!(tier(&audience(users)), wanted, "{users} users");
        }
        assert_eq!(tier(&Audience::default()), Tier::Small);
    }

    #[test]
    fn the_busiest_second_raises_the_tier_and_never_lowers_it() {
        let busy = Audience {
            peak_requests_per_second: Some(Count(5_000)),
            ..audience(5_000)
        };
        assert_eq!(tier(&busy), Tier::Medium);
        let calm = Audience {
            peak_requests_per_second: Some(Count(100)),
            ..Audience::default()
        };
        assert_eq!(tier(&calm), Tier::Small);
    }
}
