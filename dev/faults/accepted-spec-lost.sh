# An edit is refused, and the spec that was accepted before is deleted.
edit '{postgres: {orders: {storage: {size: 1Gi}}}}'
k wait "shop/$SHOP" --for condition=Valid=False --timeout 2m
k delete configmap "$SHOP-accepted-spec"
tell FIELD=/spec/postgres/orders/storage/size 'CLUE=no synthetic order can be placed'
