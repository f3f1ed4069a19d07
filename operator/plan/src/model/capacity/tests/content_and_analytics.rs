//! The sizes of a shop whose descriptions or analytics have a database of their own.

use super::{DESIGN, of, read};
use crate::capacity::{Demand, Place, YEARS, part};
use crate::fixtures::{inputs, shop_of};
use crate::transfer::Subject;
use crate::validate::validate;
use crate::validation::ImmutableShape;

const TIB: f64 = (1_u64 << 40) as f64;

type Amount = fn(&Demand, &str) -> f64;

fn design_with(sections: &str) -> String {
    DESIGN.replacen('{', &format!("{{postgres: {{{sections}}}, "), 1)
}

#[test]
fn no_server_of_the_largest_examples_holds_more_than_two_tib() {
    for size in ["large", "huge"] {
        let example = serde_saphyr::from_str(&read(&format!("examples/{size}.yaml"))).unwrap();
        let shop = validate(&example, &inputs(), &ImmutableShape::default()).unwrap();
        assert_eq!(shop.datastores.databases.len(), 6);
        for database in &shop.datastores.databases {
            let tib = shop.demand.stored(&database.name, YEARS) / f64::from(database.shards) / TIB;
            assert!(
                tib <= 2.0,
                "a server of {} in {size}.yaml holds {tib} TiB",
                database.name
            );
        }
    }
}

#[test]
fn the_shards_of_content_follow_the_products_and_the_reads() {
    let shards = |audience: &str| {
        let spec = format!("audience: {{dailyActiveUsers: 10M, {audience}}}\npostgres: {{content: {{}}}}");
        shop_of(&spec).database("content").shards
    };
    assert_eq!(shards("ordersPerDay: 10M"), 1);
    assert_eq!(shards("peakRequestsPerSecond: 50k"), 2);
    assert!(shards("products: 2G") > shards("products: 500M"));
}

#[test]
fn what_leaves_the_catalogue_is_counted_in_its_new_database() {
    let bytes = |it: &Demand, name: &str| it.stored(name, YEARS);
    let cpu = |it: &Demand, name: &str| it.peak.times(it.cpu(part::of_database(name)).unwrap());
    let pooler = |it: &Demand, name: &str| it.peak.times(it.cpu(&format!("{name}-pooler")).unwrap());
    let amounts: [(Subject, Amount); 4] = [
        (Subject::Content, bytes),
        (Subject::Analytics, bytes),
        (Subject::Analytics, cpu),
        (Subject::Analytics, pooler),
    ];
    for stock in [Place::Source, Place::Target] {
        let before = shop_of(DESIGN).demand.with(Subject::Stock, stock);
        for (subject, amount) in amounts {
            let (after, whole) = (before.with(subject, Place::Target), amount(&before, "catalog"));
            let (left, moved) = (amount(&after, "catalog"), amount(&after, subject.terms().target));
            assert!(
                moved > 0.0 && (left + moved - whole).abs() < whole * 1e-9,
                "{subject:?}"
            );
            assert_eq!(amount(&before.with(subject, Place::Both), "catalog"), whole);
        }
    }
}

#[test]
fn a_catalogue_that_is_too_large_is_advised_to_add_the_sections_that_it_lacks() {
    let advice = |sections| {
        let all = of(&shop_of(&design_with(sections))).advice;
        all.into_iter().find(|it| it.starts_with("a server of catalog"))
    };
    let found = advice("inventory: {}").unwrap();
    assert!(
        found.contains("add spec.postgres.content, spec.postgres.analytics to"),
        "{found}"
    );
    assert_eq!(advice("inventory: {}, content: {}, analytics: {}"), None);
}

#[test]
fn a_volume_that_is_too_small_for_the_descriptions_is_reported() {
    assert_eq!(
        of(&shop_of(&design_with("content: {}, analytics: {}"))).warnings(),
        [""; 0]
    );
    let warnings = of(&shop_of(&design_with("content: {storage: {size: 100Gi}}"))).warnings();
    assert!(
        warnings[0].starts_with("content-database is too small: the audience's products take"),
        "{warnings:?}"
    );
}

#[test]
fn a_custom_service_with_the_name_of_the_database_does_not_get_its_load() {
    let spec = "postgres: {analytics: {}}\nservices: {analytics: {image: a, port: 8080}}";
    let needs = of(&shop_of(spec)).needs;
    let has_need = |part| needs.iter().any(|it| it.part == part);
    assert_eq!(["analytics", "analytics-database"].map(has_need), [false, true]);
}
