//! The replication lag in the datastores' answers, for the operator's metrics.

use crate::memory::Datastores;
use shop_plan::datastore::View;
use shop_plan::observed::Seen;
use std::collections::BTreeMap;

/// Of a datastore that did not answer, nothing is known.
pub fn of_standbys(datastores: &Datastores) -> BTreeMap<&str, u64> {
    let views = datastores.known().into_iter().flat_map(BTreeMap::values);
    views.filter_map(Seen::known).flat_map(View::lag).collect()
}

pub fn of_region(datastores: &Datastores) -> BTreeMap<&str, u64> {
    let views = datastores.known().into_iter().flat_map(BTreeMap::values);
    let leaders = views.filter_map(|it| it.known()?.region()).flat_map(|it| &it.leaders);
    leaders
        .filter_map(|(label, it)| Some((label.as_str(), it.lag_bytes?)))
        .collect()
}

#[cfg(test)]
pub mod tests {
    use super::*;
    use shop_plan::component::postgres;

    pub fn standby(lag: u64, role: &str) -> Datastores {
        let mut view = postgres::View::healthy("demo-orders-0", 2, 0);
        view.members[1].lag_bytes = Some(lag);
        view.members[1].role = role.into();
        Seen::Known([("demo-orders-0".to_owned(), Seen::Known(View::Postgres(view)))].into())
    }

    #[test]
    fn only_a_known_lag_of_a_standby_is_a_figure() {
        assert_eq!(
            of_standbys(&standby(4096, "replica")),
            BTreeMap::from([("demo-orders-0-1", 4096)])
        );
        let mut view = postgres::View::healthy("demo-orders-0", 2, 0);
        view.members[1].lag_bytes = None;
        let mut without_primary = postgres::View::healthy("demo-orders-1", 2, 0);
        without_primary.members.remove(0);
        let silent = Seen::Unknown("no answer within 10 s".to_owned());
        let datastores = [
            ("demo-orders-0", Seen::Known(View::Postgres(view))),
            ("demo-orders-1", Seen::Known(View::Postgres(without_primary))),
            ("demo-catalog-0", silent),
        ];
        let datastores = datastores.map(|(name, view)| (name.to_owned(), view));
        assert_eq!(of_standbys(&Seen::Known(datastores.into())), BTreeMap::new());
    }

    #[test]
    fn only_a_streaming_shard_has_a_lag_between_the_regions() {
        let leader = |lag_bytes| shop_plan::datastore::region::Leader {
            lag_bytes,
            ..Default::default()
        };
        let view = shop_plan::datastore::region::View {
            peer: Err("no route".into()),
            leaders: [("orders-0".into(), leader(Some(7))), ("orders-1".into(), leader(None))].into(),
            witness: None,
        };
        let datastores = [("demo-region-link".to_owned(), Seen::Known(View::Region(view.into())))];
        assert_eq!(
            of_region(&Seen::Known(datastores.into())),
            BTreeMap::from([("orders-0", 7)])
        );
    }
}
