-- By the hour of the refund.
alter table analytics_sales add refunded_minor bigint not null default 0;
