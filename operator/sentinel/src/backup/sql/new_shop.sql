-- Makes a restored database one of this shop. The operator gives all other roles their passwords.
\getenv superuser PATRONI_SUPERUSER_PASSWORD
\getenv replication PATRONI_REPLICATION_PASSWORD
\getenv rewind PATRONI_REWIND_PASSWORD
alter role postgres password :'superuser';
alter role replicator password :'replication';
alter role rewind password :'rewind';

select 'truncate user_webhooks, user_webhook_deliveries' where :is_rehearsal and to_regclass('user_webhooks') is not null \gexec

-- Reconciliation checks all orders again.
select 'delete from reconciliation_databases' where to_regclass('reconciliation_databases') is not null \gexec

-- The replication barrier would wait for a standby region of the old shop.
drop schema if exists shop_region cascade;

-- Of a move it keeps only its buckets.
select format('alter subscription %1$I disable; alter subscription %1$I set (slot_name = none); drop subscription %1$I', subname)
from pg_subscription \gexec
drop publication if exists shop_move, shop_move_dependents;
drop schema if exists shop_move cascade;
select format('comment on database %I is %L', datname, json_build_object('buckets', note::json -> 'buckets'))
from pg_database, shobj_description(oid, 'pg_database') as note where datname = current_database() and note ^@ '{' \gexec
