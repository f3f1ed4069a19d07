# By the time this ends, the primary of a shard has removed the WAL that a member which is away would need: SHARD
remove_wal() {
    local primary _
    primary=$(k get endpoints "$SHOP-$1" -o 'jsonpath={.metadata.annotations.leader}')
    alter() { k exec "$primary" -- psql -c "alter system $1" -c 'select pg_reload_conf()'; }
    alter 'set wal_keep_size = 0' && alter 'set max_slot_wal_keep_size = 0' || return
    for _ in 1 2 3; do
        k exec "$primary" -- psql -c 'select pg_switch_wal()' -c checkpoint
    done
    alter 'reset wal_keep_size' && alter 'reset max_slot_wal_keep_size'
}
defer remove_wal "${2:?which shard?}"
