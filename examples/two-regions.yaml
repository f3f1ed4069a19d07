# A shop that fails over to a second cluster automatically. Apply the same manifest in both clusters, after you have
# created the Secrets that docs/regions.md and docs/automatic-region-failover.md describe.
# A shop with two regions cannot have Kafka or OpenSearch.
apiVersion: shop-operator.io/v1alpha1
kind: ShopDeployment
metadata:
  name: shop
spec:
  audience:
    dailyActiveUsers: 1M
    peakRequestsPerSecond: 3k
    ordersPerDay: 60k
    products: 200k
  multiRegion:
    regions:                                # the chart value `region` tells each operator which one it is
    - {name: east, address: link.east.example.com, gatewayUrl: "https://east.shop.example.com"}
    - {name: west, address: link.west.example.com, gatewayUrl: "https://west.shop.example.com"}
    preferredRegion: east
    link:
      secretRef: {name: shop-link}          # each region has its own certificate
      serviceType: LoadBalancer
    standby: Serving                        # both regions serve customers; see docs/serving-standby.md
    replication: Synchronous
    witness:
      kubeconfigSecretRef: {name: shop-witness}
  gateway:
    serviceType: LoadBalancer
    externalTrafficPolicy: Local
    hostname: shop.example.com              # point it at both regions, with a health check on /healthz/region
    aliases: [east.shop.example.com, west.shop.example.com]    # for the drill regionLoss
    tls:
      secretRef: {name: shop-example-com}
  payment:                                  # without it, orders are free; see docs/payments.md
    provider: stripe
    secretRef: {name: stripe}
    publishableKey: pk_live_replaceMe
  policies:
    rateLimit: {}
