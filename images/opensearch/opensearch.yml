# Main.java adds what differs from member to member.
http.port: 9200
http.max_content_length: 32mb
transport.ssl.resolve_hostname: false

discovery.seed_providers: members
discovery.seed_hosts: []
discovery.initial_state_timeout: 0s
# The first TLS handshakes of a starting JVM on a busy node take longer than the default second.
discovery.probe.handshake_timeout: 10s
# A member that vanishes without closing its connections is dropped after three of these.
cluster.fault_detection.leader_check.timeout: 5s
cluster.fault_detection.follower_check.timeout: 5s

action.auto_create_index: false
action.destructive_requires_name: true

# Free bytes, not shares: a tenth of a large or shared disk is ample room.
cluster.routing.allocation.disk.watermark:
  low: 384mb
  high: 256mb
  flood_stage: 128mb
  enable_for_single_data_node: true
cluster.info.update.interval: 10s

# Otherwise uncollected garbage counts, and a small heap refuses requests that it has room for.
indices.breaker.total.use_real_memory: false

# By default it only watches, at a cost.
search_backpressure.mode: disabled
