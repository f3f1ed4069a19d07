# The workers of `inventory` do not reach RabbitMQ, so customers' orders stay placed.
block output 5671 $(pods inventory-work)
primary=$(pod orders-0 primary)
stuck() {
    sql "$primary" orders "select id from orders where status = 'placed' and not synthetic
        and created_at < now() - interval '30 s' order by id desc limit 1" | grep .
}
order=$(eventually stuck)
tell WORKER=inventory-work "ORDER=$order" CLUE=order_settled
