-- The tables of each shard of the database `content`. A row belongs to the shard of its `product_id`.

-- The text of a row never changes. A product names its description by `products.description_digest`.
create table content_descriptions (
    product_id uuid not null,
    digest bytea not null,
    description text not null,
    stored_at timestamptz not null default now(),
    -- Set when the product gets another description.
    replaced_at timestamptz,
    primary key (product_id, digest)
);

create index content_descriptions_replaced on content_descriptions (replaced_at) where replaced_at is not null;

-- Rows of `product_revisions`, with the IDs that they had there.
create table content_revisions (
    product_id uuid not null,
    id bigint not null,
    version bigint not null,
    actor uuid not null,
    at timestamptz not null,
    changes jsonb not null,
    stored_at timestamptz not null default now(),
    primary key (product_id, id)
);

create index content_revisions_age on content_revisions (at);
