//! Failures of work on an object store: each names the endpoint and the action.

#[derive(Debug, thiserror::Error)]
pub enum StorageError {
    #[error("{endpoint} did not answer within {seconds} s while {action}")]
    Deadline {
        endpoint: String,
        action: String,
        seconds: u64,
    },
    #[error("{endpoint} cannot be reached while {action}: {cause}")]
    Unreachable {
        endpoint: String,
        action: String,
        cause: String,
    },
    #[error("{endpoint} answered {status} while {action}{cause}")]
    Refused {
        endpoint: String,
        action: String,
        status: u16,
        /// Empty, or a colon and the store's own words.
        cause: String,
    },
    #[error("{endpoint} cannot be queried: {cause}")]
    Invalid { endpoint: String, cause: String },
}
