# The poolers of a shard were paused and never resumed.
send() { k exec "$2" -- sh -c "kill -$1 1"; }
resume() { send USR2 "$1" || ! pods orders-0-pooler | grep -x "$1"; }
poolers=$(pods orders-0-pooler)
for pooler in $poolers; do
    defer resume "$pooler"
    send USR1 "$pooler"
done
tell "POD=$(pod orders-0 primary)" CLUE=pausing
