# Every Redis server evicts its keys, a replica takes over, and another loses its primary.
redis() { k exec "$1" -- sh /run/valkey/cli "${@:2}"; }
replicas=()
for server in $(pods redis); do
    memory=$(redis "$server" config get maxmemory | tail -n 1)
    defer redis "$server" config set maxmemory "$memory"
    redis "$server" config set maxmemory 1
    redis "$server" config set maxmemory "$memory"
    [[ $(redis "$server" role) != slave* ]] || replicas+=("$server")
done
redis "${replicas[0]}" cluster failover
block output 6379 "${replicas[1]}"
