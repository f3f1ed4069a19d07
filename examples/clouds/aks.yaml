# A production shop on Azure Kubernetes Service. This example has not been run there. It needs:
# - Node pools in three availability zones, and a network policy engine.
# - A zone-redundant storage account with the container, and the Secret azure-backups with the key sas-token. The token
#   must allow reading, writing, listing and deleting. Replace it before it expires.
# - For product pictures, an S3-compatible store; see docs/pictures.md.
# - The Secrets shop-example-com (tls.crt, tls.key), backup-key (encryption-key), smtp (user, password), alerts
#   (routing-key) and stripe (see docs/payments.md) in the shop's namespace.
apiVersion: shop-operator.io/v1alpha1
kind: ShopDeployment
metadata:
  name: shop
  namespace: shop
spec:
  audience:
    dailyActiveUsers: 100k
  failureDomain: Zone
  storefront: {}
  gateway:
    serviceType: LoadBalancer
    externalTrafficPolicy: Local            # the load balancer keeps the customers' addresses
    hostname: shop.example.com
    tls:
      secretRef: {name: shop-example-com}
  backup:
    store:
      provider: Azure
      endpoint: https://exampleshop.blob.core.windows.net
      secretRef: {name: azure-backups}
    bucket: example-shop-backups
    keySecretRef: {name: backup-key}
    keyIsKeptElsewhere: true                # only if you have a copy outside the cluster
  payment:
    provider: stripe
    secretRef: {name: stripe}
    publishableKey: pk_test_replaceMe
  email:
    host: smtp.example.com
    from: Example Shop <hello@example.com>
    storefrontUrl: https://shop.example.com
    secretRef: {name: smtp}
  policies:
    rateLimit: {}
  observability:
    mode: embedded
    alerts:
      receivers:
        - {name: on-call, severities: [critical], pagerDuty: {secretRef: {name: alerts}}}
        - {name: team, email: {to: shop-team@example.com}}
  maintenanceWindows:
    - {days: [Sat, Sun], start: "02:00", duration: 3h, timeZone: Europe/Berlin}
