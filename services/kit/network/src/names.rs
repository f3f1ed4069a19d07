//! The addresses that names had last. Those of Services change only when a Service is made anew.

use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

const LEARN_INTERVAL: Duration = Duration::from_secs(2);
/// For DNS, when an address is remembered. A later answer serves the next connection.
const PATIENCE: Duration = Duration::from_millis(50);

/// Cloning shares what is remembered.
#[derive(Clone, Debug, Default)]
pub struct Names(Arc<Mutex<HashMap<String, Vec<SocketAddr>>>>);

impl Names {
    /// Looks a name up ahead of its first use, which may come when a DNS server is lost: a lookup then takes 5 s and more.
    /// Must be called inside a runtime.
    pub fn learn(&self, name: &str) {
        let (names, name) = (Arc::downgrade(&self.0), name.to_owned());
        tokio::spawn(async move {
            // For as long as anybody else has them.
            while let Some(names) = names.upgrade()
                && Self(names).look_up(name.clone()).await.is_err()
            {
                tokio::time::sleep(LEARN_INTERVAL).await;
            }
        });
    }

    /// Remembers the answer.
    pub async fn look_up(self, name: String) -> io::Result<Vec<SocketAddr>> {
        let found = Vec::from_iter(tokio::net::lookup_host((name.as_str(), 0)).await?);
        self.all().insert(name, found.clone());
        Ok(found)
    }

    pub fn remembered(&self, name: &str) -> Option<Vec<SocketAddr>> {
        self.all().get(name).cloned()
    }

    fn all(&self) -> MutexGuard<'_, HashMap<String, Vec<SocketAddr>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Resolve for Names {
    /// What is remembered, when DNS fails or takes long. Each address is named many times, because the client tries one after the other
    /// and a Service chooses a pod for each attempt.
    fn resolve(&self, name: Name) -> Resolving {
        let remembered = self.remembered(name.as_str());
        let mut lookup = tokio::spawn(self.clone().look_up(name.as_str().to_owned()));
        Box::pin(async move {
            let found = match (tokio::time::timeout(PATIENCE, &mut lookup).await, remembered) {
                (Ok(Ok(Ok(found))), _) => found,
                (_, Some(remembered)) => remembered,
                (Ok(failed), None) => failed??,
                (Err(_), None) => lookup.await??,
            };
            Ok(Box::new(found.into_iter().cycle().take(crate::ATTEMPTS as usize)) as Addrs)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_name_that_cannot_be_looked_up_has_its_last_address() {
        // No query is sent for it, so the failure comes at once.
        let (names, name, address) = (Names::default(), "no..name", SocketAddr::from(([127, 0, 0, 1], 0)));
        assert!(names.resolve(name.parse().unwrap()).await.is_err());
        names.all().insert(name.into(), vec![address]);
        assert_eq!(
            names.resolve(name.parse().unwrap()).await.unwrap().next(),
            Some(address)
        );
    }
}
