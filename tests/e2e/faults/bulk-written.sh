# The last checkpoint of a shard's primary began some 200 MiB of WAL before it ended, as during an import: SHARD
primary=$(pod "${2:?which shard?}" primary)
write() { sql "$primary" postgres "create table $1 as select repeat(md5(g::text), 30) from generate_series(1, $2) g"; }
is_checkpointing() { sql "$primary" postgres 'select wait_event from pg_stat_activity' | grep -x CheckpointWriteDelay; }
has_ended() { ! is_checkpointing; }
sql "$primary" postgres 'drop table if exists before_it, meanwhile'
write before_it 10000
# It asks for one that takes its time.
k exec "$primary" -- psql -c "set statement_timeout = '1s'" -c "select pg_backup_start('bulk')" || true
eventually is_checkpointing
write meanwhile 200000
# CHECKPOINT would end it too, and begin another.
defer eval "override $primary checkpoint_completion_target || true"
override "$primary" checkpoint_completion_target 0
eventually has_ended || true
override "$primary" checkpoint_completion_target
sql "$primary" postgres 'drop table before_it, meanwhile'
