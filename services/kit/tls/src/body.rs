//! Reads the body of a response from a server that must not be able to exhaust the caller's memory.

use std::fmt;

#[derive(Debug)]
pub enum BodyError {
    Transport(reqwest::Error),
    /// The limit in bytes.
    TooLarge(usize),
}

impl fmt::Display for BodyError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Transport(error) => error.fmt(out),
            Self::TooLarge(limit) => write!(out, "the response is larger than {} KiB", limit >> 10),
        }
    }
}

impl std::error::Error for BodyError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Self::Transport(error) => error.source(),
            Self::TooLarge(_) => None,
        }
    }
}

/// Stops reading as soon as the body exceeds `limit` bytes.
pub async fn read_body(mut response: reqwest::Response, limit: usize) -> Result<Vec<u8>, BodyError> {
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await.map_err(BodyError::Transport)? {
        if chunk.len() > limit - body.len() {
            return Err(BodyError::TooLarge(limit));
        }
        body.extend_from_slice(&chunk);
    }
    Ok(body)
}
