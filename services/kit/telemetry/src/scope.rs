//! What a task is working on, which its log lines and spans tell without being handed it. A spawned task has no scope
//! unless it is given one: `tokio::spawn(Scope::current().run(work))`.

use crate::trace::SpanContext;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::task::futures::TaskLocalFuture;
use uuid::Uuid;

tokio::task_local! {
    static CURRENT: Scope;
}

/// Cloning shares it.
#[derive(Clone, Debug, Default)]
pub struct Scope {
    pub(crate) service: Option<&'static str>,
    pub(crate) request: Option<Arc<Request>>,
    batch: Option<Arc<[BatchItem]>>,
}

#[derive(Debug)]
pub(crate) struct Request {
    pub id: String,
    pub route: String,
    span: Option<SpanContext>,
    subject: Mutex<Subject>,
}

/// What a request has turned out to be about.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Subject {
    pub order: Option<Uuid>,
    pub shard: Option<u16>,
}

/// One of the events that are handled together, each in a trace of its own.
#[derive(Clone, Copy, Debug)]
pub struct BatchItem {
    pub event: Uuid,
    pub order: Option<Uuid>,
    pub span: SpanContext,
}

impl Scope {
    pub fn current() -> Self {
        CURRENT.try_with(Clone::clone).unwrap_or_default()
    }

    /// The background work of a service.
    pub fn service(service: &'static str) -> Self {
        Self {
            service: Some(service),
            ..Self::default()
        }
    }

    pub fn request(service: &'static str, id: String, route: String, span: Option<SpanContext>) -> Self {
        let subject = Mutex::default();
        Self {
            request: Some(Arc::new(Request {
                id,
                route,
                span,
                subject,
            })),
            ..Self::service(service)
        }
    }

    /// Of the current service.
    pub fn batch(items: Vec<BatchItem>) -> Self {
        Self {
            batch: Some(items.into()),
            ..Self::current()
        }
    }

    pub fn run<F: Future>(self, work: F) -> TaskLocalFuture<Self, F> {
        CURRENT.scope(self, work)
    }

    /// Says which order the request is about; does nothing outside of a request.
    pub fn set_order(&self, order: Uuid) {
        if let Some(mut subject) = self.lock_subject() {
            subject.order = Some(order);
        }
    }

    /// Says in which shard the request's customer lies; does nothing outside of a request.
    pub fn set_shard(&self, shard: u16) {
        if let Some(mut subject) = self.lock_subject() {
            subject.shard = Some(shard);
        }
    }

    /// The span of the request.
    pub fn span(&self) -> Option<SpanContext> {
        self.request.as_ref()?.span
    }

    /// The span of the request if it is about this order, or that of the batch's first event which is.
    pub fn span_of_order(&self, order: Uuid) -> Option<SpanContext> {
        let request = self.span().filter(|_| self.subject().order == Some(order));
        request.or_else(|| self.span_in_batch(|item| item.order == Some(order)))
    }

    pub fn span_of_event(&self, event: Uuid) -> Option<SpanContext> {
        self.span_in_batch(|item| item.event == event)
    }

    fn span_in_batch(&self, wanted: impl Fn(&&BatchItem) -> bool) -> Option<SpanContext> {
        self.batch.as_ref()?.iter().find(wanted).map(|item| item.span)
    }

    pub(crate) fn subject(&self) -> Subject {
        self.lock_subject().map(|subject| *subject).unwrap_or_default()
    }

    fn lock_subject(&self) -> Option<MutexGuard<'_, Subject>> {
        let subject = self.request.as_ref()?.subject.lock();
        Some(subject.unwrap_or_else(PoisonError::into_inner))
    }
}
