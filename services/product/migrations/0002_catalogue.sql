alter table products
    drop search,
    add status text not null default 'published' check (status in ('draft', 'published', 'unlisted', 'withdrawn')),
    add language text not null default 'en',
    add categories text[] not null default '{}',
    add image_urls text[] not null default '{}',
    add tax_class text,
    add requires_shipping boolean not null default true,
    add sku text,
    add weight_grams integer not null default 0,
    add compare_at_minor bigint,
    add prior_price_minor bigint,
    add other_prices jsonb not null default '{}',
    add variants jsonb not null default '[]';

update products set version = version + 1, categories = array_remove(array[category], null), status = case
    when published then 'published' when id = '01900000-0000-7000-8000-000000000001' then 'unlisted' else 'withdrawn' end;

-- Texts and searches alike: lower case, no accents, and words that end at punctuation and between letters and digits.
create function product_fold(words text) returns text immutable parallel safe return btrim(regexp_replace(regexp_replace(
    regexp_replace(replace(replace(replace(translate(lower(normalize(translate(words, '™', ' '), nfkd)), 'øłđıς', 'oldiσ'),
        'ß', 'ss'), 'æ', 'ae'), 'œ', 'oe'), '[\u0300-\u036f]|[''’](?=s\M)', '', 'g'),
    '[0-9]+', ' \& ', 'g'), '[\u0001-\u001f!-/:-@\[-`{-\u00bf\u00d7\u2000-\u2bff\u3000-\u3003]+', ' ', 'g'));

-- `key:value` of a product's attributes and of the options of its variants.
create function product_properties(attributes jsonb, variants jsonb) returns text[] immutable parallel safe return array(
    select jsonb_object_keys(jsonb_object_agg(key || ':' || value, true))
    from jsonb_array_elements(jsonb_path_query_array(variants, '$[*].options') || attributes) as sets (pairs), jsonb_each_text(pairs));

create function product_text(parts text[]) returns text immutable parallel safe return array_to_string(parts, ' ');

alter table products drop category, drop published;
alter table products
    add published boolean generated always as (status = 'published') stored,
    add properties text[] generated always as (product_properties(attributes, variants)) stored,
    add search tsvector generated always as (
        setweight(to_tsvector('simple', product_fold(
            product_text(array[name, sku, jsonb_path_query_array(variants, '$[*].sku')::text]))), 'A')
        || setweight(to_tsvector('simple', product_fold(product_text(brand || categories))), 'B')
        || setweight(to_tsvector('simple', product_fold(description)), 'C')
        || to_tsvector('simple', product_fold(
            (jsonb_path_query_array(attributes, '$.*') || jsonb_path_query_array(variants, '$[*].options.*'))::text))
    ) stored;

create index products_published on products (id) where published;
create index products_search on products using gin (search) where published;
create index products_properties on products using gin (properties) where published;
create index products_price on products (price_minor, id) where published;
create index products_brand on products (brand, id) where published;
create index products_categories on products using gin (categories);
create index products_status on products (status, id) where deleted_at is null;

-- The Snowball stemmers of PostgreSQL, by ISO 639-1. Null for a stop word; in other languages a word is its own stem.
create function product_stem(language text, word text) returns text stable parallel safe return (ts_lexize(coalesce(
    ('{"ar": "arabic", "ca": "catalan", "da": "danish", "de": "german", "el": "greek", "en": "english", "es": "spanish",
       "fi": "finnish", "fr": "french", "hi": "hindi", "hu": "hungarian", "id": "indonesian", "it": "italian",
       "nb": "norwegian", "nl": "dutch", "no": "norwegian", "pt": "portuguese", "ro": "romanian", "ru": "russian",
       "sv": "swedish", "tr": "turkish"}'::jsonb ->> language) || '_stem', 'simple')::regdictionary, word))[1];

-- Every word that a published product has or had. A search finds here what the words that were typed may stand for.
create table product_words (
    word text collate "C" not null,
    language text not null,
    stem text,
    primary key (word, language)
);

create index product_words_stem on product_words (language, stem);
create index product_words_end on product_words (reverse(word));

create function product_learn_words() returns trigger language plpgsql as $$
begin
    -- In one order, so that two writers cannot deadlock.
    insert into product_words select word, language, product_stem(language, word)
    from (select distinct unnest(tsvector_to_array(search)) as word, language from written where published) as words
    where word ~ '^[^0-9]{1,40}$' order by 1, 2 on conflict do nothing;
    return null;
end $$;

create trigger products_inserted after insert on products referencing new table as written
    for each statement execute function product_learn_words();
create trigger products_updated after update on products referencing new table as written
    for each statement execute function product_learn_words();
update products set status = status where published;

-- Finds the product of a variant, and keeps SKUs unique.
create table product_items (
    id uuid primary key,
    product_id uuid not null,
    sku text unique
);

create index product_items_of_product on product_items (product_id);

create table product_revisions (
    id bigint generated always as identity primary key,
    product_id uuid not null,
    version bigint not null,
    actor uuid not null,
    at timestamptz not null default now(),
    changes jsonb not null
);

create index product_revisions_of_product on product_revisions (product_id, id);

-- Until when a product or a variant was last sold at a price.
create table product_past_prices (
    id uuid not null,
    currency text not null,
    price_minor bigint not null,
    ended_at timestamptz not null default now(),
    primary key (id, currency, price_minor)
);

create table product_markets (
    country text primary key,
    market jsonb not null
);

insert into product_markets values ('other', '{"prices_include_tax": true, "tax_rate_ppm": 0,
    "shipping_methods": [{"code": "standard", "name": "Standard", "price_minor": 0}]}');

create table product_vouchers (
    code text primary key,
    id uuid not null default gen_random_uuid(),
    terms jsonb not null
);
