# A customer whose webhook cannot be called cancels an order that was paid.
api=http://$(gateway)/api/v1 token=''
call() {
    curl -fsS --noproxy '*' -X "$1" "$api/$2" -H 'content-type: application/json' \
        ${token:+-H "authorization: Bearer $token"} ${3:+-d "$3"}
}
field() { /usr/bin/python3 -c "import json, sys; print(json.load(sys.stdin)$1)"; }
login="\"email\": \"$(< /proc/sys/kernel/random/uuid)@example.invalid\", \"password\": \"correct horse battery staple\""
call POST users "{$login, \"name\": \"Fickle\"}"
token=$(call POST sessions "{$login}" | field "['access_token']")
call PUT users/me/webhook "{\"url\": \"http://$SHOP-gateway.$NAMESPACE/\"}" > /dev/null
call PUT "cart/lines/$(call GET products | field "['items'][-1]['id']")" '{"quantity": 1}'
order=$(call POST orders '{"payment_token": "tok_ok"}' | field "['id']")
is_paid() { [[ $(call GET "payments?order_id=$order") == *'"captured"'* ]]; }
eventually is_paid
call POST "orders/$order/cancel" '{}'
