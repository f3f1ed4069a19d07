//! Expanded volumes together with reverts and moves.

use super::*;
use crate::accepted;

impl World {
    /// Also keeps the accepted spec, binds the claims, and returns the refusal of a move.
    fn edit(&mut self, orders: &str) -> Option<String> {
        let mut refused = None;
        for _ in 0..3 {
            refused = refusal(&self.pass(&format!("{{orders: {{{orders}}}}}")).unwrap());
            let mut bodies = self.plan.objects.iter().filter_map(Object::applied);
            let record = bodies.find(|it| it["data"][accepted::FILE].is_string()).unwrap();
            self.seen.accepted_spec = accepted::read(&Seen::Known(from_value(record.clone()).unwrap()));
            let Seen::Known(claims) = &mut self.seen.claims else {
                panic!()
            };
            for claim in claims {
                let capacity = json!(claim.spec)["resources"]["requests"].clone();
                claim.status = from_value(json!({"phase": "Bound", "capacity": capacity})).unwrap();
            }
            // The volumes have been expanded at once.
            let (Seen::Known(sets), Seen::Known(claims)) = (&mut self.seen.stateful_sets, &mut self.seen.claims) else {
                panic!()
            };
            for (set, claim) in sets.iter_mut().zip(claims) {
                let size = &set.metadata.annotations.as_ref().unwrap()[crate::names::VOLUME_SIZE_ANNOTATION];
                let resources = json!({"requests": {"storage": size}});
                let templates = set.spec.as_mut().unwrap().volume_claim_templates.as_mut().unwrap();
                for it in [&mut templates[0], claim] {
                    it.spec.as_mut().unwrap().resources = from_value(resources.clone()).unwrap();
                }
            }
        }
        refused
    }

    fn size(&self, index: u16) -> &str {
        let name = format!("demo-orders-{index}");
        let set = self
            .plan
            .objects
            .iter()
            .find(|it| (it.kind(), it.name()) == ("StatefulSet", &name));
        let annotations = &set.unwrap().applied().unwrap()["metadata"]["annotations"];
        annotations[crate::names::VOLUME_SIZE_ANNOTATION].as_str().unwrap()
    }

    fn expanded() -> Self {
        let mut world = Self::new();
        for size in ["20Gi", "30Gi", "40Gi"] {
            assert_eq!(world.edit(&format!("storage: {{size: {size}}}")), None);
        }
        world
    }
}

#[test]
fn a_reverted_expansion_starts_no_move_until_the_revision_changes() {
    let mut world = World::expanded();
    for size in ["30Gi", "20Gi"] {
        let refused = world.edit(&format!("storage: {{size: {size}}}")).unwrap();
        assert!(
            refused.contains("set it to 40Gi, or change spec.postgres.orders.revision"),
            "{refused}"
        );
        assert_eq!((&*world.volumes(), world.size(0)), ("01", "40Gi"));
    }
    assert_eq!(world.edit("storage: {size: 20Gi}, revision: 1"), None);
    assert_eq!((&*world.volumes(), world.size(2)), ("0123", "20Gi"));
    assert!(!world.seen.moves["orders"].order.undo);
    world.edit("storage: {size: 20Gi}");
    assert!(world.seen.moves["orders"].order.undo);
}

#[test]
fn a_size_that_the_database_never_had_starts_a_move() {
    let mut world = World::expanded();
    assert_eq!(world.edit("storage: {size: 25Gi}"), None);
    assert_eq!((&*world.volumes(), world.size(2)), ("0123", "25Gi"));
    for (size, kept) in [("25Gi", "25Gi"), ("30Gi", "30Gi"), ("25Gi", "30Gi")] {
        world.edit(&format!("storage: {{size: {size}}}"));
        assert_eq!((world.size(2), world.seen.moves["orders"].order.undo), (kept, false));
    }
}

#[test]
fn servers_that_serve_during_a_move_are_expanded_when_they_fill_up_and_the_move_can_still_be_undone() {
    const LARGER: &str = "shards: 4, storage: {size: 50Gi}";
    let mut world = World::expanded();
    world.edit(LARGER);
    assert_eq!([world.size(0), world.size(2)], ["40Gi", "50Gi"]);
    let Some(Seen::Known(datastore::View::Postgres(view))) = datastores(&mut world.seen).get_mut("demo-orders-1")
    else {
        panic!()
    };
    view.free_space = Some(5 << 30);
    world.edit(LARGER);
    assert_eq!([world.size(0), world.size(1)], ["50Gi", "50Gi"]);
    world.edit("shards: 2, storage: {size: 40Gi}");
    assert!(world.seen.moves["orders"].order.undo);
}
