-- Drops the old objects without CASCADE, so that a view or foreign key in another schema fails the conversion.
do $$
begin
    execute 'drop table ' || (select string_agg(oid::regclass::text, ', ') from pg_class
        where relnamespace = 'legacy'::regnamespace and relkind in ('r', 'p'));
    execute 'drop function ' || (select string_agg(oid::regprocedure::text, ', ') from pg_proc
        where pronamespace = 'legacy'::regnamespace);
end $$;

drop schema legacy;
