-- A row for each sample: metric, label, value. Sums are over the shop's databases, so that the work of Patroni,
-- the operator and the collector does not count.
with clients as (
    select state, xact_start, wait_event_type from pg_stat_activity
    where backend_type = 'client backend' and pid <> pg_backend_pid()
), databases as (
    select * from pg_stat_database where datname not in ('postgres', 'template0', 'template1')
), samples (metric, value) as (
    values
        ('pg_in_recovery', pg_is_in_recovery()::int::float8),
        ('pg_settings_max_connections', current_setting('max_connections')::int),
        ('pg_stat_activity_max_tx_duration_seconds',
            (select greatest(extract(epoch from now() - min(xact_start)), 0) from clients)),
        ('pg_locks_waiting', (select count(*) from clients where wait_event_type = 'Lock')),
        ('pg_database_size_bytes', (select sum(pg_database_size(datid)) from databases)),
        ('pg_database_xid_age', (select max(age(datfrozenxid)) from pg_database)),
        ('pg_wal_size_bytes', (select sum(size) from pg_ls_waldir())),
        ('pg_stat_database_xact_commit_total', (select sum(xact_commit) from databases)),
        ('pg_stat_database_xact_rollback_total', (select sum(xact_rollback) from databases)),
        ('pg_stat_database_blks_hit_total', (select sum(blks_hit) from databases)),
        ('pg_stat_database_blks_read_total', (select sum(blks_read) from databases)),
        ('pg_stat_database_tup_inserted_total', (select sum(tup_inserted) from databases)),
        ('pg_stat_database_tup_updated_total', (select sum(tup_updated) from databases)),
        ('pg_stat_database_deadlocks_total', (select sum(deadlocks) from databases))
)
select metric, null, value from samples where value is not null
union all
select 'pg_stat_activity_count', name, (select count(*) from clients where state = name)
from unnest(array['active', 'idle', 'idle in transaction', 'idle in transaction (aborted)']) as name
union all
-- Sentinels that have asked this server a moment ago: its own, and those of poolers.
select 'pg_sentinels', name,
    (select count(*) from pg_stat_activity where application_name like pattern and query_start > now() - interval '3 s')
from (values ('member', 'shop-sentinel%'), ('pooler', 'sentinel %')) as kinds (name, pattern)
