# The stream gets an event that no consumer can read.
pods kafka
id=$(< /proc/sys/kernel/random/uuid)
defer sql "$(pod catalog-0 primary)" catalog 'delete from product_set_aside; delete from recommendation_set_aside'
sql "$(pod orders-0 primary)" orders "insert into outbox (id, kind, payload, published_at) values ('$id', 'order.confirmed', '{}', now())"
tell "CLUE=$id"
