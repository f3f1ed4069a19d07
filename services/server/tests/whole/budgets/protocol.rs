//! Decodes as much of PostgreSQL's frontend protocol as is needed to attribute a round trip to its statements.

use std::collections::HashMap;
use std::mem::take;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Executes at least one statement.
    Statement,
    /// Only prepares a statement, which happens once on each connection.
    Prepare,
    /// A bare Sync message, with which a pool tests a connection.
    Ping,
}

/// The messages up to a Query or a Sync. The server answers each request with exactly one ReadyForQuery.
#[derive(Clone, Debug)]
pub struct Request {
    pub kind: Kind,
    pub text: String,
    /// The Bind messages, which contain the values of the parameters.
    binds: Vec<u8>,
}

impl Request {
    /// Whether the statement or one of its parameters contains `word`.
    pub fn mentions(&self, word: &str) -> bool {
        self.text.contains(word) || self.binds.windows(word.len()).any(|bytes| bytes == word.as_bytes())
    }

    /// Whether this is a relay's statement that marks events as published.
    pub fn is_mark(&self) -> bool {
        let words = Vec::from_iter(self.text.split(' ').take(4));
        self.kind == Kind::Statement && matches!(words.as_slice(), ["update", _, "set", "published_at"])
    }
}

/// The state of one connection.
#[derive(Default)]
pub struct Decoder {
    /// The text of each prepared statement, by name.
    prepared: HashMap<String, String>,
    parsed: Option<String>,
    bound: Vec<String>,
    binds: Vec<u8>,
}

impl Decoder {
    /// Returns the request that this message completes, if any.
    pub fn read(&mut self, tag: u8, body: &[u8]) -> Option<Request> {
        let mut strings = body.split(|byte| *byte == 0).map(String::from_utf8_lossy);
        match tag {
            b'P' => {
                let (name, text) = (strings.next()?, one_line(&strings.next()?));
                self.prepared.insert(name.into_owned(), text.clone());
                self.parsed = Some(text);
                None
            }
            b'B' => {
                let name = strings.nth(1)?;
                self.bound.push(self.prepared.get(&*name)?.clone());
                self.binds.extend_from_slice(body);
                None
            }
            b'Q' => {
                self.bound.push(one_line(&strings.next()?));
                Some(self.finish())
            }
            b'S' => Some(self.finish()),
            _ => None,
        }
    }

    fn finish(&mut self) -> Request {
        let (bound, binds) = (take(&mut self.bound), take(&mut self.binds));
        let (kind, text) = match self.parsed.take() {
            _ if !bound.is_empty() => (Kind::Statement, bound.join("; ")),
            Some(text) => (Kind::Prepare, text),
            None => (Kind::Ping, "(ping)".to_owned()),
        };
        Request { kind, text, binds }
    }
}

fn one_line(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

/// Takes the body of a StartupMessage. Returns the client's `application_name`, and the whole message with its database
/// replaced by `database`.
pub fn redirect(body: &[u8], database: &str) -> Option<(String, Vec<u8>)> {
    let (version, parameters) = body.split_at_checked(4)?;
    let (mut application, mut redirected) = (String::new(), version.to_vec());
    let mut strings = std::str::from_utf8(parameters).ok()?.split('\0');
    while let Some(name) = strings.next().filter(|name| !name.is_empty()) {
        let value = strings.next()?;
        if name == "application_name" {
            application = value.to_owned();
        }
        let value = if name == "database" { database } else { value };
        redirected.extend_from_slice(format!("{name}\0{value}\0").as_bytes());
    }
    redirected.push(0);
    let mut message = u32::try_from(redirected.len() + 4).ok()?.to_be_bytes().to_vec();
    message.extend(redirected);
    Some((application, message))
}
