-- Neither the address nor the payment token. No index finds the events of an order, and a backlog may be long: hence the limit.
select json_build_object(
    'customer', o.user_id, 'status', o.status, 'cancelReason', o.cancel_reason, 'totalMinor', o.total_minor,
    'currency', o.currency, 'synthetic', o.synthetic,
    'lines', array(
        select json_build_object('product', product_id, 'quantity', quantity, 'priceMinor', price_minor)
        from order_lines where order_id = :id order by position),
    'history', array(select json_build_object('time', at, 'of', part, 'what', what) from (
        select o.created_at as at, 'order' as part, 'placed' as what
        union all
        select at, 'order', concat(status, ' by ', actor, ' ' || actor_id, ': ' || cancel_reason)
        from order_history where order_id = :id
        union all
        select coalesce(settled_at, created_at), 'mail', concat(kind, ' ', state)
        from user_mails where object_id = :id or user_id = o.user_id and data ->> 'order_id' = :id
        union all
        select created_at, 'event', kind || case when published_at is null then ' waits in the outbox' else '' end
        from (select * from outbox where id > :since order by id limit 50000) as events where strpos(payload, :id) > 0
    ) as history))
from orders o where id = :id
