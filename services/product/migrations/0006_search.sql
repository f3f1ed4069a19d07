-- What a search engine needs. See docs/decisions/search.md.

create table product_synonyms (
    place integer primary key,
    terms jsonb not null,
    -- The same as a search has them, and their single words.
    folded text[] not null,
    words text[] not null
);

-- Has its row once the shop has had a search engine. The worker that holds the lease writes to the engine.
create table product_search_index (
    single boolean primary key default true check (single),
    holder uuid,
    held_until timestamptz not null default now(),
    progress jsonb not null default '{}',
    rebuilds_asked bigint not null default 0
);

-- Products whose documents are to be written. The trigger has rows of its own (`is_edit`), so that no edit waits for a consumer.
create table product_search_pending (
    product_id uuid not null,
    is_edit boolean not null,
    due_at timestamptz not null,
    -- Another with each change.
    token uuid not null default gen_random_uuid(),
    primary key (product_id, is_edit)
);

create index product_search_pending_due on product_search_pending (due_at);
create index product_search_pending_edits on product_search_pending (due_at) where is_edit;

-- Tells how far the index is behind, and stands in for an event that does not come.
create function product_note_edits() returns trigger language plpgsql set search_path from current as $$
begin
    insert into product_search_pending select id, true, clock_timestamp() + interval '1 second' from written
    where exists (select from product_search_index)
    on conflict (product_id, is_edit) do update set token = excluded.token;
    return null;
end $$;

create trigger products_inserted_for_search after insert on products referencing new table as written
    for each statement execute function product_note_edits();
create trigger products_updated_for_search after update on products referencing new table as written
    for each statement execute function product_note_edits();

create function product_folded_words(words text) returns text[] immutable parallel safe
    return array_remove(string_to_array(product_fold(words), ' '), '');

create table product_offsets (
    consumer text,
    topic text,
    partition integer,
    last_offset bigint not null,
    last_id uuid not null,
    primary key (consumer, topic, partition)
);

create table product_set_aside (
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
