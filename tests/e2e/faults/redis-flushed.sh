# Every Redis server loses all of its keys.
# shellcheck shell=bash
for server in $(k get pods -l "app.kubernetes.io/instance=$SHOP,app.kubernetes.io/component=redis" -o name); do
    # A replica refuses the command, and is flushed by its primary instead.
    k exec "$server" -- /bin/sh /run/valkey/cli flushall || true
done
