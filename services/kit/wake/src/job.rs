//! The name under which work is announced.

use std::fmt;

/// A kind of background work, optionally in one shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Job {
    name: &'static str,
    shard: Option<u16>,
}

impl Job {
    /// `name` is unique in the shop and has at most 48 bytes, such as `product.pictures`.
    pub const fn new(name: &'static str) -> Self {
        assert!(name.len() <= 48, "the name of a job must fit into an announcement");
        Self { name, shard: None }
    }

    /// The same job in one shard, or in a database without shards.
    pub const fn in_shard(self, shard: Option<u16>) -> Self {
        Self { shard, ..self }
    }
}

/// This text is also the content of an announcement.
impl fmt::Display for Job {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.shard {
            Some(shard) => write!(formatter, "{}/{shard}", self.name),
            None => formatter.write_str(self.name),
        }
    }
}
