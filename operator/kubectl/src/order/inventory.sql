-- A shard of `inventory` has one reservation for each line of the order whose product it stores.
select json_build_object(
    'state', (select string_agg(distinct state, ', ') from inventory_reservations where order_id = :id),
    'history', array(select json_build_object('time', at, 'of', part, 'what', what) from (
        select distinct created_at as at, 'stock' as part, 'reserved' as what
        from inventory_reservations where order_id = :id and state <> 'tombstone'
        union all
        select created_at, 'stock', concat(abs(quantity), ' of ', product_id, ' ', kind)
        from stock_movements where order_id = :id
        union all
        select created_at, 'event', kind || case when published_at is null then ' waits in the outbox' else '' end
        from (select * from inventory_outbox where id > :since order by id limit 50000) as events where strpos(payload, :id) > 0
    ) as history))
