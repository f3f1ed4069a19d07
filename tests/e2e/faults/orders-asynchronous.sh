# Commits of orders wait for no standby.
edit '{postgres: {orders: {synchronous: false}}}'
is_off() { [[ $(k get endpoints "$SHOP-orders-0-config" "$SHOP-orders-1-config" -o yaml | grep -c '"synchronous_mode": \?false') == 2 ]]; }
eventually is_off
