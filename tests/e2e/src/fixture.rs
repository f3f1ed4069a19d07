//! The shop a promise is tested on: the demo shop of `./shop up`, a tiny one that several promises share, or a tiny one
//! in a namespace of its own. Whatever happens in the test, the namespace is removed or the demo shop's spec is put
//! back; then the panic goes on.
//!
//! On each of the three kinds one test runs at a time; what concerns the operator itself or the whole cluster runs
//! `alone`. Nothing hangs: a test has 10 minutes unless it asks for more, and all of them together have [`RUN`].

use std::any::Any;
use std::future::Future;
use std::io::Write;
use std::panic::{AssertUnwindSafe, resume_unwind};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use futures::FutureExt;
use serde_json::{Value, json};
use tokio::sync::{Mutex, RwLock, RwLockReadGuard, RwLockWriteGuard, Semaphore, SemaphorePermit};

use crate::placement::Spreader;
use crate::spec::merge;
use crate::waiting::within;
use crate::{Cluster, Shop, TIMEOUT, eventually};

/// For all tests together: then those under way are ended and the others fail at once. `./shop test` gives them 53 minutes.
static RUN: LazyLock<Duration> = LazyLock::new(|| {
    let [all, steady] = ["SHOP_E2E_MINUTES", "SHOP_E2E_STEADY_MINUTES"].map(crate::seed::number);
    Duration::from_secs(60 * (all.unwrap_or(50) + steady.unwrap_or(0)))
});
static BEGAN: LazyLock<Instant> = LazyLock::new(Instant::now);
/// All tests begin together; within this time each one that runs alone stands in the queue.
const ALONE_FIRST: Duration = Duration::from_millis(500);
/// For a demo shop that the test before could not put back, and for the state of one that failed.
const SHORT_TIMEOUT: Duration = Duration::from_secs(20);
static UNSETTLED: AtomicBool = AtomicBool::new(false);

/// The promises that share a tiny shop, in the order of its life: making one takes longer than most of them.
const LIFE: [&str; 7] = [
    "interrupted",
    "changed-servers",
    "single",
    "custom-service",
    "deletion",
    "engines",
    "all-in-one",
];

static DEMO_SHOP: Semaphore = Semaphore::const_new(1);
static SHARED_SHOP: Semaphore = Semaphore::const_new(1);
static TINY_SHOP: Semaphore = Semaphore::const_new(1);
/// Where the shared shop is, once there is one. Each test that still needs it has a clone.
static SHARED: LazyLock<Arc<Mutex<Option<String>>>> = LazyLock::new(Arc::default);
/// Held by every test for reading, by one that runs alone for writing.
static CLUSTER: RwLock<()> = RwLock::const_new(());

type Shared = (SemaphorePermit<'static>, RwLockReadGuard<'static, ()>);
type Alone = RwLockWriteGuard<'static, ()>;

/// The sole use of the cluster.
pub struct Exclusive(Alone);

impl Exclusive {
    /// Lets other tests start. Those that must run alone wait until the result is dropped.
    pub fn share(self) -> RwLockReadGuard<'static, ()> {
        self.0.downgrade()
    }
}

/// How a promise is tested.
#[derive(Clone, Copy)]
pub struct Fixture {
    limit: Duration,
    alone: bool,
    other_namespaces: &'static [&'static str],
}

/// With more time than others, for what starts or restarts many pods.
pub fn minutes(minutes: u64) -> Fixture {
    Fixture {
        limit: Duration::from_secs(minutes * 60),
        alone: false,
        other_namespaces: &[],
    }
}

/// While no other test runs.
pub fn alone() -> Fixture {
    Fixture {
        alone: true,
        ..minutes(10)
    }
}

pub async fn with_tiny_shop<F: Future<Output = ()>>(name: &str, change: Value, test: impl FnOnce(Shop) -> F) {
    minutes(10).with_tiny_shop(name, change, test).await;
}

pub async fn with_demo_shop<F: Future<Output = ()>>(test: impl FnOnce(Shop) -> F) {
    minutes(10).with_demo_shop(test).await;
}

impl Fixture {
    pub fn minutes(self, minutes: u64) -> Self {
        let limit = Duration::from_secs(minutes * 60);
        Self { limit, ..self }
    }

    /// Namespaces that the test creates itself. They are removed with its own, also after a failure.
    pub fn removing(self, other_namespaces: &'static [&'static str]) -> Self {
        Self {
            other_namespaces,
            ..self
        }
    }

    /// A tiny shop (one pod per tier) in the new namespace `e2e-<name>`, not yet created; `change` is merged into its spec.
    pub async fn with_tiny_shop<F: Future<Output = ()>>(self, name: &str, change: Value, test: impl FnOnce(Shop) -> F) {
        self.in_namespace(name, async |cluster, namespace| {
            let shop = Shop::tiny(&cluster, &namespace, change);
            self.test_on(&shop, test).await;
        })
        .await;
    }

    /// A tiny shop for a test that disrupts nodes. No other test runs until it calls [`Exclusive::share`].
    pub async fn with_exclusive_start<F: Future<Output = ()>>(
        self,
        name: &str,
        change: Value,
        test: impl FnOnce(Shop, Exclusive) -> F,
    ) {
        LazyLock::force(&BEGAN);
        // The lock is fair: a test that runs alone and queues behind this one would keep all others out until both have ended.
        tokio::time::sleep(ALONE_FIRST / 2).await;
        let exclusive = Exclusive(CLUSTER.write().await);
        self.in_new_namespace(name, async |cluster, namespace| {
            let shop = Shop::tiny(&cluster, &namespace, change);
            self.test_on(&shop, |shop| test(shop, exclusive)).await;
        })
        .await;
    }

    /// The tiny shop that the promises of [`LIFE`] share. `Shop::comes_up` makes it, or changes what the test before
    /// has left. After a failure the next test makes another one.
    pub async fn with_shared_shop<F: Future<Output = ()>>(
        self,
        name: &str,
        change: Value,
        test: impl FnOnce(Shop) -> F,
    ) {
        let shared = SHARED.clone();
        // Those before it in the shop's life queue first.
        for _ in LIFE.iter().take_while(|before| **before != name) {
            tokio::time::sleep(ALONE_FIRST).await;
        }
        let _turn = self.turn(&SHARED_SHOP).await;
        let (begun, cluster) = (Instant::now(), Cluster::connect().await);
        let mut place = shared.lock().await;
        let namespace = match place.take() {
            Some(namespace) => namespace,
            None => {
                let namespace = format!("e2e-{name}");
                cluster.create_namespace(&namespace).await;
                namespace
            }
        };
        // Only a cluster of Redis can have replicas, and a single server never becomes one.
        let mut spec = json!({"services": null, "redis": {"shards": 3}});
        merge(&mut spec, change);
        let shop = Shop::tiny(&cluster, &namespace, spec);
        let tested = caught(self.test_on(&shop, test)).await;
        // The static has one as well.
        let is_last = Arc::strong_count(&shared) == 2;
        let cleaned = if tested.is_err() || is_last {
            caught(within(TIMEOUT, cluster.begin_to_delete_namespace(&namespace))).await
        } else {
            *place = Some(namespace);
            Ok(())
        };
        finish(begun, tested, cleaned);
    }

    /// The demo shop of `./shop up`, settled before and after; its spec is put back.
    pub async fn with_demo_shop<F: Future<Output = ()>>(self, test: impl FnOnce(Shop) -> F) {
        let _turn = self.turn(&DEMO_SHOP).await;
        let (begun, cluster) = (Instant::now(), Cluster::connect().await);
        let shop = Shop::demo(&cluster);
        if self.alone {
            // A shop that is being removed takes as much of the processors as one that starts.
            eventually(TIMEOUT, "the shops of other tests are gone", || {
                cluster.has_no_test_namespaces()
            })
            .await;
        }
        if let Err(panic) = caught(settle(&shop)).await {
            let _ = tokio::time::timeout(SHORT_TIMEOUT, shop.print_state()).await;
            resume_unwind(panic);
        }
        let spec = shop.raw_spec().await;
        let tested = caught(self.test_on(&shop, test)).await;
        let restore = async {
            crate::fault::end_all(&cluster, shop.namespace()).await;
            shop.restore_spec(spec).await;
            settle(&shop).await;
        };
        finish(begun, tested, caught(within(TIMEOUT, restore)).await);
    }

    async fn in_namespace(self, name: &str, test: impl AsyncFnOnce(Cluster, String)) {
        if !self.alone {
            // The longest tests queue first, so that none of them is left to run by itself at the end.
            tokio::time::sleep(Duration::from_hours(1).saturating_sub(self.limit) / 1000).await;
        }
        let _turn = self.turn(&TINY_SHOP).await;
        self.in_new_namespace(name, test).await;
    }

    async fn in_new_namespace(self, name: &str, test: impl AsyncFnOnce(Cluster, String)) {
        let (begun, cluster) = (Instant::now(), Cluster::connect().await);
        let namespace = format!("e2e-{name}");
        cluster.create_namespace(&namespace).await;
        let tested = caught(test(cluster.clone(), namespace.clone())).await;
        let remove = async {
            for namespace in [&*namespace].iter().chain(self.other_namespaces) {
                cluster.begin_to_delete_namespace(namespace).await;
            }
        };
        finish(begun, tested, caught(within(TIMEOUT, remove)).await);
    }

    /// Prints what the shop looks like when the test fails.
    async fn test_on<F: Future<Output = ()>>(self, shop: &Shop, test: impl FnOnce(Shop) -> F) {
        // Else each layer around it has copies of it on the stack.
        let test = Box::pin(test(shop.clone()));
        if let Err(panic) = caught(within(self.time_left(), test)).await {
            let _ = tokio::time::timeout(SHORT_TIMEOUT, shop.print_state()).await;
            resume_unwind(panic);
        }
    }

    fn time_left(self) -> Duration {
        self.limit.min(RUN.saturating_sub(BEGAN.elapsed()))
    }

    async fn turn(self, shops: &'static Semaphore) -> (Option<Shared>, Option<Alone>) {
        LazyLock::force(&BEGAN);
        let turn = if self.alone {
            (None, Some(CLUSTER.write().await))
        } else {
            // Those that run alone go first, all in a row: among the others each would have everybody wait for the slowest.
            tokio::time::sleep(ALONE_FIRST).await;
            // A shop before the cluster: whoever waits for a shop must not keep one out that runs alone.
            let shop = shops.acquire().await.expect("it is never closed");
            (Some((shop, CLUSTER.read().await)), None)
        };
        assert!(
            BEGAN.elapsed() < *RUN,
            "not tested: the time of all tests together is over ({:?})",
            *RUN
        );
        turn
    }
}

/// One broken demo shop does not have every later test wait for it as long as the first.
async fn settle(shop: &Shop) {
    let unsettled = UNSETTLED.swap(true, Ordering::Relaxed);
    let limit = if unsettled { SHORT_TIMEOUT } else { TIMEOUT };
    let spreader = Spreader::default();
    eventually(limit, "the demo shop is Ready and settled", || async {
        spreader.check(shop, &shop.is_settled().await?).await?;
        // The status lags behind the pods that the previous test replaced.
        for pod in shop.pods("").await? {
            let phase = pod.status.as_ref().and_then(|status| status.phase.as_deref());
            let has_ended = matches!(phase, Some("Succeeded" | "Failed"));
            anyhow::ensure!(
                has_ended || crate::pod::is_ready(&pod),
                "{:?} is not ready",
                pod.metadata.name
            );
        }
        anyhow::Ok(())
    })
    .await;
    UNSETTLED.store(false, Ordering::Relaxed);
}

pub(crate) type Outcome = Result<(), Box<dyn Any + Send>>;

pub(crate) async fn caught(work: impl Future<Output = ()>) -> Outcome {
    AssertUnwindSafe(work).catch_unwind().await
}

pub(crate) fn finish(begun: Instant, tested: Outcome, cleaned: Outcome) {
    // Past the test's own output, which is shown of failures only: the log tells what took long.
    let name = std::thread::current().name().unwrap_or_default().to_owned();
    let _ = writeln!(std::io::stderr(), "{:>5} s {name}", begun.elapsed().as_secs());
    if let Err(panic) = tested.and(cleaned) {
        resume_unwind(panic);
    }
}
