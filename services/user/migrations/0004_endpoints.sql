-- Its name in `spec.webhooks`. Such a delivery belongs to no customer, and has an id of its own.
alter table user_webhook_deliveries add endpoint text;

create index user_webhook_deliveries_due on user_webhook_deliveries (endpoint, due_at) where state = 'waiting' and endpoint is not null;
drop index user_webhook_deliveries_waiting;
create index user_webhook_deliveries_waiting on user_webhook_deliveries (user_id, event_id) where state = 'waiting' and endpoint is null;
