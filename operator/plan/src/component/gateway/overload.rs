//! What the gateway gives up before the kernel would end it for its memory. A few clients can fill that, with bodies that
//! they never finish.

use super::edge;
use crate::shop::Bytes;
use serde_json::{Value, json};

const MONITORS: &str = "type.googleapis.com/envoy.extensions.resource_monitors";
const HEAP: &str = "envoy.resource_monitors.fixed_heap";
const MAX_CONNECTIONS: u32 = 10_000;
/// With less, a gateway at rest might count as overloaded.
const LEAST_MEMORY: Bytes = Bytes(128 << 20);
/// For the agent, and the second Envoy with which it validates a change.
const BESIDE: Bytes = Bytes(32 << 20);

/// The shares are of what the edge cache leaves of `memory`, which also has to hold the program and the kernel's buffers.
pub fn manager(memory: Bytes) -> Value {
    let above = |share: f64| json!([{"name": HEAP, "threshold": {"value": share}}]);
    let action =
        |name: &str, share| json!({"name": format!("envoy.overload_actions.{name}"), "triggers": above(share)});
    let shed = |name: &str, share| json!({"name": format!("envoy.load_shed_points.{name}"), "triggers": above(share)});
    let mut impatient = action("reduce_timeouts", 0.6);
    impatient["typed_config"] = json!({
        "@type": "type.googleapis.com/envoy.config.overload.v3.ScaleTimersOverloadActionConfig",
        "timer_scale_factors": [
            {"timer": "HTTP_DOWNSTREAM_STREAM_IDLE", "min_timeout": "3s"},
            {"timer": "HTTP_DOWNSTREAM_CONNECTION_IDLE", "min_timeout": "3s"},
        ],
    });
    json!({
        "refresh_interval": "0.05s",
        "resource_monitors": [
            {"name": "envoy.resource_monitors.global_downstream_max_connections", "typed_config": {
                "@type": format!("{MONITORS}.downstream_connections.v3.DownstreamConnectionsConfig"),
                "max_active_downstream_connections": MAX_CONNECTIONS,
            }},
            {"name": HEAP, "typed_config": {
                "@type": format!("{MONITORS}.fixed_heap.v3.FixedHeapConfig"),
                "max_heap_size_bytes": (memory.0 - edge::memory(memory).0).max(LEAST_MEMORY.0) - BESIDE.0,
            }},
        ],
        "actions": [action("shrink_heap", 0.5), impatient, action("reset_high_memory_stream", 0.65)],
        // Streams of HTTP/2 from 64 KiB on.
        "buffer_factory_config": {"minimum_account_to_track_power_of_two": 16},
        "loadshed_points": [shed("http1_server_abort_dispatch", 0.7), shed("tcp_listener_accept", 0.75)],
    })
}
