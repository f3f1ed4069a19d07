# Somebody has paused a database in the poolers of a shard, and never resumed it.
console() { k exec "$1" -- psql -c "$2"; }
for pooler in $(pods orders-0-pooler); do
    defer eval "console $pooler 'RESUME orders' || true"
    console "$pooler" 'PAUSE orders'
done
tell "POD=$(pod orders-0 primary)" CLUE=PAUSE
