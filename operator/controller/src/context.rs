//! What a pass may reach: one value made at the start of the process and handed to every step. Holds no decisions.

use crate::cache::{Cache, ShopKey};
use crate::execute::permits::Permits;
use crate::memory::Memory;
use crate::metrics::Metrics;
use crate::observe::zones::Zones;
use crate::prices::PriceList;
use crate::queue::Queue;
use kube::Client;
use kube::runtime::events::Reporter;
use shop_plan::Inputs;
use shop_plan::inputs::Images;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// The name under which the operator applies fields.
pub const FIELD_MANAGER: &str = "shop-operator";

/// What the process was started with.
#[derive(Clone, Debug)]
pub struct Settings {
    pub images: Images,
    pub image_pull_secrets: Vec<String>,
    /// The operator's own namespace.
    pub namespace: String,
    /// Name of the Lease in it.
    pub lease: String,
    /// Each has watches of its own. [`ALL_NAMESPACES`](crate::cache::ALL_NAMESPACES) stands alone.
    pub scopes: BTreeSet<String>,
    /// The namespaces whose shops can hold up the upgrade of shops elsewhere. Empty: all.
    pub canary_namespaces: Vec<String>,
    /// The region of this cluster.
    pub region: Option<String>,
    /// Name of the operator's pod.
    pub identity: String,
    /// The file with the price list, which may change at any time.
    pub prices: Option<PathBuf>,
}

impl Settings {
    /// Names this installation for as long as its release exists, whatever its version.
    pub fn installation(&self) -> String {
        format!("{}/{}", self.namespace, self.lease)
    }

    /// Whether a shop in the namespace `other` can hold up the upgrade of one in `own`.
    pub fn may_hold_up(&self, other: &str, own: &str) -> bool {
        other == own || self.canary_namespaces.is_empty() || self.canary_namespaces.iter().any(|it| it == other)
    }
}

pub struct Context {
    pub client: Client,
    pub settings: Settings,
    pub cache: Cache,
    /// Shops that are to be reconciled.
    pub queue: Queue<ShopKey>,
    /// Shops whose datastores or certificates are to be polled.
    pub polls: Queue<ShopKey>,
    /// Shops with a task that is to be repeated.
    pub repeats: Queue<ShopKey>,
    pub prices: PriceList,
    pub memory: Memory,
    pub metrics: Metrics,
    pub reporter: Reporter,
    pub permits: Permits,
    pub zones: Zones,
    pub tasks: TaskTracker,
    pub stop: CancellationToken,
}

pub type Shared = Arc<Context>;

impl Context {
    pub fn new(client: Client, settings: Settings, metrics: Metrics) -> Shared {
        Arc::new(Self {
            client,
            cache: Cache::default(),
            queue: Queue::default(),
            polls: Queue::default(),
            repeats: Queue::default(),
            prices: PriceList::new(settings.prices.as_deref()),
            memory: Memory::default(),
            metrics,
            reporter: Reporter {
                controller: "shop-operator".to_owned(),
                instance: Some(settings.identity.clone()),
            },
            permits: Permits::default(),
            zones: Zones::default(),
            tasks: TaskTracker::new(),
            stop: CancellationToken::new(),
            settings,
        })
    }

    /// The kinds that the operator still waits for before it can work. One complete scope is enough, because a tenant
    /// can delete a watched namespace together with the operator's Role in it.
    pub fn missing_lists(&self) -> Option<String> {
        let scopes = &self.settings.scopes;
        let first = scopes
            .first()
            .filter(|_| !scopes.iter().any(|it| self.cache.complete(it)))?;
        Some(self.cache.missing(first).join(", "))
    }

    /// The surroundings of one decision.
    pub fn inputs(&self, now: jiff::Timestamp) -> Inputs {
        Inputs {
            region: self.settings.region.clone(),
            images: self.settings.images.clone(),
            image_pull_secrets: self.settings.image_pull_secrets.clone(),
            version: crate::VERSION.to_owned(),
            operator_namespace: self.settings.namespace.clone(),
            prices: self.prices.get(),
            now,
        }
    }
}
