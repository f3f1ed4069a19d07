create function pg_temp.ensure(holds boolean, otherwise text) returns void language plpgsql as $$
begin
    if holds is not true then raise '%', otherwise; end if;
end $$;

-- Adds the rows of `source`.`name` that meet `condition` and whose key the table in use lacks, and gives the others their
-- values in the columns `overwrite`. Deletes nothing. A migration may lie between the two, so only the columns of both count.
create function pg_temp.bring(source text, name text, condition text = 'true', overwrite text[] = '{}', out added bigint, out changed bigint)
language plpgsql as $$
declare
    former regclass := format('%I.%I', source, name);
    live regclass := format('public.%I', name);
    shared text[] := array(
        select attname from pg_attribute where attrelid = live and attnum > 0 and not attisdropped and attgenerated = ''
        intersect select attname from pg_attribute where attrelid = former);
    same_key text := (
        select string_agg(format('live.%1$I = former.%1$I', attname), ' and ')
        from pg_index join pg_attribute on attrelid = indrelid and attnum = any (indkey) where indrelid = live and indisprimary);
begin
    perform pg_temp.ensure(same_key is not null, format('%s has no primary key', name));
    perform pg_temp.ensure(overwrite <@ shared, format('the columns of %s are %s', name, array_to_string(shared, ', ')));
    changed := 0;
    if overwrite <> '{}' then
        execute (
            select format('update %s live set %s %s from %s former where %s and (%s) and (%s)', live,
                string_agg(format('%1$I = former.%1$I', it), ', '),
                -- By it caches know that they are out of date. The version of a revision is that of its product.
                case when 'version' = any (shared) and name !~ '_revisions$' then ', version = live.version + 1' end,
                former, same_key, condition, string_agg(format('live.%1$I is distinct from former.%1$I', it), ' or '))
            from unnest(overwrite) as it);
        get diagnostics changed = row_count;
    end if;
    execute (
        select format('insert into %1$s (%2$s) overriding system value select %2$s from %3$s former
            where (%4$s) and not exists (select from %1$s live where %5$s)', live, string_agg(quote_ident(it), ', '), former, condition, same_key)
        from unnest(shared) as it);
    get diagnostics added = row_count;
end $$;
