-- What each server has for as long as a move lasts.
create schema shop_move;

-- A row that has reached a follower proves that all before it have.
create table shop_move.marks (id uuid not null);
alter table shop_move.marks replica identity full;

-- Logical replication carries no change of a table. Migrations try again after this error.
create function shop_move.refuse() returns event_trigger language plpgsql set search_path = '' as $$
begin
    if not (select rolsuper from pg_roles where rolname = session_user) then
        raise lock_not_available using message = 'tables cannot be changed until this database has moved';
    end if;
end $$;
create event trigger shop_move on ddl_command_start execute function shop_move.refuse();

-- Where the rows of each table of `orders` belong: in every shard, with their order, or in a bucket. Any other row belongs
-- to no customer, and goes with the first bucket of its shard. Expressions speak of the row `new`.
-- In `inventory` and `content`, the bucket is that of the row's product.
create view shop_move.tables as
select relname::text as name,
    relname ~ '(inbox|_migrations|^stock_balances_cursor)$' as is_shared,
    to_regclass('public.orders' || substring(relname from '^order_(?:lines|history)(_\d+_\d+)$')) as orders,
    'shop_move.bucket(' || case
        when relname = 'users' then 'uuid_send(new.id)'
        when relname = 'user_emails' then 'textsend(new.email)'
        when relname = 'voucher_uses' then 'uuid_send(new.voucher_id)'
        when relname ~ '_idempotency$' then 'uuid_send(new.owner)'
        when has_product and current_database() in ('inventory', 'content') then 'uuid_send(new.product_id)'
        when has_customer then $$uuid_send(nullif(new.user_id, '00000000-0000-0000-0000-000000000000'))$$
    end || ')' as bucket,
    format($$('x' || left(md5(row(%s)::text), 15))::bit(60)::bigint$$, columns) as hash,
    -- A text may name a person.
    coalesce(key, $$'ctid ' || new.ctid$$) as key,
    same_key,
    relreplident in ('d', 'n') and same_key is null as lacks_identity
from pg_class left join pg_index on indrelid = oid and indisprimary, lateral (
    select string_agg('new.' || quote_ident(attname), ', ' order by attname) filter (where attgenerated = '') as columns,
        bool_or(attname = 'user_id' and atttypid = 'uuid'::regtype) as has_customer,
        bool_or(attname = 'product_id' and atttypid = 'uuid'::regtype) as has_product,
        string_agg(format('%1$I = new.%1$I', attname), ' and ') filter (where attnum = any (indkey)) as same_key,
        min(format($$%L || new.%I$$, attname || ' ', attname)) filter (where attnum = any (indkey) and atttypid = 'uuid'::regtype) as key
    from pg_attribute where attrelid = pg_class.oid and attnum > 0 and not attisdropped) as described
where relnamespace = 'public'::regnamespace and relkind = 'r';

create procedure shop_move.publish() language plpgsql as $$
declare
    it record;
begin
    if not exists (select from pg_publication where pubname = 'shop_move') then
        create publication shop_move for table shop_move.marks;
        create publication shop_move_dependents;
    end if;
    for it in select * from shop_move.tables
        where name not in (select tablename from pg_publication_tables where pubname ^@ 'shop_move' and schemaname = 'public')
    loop
        execute format('alter publication %s add table public.%I', case when it.orders is null then 'shop_move' else 'shop_move_dependents' end, it.name);
    end loop;
end $$;

-- The buckets of the publisher, by the name of a subscription.
create function shop_move.source(stream text) returns int4range immutable
return int4range(split_part(stream, '_', 3)::int, split_part(stream, '_', 4)::int + 1);

-- Has the subscriptions leave out what belongs to other shards. Updates and deletes of those rows then find nothing.
create procedure shop_move.filter(first int, last int) language plpgsql as $$
declare
    it record;
    own int4range := int4range(first, last + 1);
    sources int4range[] := array(select shop_move.source(subname) from pg_subscription where subname ^@ 'shop_move_');
    source text := case when cardinality(sources) = 1 then quote_literal(sources[1])
        else '(select shop_move.source(subname) from pg_stat_subscription where pid = pg_backend_pid())' end;
begin
    for it in select * from shop_move.tables where is_shared or not own @> all (sources) loop
        execute format($make$
            create or replace function shop_move.%1$I() returns trigger language plpgsql
            security definer set search_path = pg_catalog, pg_temp set enable_seqscan = off as $body$
            begin return case when %2$s then new end; end $body$;
            create or replace trigger shop_move before insert on public.%3$I for each row execute function shop_move.%1$I();
            alter table public.%3$I enable replica trigger shop_move$make$,
            'filter_' || md5(it.name),
            case
                when it.is_shared then format('not exists (select from public.%I where %s)', it.name, coalesce(it.same_key, 'false'))
                when it.orders is not null then format('exists (select from %s where id = new.order_id) or shop_move.may_be_early(new.order_id)', it.orders)
                else format('shop_move.takes(%L, %s, %s)', own, source, coalesce(it.bucket, 'null'))
            end,
            it.name);
    end loop;
end $$;

create function shop_move.takes(own int4range, source int4range, bucket int) returns boolean language plpgsql immutable as $$
begin
    return own @> case when source @> bucket then bucket else lower(source) end;
end $$;

-- The first copy of a table may be ahead of the stream that brings the orders. An id begins with its milliseconds.
create function shop_move.may_be_early(id uuid) returns boolean language plpgsql stable as $$
begin
    if ('x' || left(replace(id::text, '-', ''), 12))::bit(48)::bigint < extract(epoch from now() - interval '1 day') * 1000 then
        return false;
    end if;
    return exists (select from pg_stat_get_subscription(null) where pid = pg_backend_pid() and relid is not null);
end $$;

create procedure shop_move.remove_foreign_dependents() language plpgsql as $$
declare
    it record;
begin
    for it in select * from shop_move.tables where orders is not null loop
        execute format('delete from public.%I where not exists (select from %s where id = order_id)', it.name, it.orders);
    end loop;
end $$;

create procedure shop_move.analyze() language plpgsql as $$
begin
    execute (select 'analyze ' || string_agg(oid::regclass::text, ', ') from pg_class
        where relnamespace = 'public'::regnamespace and relkind in ('r', 'p') and not relispartition);
end $$;

create procedure shop_move.await_marks(mark uuid, streams int, milliseconds int) language plpgsql as $$
begin
    while (select count(*) from shop_move.marks where id = mark) < streams loop
        if clock_timestamp() > now() + milliseconds * interval '1 ms' then
            raise 'it has not caught up; if that lasts, the log of its primary tells why';
        end if;
        perform pg_sleep(0.002);
    end loop;
end $$;

-- Until all that services have begun before now has ended.
create procedure shop_move.await_statements(milliseconds int) language plpgsql as $$
declare
    running text[] := array(select virtualxid from pg_locks where locktype = 'virtualxid' and granted);
    services int[] := array(
        select pid from pg_stat_get_activity(null) join pg_roles on oid = usesysid
        where not rolsuper and pg_has_role(oid, 'pg_database_owner', 'member'));
begin
    while exists (select from pg_locks where virtualxid = any (running) and pid = any (services)) loop
        if clock_timestamp() > now() + milliseconds * interval '1 ms' then
            raise 'a statement or a transaction of a service does not end';
        end if;
        perform pg_sleep(0.002);
    end loop;
end $$;
