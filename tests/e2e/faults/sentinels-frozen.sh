# The sentinels of a shard's standby and poolers stand still; the poolers start new ones: [SHARD]
shard=${2:-payments-0}
standby=$(pod "$shard" replica)
for name in "$standby" $(pods "$shard-pooler"); do
    for pid in $(processes "$(uid "$name")"); do
        grep -qsx shop-sentinel "/proc/$pid/comm" || continue
        defer eval "kill -CONT $pid || true"
        kill -STOP "$pid"
    done
done
tell "POD=$standby" "PART=$shard" CLUE=shop-sentinel
