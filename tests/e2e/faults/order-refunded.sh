# A customer whose webhook cannot be called cancels an order that was paid.
log_in
call PUT users/me/webhook "{\"url\": \"http://$SHOP-gateway.$NAMESPACE/\"}" > /dev/null
order=$(buy)
is_paid() { [[ $(call GET "payments?order_id=$order") == *'"captured"'* ]]; }
eventually is_paid
call POST "orders/$order/cancel" '{}'
