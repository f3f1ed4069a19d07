-- Whether a product or variant is in stock, in a shop whose stock is in the database `inventory`. An item without a row
-- here has its stock in `stock_slots`. See docs/decisions/stock-database.md.
-- The recommendation service may be upgraded first, so it has the same two statements.
select pg_advisory_xact_lock(hashtext('stock_availability'));
create table if not exists stock_availability (
    product_id uuid primary key,
    in_stock boolean not null,
    as_of timestamptz not null
) with (fillfactor = 90);

-- The only writer of the table. It leaves a row with a later `as_of` as it is. The products whose availability changes
-- become pending for the search engine in the same transaction, because their events may have been handled already.
create function set_stock_availability(products uuid[], in_stock boolean[], as_of timestamptz) returns void
-- The table grows from nothing during the transfer, faster than a cached plan would be replaced.
set plan_cache_mode = force_custom_plan set search_path from current
language plpgsql as $$
#variable_conflict use_column
declare
    added uuid[];
    changed uuid[];
begin
    -- This also locks the existing rows, all in key order, so that two callers cannot deadlock.
    with inserted as (
        insert into stock_availability
        select distinct item, is_in_stock, set_stock_availability.as_of
        from unnest(products, set_stock_availability.in_stock) as given (item, is_in_stock)
        order by item
        on conflict (product_id) do update set as_of = excluded.as_of where false
        returning product_id
    )
    select array_agg(product_id) into added from inserted;

    -- An unchanged value takes the new time too, so that a delayed call cannot replace it.
    with given as materialized (
        select item, is_in_stock, (select in_stock from stock_availability where product_id = item) as was_in_stock
        from unnest(products, set_stock_availability.in_stock) as given (item, is_in_stock)
    ), updated as (
        update stock_availability set in_stock = is_in_stock, as_of = set_stock_availability.as_of from given
        where product_id = item and product_id = any(products)
            and (as_of < set_stock_availability.as_of or as_of = set_stock_availability.as_of and in_stock <> is_in_stock)
        returning item, is_in_stock <> was_in_stock as has_changed
    )
    select array_agg(item) into changed from updated where has_changed;

    if not exists (select from product_search_index) then
        return;
    end if;
    -- A first row that agrees with `stock_slots` changes no document, so the transfer does not index the catalogue again.
    changed := changed || array(
        select product_id from stock_availability as mirror where product_id = any(added) and in_stock <> coalesce(
            (select true from stock_slots where product_id = mirror.product_id and on_hand > reserved limit 1), false));
    insert into product_search_pending as known
    select distinct coalesce((select product_id from product_items where id = item), item), false, now()
    from unnest(changed) as item order by 1
    on conflict (product_id, is_edit) do update set token = excluded.token, due_at = least(known.due_at, excluded.due_at);
end $$;
