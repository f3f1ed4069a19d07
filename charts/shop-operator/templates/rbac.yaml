{{- $name := include "shop-operator.name" . -}}
{{- $scoped := ne .Values.watchNamespace "" -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "shop-operator.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $scoped | ternary "Role" "ClusterRole" }}
metadata:
  name: {{ $name }}
  {{- if $scoped }}
  namespace: {{ .Values.watchNamespace }}
  {{- end }}
  labels:
    {{- include "shop-operator.labels" . | nindent 4 }}
rules:
  {{- .Files.Get "files/rules.yaml" | nindent 2 }}
  {{- if not $scoped }}
  # To replace a local volume whose node was deleted.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get]
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $scoped | ternary "RoleBinding" "ClusterRoleBinding" }}
metadata:
  name: {{ $name }}
  {{- if $scoped }}
  namespace: {{ .Values.watchNamespace }}
  {{- end }}
  labels:
    {{- include "shop-operator.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $scoped | ternary "Role" "ClusterRole" }}
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
---
# The Lease by which one process leads, one for each installation.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-leader
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "shop-operator.labels" . | nindent 4 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [{{ $name }}]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-leader
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "shop-operator.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-leader
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
