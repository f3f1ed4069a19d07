//! Finds a service's workers in DNS, ranks them for each job, and exchanges announcements with them over UDP.

use crate::{Job, WakeSettings};
use shop_kit_config::HostPort;
use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::Instant;
use twox_hash::XxHash64;

/// A list of workers that is older than this is looked up again when an announcement is sent or received.
const LIST_LIFETIME: Duration = Duration::from_secs(5);
/// The same for an idle worker that is in the list.
const IDLE_LIST_LIFETIME: Duration = Duration::from_secs(60);
/// Other processes may not know a new worker for this long, because they and the DNS servers cache the list.
const UNKNOWN_FOR: Duration = Duration::from_secs(45);
/// The owner of a job and the workers that take over if it fails.
const OWNER_AND_BACKUPS: usize = 3;
const MAX_ANNOUNCEMENT_BYTES: usize = 64;

/// One process's view of the workers of its service. Clones share the view.
#[derive(Clone, Debug, Default)]
pub struct Workers(Arc<Shared>);

#[derive(Debug, Default)]
struct Shared {
    /// Keyed by the text of a job. Only local jobs have an entry, so datagrams cannot make the map grow.
    alarms: Mutex<HashMap<String, watch::Sender<()>>>,
    network: OnceLock<Network>,
    list: Mutex<List>,
}

#[derive(Debug)]
struct Network {
    names: Vec<HostPort>,
    /// The port on which this process listens, if it is a worker.
    port: Option<u16>,
    joined_at: Instant,
    ipv4: Option<UdpSocket>,
    ipv6: Option<UdpSocket>,
}

#[derive(Debug, Default)]
struct List {
    workers: BTreeSet<SocketAddr>,
    own: Option<SocketAddr>,
    looked_up_at: Option<Instant>,
    /// While a lookup runs, the announcements to repeat if it finds other workers.
    to_repeat: Option<HashSet<(Job, usize)>>,
}

impl Workers {
    /// Starts sending announcements to the workers. A worker also starts listening for them.
    pub async fn join(&self, settings: &WakeSettings, is_worker: bool) -> io::Result<()> {
        let mut port = None;
        if is_worker {
            let socket = listen(settings.listen).await?;
            port = Some(socket.local_addr()?.port());
            tokio::spawn(self.clone().receive(socket));
        }
        let network = Network {
            names: settings.workers.clone(),
            port,
            joined_at: Instant::now(),
            ipv4: sender(Ipv4Addr::UNSPECIFIED.into()),
            ipv6: sender(Ipv6Addr::UNSPECIFIED.into()),
        };
        if self.0.network.set(network).is_err() {
            return Err(io::Error::other("this process has already joined its workers"));
        }
        drop(self.list());
        Ok(())
    }

    /// Wakes the job in every worker.
    pub fn announce(&self, job: Job) {
        self.send(job, usize::MAX);
    }

    /// Wakes the job only in its owner and in the two workers that rank next.
    pub fn announce_to_owner(&self, job: Job) {
        self.send(job, OWNER_AND_BACKUPS);
    }

    /// The position of this worker among all workers for one job, by rendezvous hashing. The owner has rank 0. Returns
    /// `None` while no workers are known.
    pub fn rank(&self, job: Job) -> Option<usize> {
        let list = self.idle_list();
        let ranked = ranked(&list.workers, &job.to_string());
        let position = ranked.iter().position(|worker| Some(*worker) == list.own);
        // A worker that is not in the list yet, or no longer, backs up the others.
        position.or((!ranked.is_empty()).then_some(1))
    }

    /// Whether this process is a worker that the other processes can be expected to know.
    pub fn is_reachable(&self) -> bool {
        let network = self.0.network.get();
        network.is_some_and(|network| network.is_fixed() || network.joined_at.elapsed() >= UNKNOWN_FOR)
            && self.idle_list().own.is_some()
    }

    pub(crate) fn subscribe(&self, job: Job) -> watch::Receiver<()> {
        lock(&self.0.alarms).entry(job.to_string()).or_default().subscribe()
    }

    fn ring(&self, job: &str) {
        if let Some(alarm) = lock(&self.0.alarms).get(job) {
            alarm.send_replace(());
        }
    }

    fn send(&self, job: Job, recipients: usize) {
        let text = job.to_string();
        let (workers, own) = {
            let mut list = self.list();
            if let Some(to_repeat) = &mut list.to_repeat {
                to_repeat.insert((job, recipients));
            }
            (ranked(&list.workers, &text), list.own)
        };
        if own.is_none() {
            self.ring(&text);
        }
        for worker in workers.into_iter().take(recipients) {
            match self.0.network.get() {
                Some(network) if Some(worker) != own => network.send(&text, worker),
                _ => self.ring(&text),
            }
        }
    }

    fn list(&self) -> MutexGuard<'_, List> {
        self.list_within(LIST_LIFETIME)
    }

    fn idle_list(&self) -> MutexGuard<'_, List> {
        let is_listed = lock(&self.0.list).own.is_some();
        self.list_within(if is_listed { IDLE_LIST_LIFETIME } else { LIST_LIFETIME })
    }

    /// Starts a lookup in the background if the list is older than `lifetime`. Nothing ever waits for DNS.
    fn list_within(&self, lifetime: Duration) -> MutexGuard<'_, List> {
        let mut list = lock(&self.0.list);
        let is_old = list.looked_up_at.is_none_or(|at| at.elapsed() >= lifetime);
        if is_old
            && list.to_repeat.is_none()
            && self.0.network.get().is_some()
            && let Ok(runtime) = tokio::runtime::Handle::try_current()
        {
            list.to_repeat = Some(HashSet::new());
            runtime.spawn(self.clone().look_up());
        }
        list
    }

    /// A failed lookup keeps the previous list.
    async fn look_up(self) {
        let Some(network) = self.0.network.get() else { return };
        let found = network.resolve().await;
        let mut list = lock(&self.0.list);
        let to_repeat = list.to_repeat.take().unwrap_or_default();
        list.looked_up_at = Some(Instant::now());
        match found {
            Ok(workers) if workers != list.workers => {
                list.own = workers.iter().copied().find(|worker| network.is_own(*worker));
                list.workers = workers;
                drop(list);
                for (job, recipients) in to_repeat {
                    self.send(job, recipients);
                }
            }
            Ok(_) => {}
            Err(error) => tracing::debug!("cannot look up the workers: {error}"),
        }
    }

    async fn receive(self, socket: tokio::net::UdpSocket) {
        let mut buffer = [0; MAX_ANNOUNCEMENT_BYTES];
        loop {
            match socket.recv(&mut buffer).await {
                Ok(length) => {
                    drop(self.list());
                    self.ring(&String::from_utf8_lossy(&buffer[..length]));
                }
                Err(error) => {
                    tracing::warn!("cannot receive wake-up calls: {error}");
                    tokio::time::sleep(LIST_LIFETIME).await;
                }
            }
        }
    }
}

impl Network {
    async fn resolve(&self) -> io::Result<BTreeSet<SocketAddr>> {
        let mut workers = BTreeSet::new();
        for name in &self.names {
            workers.extend(tokio::net::lookup_host((name.host.as_str(), name.port)).await?);
        }
        Ok(workers)
    }

    /// Addresses, unlike names, are known to every process from the start.
    fn is_fixed(&self) -> bool {
        self.names.iter().all(|name| name.host.parse::<IpAddr>().is_ok())
    }

    /// A route to a local address has that address as its source. Connecting a UDP socket sends nothing.
    fn is_own(&self, worker: SocketAddr) -> bool {
        let source = || {
            let socket = UdpSocket::bind((unspecified(worker), 0))?;
            socket.connect(worker)?;
            socket.local_addr()
        };
        self.port == Some(worker.port()) && source().is_ok_and(|source| source.ip() == worker.ip())
    }

    fn send(&self, job: &str, worker: SocketAddr) {
        let socket = if worker.is_ipv4() { &self.ipv4 } else { &self.ipv6 };
        if let Some(Err(error)) = socket.as_ref().map(|socket| socket.send_to(job.as_bytes(), worker)) {
            tracing::debug!(job, %worker, "cannot send a wake-up call: {error}");
        }
    }
}

fn ranked(workers: &BTreeSet<SocketAddr>, job: &str) -> Vec<SocketAddr> {
    let mut ranked = Vec::from_iter(workers.iter().copied());
    ranked.sort_by_cached_key(|worker| Reverse(XxHash64::oneshot(0, format!("{worker} {job}").as_bytes())));
    ranked
}

fn unspecified(like: SocketAddr) -> IpAddr {
    match like {
        SocketAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
        SocketAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    }
}

/// Returns `None` if the kernel lacks this address family.
fn sender(address: IpAddr) -> Option<UdpSocket> {
    let socket = UdpSocket::bind((address, 0)).ok()?;
    socket.set_nonblocking(true).ok().map(|()| socket)
}

/// `[::]` also accepts IPv4, and stands for `0.0.0.0` if the kernel has no IPv6.
async fn listen(address: SocketAddr) -> io::Result<tokio::net::UdpSocket> {
    match tokio::net::UdpSocket::bind(address).await {
        Err(_) if address.ip() == Ipv6Addr::UNSPECIFIED => {
            tokio::net::UdpSocket::bind((Ipv4Addr::UNSPECIFIED, address.port())).await
        }
        bound => bound,
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests;
