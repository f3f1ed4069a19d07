# A shard's primary acknowledges what its standby lacks, so that a history check has something to find: SHARD commit|fence
primary=$(pod "${2:?which shard?}" primary)
case ${3:?which safety?} in
    # Only for the superuser, whose sessions begin anew: the shop's books stay right.
    commit)
        reset() { sql "$(pod "$1" primary)" postgres 'alter role postgres reset synchronous_commit'; }
        defer eventually reset "$2"
        sql "$primary" postgres 'alter role postgres set synchronous_commit to local'
        sql "$primary" postgres "select pg_terminate_backend(pid) from pg_stat_activity
            where application_name = 'psql' and pid <> pg_backend_pid()"
        sleep 3
        ;;
    # It does without its standby and tells nobody.
    fence)
        defer eval "override $primary synchronous_standby_names || true"
        override "$primary" synchronous_standby_names ''
        ;;
esac
