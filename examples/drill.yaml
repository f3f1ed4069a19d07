# Each night the primary of another shard of orders is killed. The operator's chart has to name the shop in drills.shops.
# `kubectl shop drill run nightly --watch` runs it now; without `suspend` it runs by its schedule. See docs/drills.md.
apiVersion: shop-operator.io/v1alpha1
kind: FailoverDrill
metadata:
  name: nightly
spec:
  shop: demo
  schedule: 30 3 * * *
  timeZone: UTC
  suspend: true
  target:
    action: podKill
    component: orders
  hypothesis:
    recoveryTime: 10s
    lostOrders: 0
