{{- /* `helm upgrade --reuse-values` of an earlier release brings no defaults. */ -}}
{{- $drills := .Values.drills | default dict }}
{{- if $drills.shops }}
{{- $name := printf "%s-drills" (include "shop-operator.name" .) }}
{{- $image := required "drills need images.drill" .Values.images.drill }}
{{- $actions := $drills.actions | default (list "podKill" "switchover") }}
{{- $injects := without $actions "podKill" "switchover" "restore" "move" }}
{{- $rehearsals := include "shop-operator.rehearsals" . }}
{{- $hitsNodes := or (has "nodeCut" $actions) (has "nodeKill" $actions) (has "zoneLoss" $actions) }}
{{- $selector := dict "app.kubernetes.io/name" "shop-drill" "app.kubernetes.io/instance" .Release.Name }}
{{- $labels := merge (dict) $selector (include "shop-operator.labels" . | fromYaml) | toJson }}
{{- $subjects := list (dict "kind" "ServiceAccount" "name" $name "namespace" .Release.Namespace) | toJson }}
apiVersion: v1
kind: ServiceAccount
metadata: {name: {{ $name }}, namespace: {{ .Release.Namespace }}, labels: {{ $labels }}}
imagePullSecrets: {{ .Values.imagePullSecrets | toJson }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ $name }}, namespace: {{ .Release.Namespace }}, labels: {{ $labels }}}
spec:
  # One of them is not on the node or in the zone that is cut off.
  replicas: {{ $hitsNodes | ternary 2 1 }}
  revisionHistoryLimit: 3
  strategy: {type: Recreate}
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ merge (dict) $selector .Values.podLabels | toJson }}
    spec:
      serviceAccountName: {{ $name }}
      enableServiceLinks: false
      securityContext: {{ include "shop-operator.securityContext" . }}
      containers:
        - name: runner
          image: {{ $image }}
          imagePullPolicy: {{ .Values.imagePullPolicy }}
          args:
            - run
            - --name={{ $name }}
            - --image={{ $image }}
            - --shops={{ join "," $drills.shops }}
            - --actions={{ join "," $actions }}
            {{- with $rehearsals }}
            - --rehearsal-namespace={{ . }}
            {{- end }}
          env:
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          resources: {{ $drills.resources | default (fromYaml "{requests: {cpu: 50m, memory: 32Mi}, limits: {memory: 512Mi}}") | toJson }}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
            - weight: 100
              podAffinityTerm: {topologyKey: {{ . }}, labelSelector: {matchLabels: {{ toJson $selector }}}}
            {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: {{ $name }}, namespace: {{ .Release.Namespace }}, labels: {{ $labels }}}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [{{ $name }}], verbs: [get, update]}
  {{- if $injects }}
  # Injectors. They are privileged, so this is all power over the nodes.
  - {apiGroups: [""], resources: [pods], verbs: [get, create, deletecollection]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: {{ $name }}, namespace: {{ .Release.Namespace }}, labels: {{ $labels }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: {{ $subjects }}
{{- if $hitsNodes }}
{{- $wide := printf "%s.%s" $name .Release.Namespace }}
---
# To spare the control plane, and to find the nodes of a zone.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: {{ $wide }}, labels: {{ $labels }}}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: {{ $wide }}, labels: {{ $labels }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $wide }}}
subjects: {{ $subjects }}
{{- end }}
{{- if $rehearsals }}
{{- range append $drills.shops (printf "%s/operator" .Release.Namespace) }}
{{- if eq (dir .) $rehearsals }}{{ fail "drills.rehearsalNamespace has to be a namespace of its own" }}{{ end }}
{{- end }}
---
apiVersion: v1
kind: Namespace
metadata:
  name: {{ quote $rehearsals }}
  labels: {shop-operator.io/rehearsals-of: {{ quote .Release.Namespace }}}
---
# The services of a copy reach nobody outside.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: {{ $name }}, namespace: {{ quote $rehearsals }}, labels: {{ $labels }}}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/instance: rehearsal, app.kubernetes.io/component: service}}
  policyTypes: [Egress]
  egress:
    - to: [{podSelector: {}}]
    - ports: [{protocol: UDP, port: 53}, {protocol: TCP, port: 53}, {protocol: UDP, port: 5353}, {protocol: TCP, port: 5353}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: {{ $name }}, namespace: {{ quote $rehearsals }}, labels: {{ $labels }}}
rules:
  - {apiGroups: [shop-operator.io], resources: [shopdeployments], verbs: [get, create, deletecollection]}
  - {apiGroups: [""], resources: [secrets], verbs: [get, create, deletecollection]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [deletecollection]}
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - {apiGroups: [""], resources: [pods/exec], verbs: [get, create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: {{ $name }}, namespace: {{ quote $rehearsals }}, labels: {{ $labels }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: {{ $subjects }}
{{- end }}
{{- range $drills.shops }}
{{- $namespace := dir . | quote }}
{{- $shop := base . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: {{ $name }}-{{ $shop }}, namespace: {{ $namespace }}, labels: {{ $labels }}}
rules:
  - {apiGroups: [shop-operator.io], resources: [failoverdrills], verbs: [get, list, watch]}
  - {apiGroups: [shop-operator.io], resources: [failoverdrills/status], verbs: [patch]}
  - {apiGroups: [shop-operator.io], resources: [shopdeployments], resourceNames: [{{ quote $shop }}], verbs: [get]}
  - {apiGroups: [shop-operator.io], resources: [shopdeployments/status], resourceNames: [{{ quote $shop }}], verbs: [patch]}
  - {apiGroups: [""], resources: [pods, endpoints], verbs: [list]}
  {{- if has "podKill" $actions }}
  - {apiGroups: [""], resources: [pods], verbs: [delete]}
  {{- end }}
  - {apiGroups: [""], resources: [secrets], resourceNames: [{{ $shop }}-secrets-in-use, {{ $shop }}-client-certificate], verbs: [get]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ $shop }}-shard-map], verbs: [get]}
  {{- if $rehearsals }}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list]}
  - {apiGroups: [""], resources: [secrets], resourceNames: {{ append ($drills.backupSecrets | default list) (printf "%s-storage" $shop) | toJson }}, verbs: [get]}
  {{- end }}
  # Reports.
  - {apiGroups: [""], resources: [configmaps], verbs: [create, delete]}
  - {apiGroups: [events.k8s.io], resources: [events], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: {{ $name }}-{{ $shop }}, namespace: {{ $namespace }}, labels: {{ $labels }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-{{ $shop }}}
subjects: {{ $subjects }}
{{- end }}
{{- end }}
