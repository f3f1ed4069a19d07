//! The size and the class of the volumes on each side of a move.

use super::layout::Wish;
use crate::shop::{Bytes, Storage};
use crate::validation::Volume;
use shop_api::moves::Layout;

/// With less free space, the servers that a move will remove are expanded too. The alert fires at 15 %.
const EXPAND_BELOW_PERCENT: u64 = 20;

impl Wish<'_> {
    /// The size in the spec and that of the volumes, if these are larger.
    pub(super) fn smaller_size(&self, layout: Layout) -> Option<(Bytes, Bytes)> {
        // A claim that its owner has grown holds what is written, and more.
        let volume = self.volume(layout).filter(|it| !it.claimed)?;
        Some((self.size.filter(|size| *size < volume.size)?, volume.size))
    }

    /// A GitOps sync writes such a size back without anybody having asked for smaller volumes.
    pub(super) fn is_size_reverted(&self) -> bool {
        let floor = self.context.shape.floors.get(self.name);
        floor
            .zip(self.size)
            .is_some_and(|(floor, size)| floor.former_volume_bytes.contains(&size.0))
    }

    fn is_short_of_space(&self, layout: Layout) -> bool {
        let mut free = self
            .scopes(layout)
            .filter_map(|it| self.context.shape.free_percent.get(&it));
        free.any(|percent| *percent < EXPAND_BELOW_PERCENT)
    }

    /// A shard whose StatefulSet is being replaced does not speak for the others.
    pub(super) fn volume(&self, layout: Layout) -> Option<Volume> {
        let volumes = self.scopes(layout).filter_map(|it| self.context.shape.volume(&it));
        // An added database that gets no volumes can neither move nor be removed, so its storage can be corrected in place.
        let is_being_added = self.context.shape.is_being_added(self.name);
        let fixed = volumes.filter(|it| !(is_being_added && it.claimed));
        fixed.min_by_key(|it| (it.claimed, it.size))
    }

    /// New servers have the volumes of the `former` unless others are written. Those that are to go are expanded only
    /// when they run short of space.
    pub(super) fn storage(&self, layout: Layout, former: Layout, is_wanted: bool, sized: Bytes) -> Storage {
        let written = self.spec.storage.class_name.clone();
        let (size, class_name) = match (self.volume(layout), self.volume(former)) {
            (Some(it), _) if !is_wanted && self.is_short_of_space(layout) => {
                (it.size.max(self.size.unwrap_or_default()), it.class_name)
            }
            (Some(it), _) if !is_wanted => (it.size, it.class_name),
            // As when it was created: a StatefulSet that only its claims tell of may have lost only its labels.
            (Some(it), _) if it.claimed => (self.size.unwrap_or(it.size), written.and(it.class_name)),
            (Some(it), _) => (it.size.max(self.size.unwrap_or_default()), it.class_name),
            (None, Some(it)) => (self.size.unwrap_or(it.size), written.or(it.class_name)),
            (None, None) => (self.size.unwrap_or(sized), written),
        };
        Storage { size, class_name }
    }
}
