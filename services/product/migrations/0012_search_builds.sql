-- What the workers share while they build a new search index. See docs/decisions/search-builds.md.

-- Together, the ranges of an index cover all product IDs. A range is loaded when `loaded_through` has reached `last_id`.
create table product_search_ranges (
    index_name text not null,
    last_id uuid not null,
    loaded_through uuid not null,
    holder uuid,
    held_until timestamptz not null default '-infinity',
    primary key (index_name, last_id)
);

create index product_search_ranges_open on product_search_ranges (index_name, last_id) where loaded_through < last_id;

-- Products that have changed since the build began. They are written to the new index again after the load.
create table product_search_changes (
    product_id uuid primary key,
    -- Each further change replaces the token.
    token uuid not null default gen_random_uuid()
);
