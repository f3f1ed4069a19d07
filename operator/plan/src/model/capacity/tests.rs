//! Sizes, warnings and sums, and that the documentation has the same.

mod batching;
mod content_and_analytics;
mod stock;

use super::print::{money, number};
use super::*;
use crate::datastore::View;
use crate::fixtures::{datastores, deployment, empty_world, inputs, settled, shop_of};
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::validate::validate;
use crate::validation::ImmutableShape;
use crate::{Seen, plan};
use proptest::prelude::*;
use shop_api::ShopDeployment;

const DESIGN: &str = "{audience: {dailyActiveUsers: 10M, ordersPerDay: 5M, products: 500M}, kafka: {}, opensearch: {}}";
const PRICES: &str = "{name: Ours, date: 2026-01-01, currency: EUR, cpuCoreHour: 1, memoryGiBHour: 2, volumeGiBMonth: 3, loadBalancerHour: 4, egressGiB: 0}";

fn of(shop: &ValidatedShop) -> Capacity {
    plan(shop, &empty_world()).unwrap().capacity
}

fn read(path: &str) -> String {
    std::fs::read_to_string(format!("{}/../../{path}", env!("CARGO_MANIFEST_DIR"))).expect(path)
}

fn problems(spec: &str) -> String {
    let problems = validate(&deployment(spec), &inputs(), &ImmutableShape::default()).err();
    Vec::from_iter(problems.iter().flatten().map(ToString::to_string)).join("; ")
}

#[test]
fn the_reference_design_is_explained() {
    insta::assert_snapshot!(of(&shop_of(DESIGN)).to_string());
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(12))]

    #[test]
    fn up_to_the_design_an_audience_alone_gives_enough(users in 3.0..7.0, orders in 0.01..0.5, products in 1.0..8.7) {
        let [users, products] = [users, products].map(|power| 10_f64.powf(power));
        let audience = format!("{{dailyActiveUsers: {users:.0}, ordersPerDay: {:.0}, products: {products:.0}}}", users * orders);
        let spec = format!("{{audience: {audience}, kafka: {{}}, opensearch: {{}}}}");
        prop_assert_eq!(of(&shop_of(&spec)).warnings(), [""; 0]);
    }
}

#[test]
fn a_request_counts_only_once_the_pods_have_it() {
    let pod = crate::fixtures::pod("demo", "postgres", "orders-1", "demo-orders-1-0");
    let seen = Observed {
        pods: Seen::Known(vec![crate::fixtures::requesting(pod, "postgres", "1m")]),
        ..empty_world()
    };
    let told = plan(&shop_of("{}"), &seen).unwrap().capacity.warnings().join(". ");
    assert!(
        told.starts_with("orders is too small") && told.contains("when it restarts"),
        "{told}"
    );
}

#[test]
fn an_absurd_audience_is_refused_and_the_largest_one_is_not() {
    let all = |count: &str| {
        format!(
            "audience: {{dailyActiveUsers: {count}, peakRequestsPerSecond: {count}, ordersPerDay: {count}, products: {count}, growthPercentPerYear: 1000}}"
        )
    };
    let told = problems(&all(&u64::MAX.to_string()));
    assert_eq!(
        told.matches("must be at most").count(),
        told.split("; ").count(),
        "{told}"
    );
    assert!(problems(&all("2G")).starts_with("spec.audience.dailyActiveUsers: Invalid value: 2G: must be at most 1G"));
    assert_eq!(problems(&all("1")), "");
    let largest = shop_of(
        "{audience: {dailyActiveUsers: 1G, peakRequestsPerSecond: 1M, ordersPerDay: 100M, products: 2G}, postgres: {orders: {shards: 2}}}",
    );
    assert!(of(&largest).warnings()[0].starts_with("catalog is too small"));
}

#[test]
fn what_is_written_wins_and_is_warned_of_in_time() {
    let warnings = |pods, growth| {
        let audience = format!("{{dailyActiveUsers: 1M, ordersPerDay: 1M, growthPercentPerYear: {growth}}}");
        let spec = format!(
            "{{audience: {audience}, services: {{order: {{replicas: {pods}, resources: {{requests: {{cpu: 90m}}}}}}}}}}"
        );
        of(&shop_of(&spec)).warnings().join("\n")
    };
    assert!(
        warnings(1, 0).starts_with("order is too small: ")
            && warnings(1, 0).contains("raise spec.services.order.replicas")
    );
    assert_eq!(warnings(3, 0), "");
    assert!(warnings(3, 200).starts_with("order will be too small within three months"));
}

#[test]
fn the_peak_needs_three_calls_to_stripe_for_each_order() {
    let capacity = |payment: &str| {
        let audience = "{dailyActiveUsers: 1M, ordersPerDay: 432k}";
        of(&shop_of(&format!("{{audience: {audience}, payment: {{{payment}}}}}")))
    };
    let short = capacity("provider: stripe");
    let warning = "the rate limit for payments is too small: today's peak needs 150 calls per second and 100 are \
                   allowed; ask Stripe for a higher rate limit, and raise spec.payment.callsPerSecond";
    assert_eq!(short.warnings(), [warning]);
    let table = Vec::from_iter(short.to_string().split_whitespace().map(str::to_owned)).join(" ");
    assert!(table.contains("stripe calls 150/s 100/s now"), "{short}");
    for enough in ["provider: stripe, callsPerSecond: 151", "provider: test"] {
        assert_eq!(capacity(enough).warnings(), [""; 0]);
    }
}

#[test]
fn the_first_bottleneck_is_what_the_smallest_multiple_of_the_peak_fills() {
    let first = |more: &str| {
        let capacity = of(&shop_of(&format!(
            "audience: {{dailyActiveUsers: 1M, ordersPerDay: 432k}}\n{more}"
        )));
        let (need, multiple) = capacity.bottlenecks()[0];
        format!("{} {} {multiple:.1}", need.part, need.resource.name())
    };
    assert_eq!(
        first("payment: {provider: stripe, callsPerSecond: 165}"),
        "stripe calls 1.1"
    );
    // 50 checkouts a second and the requests take 108m, besides 10m at rest.
    assert_eq!(
        first("postgres: {payments: {resources: {requests: {cpu: 64m}}}}"),
        "payments cpu 0.5"
    );
    let starved =
        "{audience: {dailyActiveUsers: 1M}, postgres: {orders: {pooler: {resources: {requests: {cpu: 5m}}}}}}";
    let warnings = of(&shop_of(starved)).warnings().join("\n");
    assert!(
        warnings.ends_with("raise spec.postgres.orders.pooler.resources.requests.cpu"),
        "{warnings}"
    );
    let tiny = shop_of("{audience: {dailyActiveUsers: 10k}, payment: {provider: stripe}}");
    assert!(!of(&tiny).to_string().contains("BOTTLENECK"));
}

#[test]
fn a_large_shop_or_catalogue_without_a_search_engine_is_not_sufficient() {
    let condition = |spec: &str| {
        let (shop, seen) = (&shop_of(spec), empty_world());
        let running = crate::report::Running {
            shop,
            plan: &plan(shop, &seen).unwrap(),
            trouble: None,
            refusal: None,
        };
        let outcome = crate::report::Outcome {
            refused: None,
            running: Some(running),
        };
        let status = crate::report(&deployment(spec), outcome, &seen, inputs().now);
        let found = status.condition(shop_api::condition::CAPACITY_SUFFICIENT).unwrap();
        format!("{} {}: {}", found.status, found.reason, found.message)
    };
    for (spec, end) in [
        (
            "audience: {dailyActiveUsers: 2M}",
            "add `opensearch: {}` and `kafka: {}` to the spec",
        ),
        (
            "{audience: {products: 10M}, kafka: {}}",
            "add `opensearch: {}` to the spec",
        ),
    ] {
        let told = condition(spec);
        assert!(
            told.starts_with("False SearchEngineMissing") && told.ends_with(end),
            "{told}"
        );
    }
    for spec in ["audience: {dailyActiveUsers: 1M}", "kafka: {}", DESIGN] {
        assert_eq!(condition(spec), "True EnoughForThreeMonths: ", "{spec}");
    }
}

#[test]
fn a_plan_names_the_kubernetes_version_that_many_search_nodes_need_in_zones() {
    let names_it = |nodes| {
        let spec = format!("{{failureDomain: Zone, kafka: {{}}, opensearch: {{nodes: {nodes}}}}}");
        of(&shop_of(&spec)).to_string().contains("Kubernetes 1.35")
    };
    assert_eq!([3, 6].map(names_it), [false, true]);
}

#[test]
fn guidelines_are_advice_and_no_need() {
    let plain = of(&shop_of("{kafka: {}, opensearch: {}}"));
    assert_eq!(plain.advice, [""; 0]);
    for (spec, advice) in [
        (
            "{audience: {ordersPerDay: 100k}, kafka: {storage: {size: 2Gi}}}",
            "for an estimated 4 days instead of 30 days; raise spec.kafka.storage.size to 15Gi",
        ),
        (
            "{audience: {dailyActiveUsers: 10M, ordersPerDay: 5M}, kafka: {retentionDays: 3650, nodes: 3}, opensearch: {}}",
            "no volume is large enough: lower spec.kafka.retentionDays, or raise spec.kafka.nodes",
        ),
        (
            "{audience: {products: 1M}, kafka: {}, opensearch: {storage: {size: 2Gi}}}",
            "takes an estimated 1.9 GiB; raise spec.opensearch.storage.size to 6Gi",
        ),
        (
            "{audience: {products: 1200M}, kafka: {}, opensearch: {nodes: 3}}",
            "3 nodes are not enough: raise spec.opensearch.nodes",
        ),
        (
            "{audience: {dailyActiveUsers: 10M, products: 500M}, kafka: {}, opensearch: {nodes: 3}}",
            "raise the memory in spec.opensearch.resources to 32Gi",
        ),
        (DESIGN, "set spec.postgres.paymentsDatabase to orders"),
        (
            "{failureDomain: Zone, audience: {dailyActiveUsers: 1M}, kafka: {nodes: 4}}",
            "make spec.kafka.nodes a multiple of three",
        ),
        (
            "{failureDomain: Zone, audience: {dailyActiveUsers: 1M}, kafka: {}, opensearch: {nodes: 5}}",
            "make spec.opensearch.nodes a multiple of three",
        ),
        (
            DESIGN,
            "catalog holds 7.1 TiB after 2 years, so a new standby takes an estimated 21 h and a restore 10 h",
        ),
    ] {
        let capacity = of(&shop_of(spec));
        assert!(
            capacity.advice.iter().any(|it| it.contains(advice)),
            "{:?}",
            capacity.advice
        );
        assert_eq!(capacity.warnings(), [""; 0]);
        // The metric has the ratio of every need.
        assert!(capacity.needs.iter().all(|it| it.needs <= it.has), "{spec}");
    }
}

#[test]
fn payments_in_the_shards_move_their_load_there_and_lose_none() {
    let mut shop = shop_of(DESIGN);
    let [apart, together] = [false, true].map(|it| shop.demand.with_payments_in_shards(it));
    let amounts: [fn(&Demand, &str) -> f64; 5] = [
        |it, name| it.stored(name, YEARS),
        |it, name| it.working_set(name),
        |it, name| it.peak.times(it.transactions(name)),
        |it, name| it.peak.times(it.cpu(name).unwrap()),
        |it, name| it.peak.times(it.cpu(&format!("{name}-pooler")).unwrap()),
    ];
    for amount in amounts {
        let both = amount(&apart, "orders") + amount(&apart, "payments");
        assert_eq!(number(amount(&together, "orders")), number(both));
        assert_eq!(amount(&together, "payments"), 0.0);
        assert_eq!(amount(&together, "catalog"), amount(&apart, "catalog"));
    }
    shop.demand = together;
    let capacity = of(&shop);
    assert!(
        capacity
            .needs
            .iter()
            .all(|it| it.part != "payments" || it.days_left.is_none())
    );
    assert!(!capacity.to_string().contains("NaN"), "{capacity}");
}

#[test]
fn the_fullest_shard_says_when_volumes_are_full() {
    let shop = shop_of("{}");
    let mut seen = settled(&shop, empty_world());
    let Some(Seen::Known(View::Postgres(view))) = datastores(&mut seen).get_mut("demo-orders-1") else {
        panic!()
    };
    view.free_space = Some(20 * Demand::of(&shop.spec.audience).stored_a_day("orders") as u64 / 2);
    let warnings = plan(&shop, &seen).unwrap().capacity.warnings().join("\n");
    assert!(
        warnings.starts_with("orders will be too small within a month"),
        "{warnings}"
    );
}

#[test]
fn growth_fills_a_volume_when_it_says() {
    let demand = Demand::of(&deployment("audience: {growthPercentPerYear: 100}").spec.audience);
    let [one, two] = [1.0, 2.0].map(|years| demand.stored("orders", years));
    assert_eq!(
        [two / one, demand.days_to_fill("orders", two)].map(number),
        ["3", "730"]
    );
}

#[test]
fn maxima_that_nobody_wrote_give_way_in_the_connection_budget() {
    let most = |pods| {
        let shop = shop_of(&format!("services: {{order: {{replicas: {pods}}}}}"));
        ["user", "product"].map(|name| shop.scaled(name).unwrap().replicas.max())
    };
    assert_eq!([most(3), most(385)], [[4, 4], [2, 4]]);
    assert!(
        problems("services: {order: {worker: {autoscaling: {external: true, maxReplicas: 400}}}}")
            .contains("connections")
    );
}

#[test]
fn written_maxima_get_the_poolers_that_they_need() {
    let spec = |pods| {
        let product = format!("{{autoscaling: {{maxReplicas: {pods}}}}}");
        format!("{{audience: {{dailyActiveUsers: 10M}}, services: {{product: {product}}}}}")
    };
    let poolers = |pods| {
        let shop = shop_of(&spec(pods));
        assert!(shop.scaled("inventory").unwrap().replicas.max() > 3);
        ["catalog", "orders"].map(|name| shop.database(name).pooler.replicas)
    };
    assert_eq!([20, 200, 1000].map(poolers), [[2, 2], [4, 2], [8, 2]]);
}

#[test]
fn a_month_is_requests_times_prices() {
    let mut shop = shop_of(
        "{gateway: {serviceType: LoadBalancer, autoscaling: {minReplicas: 2, maxReplicas: 5}, resources: {requests: {cpu: 1, memory: 1Gi}}},
          rabbitmq: {storage: {size: 10Gi}}, policies: {autoscaling: {enabled: false}}}",
    );
    shop.prices = Prices::parse(PRICES);
    let items =
        |cost: &Cost| ["gateway", "rabbitmq volumes", "load balancer"].map(|item| cost.items.get(item).copied());
    let cost = of(&shop).cost.unwrap();
    assert_eq!(
        items(&cost),
        [2.0 * 3.0 * 730.0, 3.0 * 10.0 * 3.0, 4.0 * 730.0].map(Some)
    );
    assert_eq!((cost.at_most - cost.total).round(), 3.0 * 3.0 * 730.0);
    shop.suspend = true;
    assert_eq!(items(&of(&shop).cost.unwrap()), [None, Some(90.0), Some(2920.0)]);
}

#[test]
fn a_hole_in_the_price_list_is_named_and_stops_nothing() {
    let mut shop = shop_of("{}");
    shop.prices = Prices::parse(&PRICES.replace("egressGiB", "egress").replace("Hour: 1", "Hour: -1"));
    assert_eq!(
        of(&shop).cost_in_words(None),
        "unknown: the price list has cpuCoreHour: -1, which is not a number from 0 to 1e9 and lacks egressGiB and has the unknown item egress"
    );
    for cloud in ["azure", "google-cloud"] {
        Prices::parse(&read(&format!("examples/prices/{cloud}.yaml"))).unwrap();
    }
}

#[test]
fn the_examples_are_enough_and_cost_what_the_documentation_says() {
    let costs = ["tiny", "small", "medium", "large", "huge"].map(|size| {
        let example: ShopDeployment = serde_saphyr::from_str(&read(&format!("examples/{size}.yaml"))).unwrap();
        let capacity = of(&validate(&example, &inputs(), &ImmutableShape::default()).unwrap());
        assert_eq!((&*capacity.size, capacity.warnings()), (size, vec![]));
        capacity.cost.unwrap()
    });
    let row = |name: &str, amount: &dyn Fn(&Cost) -> Option<f64>| {
        let cells = costs.each_ref().map(|cost| amount(cost).map(money).unwrap_or_default());
        format!("| {name} | {} |\n", cells.join(" | "))
    };
    let items = costs[2]
        .items
        .keys()
        .map(|item| row(item, &|cost| cost.items.get(item).copied()));
    let table = String::from_iter(items) + &row("**total**", &|cost| Some(cost.total));
    assert!(
        read("docs/capacity.md").contains(&table),
        "docs/capacity.md should have:\n{table}"
    );
}

#[test]
fn more_poolers_change_no_pool_and_vote_once_they_have_a_node() {
    let busy = deployment("audience: {dailyActiveUsers: 10M, ordersPerDay: 10M, peakRequestsPerSecond: 30k}");
    let mut seen = empty_world();
    let voters = [2, 4, 7].map(|pods| {
        seen.pods = Seen::Known(vec![
            crate::fixtures::pod("demo", "postgres", "catalog-0-pooler", "a");
            pods
        ]);
        let shop = crate::decide::validated(&busy, &inputs(), &seen).unwrap();
        serde_json::json!(shop.database("catalog").failover)["voters"].clone()
    });
    assert_eq!(voters, [3, 5, 7]);
    for (orders, poolers) in [("1k", 2), ("20M", 4), ("100M", 8)] {
        let shop = shop_of(&format!("audience: {{dailyActiveUsers: 1M, ordersPerDay: {orders}}}"));
        let pooler = &shop.database("payments").pooler;
        assert_eq!((pooler.replicas, pooler.pool_size), (poolers, 40));
    }
}
