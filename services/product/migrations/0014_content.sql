-- A shop with the database `content` stores descriptions and revisions there. See docs/decisions/content-database.md.

-- The SHA-256 hash of a description that is stored in `content`. It applies only while `description` is empty.
alter table products add description_digest bytea;

-- Has its row once the transfer has begun.
create table product_content_transfer (
    single boolean primary key default true check (single),
    progress jsonb not null,
    due_at timestamptz not null default now()
);

-- Products whose description has yet to be moved.
create table product_content_pending (
    product_id uuid primary key
);

create function product_note_descriptions() returns trigger language plpgsql set search_path from current as $$
begin
    insert into product_content_pending select id from written
    where description <> '' and exists (select from product_content_transfer) order by id on conflict do nothing;
    return null;
end $$;

create trigger products_inserted_for_content after insert on products referencing new table as written
    for each statement execute function product_note_descriptions();
create trigger products_updated_for_content after update on products referencing new table as written
    for each statement execute function product_note_descriptions();
