# An edit is refused, and the spec that was accepted before is deleted while the operator, which remembers it, is down.
edit '{rabbitmq: {storage: {size: 500Mi}}}'
k wait "shop/$SHOP" --for condition=Valid=False --timeout 2m
stop_operator
k delete configmap "$SHOP-accepted-spec"
start_operator
tell FIELD=/spec/rabbitmq/storage/size 'CLUE=no synthetic order can be placed'
