-- Moves the old tables and functions into the schema `legacy`. Their indexes and sequences move with them.
create schema legacy;

do $$
declare
    object text;
begin
    for object in
        select 'table ' || oid::regclass from pg_class
        where relnamespace = 'public'::regnamespace and relkind in ('r', 'p')
            and oid not in (select objid from pg_depend where deptype = 'e')
        union all
        select 'function ' || oid::regprocedure from pg_proc
        where pronamespace = 'public'::regnamespace and oid not in (select objid from pg_depend where deptype = 'e')
    loop
        execute format('alter %s set schema legacy', object);
    end loop;
end $$;

-- Renames the amounts in a JSON document. A quotation mark inside a JSON string is escaped, so only keys match.
create function legacy.in_minor_units(document text) returns text immutable
    return replace(document, '_cents":', '_minor":');
