# A production shop on Google Kubernetes Engine. This example has not been run there. It needs:
# - A regional cluster with nodes in three zones, Workload Identity Federation, and Dataplane V2 for NetworkPolicies.
# - The backup bucket, and a Google service account with roles/storage.objectUser on it. The Kubernetes ServiceAccount
#   shop-postgres needs roles/iam.workloadIdentityUser on that account, and so does rehearsal-postgres for restore tests;
#   see docs/object-stores.md.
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
    externalTrafficPolicy: Local            # the passthrough load balancer keeps the customers' addresses
    serviceAnnotations:
      cloud.google.com/l4-rbs: enabled
    hostname: shop.example.com
    tls:
      secretRef: {name: shop-example-com}
  backup:
    store:
      provider: GCS
      endpoint: https://storage.googleapis.com
      workloadIdentity:
        serviceAccountAnnotations:
          iam.gke.io/gcp-service-account: shop-backups@example-project.iam.gserviceaccount.com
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
