//! Passwords: Argon2id with the parameters OWASP names first (19 MiB, 2 passes, 1 lane). Hashing takes a core for tens
//! of milliseconds, so it runs on blocking threads, no more at a time than there are cores: a flood of log-ins queues
//! instead of taking the process's memory.

use argon2::{Algorithm, Argon2, Params, PasswordHash, PasswordHasher, PasswordVerifier, Version};
use shop_kit_http::ApiError;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;
use unicode_normalization::UnicodeNormalization;

/// KiB, passes, lanes (OWASP Password Storage Cheat Sheet).
const COST: (u32, u32, u32) = (19 * 1024, 2, 1);
/// Hashes at a time at most, whatever the number of cores: each holds 19 MiB.
const MAX_CONCURRENT: usize = 4;
/// Of guests and deleted accounts. No password has it.
pub const NO_HASH: &str = "-";
/// Of staff who log in at an identity provider.
pub const ELSEWHERE: &str = "oidc";
const TIER: &str = "service/user";

/// Cloning shares the limit.
#[derive(Clone)]
pub struct Passwords {
    slots: Arc<Semaphore>,
    timeout: Duration,
}

impl Passwords {
    /// `timeout` is how long a request waits for its turn.
    pub fn new(timeout: Duration) -> Self {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        Self {
            slots: Arc::new(Semaphore::new(cores.min(MAX_CONCURRENT))),
            timeout,
        }
    }

    /// A PHC string to keep.
    pub async fn hash(&self, password: String) -> Result<String, ApiError> {
        self.run(move || {
            argon2()?
                .hash_password(normalised(&password).as_bytes())
                .map(|hash| hash.to_string())
        })
        .await
    }

    /// Whether the password belongs to the hash. `None` is an unknown customer: never true, and as slow.
    pub async fn verify(&self, password: String, hash: Option<String>) -> Result<bool, ApiError> {
        let hash = hash.filter(|hash| is_hash(hash));
        let known = hash.is_some();
        let hash = hash.unwrap_or_else(dummy_hash);
        let matches = self
            .run(move || {
                let hash = PasswordHash::new(&hash)?;
                let (argon2, normal) = (argon2()?, normalised(&password));
                let fits = |text: &str| argon2.verify_password(text.as_bytes(), &hash).is_ok();
                // An old hash is of the password as it was typed.
                Ok(fits(&normal) || (normal != password && fits(&password)))
            })
            .await?;
        Ok(known && matches)
    }

    async fn run<T, F>(&self, work: F) -> Result<T, ApiError>
    where
        T: Send + 'static,
        F: FnOnce() -> Result<T, argon2::password_hash::Error> + Send + 'static,
    {
        let slot = tokio::time::timeout(self.timeout, self.slots.clone().acquire_owned()).await;
        let Ok(Ok(slot)) = slot else {
            return Err(ApiError::unavailable(TIER, "too many log-ins at once"));
        };
        // The slot goes with the work: a request that was given up does not let another start beside it.
        let done = tokio::task::spawn_blocking(move || {
            let done = work();
            drop(slot);
            done
        });
        done.await
            .map_err(|error| ApiError::internal(TIER, error))?
            .map_err(|error| ApiError::internal(TIER, error))
    }
}

pub fn is_hash(stored: &str) -> bool {
    ![NO_HASH, ELSEWHERE].contains(&stored)
}

/// Keyboards compose letters differently (NIST SP 800-63B, 3.1.1.2).
fn normalised(password: &str) -> String {
    password.nfc().collect()
}

/// A hash no password has, which takes as long to verify as a real one.
pub fn dummy_hash() -> String {
    let (memory, passes, lanes) = COST;
    let (salt, hash) = ("A".repeat(22), "A".repeat(43));
    format!("$argon2id$v=19$m={memory},t={passes},p={lanes}${salt}${hash}")
}

fn argon2() -> Result<Argon2<'static>, argon2::password_hash::Error> {
    let (memory, passes, lanes) = COST;
    let params = Params::new(memory, passes, lanes, None)?;
    Ok(Argon2::new(Algorithm::Argon2id, Version::V0x13, params))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_password_is_recognised_and_another_is_not() {
        let passwords = Passwords::new(Duration::from_secs(60));
        let hash = passwords.hash("correct horse".to_owned()).await.unwrap();
        assert!(hash.starts_with("$argon2id$v=19$m=19456,t=2,p=1$"), "{hash}");
        assert!(
            passwords
                .verify("correct horse".to_owned(), Some(hash.clone()))
                .await
                .unwrap()
        );
        assert!(!passwords.verify("wrong horse".to_owned(), Some(hash)).await.unwrap());
        assert!(!passwords.verify("nobody".to_owned(), None).await.unwrap());
    }

    #[tokio::test]
    async fn nobody_costs_what_a_customer_costs() {
        let passwords = Passwords::new(Duration::from_secs(60));
        let (real, nobody) = (passwords.hash("correct horse".to_owned()).await.unwrap(), dummy_hash());
        let (real, nobody) = (PasswordHash::new(&real).unwrap(), PasswordHash::new(&nobody).unwrap());
        assert_eq!(
            (nobody.algorithm, nobody.version, &nobody.params),
            (real.algorithm, real.version, &real.params)
        );
        let length = |hash: &PasswordHash| hash.hash.map(|hash| hash.len());
        assert_eq!(length(&nobody), length(&real));
    }
}
