//! Sizes the Tokio runtime by the container's CPU request. By default, Tokio starts a thread for each core of the node, and
//! a small pod on a large node would spend its time waking them.

use shop_contract::env;
use std::num::NonZero;
use tokio::runtime::{Builder, Runtime};

/// Tokio's own setting, which takes precedence.
const TOKIO_WORKER_THREADS: &str = "TOKIO_WORKER_THREADS";
/// Each connection is an open file. Some container runtimes start a process with a soft limit of 1,024.
const OPEN_FILES: u64 = 65_536;

pub fn runtime() -> std::io::Result<Runtime> {
    // A sandbox may forbid this, and the process can still run with the limit that it has.
    let _ = rlimit::increase_nofile_limit(OPEN_FILES);
    let mut builder = Builder::new_multi_thread();
    let request = std::env::var(env::CPU_REQUEST).ok().and_then(|text| text.parse().ok());
    let cores = std::thread::available_parallelism().map_or(1, NonZero::get);
    if std::env::var_os(TOKIO_WORKER_THREADS).is_none() {
        builder.worker_threads(threads(request, cores));
    }
    builder.enable_all().build()
}

/// Enough threads to use twice the request. Kubernetes reports a missing request as 0.
fn threads(millicores: Option<usize>, cores: usize) -> usize {
    let wanted = millicores.filter(|millicores| *millicores > 0);
    wanted.map_or(cores, |millicores| millicores.div_ceil(500).min(cores))
}

#[cfg(test)]
mod tests {
    use super::threads;

    #[test]
    fn threads_follow_the_request_up_to_the_available_cores() {
        let on_64_cores = |request| threads(request, 64);
        assert_eq!(
            [Some(5), Some(500), Some(501), Some(2000)].map(on_64_cores),
            [1, 1, 2, 4]
        );
        assert_eq!([None, Some(0), Some(48_000)].map(on_64_cores), [64; 3]);
    }
}
