# Two transactions wait for each other, until PostgreSQL ends one.
primary=$(pod payments-0 primary)
lock() { sql "$primary" payments "select pg_advisory_xact_lock($1), pg_sleep(5), pg_advisory_xact_lock($2)" || true; }
lock 1 2 3>&- &
lock 2 1
wait $!
