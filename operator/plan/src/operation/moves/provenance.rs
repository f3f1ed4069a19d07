//! Where the volume claims of a layout come from. A move deletes the volumes of the side that does not serve, so claims that
//! someone else has put there, such as a tool that restores volumes, must never be taken for one side of a move.

use super::layout::Wish;
use crate::datastore::postgres::moves::Pending;
use crate::validation::Shape;
use shop_api::moves::{Layout, Order};
use std::collections::BTreeSet;

impl Wish<'_> {
    /// The layouts of the database without those that consist only of claims which no move of this shop has created, and
    /// the refusal that names such claims.
    pub(super) fn own_layouts(&self) -> (BTreeSet<Layout>, Option<Pending>) {
        let all = self.layouts(&[]);
        let is_ordered = |layout: &Layout| {
            self.order()
                .is_some_and(|it| [it.from.first, it.to.first].contains(&layout.first))
        };
        let is_foreign = |layout: &Layout| self.has_claims(*layout) && !self.runs(*layout) && !is_ordered(layout);
        let foreign = Vec::from_iter(all.iter().copied().filter(is_foreign));
        // A shop that is created again over its retained volumes has no servers yet, and adopts all of them.
        let Some(first) = foreign.first().filter(|_| all.iter().any(|it| self.runs(*it))) else {
            return (all, None);
        };
        let mut own = self.layouts(&foreign);
        own.retain(|it| foreign.iter().all(|other| other.first != it.first));
        let names = Vec::from_iter(self.scopes(*first).filter(|it| self.is_claimed_by(it, *first))).join(", ");
        let refusal = Pending {
            is_refused: true,
            why: format!(
                "the volume claims of {names} were not created by this shop and are left untouched; \
                 to use their data, delete the shop and the claims it now runs on, then apply it again; \
                 otherwise delete the claims of {names}"
            ),
        };
        (own, Some(refusal))
    }

    /// Whether the claims of the layout that a move leads to existed before the move was ordered.
    pub(super) fn is_adopted(&self, to: Layout) -> bool {
        let ordered = self.order().filter(|it| it.to.first == to.first);
        ordered.map_or_else(|| self.has_claims(to), |it| it.is_adopted)
    }

    fn order(&self) -> Option<&Order> {
        self.context.shape.moves.get(self.name).map(|it| &it.order)
    }

    /// Two layouts of different shops can share indexes, so the name of a StatefulSet or a claim is not enough.
    fn runs(&self, layout: Layout) -> bool {
        self.scopes(layout)
            .any(|it| belongs(self.context.shape.stateful_sets.get(&it), layout))
    }

    fn has_claims(&self, layout: Layout) -> bool {
        self.scopes(layout).any(|it| self.is_claimed_by(&it, layout))
    }

    fn is_claimed_by(&self, scope: &str, layout: Layout) -> bool {
        belongs(self.context.shape.claims.get(scope), layout)
    }
}

/// The original layout, which starts at index 0, is not written into an annotation.
fn belongs(shape: Option<&Shape>, layout: Layout) -> bool {
    shape.is_some_and(|it| it.layout.map_or(0, |it| it.first) == layout.first)
}
