-- What RabbitMQ had is published again. However old the point is, neither these events nor the notes that they were
-- handled may be purged first. Rows that were kept only for Kafka have the time `epoch`, and are left out.
select format('update %I set published_at = null where published_at > ''epoch''', table_name)
from information_schema.columns where table_schema = 'public' and table_name ~ 'outbox$' and column_name = 'published_at' \gexec

-- An outbox holds older events if its worker was down, so notes of the last day are also renewed if they are about to expire.
select format('update %1$I set handled_at = now() from (select max(handled_at) as newest from %1$I) as last
    where handled_at > newest - interval ''1 day''
    and (handled_at > newest - interval ''3 hours'' or handled_at < now() - interval ''6 days'')', table_name)
from information_schema.columns where table_schema = 'public' and table_name ~ 'inbox$' and column_name = 'handled_at' \gexec

-- Consumers of the stream pass over all that was written before a restore.
select format('update %I set stream_offset = null where stream_offset >= 0', table_name)
from information_schema.columns where table_schema = 'public' and column_name = 'stream_offset' \gexec
