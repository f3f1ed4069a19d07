-- What RabbitMQ had is published again. However old the point is, neither these events nor the notes that they were
-- handled may be purged first.
select format('update %I set published_at = null where published_at is not null', table_name)
from information_schema.columns where table_schema = 'public' and table_name ~ 'outbox$' and column_name = 'published_at' \gexec

select format('update %1$I set handled_at = now()
    where handled_at > (select max(handled_at) from %1$I) - interval ''3 hours''', table_name)
from information_schema.columns where table_schema = 'public' and table_name ~ 'inbox$' and column_name = 'handled_at' \gexec

-- Consumers of the stream pass over all that was written before a restore.
select format('update %I set stream_offset = null where stream_offset >= 0', table_name)
from information_schema.columns where table_schema = 'public' and column_name = 'stream_offset' \gexec
