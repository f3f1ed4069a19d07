# The image of the operator. If empty, the chart uses `images.shop-operator`.
image: ""
# The image pull policy of the operator and the drill runner.
imagePullPolicy: IfNotPresent
# The Secrets used to pull the images of the operator and of all shops, for example `[{name: registry}]`. Each Secret
# must exist in the operator's namespace and in the namespace of every shop. Changing the list triggers a rolling
# update of the running shops.
imagePullSecrets: []

# The default images of a shop's components. A ShopDeployment can override them. The entries `postgres`, `redis`,
# `rabbitmq`, `storage`, `observability`, `gateway` and `server` are always required. The entries `kafka`,
# `opensearch`, `drill`, `mover` and `postgres-18` are required only for the features that use them.
images: {}

# The number of operator pods, up to 5. One pod is the elected leader and the others stand by. With more than one
# pod, the chart also creates a PodDisruptionBudget.
replicas: 1

# Restricts the operator to up to 64 existing namespaces, in each of which it gets a Role instead of a ClusterRole. If
# both this list and `watchNamespace` are empty, the operator watches all namespaces.
watchNamespaces: []
# One namespace to watch, in addition to those in `watchNamespaces`.
watchNamespace: ""
# Lets an operator that is restricted to some namespaces list Nodes and read PersistentVolumes. It needs this to replace
# the local volumes of a deleted node, and before Kubernetes 1.35 also for shops with `spec.failureDomain: Zone`.
readNodes: false

# The region of this cluster. It is required for shops with `spec.multiRegion`, and must be one of their regions.
region: ""

# The namespaces whose shops can stop a faulty release from reaching larger shops. A shop in any other namespace holds up
# only the shops in its own namespace. If empty, every shop can hold up the upgrade of all others.
canaryNamespaces: []
# The images that a ShopDeployment may name, where `*` matches any text, for example `[registry.example.com/shops/*]`.
# A ValidatingAdmissionPolicy rejects all others, unless the shop already names them. An empty list allows only the
# chart's own images.
allowedImages: ["*"]
# The names of the cert-manager issuers that a ShopDeployment may use, in the same format as `allowedImages`. The list
# applies to every kind except `Issuer`, which belongs to the shop's own namespace.
allowedClusterIssuers: ["*"]
# The endpoints of the external datastores that a ShopDeployment may name, in the same format as `allowedImages`, for
# example `["*.db.example.com:5432"]`. The operator connects to them. An empty list forbids external datastores.
allowedEndpoints: ["*"]

# The user and group IDs of the operator and the drill runner.
podSecurity:
  # Leaves the IDs to the cluster, as OpenShift requires.
  assignedIds: false
  # The user and group ID, unless `assignedIds` is true.
  runAsUser: 1000

# The text of the price list for cost estimates, for example from `--set-file prices=examples/prices/azure.yaml`. If
# empty, the chart uses its own `files/prices.yaml`. Changing the price list restarts no pods.
prices: ""

# The log filter of the operator, for example `info` or `info,shop_operator=debug`.
log: info

# The resource requests and limits of the operator's container.
resources:
  requests: {cpu: 100m, memory: 32Mi}
  limits: {memory: 128Mi}

# A ServiceMonitor for the metrics of the operator. The chart skips the ServiceMonitor, the PodMonitor and the
# PrometheusRule if the CRDs of the Prometheus Operator are not installed. To render them with `helm template`, pass
# `--api-versions monitoring.coreos.com/v1`.
serviceMonitor:
  # Creates the ServiceMonitor.
  enabled: false
  # The interval at which Prometheus scrapes the operator.
  interval: 30s
  # The labels by which your Prometheus selects the ServiceMonitor.
  labels: {}
# A PodMonitor for the metrics of all shops. It requires the Prometheus Operator.
podMonitor:
  # Creates the PodMonitor.
  enabled: false
  # The interval at which Prometheus scrapes the pods of the shops.
  interval: 30s
  # The labels by which your Prometheus selects the PodMonitor.
  labels: {}
# A PrometheusRule with the alerts, each of which links to its runbook. It requires the Prometheus Operator.
alerts:
  # Creates the PrometheusRule.
  enabled: false
  # The URL of your Grafana, used for the dashboard link in each alert.
  dashboardsUrl: http://localhost:3000
  # The URL at which you have published the `runbooks` directory, used for the links in alerts and dashboards.
  runbooksUrl: https://github.com/shop-operator/shop-operator/blob/main/runbooks
  # The labels by which your Prometheus selects the PrometheusRule.
  labels: {}

# The Grafana dashboards, as ConfigMaps that Grafana's dashboard sidecar can load.
dashboards:
  # Creates one ConfigMap for each dashboard.
  enabled: false
  # The labels by which the sidecar selects the ConfigMaps.
  labels: {grafana_dashboard: "1"}
  # Annotations for the dashboard ConfigMaps.
  annotations: {}

# The drill runner, which executes FailoverDrills. The chart installs it only if `drills.shops` is not empty.
drills:
  # The shops that drills may target, as `namespace/name`, for example `[shops/acme]`. Each namespace must exist.
  shops: []
  # The actions that drills may use. `processHang`, `diskHang`, `slowNetwork`, `dependencyDown`, `regionCut`,
  # `regionLoss`, `nodeCut`, `nodeKill` and `zoneLoss` run privileged pods in the operator's namespace. The last three
  # affect every workload on their nodes, including workloads that do not belong to a shop. `restore` runs a restore test.
  actions: [podKill, switchover]
  # For the `restore` action, the names of the Secrets that `spec.backup` of the listed shops refers to. The drill
  # runner gets permission to read them.
  backupSecrets: []
  # For the `restore` action, the namespace in which restore tests run. The chart creates this namespace, and deletes
  # it together with its contents. If empty, the name is the operator's namespace followed by `-rehearsals`.
  rehearsalNamespace: ""
  # The resource requests and limits of the drill runner's container.
  resources:
    requests: {cpu: 50m, memory: 32Mi}
    limits: {memory: 512Mi}

# Installs a ValidatingAdmissionPolicy that rejects the deletion of a ShopDeployment whose `spec.deletionProtection`
# is true. The policy also rejects the deletion of the ShopDeployment CRD.
deletionProtection: true

# Additional labels for the pods of the operator and the drill runner.
podLabels: {}
# Additional annotations for the operator's pods.
podAnnotations: {}
# The node selector of the operator and the drill runner.
nodeSelector: {}
# The tolerations of the operator and the drill runner. The defaults evict these pods from a failed node after 30
# seconds, instead of the five minutes that Kubernetes uses by default.
tolerations:
  - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
  - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
# The affinity rules of the operator's pods. If empty, the pods prefer different zones.
affinity: {}
# The PriorityClass of the operator's pods.
priorityClassName: ""
