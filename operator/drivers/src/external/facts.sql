-- What the preflight check needs to know about a server, a database and a user. It needs no privilege.
with tables as (
    -- Providers install extensions that keep tables of their own in this schema.
    select relname, relowner from pg_class
    where relnamespace = to_regnamespace('public') and relkind in ('r', 'p')
        and not exists (select from pg_depend where classid = 'pg_class'::regclass and objid = pg_class.oid and deptype = 'e')
)
select
    current_setting('server_version_num')::int / 10000 as version,
    not pg_is_in_recovery() as is_primary,
    current_setting('transaction_read_only') = 'off' as is_writable,
    current_setting('server_encoding') = 'UTF8' as is_utf8,
    case when current_setting('server_encoding') = 'UTF8' then lower(chr(196)) = chr(228) else false end as folds_case,
    exists (select from pg_language where lanname = 'plpgsql' and has_language_privilege(oid, 'usage')) as has_plpgsql,
    exists (
        select from pg_namespace
        where nspname = 'public' and has_schema_privilege(oid, 'usage') and has_schema_privilege(oid, 'create')
    ) as may_create,
    current_schema() is not distinct from 'public' as uses_public,
    not exists (select from tables where not pg_has_role(relowner, 'usage')) as owns_tables,
    exists (select from tables where relname = 'shop_identity') as has_identity,
    exists (select from tables where relname <> 'shop_identity') as has_tables,
    least(
        current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int,
        (select nullif(rolconnlimit, -1) from pg_roles where rolname = session_user),
        (select nullif(datconnlimit, -1) from pg_database where datname = current_database())
    ) as max_connections
