//! The objects that a watch has most recently reported as removed. The response to a write can arrive after that report,
//! and would otherwise put the object back into the cache until the kind is listed again.

use kube::api::ObjectMeta;
use std::collections::VecDeque;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

/// Far more than are removed of one kind while a write is in progress.
const MOST: usize = 512;

/// A digest of each object's UID with its last version, the oldest first.
#[derive(Default)]
pub(super) struct Removals(VecDeque<(u64, u64)>);

fn key(meta: &ObjectMeta) -> Option<(u64, u64)> {
    let object = BuildHasherDefault::<DefaultHasher>::default().hash_one(meta.uid.as_ref()?);
    Some((object, meta.resource_version.as_ref()?.parse().ok()?))
}

impl Removals {
    pub fn record(&mut self, meta: &ObjectMeta) {
        if self.0.len() >= MOST {
            self.0.pop_front();
        }
        self.0.extend(key(meta));
    }

    /// Whether the object was removed at or after this version.
    pub fn covers(&self, meta: &ObjectMeta) -> bool {
        key(meta).is_some_and(|(object, version)| self.0.iter().any(|it| it.0 == object && it.1 >= version))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_latest_removals_are_kept() {
        let object = |number: usize| ObjectMeta {
            uid: Some(number.to_string()),
            resource_version: Some("7".into()),
            ..ObjectMeta::default()
        };
        let mut removals = Removals::default();
        (0..=MOST).for_each(|number| removals.record(&object(number)));
        assert_eq!([0, 1, MOST].map(|it| removals.covers(&object(it))), [false, true, true]);
    }
}
