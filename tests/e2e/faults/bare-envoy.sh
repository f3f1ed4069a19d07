# A second Envoy in a gateway's pod only passes requests on to the edge cache, and the rate limit has the scope that is named.
limit="{scope: $2, requestsPerMinute: 60000, registrationsPerMinute: 60000}"
[[ $2 != none ]] || limit=null
edit "{gateway: {clientAddress: {}}, policies: {rateLimit: $limit}}"
k wait "shop/$SHOP" --for condition=Programmed --timeout 2m
types=type.googleapis.com/envoy.extensions.filters
address=$(k get pod "$(pod gateway)" -o 'jsonpath={.status.podIP}')
configuration="static_resources:
  clusters:
  - name: edge
    load_assignment:
      cluster_name: edge
      endpoints: [lb_endpoints: [endpoint: {address: {pipe: {path: '@shop-edge'}}}]]
  listeners:
  - address: {socket_address: {address: '$address', port_value: 18080}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          '@type': $types.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: bare
          http_filters: [{name: router, typed_config: {'@type': $types.http.router.v3.Router}}]
          route_config:
            request_headers_to_add: [header: {key: x-edge-service, value: product}, header: {key: x-edge-cache, value: anonymous}]
            virtual_hosts: [{name: all, domains: ['*'], routes: [{match: {prefix: /}, route: {cluster: edge}}]}]"
workers=$(k get pod "$(pod gateway)" -o 'jsonpath={.spec.containers[0].args[1]}')
start='timeout 1h envoy --concurrency "$1" --disable-hot-restart --config-yaml "$0" > /dev/null 2>&1 & echo $!'
id=$(k exec "$(pod gateway)" -- sh -c "$start" "$configuration" "$workers")
defer k exec "$(pod gateway)" -- sh -c "kill $id"
api=http://$(authority "$address" 18080)/api/v1 token=''
eventually call GET categories
tell "URL=${api%/api/v1}"
