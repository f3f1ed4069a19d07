# Somebody who archives old orders mistypes the year, and detaches the month after the next.
month=$(date -u -d "$(date -u +%Y-%m-01) + 2 months" +%F)
suffix=$(date -d "$month" +%Y_%m)
drop_if_detached() {
    local primary
    primary=$(pod orders-1 primary) || return
    [[ $(sql "$primary" orders "select relispartition from pg_class where relname = 'orders_$suffix'") != f ]] ||
        sql "$primary" orders "drop table orders_$suffix, order_lines_$suffix, order_history_$suffix"
}
defer drop_if_detached
sql "$(pod orders-1 primary)" orders "select detach_order_partitions('$month')"
tell "CLUE=orders_$suffix | detached"
