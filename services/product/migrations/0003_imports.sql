-- A file of products. The columns up to `ignored_columns` are the fields of its answer.
create table product_imports (
    id uuid primary key,
    by uuid not null,
    at timestamptz not null default now(),
    dry_run boolean not null,
    remaining integer not null,
    created integer not null default 0,
    updated integer not null default 0,
    unchanged integer not null default 0,
    skipped integer not null default 0,
    failed integer not null default 0,
    errors jsonb not null default '[]',
    ignored_columns text[] not null,
    overwrite boolean not null,
    currency text,
    header jsonb not null
);

create index product_imports_running on product_imports (id) where remaining > 0;

-- The rows of each product that is still to be imported. The next is the one whose `countdown` is the import's `remaining`.
create table product_import_entries (
    import_id uuid not null references product_imports on delete cascade,
    countdown integer not null,
    entry jsonb not null,
    primary key (import_id, countdown)
);

-- What files call a product that came from one. The others go by their id.
create table product_handles (
    handle text primary key,
    product_id uuid not null unique
);
