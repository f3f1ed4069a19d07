# The pods of `order` reach no database, and a customer keeps trying to cancel.
log_in
order=$(buy)
block output 5432,6432 $(pods order)
insist() {
    for _ in $(seq 600); do
        { call POST "orders/$order/cancel" '{}' || true; } &> /dev/null &
        sleep 1
    done
}
serve insist
tell SERVICE=order CLUE=/cancel
