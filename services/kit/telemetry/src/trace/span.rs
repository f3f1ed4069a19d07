//! A span: it ends when it is dropped, so also when its work is cancelled. Without tracing it is empty.

use super::{SpanContext, SpanKind, export};
use crate::scope::Subject;
use crate::{Scope, redact};
use std::borrow::Cow;
use std::fmt::Display;
use std::time::SystemTime;
use uuid::Uuid;

/// Characters of an error's message.
const LONGEST_MESSAGE: usize = 500;

#[derive(Debug, Default)]
#[must_use = "a span ends when it is dropped"]
pub struct Span(Option<(Box<SpanData>, Scope)>);

#[derive(Debug)]
pub(super) struct SpanData {
    pub context: SpanContext,
    pub parent: Option<u64>,
    pub service: Option<&'static str>,
    pub name: String,
    pub kind: SpanKind,
    pub start: SystemTime,
    pub end: SystemTime,
    pub subject: Subject,
    pub attributes: Vec<(&'static str, Value)>,
    pub error: Option<String>,
}

/// Of an attribute. It is not redacted: never use what a client sent.
#[derive(Debug)]
pub enum Value {
    Text(Cow<'static, str>),
    Number(i64),
}

impl Span {
    /// Without a parent it begins a trace that is not sampled.
    pub fn start(kind: SpanKind, parent: Option<SpanContext>, name: impl Display) -> Self {
        if !export::is_enabled() {
            return Self(None);
        }
        Self(Some((SpanData::new(kind, parent, name.to_string()), Scope::current())))
    }

    /// A call on behalf of the current request; empty outside of one.
    pub fn client(name: impl Display) -> Self {
        match Scope::current().span() {
            None => Self(None),
            parent => Self::start(SpanKind::Client, parent, name),
        }
    }

    /// Takes service, order and shard from this scope instead of the current one.
    pub fn in_scope(mut self, scope: &Scope) -> Self {
        if let Some((_, own)) = &mut self.0 {
            own.clone_from(scope);
        }
        self
    }

    pub fn order(mut self, order: Option<Uuid>) -> Self {
        self.change(|data| data.subject.order = order);
        self
    }

    pub fn shard(mut self, shard: Option<u16>) -> Self {
        self.change(|data| data.subject.shard = shard);
        self
    }

    pub fn with(mut self, name: &'static str, value: impl Into<Value>) -> Self {
        self.set(name, value);
        self
    }

    pub fn set(&mut self, name: &'static str, value: impl Into<Value>) {
        self.change(|data| data.attributes.push((name, value.into())));
    }

    /// `kind` is one of a few words. The first failure counts.
    pub fn fail(&mut self, kind: impl Into<Value>, message: impl Display) {
        self.change(|data| {
            if data.error.is_none() {
                data.attributes.push(("error.type", kind.into()));
                data.error = Some(redact(&message.to_string()).chars().take(LONGEST_MESSAGE).collect());
            }
        });
    }

    pub fn context(&self) -> Option<SpanContext> {
        self.0.as_ref().map(|(data, _)| data.context)
    }

    pub fn is_sampled(&self) -> bool {
        self.context().is_some_and(|context| context.sampled)
    }

    /// For a log line.
    pub fn trace_id(&self) -> Option<String> {
        self.context().map(SpanContext::trace_id)
    }

    /// Ends it now. Returns its context if it is going to be exported.
    pub fn end(&mut self) -> Option<SpanContext> {
        let wanted = |(data, _): &(Box<SpanData>, Scope)| data.context.sampled || data.error.is_some();
        let (mut data, scope) = self.0.take().filter(wanted)?;
        let (context, subject) = (data.context, scope.subject());
        data.end = SystemTime::now().max(data.start);
        data.service = scope.service;
        data.subject.order = data.subject.order.or(subject.order);
        // A call may go anywhere else than to the customer's shard.
        if data.kind == SpanKind::Server {
            data.subject.shard = subject.shard;
        }
        export::submit(*data).then_some(context)
    }

    fn change(&mut self, change: impl FnOnce(&mut SpanData)) {
        if let Some((data, _)) = &mut self.0 {
            change(data);
        }
    }
}

impl Drop for Span {
    fn drop(&mut self) {
        self.end();
    }
}

impl SpanData {
    pub fn new(kind: SpanKind, parent: Option<SpanContext>, name: String) -> Box<Self> {
        let now = SystemTime::now();
        Box::new(Self {
            context: parent.map_or_else(|| SpanContext::root(false), SpanContext::child),
            parent: parent.map(|parent| parent.span),
            service: None,
            name,
            kind,
            start: now,
            end: now,
            subject: Subject::default(),
            attributes: Vec::with_capacity(8),
            error: None,
        })
    }
}

impl From<&'static str> for Value {
    fn from(text: &'static str) -> Self {
        Self::Text(text.into())
    }
}

impl From<String> for Value {
    fn from(text: String) -> Self {
        Self::Text(text.into())
    }
}

/// Copied only if there is a span.
impl From<&String> for Value {
    fn from(text: &String) -> Self {
        text.clone().into()
    }
}

impl From<i64> for Value {
    fn from(number: i64) -> Self {
        Self::Number(number)
    }
}
