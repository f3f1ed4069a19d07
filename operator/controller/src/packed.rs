//! A value that is kept compressed while nobody needs it, and opens by itself. See docs/decisions/kube-runtime.md.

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
    frame: Option<Arc<Frame>>,
}

#[derive(Debug)]
struct Frame {
    dictionary: Dictionary,
    bytes: Box<[u8]>,
    size: usize,
}

#[derive(Debug)]
enum Dictionary {
    Common(Arc<Vec<u8>>),
    Twin(Option<Arc<Frame>>),
}

impl Dictionary {
    fn bytes(&self) -> Arc<Vec<u8>> {
        match self {
            Self::Common(bytes) => bytes.clone(),
            Self::Twin(frame) => frame.as_deref().map(Frame::json).unwrap_or_default().into(),
        }
    }
}

impl<T: Serialize> Packed<T> {
    /// For what is nearly the same in every shop. It may outlive its shop as a dictionary, so it must be no secret.
    pub fn pack_like(&mut self, sort: &'static str) {
        self.pack_with(|json| {
            let mut all = DICTIONARIES.lock().unwrap_or_else(PoisonError::into_inner);
            let known = all.entry((sort, (json.len() as f64).log(LIKE_SIZE) as u8)).or_default();
            let dictionary = known.upgrade().unwrap_or_else(|| Arc::new(json.to_vec()));
            *known = Arc::downgrade(&dictionary);
            Dictionary::Common(dictionary)
        });
    }

    pub fn pack(&mut self) {
        self.pack_with(|_| Dictionary::Twin(None));
    }

    /// For what is mostly in another value too, which has just been packed. No former state of that is kept.
    pub fn pack_beside<U>(&mut self, twin: &Packed<U>)
    where
        T: Default + DeserializeOwned,
    {
        let address = |frame: &Option<Arc<Frame>>| frame.as_ref().map(Arc::as_ptr);
        if let Some(Dictionary::Twin(former)) = self.frame.as_ref().map(|it| &it.dictionary)
            && address(former) != address(&twin.frame)
        {
            let _: &mut T = self;
        }
        self.pack_with(|_| Dictionary::Twin(twin.frame.clone()));
    }

    /// What cannot be packed stays open.
    fn pack_with(&mut self, dictionary: impl FnOnce(&[u8]) -> Dictionary) {
        self.frame = self.frame.take().or_else(|| {
            let json = serde_json::to_vec(self.open.get()?).ok()?;
            let dictionary = dictionary(&json);
            let bytes = Compressor::with_dictionary(LEVEL, &dictionary.bytes())
                .ok()?
                .compress(&json)
                .ok()?;
            Some(Arc::new(Frame {
                dictionary,
                // Copied: shrunk in its place, it would keep a large piece of the heap from being used again.
                bytes: bytes.as_slice().into(),
                size: json.len(),
            }))
        });
        if self.frame.is_some() {
            self.open.take();
        }
    }
}

/// Panics rather than have anything seem absent.
impl Frame {
    fn json(&self) -> Vec<u8> {
        Decompressor::with_dictionary(&self.dictionary.bytes())
            .and_then(|mut it| it.decompress(&self.bytes, self.size))
            .expect("this process has compressed it")
    }

    fn unpack<T: DeserializeOwned>(&self) -> T {
        serde_json::from_slice(&self.json()).expect("this process has written it")
    }
}

impl<T: Clone + Default + DeserializeOwned> Packed<T> {
    /// Leaves it packed.
    pub fn copy(&self) -> T {
        self.frame.as_deref().map_or_else(|| T::clone(self), Frame::unpack)
    }
}

impl<T: Default + DeserializeOwned> Deref for Packed<T> {
    type Target = T;

    fn deref(&self) -> &T {
        self.open
            .get_or_init(|| self.frame.as_deref().map(Frame::unpack).unwrap_or_default())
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
    fn a_twin_takes_little_room_and_keeps_nothing_that_the_other_has_lost() {
        let key = Vec::from_iter(rand::random_iter::<u16>().take(1000));
        let [mut one, mut twin]: [Packed<Vec<u16>>; 2] = Default::default();
        (*one, *twin) = (key.clone(), key.clone());
        one.pack();
        twin.pack_beside(&one);
        assert!(twin.frame.as_ref().unwrap().bytes.len() < 100);
        let former = Arc::downgrade(one.frame.as_ref().unwrap());
        one.clear();
        one.pack();
        twin.pack_beside(&one);
        assert!(*twin == key && former.upgrade().is_none());
    }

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
        let dictionary = Arc::downgrade(&frame.dictionary.bytes());
        assert_eq!(second.pop(), Some(2));
        second.pack();
        assert!(*second == common && dictionary.upgrade().is_none());
    }
}
