create table recommendation_offsets (
    consumer text,
    topic text,
    partition integer,
    last_offset bigint not null,
    last_id uuid not null,
    primary key (consumer, topic, partition)
);

create table recommendation_set_aside (
    consumer text,
    topic text,
    partition integer,
    at_offset bigint,
    kind text not null,
    payload bytea not null,
    reason text not null,
    at timestamptz not null default now(),
    primary key (consumer, topic, partition, at_offset)
);

-- One row. Trainings are numbered: only the latest, `run`, may change it, and `model_run` has made the model in use.
create table recommendation_training (
    one boolean primary key default true check (one),
    due_at timestamptz not null default now(),
    run bigint not null default 0,
    started_at timestamptz,
    leased_until timestamptz not null default now(),
    finished_at timestamptz,
    problem text,
    model_run bigint not null default 0,
    model jsonb
);

insert into recommendation_training default values;

create table recommendation_neighbours (
    run bigint,
    product_id uuid,
    others uuid[] not null,
    scores real[] not null,
    primary key (run, product_id)
);

-- What each customer looked at last.
create table recommendation_viewed (
    user_id uuid,
    product_id uuid,
    viewed_at timestamptz not null,
    primary key (user_id, product_id)
);

create index recommendation_viewed_age on recommendation_viewed (viewed_at);

-- Customers who were merged or, without `merged_into`, deleted: their events may come later than that news.
create table recommendation_former_users (
    user_id uuid primary key,
    merged_into uuid
);

-- `reason` is that of a recommendation, else empty.
create table analytics_clicks (
    hour timestamptz,
    kind text,
    reason text,
    count bigint not null,
    primary key (hour, kind, reason)
);

-- The refunds that were counted for an order.
create table analytics_refunds (
    order_id uuid primary key,
    refunds jsonb not null
);

-- The months in which a customer has ordered, each as 12 * year + month - 1.
create table analytics_customers (
    user_id uuid primary key,
    months integer[] not null
);

-- The sums of analytics_customers.
create table analytics_cohorts (
    first_month integer,
    month integer,
    customers bigint not null,
    primary key (first_month, month)
);
