//! Work that continues when its client disconnects: a change that was started is finished or rolled back, not cut off.

use crate::ApiError;
use crate::admission::Admitted;
use crate::confirmation::Confirmations;
use futures::FutureExt;
use shop_kit_telemetry::Scope;

pub async fn run_to_completion<T: Send + 'static>(
    work: impl Future<Output = Result<T, ApiError>> + Send + 'static,
) -> Result<T, ApiError> {
    let place = Admitted::current();
    let work = Confirmations::current().collect(work);
    let task = tokio::spawn(Scope::current().run(work).inspect(|_| drop(place)));
    // It panicked: the client gets an answer all the same.
    task.await
        .unwrap_or_else(|error| Err(ApiError::internal("service", error)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_panic_is_an_answer() {
        let answer = run_to_completion::<()>(async { panic!("on purpose") }).await;
        assert_eq!(answer.unwrap_err().status, 500);
    }
}
