-- For the event stream: the order in which events were written, and where Kafka has put each. Those that are there
-- already are left out (-1), so that the index is built quickly.
alter table user_outbox add position bigint not null default 0, add stream_offset bigint default -1;
create sequence user_outbox_position owned by user_outbox.position;
alter table user_outbox alter position set default nextval('user_outbox_position'), alter stream_offset drop default;
create index user_outbox_unstreamed on user_outbox (position, id) where stream_offset is null;
