//! A value that is kept compressed while nobody needs it, and opens by itself. See docs/many-shops.md.

use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;
use std::ops::{Deref, DerefMut};
use std::sync::{Arc, Mutex, OnceLock, PoisonError, Weak};
use zstd::bulk::{Compressor, Decompressor};

const LEVEL: i32 = 3;
/// Values share a dictionary if their sizes differ by about this factor or less.
const LIKE_SIZE: f64 = 1.25;

/// By sort and size. Each is the first such value, and lasts for as long as another needs it.
type Dictionaries = BTreeMap<(&'static str, u8), Weak<Vec<u8>>>;
static DICTIONARIES: Mutex<Dictionaries> = Mutex::new(BTreeMap::new());

#[derive(Debug, Default)]
pub struct Packed<T> {
    open: OnceLock<Box<T>>,
    /// `None`: it may have changed since it was packed.
    frame: Option<Frame>,
}

#[derive(Debug)]
struct Frame {
    dictionary: Arc<Vec<u8>>,
    bytes: Box<[u8]>,
    size: usize,
}

impl<T: Serialize> Packed<T> {
    /// For what is nearly the same in every shop. It may outlive its shop as a dictionary, so it must be no secret.
    pub fn pack_like(&mut self, sort: &'static str) {
        self.pack_with(|json| {
            let mut all = DICTIONARIES.lock().unwrap_or_else(PoisonError::into_inner);
            let known = all.entry((sort, (json.len() as f64).log(LIKE_SIZE) as u8)).or_default();
            let dictionary = known.upgrade().unwrap_or_else(|| Arc::new(json.to_vec()));
            *known = Arc::downgrade(&dictionary);
            dictionary
        });
    }

    pub fn pack(&mut self) {
        self.pack_with(|_| Arc::default());
    }

    /// What cannot be packed stays open.
    fn pack_with(&mut self, dictionary: impl FnOnce(&[u8]) -> Arc<Vec<u8>>) {
        self.frame = self.frame.take().or_else(|| {
            let json = serde_json::to_vec(self.open.get()?).ok()?;
            let dictionary = dictionary(&json);
            let bytes = Compressor::with_dictionary(LEVEL, &dictionary)
                .ok()?
                .compress(&json)
                .ok()?;
            Some(Frame {
                dictionary,
                // Copied: shrunk in its place, it would keep a large piece of the heap from being used again.
                bytes: bytes.as_slice().into(),
                size: json.len(),
            })
        });
        if self.frame.is_some() {
            self.open.take();
        }
    }
}

impl Frame {
    /// Panics rather than have anything seem absent.
    fn unpack<T: DeserializeOwned>(&self) -> T {
        let json =
            Decompressor::with_dictionary(&self.dictionary).and_then(|mut it| it.decompress(&self.bytes, self.size));
        serde_json::from_slice(&json.expect("this process has compressed it")).expect("this process has written it")
    }
}

impl<T: Default + DeserializeOwned> Deref for Packed<T> {
    type Target = T;

    fn deref(&self) -> &T {
        self.open
            .get_or_init(|| self.frame.as_ref().map(Frame::unpack).unwrap_or_default())
    }
}

impl<T: Default + DeserializeOwned> DerefMut for Packed<T> {
    fn deref_mut(&mut self) -> &mut T {
        let _: &T = self;
        self.frame = None;
        self.open.get_mut().expect("it has just been opened")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_second_of_a_sort_takes_little_room_outlives_the_first_and_keeps_its_edits() {
        let common = Vec::from_iter(rand::random_iter::<u16>().take(10_000).map(|it| it | 1 << 15));
        let [first, mut second] = [1, 2].map(|own| {
            let mut packed = Packed::<Vec<u16>>::default();
            packed.extend(common.iter().chain([&own]));
            packed.pack_like("numbers");
            packed
        });
        drop(first);
        let frame = second.frame.as_ref().unwrap();
        assert!(frame.bytes.len() < 100 && second.open.get().is_none());
        let dictionary = Arc::downgrade(&frame.dictionary);
        assert_eq!(second.pop(), Some(2));
        second.pack();
        assert!(*second == common && dictionary.upgrade().is_none());
    }
}
