// What the checks may not expect of a metric, and why.

const OF_DRILLS = [
  "shop_drill_passed",
  "shop_drill_recovery_seconds",
  "shop_drill_recovery_bound_seconds",
  "shop_drill_lost_orders",
  "shop_drill_timestamp_seconds",
  "shop_drill_due_timestamp_seconds",
];

const OF_BACKUPS = [
  "shop_backup_state",
  "shop_backup_timestamp_seconds",
  "shop_backup_newest_point_timestamp_seconds",
  "shop_backup_oldest_point_timestamp_seconds",
  "shop_backup_rehearsal_passed",
  "shop_backup_rehearsal_timestamp_seconds",
  "shop_backup_rehearsal_restore_seconds",
  "shop_backup_rehearsal_loss_seconds",
];

const OF_MOVES = ["shop_move_copied_ratio", "shop_move_switched", "shop_move_stuck", "shop_move_pause_seconds"];

const OF_REGIONS = ["shop_region_phase", "shop_region_peer_reachable", "shop_region_lag_bytes"];

const OF_ENGINES = [
  "shop_analytics_returning_ratio",
  "shop_analytics_today",
  "shop_analytics_today_minor",
  "shop_engine_heap_used_ratio",
  "shop_engine_replicas_missing",
  "shop_engine_serves",
  "shop_kafka_log_bytes",
  "shop_kafka_records_total",
  "shop_recommendation_coverage_ratio",
  "shop_recommendation_recall_ratio",
  "shop_recommendation_trained_timestamp_seconds",
  "shop_recommendations_clicked_total",
  "shop_recommendations_shown_total",
  "shop_search_documents",
  "shop_search_duration_seconds_bucket",
  "shop_search_rebuilds_total",
  "shop_searches_total",
  "shop_stream_delay_seconds_bucket",
  "shop_stream_dropped_total",
  "shop_stream_lag_seconds",
  "shop_stream_oldest_seconds",
  "shop_stream_set_aside",
];

const OF_POLICIES = ["shop_autoscaler_pods", "envoy_shop_degraded", "envoy_http_local_rate_limit_rate_limited", "envoy_http_ext_authz_failure_mode_allowed"];

const OF_EDITS = ["shop_size_overridden", "shop_last_edit_monthly_cost", "shop_last_edit_restarts"];

/** These have no series until the first event. */
export const ABSENT_AT_FIRST = ["ALERTS", "ALERTS_FOR_STATE", "shop_primary_changes_total", ...OF_DRILLS, ...OF_BACKUPS, ...OF_ENGINES, ...OF_MOVES, ...OF_POLICIES, ...OF_EDITS, ...OF_REGIONS];

/** An event may show as a new series of these, rather than as a changed value. */
export const APPEARING = [...ABSENT_AT_FIRST, "shop_drift_total", "shop_synthetic_order_failure"];

/** No load and no fault changes the value of these. */
export const CONSTANT: Record<string, string> = {
  ALERTS: "always 1: its series come and go",
  ALERTS_FOR_STATE: "the time an alert began",
  shop_component_state: "always 1: the state is a label",
  pg_settings_max_connections: "a limit",
  redis_memory_max_bytes: "a limit",
  shop_container_cpu_request_cores: "a setting",
  shop_container_memory_limit_bytes: "a limit",
  shop_autoscaler_pods: "limits",
  shop_capacity_needed_ratio: "follows from the spec",
  shop_connection_budget_ratio: "follows from the spec",
  shop_monthly_cost: "follows from the spec",
  shop_volume_size_bytes: "a limit",
  envoy_server_live: "always 1: its series come and go",
  ...Object.fromEntries(OF_EDITS.map((metric) => [metric, "follows from the spec"])),
  ...Object.fromEntries(OF_BACKUPS.map((metric) => [metric, "the demo has no backups"])),
  ...Object.fromEntries(OF_ENGINES.map((metric) => [metric, "it needs Kafka, OpenSearch, clicks or months of orders"])),
  ...Object.fromEntries(OF_REGIONS.map((metric) => [metric, "the demo has one region"])),
  ...Object.fromEntries(OF_MOVES.map((metric) => [metric, "only a move changes it"])),
  ...Object.fromEntries(OF_DRILLS.map((metric) => [metric, "only a drill changes it"])),
};
