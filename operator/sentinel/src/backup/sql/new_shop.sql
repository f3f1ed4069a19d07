-- Makes a restored database one of this shop. The operator gives all other roles their passwords.
\getenv superuser PATRONI_SUPERUSER_PASSWORD
\getenv replication PATRONI_REPLICATION_PASSWORD
\getenv rewind PATRONI_REWIND_PASSWORD
alter role postgres password :'superuser';
alter role replicator password :'replication';
alter role rewind password :'rewind';

select 'truncate user_webhooks, user_webhook_deliveries' where :is_rehearsal and to_regclass('user_webhooks') is not null \gexec
