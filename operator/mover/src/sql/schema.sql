-- Statements that make this database's schema and the settings of its logins. Its own pg_dump knows its version.
create temporary table dumped (number serial, line text) on commit drop;
do $$ begin
    execute format($copy$copy dumped (line) from program %L with (format csv, delimiter e'\x01', quote e'\x02')$copy$,
        format('%s/pg_dump --schema-only --schema public --no-publications --no-subscriptions --username %s --host %s --port %s %s',
            (select setting from pg_config where name = 'BINDIR'), current_user, current_setting('unix_socket_directories'),
            current_setting('port'), current_database()));
end $$;
select concat(
    'set local check_function_bodies = off;',
    (select string_agg(coalesce(line, ''), e'\n' order by number) from dumped
        where coalesce(line, '') !~ '^(\\(un)?restrict |SET \w+ = .*;$|CREATE TRIGGER shop_move |ALTER TABLE .* TRIGGER shop_move;$)'),
    e'\n',
    (select string_agg(format('do $$ begin alter role %s in database %I set %I = %L; exception when undefined_object then end $$;',
            setrole::regrole, datname, split_part(one, '=', 1), substr(one, strpos(one, '=') + 1)), '')
        from pg_db_role_setting join pg_database on oid = setdatabase, unnest(setconfig) as one
        where datname = current_database() and setrole <> 0))
