# A former primary has the poolers of a shard hold their clients back when its successor serves already: SHARD
for pooler in $(pods "${2:?which shard?}-pooler"); do
    defer k exec "$pooler" -- sh -c 'kill -USR2 1'
    k exec "$pooler" -- sh -c 'kill -USR1 1'
done
