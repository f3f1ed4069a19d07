# A standby does not reach its primary, which writes 32 MiB of WAL.
standby=$(pod payments-0 replica)
block output "$(k exec "$standby" -c postgres -- printenv PGPORT)" "$standby"
sql "$(pod payments-0 primary)" postgres "select pg_logical_emit_message(false, 'fault', repeat('x', 32 << 20), true)"
tell 'CLUE=could not connect to the primary'
