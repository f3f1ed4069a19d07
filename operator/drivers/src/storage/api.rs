//! Signed HTTP calls to an S3 endpoint, in clear text or with TLS.

use super::{AccessKey, StorageError, sign};
use crate::cause::innermost;
use crate::limit;
use http::{Method, Request, StatusCode};
use jiff::Timestamp;
use reqwest::Client;
use std::error::Error;
use std::time::Duration;
use tokio::time::timeout;

const ANSWER_TIMEOUT: Duration = Duration::from_secs(8);

pub(super) struct Api {
    endpoint: String,
    region: String,
    client: Client,
}

/// One call as data.
pub(super) struct Call {
    method: Method,
    /// With its query.
    path: String,
    header: Option<(&'static str, String)>,
    body: String,
}

pub(super) struct Answer {
    pub status: StatusCode,
    /// The store's own, when it is no success.
    words: String,
}

impl Call {
    pub fn new(method: Method, path: impl Into<String>) -> Self {
        Self {
            method,
            path: path.into(),
            header: None,
            body: String::new(),
        }
    }

    pub fn header(self, name: &'static str, value: &str) -> Self {
        Self {
            header: Some((name, value.to_owned())),
            ..self
        }
    }

    pub fn body(self, body: String) -> Self {
        Self { body, ..self }
    }
}

impl Api {
    pub fn new(endpoint: &str, region: &str, client: Client) -> Self {
        Self {
            endpoint: endpoint.to_owned(),
            region: region.to_owned(),
            client,
        }
    }

    pub async fn ask(&self, key: &AccessKey, call: Call, action: &str) -> Result<Answer, StorageError> {
        let request = self.request(key, call).map_err(|error| StorageError::Invalid {
            endpoint: self.endpoint.clone(),
            cause: innermost(&*error),
        })?;
        let answer = async {
            let answer = self.client.execute(request).await.map_err(|error| innermost(&error))?;
            let status = answer.status();
            let body = shop_kit_tls::read_body(answer, limit::REPORT).await;
            let body = body.map_err(|error| innermost(&error))?;
            let words = words(&String::from_utf8_lossy(&body));
            Ok::<_, String>(Answer { status, words })
        };
        let (endpoint, action) = (self.endpoint.clone(), action.to_owned());
        match timeout(ANSWER_TIMEOUT, answer).await {
            Ok(Ok(answer)) => Ok(answer),
            Ok(Err(cause)) => Err(StorageError::Unreachable {
                endpoint,
                action,
                cause,
            }),
            Err(_) => Err(StorageError::Deadline {
                endpoint,
                action,
                seconds: ANSWER_TIMEOUT.as_secs(),
            }),
        }
    }

    pub fn succeeded(&self, Answer { status, words }: Answer, action: &str) -> Result<(), StorageError> {
        if status.is_success() {
            return Ok(());
        }
        Err(StorageError::Refused {
            endpoint: self.endpoint.clone(),
            action: action.to_owned(),
            status: status.as_u16(),
            cause: if words.is_empty() { words } else { format!(": {words}") },
        })
    }

    fn request(&self, key: &AccessKey, call: Call) -> Result<reqwest::Request, Box<dyn Error + Send + Sync>> {
        let uri = format!("{}{}", self.endpoint, call.path);
        let mut request = Request::builder().method(call.method).uri(uri);
        if let Some((name, value)) = call.header {
            request = request.header(name, value);
        }
        let mut request = request.body(call.body)?;
        sign::sign(&mut request, key, &self.region, Timestamp::now())?;
        Ok(reqwest::Request::try_from(request)?)
    }
}

/// A flat XML document.
pub(super) fn element(name: &str, fields: &[(&str, &str)]) -> String {
    let field = |(name, text): &(&str, &str)| {
        let text = text.replace('&', "&amp;").replace('<', "&lt;");
        format!("<{name}>{text}</{name}>")
    };
    let fields: String = fields.iter().map(field).collect();
    format!("<{name}>{fields}</{name}>")
}

/// `<Code>` and `<Message>` of an error document.
fn words(document: &str) -> String {
    let within = |name: &str| {
        let (_, rest) = document.split_once(&format!("<{name}>"))?;
        Some(rest.split_once("</")?.0)
    };
    let words: Vec<&str> = ["Code", "Message"].into_iter().filter_map(within).collect();
    words.join(", ").chars().take(300).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_key_cannot_end_its_element() {
        let account = element("Account", &[("Access", "images"), ("Secret", "a<b&c")]);
        let wanted = "<Account><Access>images</Access><Secret>a&lt;b&amp;c</Secret></Account>";
        assert_eq!(account, wanted);
    }

    #[test]
    fn an_error_document_is_told_in_its_own_words() {
        let document = "<Error><Code>AccessDenied</Code><Message>Access Denied.</Message></Error>";
        assert_eq!(words(document), "AccessDenied, Access Denied.");
        assert_eq!(words("<html>busy</html>"), "");
    }
}
