-- One line for each object in the schema `public`, except for partitions and the members of extensions.
with extensions as (
    select objid from pg_depend where deptype = 'e'
), relations as (
    select oid, relname, relkind from pg_class
    where relnamespace = 'public'::regnamespace and not relispartition and oid not in (select objid from extensions)
), tables as (
    select * from relations where relkind in ('r', 'p')
)
select format('table %s (%s)', relname, string_agg(attname || ' ' || format_type(atttypid, atttypmod), ', ' order by attnum))
from tables join pg_attribute on attrelid = tables.oid and attnum > 0 and not attisdropped
group by relname
union all
select case when relkind in ('i', 'I') then 'index ' when relkind = 'S' then 'sequence ' else 'relation ' end || relname
from relations where relkind not in ('r', 'p')
union all
select format('constraint %s on %s', conname, relname)
from tables join pg_constraint on conrelid = tables.oid and contype in ('c', 'f')
union all
select format('trigger %s on %s', tgname, relname)
from tables join pg_trigger on tgrelid = tables.oid and not tgisinternal
union all
select format('policy %s on %s', polname, relname)
from tables join pg_policy on polrelid = tables.oid
union all
select format('publication %s of %s', pubname, tablename)
from pg_publication_tables where schemaname = 'public'
union all
select 'function ' || proname from pg_proc
where pronamespace = 'public'::regnamespace and oid not in (select objid from extensions)
