//! Why a call did not give what it should: what was asked, and what came back instead.

use reqwest::{Method, StatusCode};
use shop_contract::problem::Problem;
use std::borrow::Cow;
use std::fmt;

/// Characters shown of an answer that is no problem document.
const SHOWN_LENGTH: usize = 200;

#[derive(Debug)]
pub struct Error {
    pub method: Method,
    pub path: Cow<'static, str>,
    /// `None` when no whole answer came back.
    pub status: Option<StatusCode>,
    /// `None` when the answer is not a service's own, such as a proxy's plain text.
    pub problem: Option<Box<Problem>>,
    /// The beginning of such an answer, or why there is none.
    text: String,
}

impl Error {
    pub(crate) fn no_answer(method: Method, path: Cow<'static, str>, error: &reqwest::Error) -> Self {
        Self {
            method,
            path,
            status: None,
            problem: None,
            text: format!("no answer: {}", root_of(error)),
        }
    }

    pub(crate) fn refused(method: Method, path: Cow<'static, str>, status: StatusCode, body: &[u8]) -> Self {
        Self {
            method,
            path,
            status: Some(status),
            problem: serde_json::from_slice(body).ok(),
            text: String::from_utf8_lossy(body).chars().take(SHOWN_LENGTH).collect(),
        }
    }

    pub(crate) fn unreadable(
        method: Method,
        path: Cow<'static, str>,
        status: StatusCode,
        error: &dyn std::fmt::Display,
    ) -> Self {
        Self {
            method,
            path,
            status: Some(status),
            problem: None,
            text: format!("an answer that cannot be read: {error}"),
        }
    }

    /// The last part of the problem's type, such as `out-of-stock`; empty without one.
    pub fn kind(&self) -> &str {
        let kind = self
            .problem
            .as_ref()
            .and_then(|problem| problem.kind.rsplit(':').next());
        kind.filter(|kind| *kind != "blank").unwrap_or_default()
    }

    /// The tier that a service or the gateway found to be at fault.
    pub fn tier(&self) -> Option<&str> {
        self.problem.as_ref()?.tier.as_deref()
    }

    /// Whether the request had its effect, or may still have it: the same one under the same key will tell.
    pub fn may_have_succeeded(&self) -> bool {
        self.status
            .is_none_or(|status| !status.is_client_error() || status == StatusCode::TOO_MANY_REQUESTS)
    }

    /// What came back, without what was asked.
    pub fn reason(&self) -> String {
        let said = match &self.problem {
            Some(problem) => described(problem),
            None => self.text.clone(),
        };
        match self.status {
            Some(status) => format!("{status}: {said}"),
            None => said,
        }
    }
}

fn described(problem: &Problem) -> String {
    let mut text = problem.detail.clone().unwrap_or_else(|| problem.title.clone());
    for error in &problem.errors {
        text.push_str(&format!("; {} {}", error.pointer, error.detail));
    }
    text
}

impl fmt::Display for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}: {}", self.method, self.path, self.reason())?;
        match self.tier() {
            Some(tier) => write!(formatter, " (at fault: {tier})"),
            None => Ok(()),
        }
    }
}

impl std::error::Error for Error {}

/// The last cause says most: "connection refused", "operation timed out".
fn root_of(error: &dyn std::error::Error) -> String {
    let mut root = error;
    while let Some(cause) = root.source() {
        root = cause;
    }
    root.to_string()
}
