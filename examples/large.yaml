# Ten million daily customers, with the load of the reference design (docs/capacity.md).
# Sized by the capacity model; no shop of this size has been run. `kubectl shop plan --explain` says what it requests, and why.
apiVersion: shop-operator.io/v1alpha1
kind: ShopDeployment
metadata:
  name: shop
spec:
  audience:
    dailyActiveUsers: 10M
    peakRequestsPerSecond: 7k
    ordersPerDay: 5M
    products: 500M
  failureDomain: Zone                       # needs nodes in three zones; see docs/zones.md
  postgres:
    paymentsDatabase: orders                # payments scale with the shards; see docs/payments-in-shards.md
    inventory: {}                           # the stock has shards of its own; see docs/stock-database.md
    content: {}                             # so do descriptions and history; see docs/content-database.md
    analytics: {}                           # a database for recommendations; see docs/analytics-database.md
  kafka: {}                                 # the event stream; its volumes follow from ordersPerDay
  opensearch: {}                            # its nodes follow from products; before Kubernetes 1.35, see docs/zones.md
  gateway:
    serviceType: LoadBalancer
    externalTrafficPolicy: Local
    hostname: shop.example.com
    tls:
      secretRef: {name: shop-example-com}
  payment:                                  # without it, orders are free; see docs/payments.md
    provider: stripe
    secretRef: {name: stripe}
    publishableKey: pk_live_replaceMe
    callsPerSecond: 2000                    # agree on this limit with Stripe first
  policies:
    rateLimit: {}
