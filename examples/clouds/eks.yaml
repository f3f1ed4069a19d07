# A production shop on Amazon EKS. This example has not been run there. It needs:
# - Nodes in three zones, the EBS CSI driver, and a default gp3 StorageClass with WaitForFirstConsumer and expansion.
# - The AWS Load Balancer Controller, and the namespace label elbv2.k8s.aws/pod-readiness-gate-inject=enabled.
# - The two buckets, and an IAM role for each that can list, read, write and delete its objects. The roles must trust the
#   ServiceAccounts shop-postgres (backups), and shop-product and shop-product-work (pictures). Restore tests
#   also need rehearsal-postgres; see docs/object-stores.md.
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
    loadBalancerClass: service.k8s.aws/nlb
    serviceAnnotations:
      service.beta.kubernetes.io/aws-load-balancer-scheme: internet-facing
      service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: ip
      service.beta.kubernetes.io/aws-load-balancer-proxy-protocol: "*"
      service.beta.kubernetes.io/aws-load-balancer-attributes: load_balancing.cross_zone.enabled=true
    clientAddress: {proxyProtocol: true}    # with IP targets, the load balancer hides the customers' addresses
    drainTime: 150s
    limits: {idleTimeout: 6m}               # longer than the load balancer's 350 s
    hostname: shop.example.com
    tls:
      secretRef: {name: shop-example-com}
  storage:
    buckets: [example-shop-pictures]
    pictureBucket: example-shop-pictures
    external:
      endpoint: https://s3.eu-central-1.amazonaws.com
      addressingStyle: VirtualHost
      workloadIdentity:
        serviceAccountAnnotations:
          eks.amazonaws.com/role-arn: arn:aws:iam::111122223333:role/shop-pictures
  backup:
    store:
      endpoint: https://s3.eu-central-1.amazonaws.com
      addressingStyle: VirtualHost
      workloadIdentity:
        serviceAccountAnnotations:
          eks.amazonaws.com/role-arn: arn:aws:iam::111122223333:role/shop-backups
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
