//! The id that the gateway gives a request also names its trace. See docs/decisions/traces.md.

use uuid::Uuid;

/// Envoy writes one of these in the place of the UUID's version.
pub const SAMPLED: usize = 9;
pub const UNSAMPLED: usize = 4;

/// The gateway's span of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RootSpan {
    /// The request's id without its dashes.
    pub trace: u128,
    /// The second half of that.
    pub span: u64,
    pub sampled: bool,
}

/// `None` for an id that cannot be the gateway's.
pub fn root_span(request_id: &str) -> Option<RootSpan> {
    let id = Uuid::try_parse(request_id).ok()?;
    let (trace, span, version) = (id.as_u128(), id.as_u64_pair().1, id.get_version_num());
    let sampled = version == SAMPLED;
    ((sampled || version == UNSAMPLED) && span != 0).then_some(RootSpan { trace, span, sampled })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_id_of_a_request_names_its_trace() {
        let sampled = RootSpan {
            trace: 0x11888ed0_6592_9764_aee1_9824fb5eac88,
            span: 0xaee1_9824fb5eac88,
            sampled: true,
        };
        assert_eq!(root_span("11888ed0-6592-9764-aee1-9824fb5eac88"), Some(sampled));
        assert!(root_span("11888ed0-6592-4764-aee1-9824fb5eac88").is_some_and(|root| !root.sampled));
        for foreign in ["abc-1", "11888ed0-6592-7764-aee1-9824fb5eac88"] {
            assert_eq!(root_span(foreign), None, "{foreign}");
        }
    }
}
