/* insert recommendation_items */ with uncounted as (
    -- Each table is written in the order of its key, so that two workers cannot deadlock.
    insert into recommendation_inbox (consumer, event_id) select $1, id from unnest($2::uuid[]) as id order by id
    on conflict do nothing returning event_id as order_id
), items as (
    insert into recommendation_items as known (product_id, orders)
    select product_id, sum(orders)
    from jsonb_to_recordset($3) as given (order_id uuid, product_id uuid, orders bigint) join uncounted using (order_id)
    group by 1 order by 1
    on conflict (product_id) do update set orders = known.orders + excluded.orders returning product_id
), locked as (
    -- Counting `items` makes it run to its end first. Its row locks then keep other workers from the same products.
    select order_id from uncounted where (select count(*) from items) > 0
), pairs as (
    insert into recommendation_pairs as known (product_id, other_id, orders)
    select product_id, other_id, sum(orders)
    from jsonb_to_recordset($4) as given (order_id uuid, product_id uuid, other_id uuid, orders bigint)
    join locked using (order_id) group by 1, 2 order by 1, 2
    on conflict (product_id, other_id) do update set orders = known.orders + excluded.orders
), sales as (
    -- A trigger adds up the days.
    insert into recommendation_sales as known (day, product_id, quantity)
    select day, product_id, sum(quantity)
    from jsonb_to_recordset($5) as given (order_id uuid, day date, product_id uuid, quantity bigint)
    join locked using (order_id) where day > (now() at time zone 'utc')::date - $7 group by 1, 2 order by 1, 2
    on conflict (day, product_id) do update set quantity = known.quantity + excluded.quantity
), bought as (
    select user_id, product_id, bought_at
    from jsonb_to_recordset($6) as given (order_id uuid, user_id uuid, product_id uuid, bought_at timestamptz)
    join locked using (order_id)
), ranked as (
    -- A statement does not see its own inserts, so the stored and the new purchases are ranked together.
    select user_id, product_id, max(bought_at) as bought_at, bool_or(is_new) as is_new,
        row_number() over (partition by user_id order by max(bought_at) desc, product_id) <= $8 as is_kept
    from (
        select user_id, product_id, bought_at, true as is_new from bought
        union all
        select user_id, product_id, bought_at, false from recommendation_recent
        where user_id = any(array(select user_id from bought))
    ) as purchases group by 1, 2
), recent as (
    insert into recommendation_recent as known (user_id, product_id, bought_at)
    select user_id, product_id, bought_at from ranked where is_new and is_kept order by 1, 2
    on conflict (user_id, product_id) do update set bought_at = greatest(known.bought_at, excluded.bought_at)
), forgotten as (
    delete from recommendation_recent as stored using ranked
    where stored.user_id = ranked.user_id and stored.product_id = ranked.product_id
        and not ranked.is_kept and stored.bought_at <= ranked.bought_at
)
select product_id from items
