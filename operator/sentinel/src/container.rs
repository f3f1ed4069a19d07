//! Adapts the container's first process to what the cluster has given it, before that process becomes a server.

use crate::replace_file;
use anyhow::Result;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

/// The image's name service reads this file before /etc/passwd.
const USERS: &str = "/tmp/passwd";
/// `postgres` in the image.
const IMAGE_USER: u32 = 26;
/// A pooler accepts 2,000 clients, and some container runtimes allow only 1,024 open files.
const OPEN_FILES: u64 = 65_536;

pub fn prepare() -> Result<()> {
    if let Err(error) = rlimit::increase_nofile_limit(OPEN_FILES) {
        log!("WARNING", "cannot raise the limit of open files: {error}");
    }
    match std::fs::metadata("/proc/self")?.uid() {
        IMAGE_USER => Ok(()),
        // initdb, psql and peer authentication need the user to be named postgres.
        id => replace_file(Path::new(USERS), &format!("postgres:x:{id}:{id}::/tmp:/bin/sh\n")),
    }
}
