-- Brings back what `shop_rows` has, and prints for each table: name, rows added, rows changed.
select from pg_temp.ensure(obj_description(to_regnamespace('shop_rows'), 'pg_namespace') = :'id', 'other rows were loaded meanwhile');

\if :{?customer}
    \set table users
    select exists (select from shop_rows.users where deleted_at is null) as was_there,
        exists (select from user_emails join shop_rows.users using (email) where user_id <> id) as is_taken,
        case when exists (select from users where id = :'customer' and deleted_at is not null)
            then (select string_agg(attname, ',') from pg_attribute where attrelid = 'shop_rows.users'::regclass and attnum > 1)
            else :'overwrite' end as overwrite \gset
    select from pg_temp.ensure(:'was_there', 'this customer had no account at that point');
    select from pg_temp.ensure(not :'is_taken', 'another account has the mail address of this customer by now');
    delete from user_emails_to_release where user_id = :'customer';
    select to_regclass('user_links') is not null and to_regclass('order_erasures') is not null as has_erasures \gset
    \if :has_erasures
        delete from order_erasures where user_id = :'customer';
        -- The directory may have a changed address in another shard.
        insert into user_emails_to_release (email, user_id) select email, id from shop_rows.users
        where password_hash like '$%' on conflict do nothing;
    \endif
\else
    select to_regclass(quote_ident(:'table')) is null as is_dropped \gset
    \if :is_dropped
        \include :definition
        reset search_path;
    \endif
    -- Its sequence may have begun anew.
    select format('select setval(%1$L, max(%2$I)) from shop_rows.%3$I having max(%2$I) > nextval(%1$L)',
        pg_get_serial_sequence(:'table', attname), attname, :'table')
    from pg_attribute where attrelid = :'table'::regclass and attidentity <> '' \gexec
\endif

-- The orders of a month that was detached since are not missing.
select format('delete from shop_rows.%1$I where %2$I in (select %2$I from %3$I)', parent, key, relname)
from (values ('orders', 'id'), ('order_lines', 'order_id'), ('order_history', 'order_id')) as parts (parent, key)
join pg_class on relname ~ ('^' || parent || '_\d{4}_\d\d$') and relnamespace = 'public'::regnamespace and not relispartition
where to_regclass('shop_rows.' || parent) is not null \gexec

-- Restored orders have no events. Reconciliation checks all orders again when this comment changes.
select format('comment on table orders is %L', 'Rows were last restored at ' || now())
where coalesce(to_regclass('shop_rows.orders'), to_regclass('shop_rows.order_lines')) is not null \gexec

select :'table', * from pg_temp.bring('shop_rows', :'table',
    overwrite => pg_temp.prepare_descriptions(:'table', string_to_array(:'overwrite', ',')));
select format('select %1$L, * from pg_temp.bring(''shop_rows'', %1$L)', tablename)
from pg_tables where schemaname = 'shop_rows' and tablename <> :'table' order by tablename \gexec
