# An edit asks for smaller volumes.
edit '{postgres: {orders: {storage: {size: 1Gi}}}}'
tell FIELD=/spec/postgres/orders/storage/size CLUE=postgres.orders.storage.size
