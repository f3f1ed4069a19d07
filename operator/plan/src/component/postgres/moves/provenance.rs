//! Where the volume claims of a layout come from. A move deletes the volumes of the side that does not serve, so claims that
//! someone else has put there, such as a tool that restores volumes, must never be taken for one side of a move.

use super::{Pending, Wish};
use shop_api::moves::{Layout, Order};
use std::collections::BTreeSet;

impl Wish<'_> {
    /// Removes the layouts that consist only of claims which no move of this shop has created, and explains the first.
    pub(super) fn remove_foreign(&self, layouts: &mut BTreeSet<Layout>) -> Option<Pending> {
        // A shop that is created again over its retained volumes has no servers yet, and adopts all of them.
        if !layouts.iter().any(|it| self.has_servers(*it)) {
            return None;
        }
        let is_ordered = |layout: &Layout| {
            self.order()
                .is_some_and(|it| [it.from.first, it.to.first].contains(&layout.first))
        };
        let is_own = |layout: &Layout| self.has_servers(*layout) || is_ordered(layout) || !self.has_claims(*layout);
        let foreign = layouts.iter().copied().find(|it| !is_own(it))?;
        layouts.retain(is_own);
        let names = Vec::from_iter(self.scopes(foreign)).join(", ");
        Some(Pending {
            is_refused: true,
            why: format!(
                "the volume claims of {names} were not created by this shop and are left untouched; \
                 to use their data, delete the shop and the claims it now runs on, then apply it again; \
                 otherwise delete the claims of {names}"
            ),
        })
    }

    /// Whether the claims of the layout that a move leads to existed before the move was ordered.
    pub(super) fn is_adopted(&self, to: Layout) -> bool {
        let ordered = self.order().filter(|it| it.to.first == to.first);
        ordered.map_or_else(|| self.has_claims(to) && !self.has_servers(to), |it| it.is_adopted)
    }

    fn order(&self) -> Option<&Order> {
        self.context.shape.moves.get(self.name).map(|it| &it.order)
    }

    pub(super) fn has_servers(&self, layout: Layout) -> bool {
        self.scopes(layout)
            .any(|it| self.context.shape.stateful_sets.contains_key(&it))
    }

    fn has_claims(&self, layout: Layout) -> bool {
        self.scopes(layout)
            .any(|it| self.context.shape.claims.contains_key(&it))
    }
}
