# Clients lack a token or a role, a service lacks pods, and others exceed a rate limit while a gateway stands still for some seconds.
edit '{gateway: {authorization: [{path: /api/v1/cart/nobodys, roles: [admin]}]},
    services: {absent: {image: registry.invalid/absent, port: 3000, route: /api/v1/absent}},
    policies: {rateLimit: {shadowMode: true, requestsPerMinute: 1}}}'
log_in
is_refused() { [[ $(call GET cart/nobodys 2>&1) == *403* ]]; }
eventually is_refused
token='' call GET cart || true
call GET absent || true
call GET categories > /dev/null
call GET categories > /dev/null
victim=$(uid "$(pod gateway)")
defer signal CONT "$victim"
signal STOP "$victim"
sleep 5
signal CONT "$victim"
