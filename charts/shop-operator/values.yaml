# The operator's own image. Empty: the entry "shop-operator" of `images`.
image: ""
imagePullPolicy: IfNotPresent
# Secrets to pull images with, such as [{name: registry}], for the operator's pod and for the pods of all shops: each must
# exist in the operator's namespace and in the namespace of each shop. A change replaces the pods of running shops, one
# after the other as in every update.
imagePullSecrets: []

# Images of what a shop consists of; a ShopDeployment may replace each. All are required:
#   postgres, redis, rabbitmq, storage, observability, gateway, server (every built-in service)
#   kafka and opensearch, if any shop has them
# Drills need one more: drill. Moves of a database need mover, and PostgreSQL 18 needs postgres-18.
images: {}

# Processes of the operator: one leads, the others stand by.
replicas: 1

# Watch one namespace only, with a Role there instead of a ClusterRole. Empty: all namespaces.
watchNamespace: ""

# The price list as text, such as with `--set-file prices=examples/prices/azure.yaml`. Empty: files/prices.yaml. A change
# restarts nothing.
prices: ""

# What to log, such as "info" or "info,shop_operator=debug".
log: info

resources:
  requests: {cpu: 100m, memory: 32Mi}
  limits: {memory: 128Mi}

# For the Prometheus Operator: metrics of the operator, metrics of all shops, and alerts (the page of each is in runbooks/).
# The labels are those your Prometheus selects by. They are left out where its CRDs are missing; `helm template` needs
# `--api-versions monitoring.coreos.com/v1`.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}
podMonitor:
  enabled: false
  interval: 30s
  labels: {}
alerts:
  enabled: false
  # Your Grafana, for the link in each alert.
  dashboardsUrl: http://localhost:3000
  # Where you have published the folder runbooks, for the links in alerts and dashboards.
  runbooksUrl: https://github.com/shop-operator/shop-operator/blob/main/runbooks
  labels: {}

# A ConfigMap for each dashboard, with the label that Grafana's side-car looks for.
dashboards:
  enabled: false
  labels: {grafana_dashboard: "1"}
  annotations: {}

# FailoverDrills (docs/drills.md). Their runner is installed once a shop is named.
drills:
  # Those that may be drilled, such as [shops/acme]. Each namespace must exist.
  shops: []
  # Any of the others takes privileged pods in this namespace: processHang, diskHang, slowNetwork, dependencyDown, nodeCut,
  # nodeKill. The last two hit all that runs on a node, whoever it belongs to.
  # And restore, which takes none, rehearses a restore (docs/backups.md).
  actions: [podKill, switchover]
  # For restore: the Secrets that spec.backup of these shops names. The runner may read them.
  backupSecrets: []
  # For restore: this chart creates it, and deletes it with all that is in it. Default: this namespace with "-rehearsals".
  rehearsalNamespace: ""

# Refuse the deletion of a ShopDeployment whose spec.deletionProtection is true.
deletionProtection: true

podLabels: {}
podAnnotations: {}
nodeSelector: {}
# After the loss of its node the operator starts elsewhere soon, not after Kubernetes' own five minutes.
tolerations:
  - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
  - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
affinity: {}
priorityClassName: ""
