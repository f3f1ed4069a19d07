/* insert user_notifications */ with unhandled as (
    -- Rows are inserted in a fixed order, so that two workers with the same events cannot deadlock.
    insert into user_inbox (consumer, event_id) select $1, id from unnest($2::uuid[]) as id order by id
    on conflict do nothing returning event_id
), new as (
    select * from unnest($2::uuid[], $3::uuid[], $4::uuid[], $5::uuid[], $6::text[], $7::text[], $8::text[])
        as given (event_id, id, user_id, order_id, kind, body, traceparent)
    join unhandled using (event_id)
), feed as (
    -- The feed has one entry per order and kind, and none for a customer who is unknown, deleted or a test.
    insert into user_notifications (id, user_id, kind, order_id)
    select new.id, new.user_id, new.kind, new.order_id from new join users on users.id = new.user_id
    where users.deleted_at is null and not users.synthetic
    order by new.order_id, new.kind on conflict do nothing
)
insert into user_webhook_deliveries (event_id, user_id, endpoint, kind, body, traceparent)
select event_id, user_id, null, kind, body, traceparent from new join user_webhooks using (user_id)
union all
-- A delivery to the merchant belongs to no customer. Its ID is the same whenever the event arrives again.
select md5(endpoint || event_id)::uuid, $11::uuid, endpoint, kind, body, null
from new join unnest($9::text[], $10::uuid[]) as wanted (endpoint, event_id) using (event_id)
order by 1 on conflict do nothing returning endpoint
