-- Prepares the restore of a table, and returns the columns to overwrite. In `products`, a description is either the text, or
-- an empty text with the digest that names it in the database `content`. The two columns are therefore only reset together.
create function pg_temp.prepare_descriptions(name text, overwrite text[]) returns text[] language plpgsql
set client_min_messages = warning as $$
begin
    if name <> 'products' or to_regclass('public.product_content_transfer') is null then
        return overwrite;
    end if;
    perform pg_temp.ensure(
        exists (select from pg_attribute where attrelid = 'public.products'::regclass and attname = 'description_digest'),
        'the table products was dropped, and this point has it without the column description_digest: choose a later point');
    if not overwrite && '{description, description_digest}' then
        return overwrite;
    end if;
    alter table shop_rows.products add if not exists description_digest bytea;
    -- Otherwise, a point from before the transfer would change every product. Whoever names the digest wants just that,
    -- because `content` has lost the texts.
    if 'description_digest' <> all (overwrite) then
        update shop_rows.products as former set description = live.description, description_digest = live.description_digest
        from public.products as live
        where live.id = former.id
            and (live.description, live.description_digest) is distinct from (former.description, former.description_digest)
            and coalesce(case when live.description = '' then live.description_digest end, sha256(convert_to(live.description, 'UTF8')))
                = coalesce(case when former.description = '' then former.description_digest end, sha256(convert_to(former.description, 'UTF8')));
    end if;
    return array(select distinct unnest(overwrite || '{description, description_digest}'));
end $$;
