//! What a span hands on to its children, written as the `traceparent` of W3C Trace Context.

use shop_contract::request_id::{RootSpan, root_span};
use std::fmt;

pub const TRACEPARENT: &str = "traceparent";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SpanContext {
    pub(super) trace: u128,
    pub(super) span: u64,
    pub sampled: bool,
}

impl SpanContext {
    /// `None` for a malformed `traceparent`, which the standard says to ignore.
    pub fn parse(text: &str) -> Option<Self> {
        let mut parts = text.split('-');
        let mut hex = |digits: usize| {
            let is_digit = |byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
            let part = parts
                .next()
                .filter(|part| part.len() == digits && part.bytes().all(is_digit));
            u128::from_str_radix(part?, 16).ok()
        };
        let (version, trace, span, flags) = (hex(2)?, hex(32)?, hex(16)? as u64, hex(2)?);
        // Later versions may have more parts.
        let valid = version != 0xff && trace != 0 && span != 0 && (version > 0 || parts.next().is_none());
        let sampled = flags & 1 == 1;
        valid.then_some(Self { trace, span, sampled })
    }

    /// The parent of a request's span. Behind the gateway the request's id names the trace, and a `traceparent` of another
    /// trace is a client's, who has no say.
    pub fn of_request(id: &str, traceparent: Option<&str>) -> Option<Self> {
        let told = traceparent.and_then(Self::parse);
        let Some(RootSpan { trace, span, sampled }) = root_span(id) else {
            return told;
        };
        told.filter(|told| told.trace == trace)
            .or(Some(Self { trace, span, sampled }))
    }

    /// Of a new trace.
    pub fn root(sampled: bool) -> Self {
        Self {
            trace: rand::random::<u128>().max(1),
            span: span_id(),
            sampled,
        }
    }

    pub(super) fn child(self) -> Self {
        Self {
            span: span_id(),
            ..self
        }
    }

    pub fn trace_id(self) -> String {
        format!("{:032x}", self.trace)
    }
}

fn span_id() -> u64 {
    rand::random::<u64>().max(1)
}

impl fmt::Display for SpanContext {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { trace, span, sampled } = *self;
        write!(formatter, "00-{trace:032x}-{span:016x}-{:02x}", u8::from(sampled))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TRACE: &str = "0af7651916cd43dd8448eb211c80319c";
    const SPAN: &str = "00f067aa0ba902b7";

    #[test]
    fn a_traceparent_is_written_as_it_was_read() {
        for (flags, sampled) in [("00", false), ("01", true)] {
            let text = format!("00-{TRACE}-{SPAN}-{flags}");
            let context = SpanContext::parse(&text).unwrap();
            assert_eq!((context.to_string(), context.sampled), (text, sampled));
        }
        assert!(
            SpanContext::parse(&format!("01-{TRACE}-{SPAN}-03-more"))
                .unwrap()
                .sampled
        );
    }

    #[test]
    fn a_client_does_not_choose_its_trace_and_a_service_hands_it_on() {
        let id = "11888ed0-6592-4764-aee1-9824fb5eac88";
        let parent = |id, trace: &str| {
            let found = SpanContext::of_request(id, Some(&format!("00-{trace}-{SPAN}-01")));
            found.unwrap().to_string()
        };
        let trace = id.replace('-', "");
        assert_eq!(parent(id, TRACE), format!("00-{trace}-{}-00", &trace[16..]));
        assert_eq!(parent(id, &trace), format!("00-{trace}-{SPAN}-01"));
        assert_eq!(parent("not-the-gateways", TRACE), format!("00-{TRACE}-{SPAN}-01"));
    }

    #[test]
    fn a_malformed_one_is_ignored() {
        for text in [
            String::new(),
            format!("00-{TRACE}-{SPAN}"),
            format!("00-{TRACE}-{SPAN}-+1"),
            format!("00-{TRACE}-{SPAN}-01-more"),
            format!("ff-{TRACE}-{SPAN}-01"),
            format!("00-{SPAN}-{SPAN}-01"),
            format!("00-{:032}-{SPAN}-01", 0),
            format!("00-{TRACE}-{:016}-01", 0),
        ] {
            assert_eq!(SpanContext::parse(&text), None, "{text}");
        }
    }
}
