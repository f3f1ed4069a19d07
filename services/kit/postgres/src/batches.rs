//! The batches of a bulk command, which shares its database and its statement timeout with the customers' requests.

use crate::StoreError;
use shop_kit_backoff::Backoff;
use std::time::Duration;

/// The number of consecutive failures after which the command gives up.
const MAX_FAILURES: u32 = 6;
const DELAYS: Backoff = Backoff::new(Duration::from_millis(250), Duration::from_secs(5));

/// The size of the next batch. It is halved whenever a batch runs into the statement timeout.
#[derive(Debug)]
pub struct Batches {
    size: u32,
    delays: Backoff,
}

impl Batches {
    pub fn of_at_most(size: u32) -> Self {
        Self { size, delays: DELAYS }
    }

    /// Runs one batch of the size that it is given, and repeats it while the database is busy or failing over. The batch
    /// must be idempotent.
    pub async fn run<T, F>(&mut self, batch: impl Fn(u32) -> F) -> Result<T, StoreError>
    where
        F: Future<Output = Result<T, StoreError>>,
    {
        let mut delays = self.delays;
        loop {
            match batch(self.size).await {
                Err(error) if error.is_unavailable() && delays.failures() + 1 < MAX_FAILURES => {
                    if matches!(error, StoreError::TimedOut { .. }) {
                        self.size = self.size.div_ceil(2);
                    }
                    tracing::warn!(size = self.size, "a batch is repeated: {error}");
                    tokio::time::sleep(delays.next_delay()).await;
                }
                result => return result,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::RefCell;

    #[tokio::test]
    async fn only_a_transient_failure_is_repeated_and_only_a_timeout_halves_the_batch() {
        let (tier, detail) = (|| "postgres/catalog".into(), String::new);
        #[rustfmt::skip]
        let cases: [(StoreError, &[u32]); 3] = [
            (StoreError::TimedOut { tier: tier(), detail: detail() }, &[10, 5, 3, 2, 1, 1]),
            (StoreError::Unavailable { tier: tier(), detail: detail() }, &[10; 6]),
            (StoreError::Failed { tier: tier(), detail: detail() }, &[10]),
        ];
        for (error, expected) in cases {
            let sizes = RefCell::new(Vec::new());
            let fail = |size| {
                sizes.borrow_mut().push(size);
                std::future::ready(Err::<(), _>(error.clone()))
            };
            let delays = Backoff::new(Duration::from_millis(2), Duration::from_millis(2));
            Batches { size: 10, delays }.run(fail).await.unwrap_err();
            assert_eq!(*sizes.borrow(), expected, "{error}");
        }
    }
}
