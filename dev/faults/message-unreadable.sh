# Somebody publishes a message that no worker can read.
id=$(< /proc/sys/kernel/random/uuid)
letters() { k exec "deployment/$SHOP-order" -- /usr/bin/shop-server dead-letters "$@"; }
drop() { [[ $(letters list) != *$id* ]] || letters drop --id "$id"; }
defer drop
address=$(k get pod "$(pod rabbitmq)" -o 'jsonpath={.status.podIP}')
k get secret "$SHOP-secrets" -o 'go-template=user operator:{{index .data "rabbitmq-admin" | base64decode}}' |
    curl -fsS --noproxy '*' --config - "http://$(authority "$address" 15672)/api/exchanges/shop/amq.default/publish" \
        -H 'content-type: application/json' -d '{"routing_key": "analytics.work", "payload": "?",
            "payload_encoding": "string", "properties": {"type": "order.confirmed", "message_id": "'"$id"'"}}'
tell "MESSAGE=$id" "CLUE=$id"
