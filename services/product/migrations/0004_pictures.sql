-- A file from its signed address to its verdict.
create table product_uploads (
    id uuid primary key,
    content_type text not null,
    sha256 text not null,
    status text not null default 'uploading' check (status in ('uploading', 'processing', 'ready', 'refused')),
    url text,
    reason text,
    -- How often a worker has taken it and was not heard of again, and until when it is that worker's.
    attempts integer not null default 0,
    due_at timestamptz not null default now(),
    created_at timestamptz not null default now()
);

create index product_uploads_due on product_uploads (due_at) where status = 'processing';
create index product_uploads_age on product_uploads (created_at);

-- Every picture that may have files in the store.
create table product_pictures (
    name text primary key,
    -- From when on nobody needs it, unless a product has it. Null: the sweep has seen that one does.
    released_at timestamptz
);

create index product_pictures_released on product_pictures (released_at) where released_at is not null;

create table product_picture_uses (
    name text not null,
    product_id uuid not null,
    primary key (name, product_id)
);

create function product_picture_names(urls text[], deleted_at timestamptz) returns text[] immutable return array(
    select split_part(url, '/', 3) from unnest(urls) as url where url like '/pictures/%' and deleted_at is null);

-- A trigger, so that it also holds for rows that a restore or an earlier release writes.
create function product_note_pictures() returns trigger language plpgsql set search_path from current as $$
declare
    had text[] := product_picture_names(old.image_urls, old.deleted_at);
    has text[] := product_picture_names(new.image_urls, new.deleted_at);
begin
    delete from product_picture_uses where product_id = old.id and name = any(had) and name <> all(has);
    update product_pictures set released_at = now() where name in (
        select name from product_pictures where name = any(had) and name <> all(has) order by name for update);
    insert into product_picture_uses select unnest(has), new.id on conflict do nothing;
    return null;
end $$;

create trigger products_got_pictures after insert on products
    for each row when (new.image_urls <> '{}') execute function product_note_pictures();
create trigger products_changed_pictures after update on products
    for each row when ((old.image_urls, old.deleted_at) is distinct from (new.image_urls, new.deleted_at))
    execute function product_note_pictures();
