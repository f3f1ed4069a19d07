# Whoever is the primary of a shard stands still for five seconds, again and again, and the policy has no guard.
edit '{policies: {failover: {coolDown: 0s, maxPerHour: 100}}}'
stall() {
    local victim
    trap 'exit' TERM
    trap 'signal CONT "$victim"' EXIT
    while sleep 8; do
        victim=$(uid "$(pod orders-1 primary)") || continue
        signal STOP "$victim" || true
        sleep 5
        signal CONT "$victim" || true
    done
}
serve stall
tell DATABASE=orders-1 'CLUE=is fenced'
