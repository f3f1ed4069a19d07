-- Release 0.1.0 stored the idempotency key of a change by staff under the staff member. Later releases store it under the
-- order's customer, with the staff member's ID in front, and would apply a retried change a second time. The old rows stay
-- for the pods of 0.1.0. Only changes have the status 200, and their body is the order.
insert into order_idempotency (owner, key, fingerprint, token, status, location, body, created_at)
select customer, owner || ' ' || key, fingerprint, token, status, location, body, created_at
from (
    select *, (body::json ->> 'user_id')::uuid as customer from order_idempotency where status = 200
) as changes
where customer <> owner
on conflict do nothing;
