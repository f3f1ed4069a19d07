# By the time this ends, the primary of a shard has removed the WAL that a member which is away would need: SHARD
remove_wal() {
    local primary status=0 _
    primary=$(k get endpoints "$SHOP-$1" -o 'jsonpath={.metadata.annotations.leader}')
    override "$primary" wal_keep_size 0 && override "$primary" max_slot_wal_keep_size 0 || status=1
    for _ in 1 2 3; do
        k exec "$primary" -- psql -c 'select pg_switch_wal()' -c checkpoint
    done
    override "$primary" wal_keep_size && override "$primary" max_slot_wal_keep_size && return $status
}
defer remove_wal "${2:?which shard?}"
