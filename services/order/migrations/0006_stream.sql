-- For the event stream: the order in which events were written, and where Kafka has put each. Those that are there
-- already are left out (-1), so that the index is built quickly.
alter table outbox add position bigint not null default 0, add stream_offset bigint default -1;
create sequence outbox_position owned by outbox.position;
alter table outbox alter position set default nextval('outbox_position'), alter stream_offset drop default;
create index outbox_unstreamed on outbox (position, id) where stream_offset is null;
