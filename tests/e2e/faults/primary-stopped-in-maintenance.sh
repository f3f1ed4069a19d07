# Somebody has paused Patroni and stopped the primary of a shard.
primary=$(pod orders-1 primary)
patronictl() { k exec "$primary" -c postgres -- patronictl "$@"; }
resume() { patronictl resume || [[ $(patronictl list) != *Maintenance* ]]; }
defer resume
patronictl pause --wait
k exec "$primary" -c postgres -- pg_ctl stop -D /data/postgres -m fast
tell 'CLUE=Maintenance mode: on'
