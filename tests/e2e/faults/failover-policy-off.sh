# Patroni alone fails over: SHARD
edit '{policies: {failover: {enabled: false}}}'
is_off() { ! k exec "$(pod "$1" replica)" -- grep -q '"sentinel": {' /data/postgres/patroni.dynamic.json; }
eventually is_off "${2:?which shard?}"
