# Somebody publishes a message that no worker can read.
id=$(< /proc/sys/kernel/random/uuid)
letters() { k exec "deployment/$SHOP-order" -- /usr/bin/shop-server dead-letters "$@"; }
drop() { [[ $(letters list) != *$id* ]] || letters drop --id "$id"; }
defer drop
certificate() { k get secret "$SHOP-client-certificate" -o "go-template={{index .data \"$1\" | base64decode}}"; }
address=$(k get pod "$(pod rabbitmq)" -o 'jsonpath={.status.podIP}')
k get secret "$SHOP-secrets-in-use" -o 'go-template=user operator:{{index .data "rabbitmq-admin" | base64decode}}' |
    curl -fsS --noproxy '*' --config - --insecure --cert <(certificate tls.crt) --key <(certificate tls.key) \
        "https://$(authority "$address" 15671)/api/exchanges/shop/amq.default/publish" \
        -H 'content-type: application/json' -d '{"routing_key": "analytics.work", "payload": "?",
            "payload_encoding": "string", "properties": {"type": "order.confirmed", "message_id": "'"$id"'"}}'
tell "MESSAGE=$id" "CLUE=$id"
