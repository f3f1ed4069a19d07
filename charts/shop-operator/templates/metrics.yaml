apiVersion: v1
kind: Service
metadata:
  name: {{ include "shop-operator.name" . }}-metrics
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "shop-operator.labels" . | nindent 4 }}
spec:
  # Shops with their own store of metrics find every process of the operator by this name.
  clusterIP: None
  selector:
    {{- include "shop-operator.selector" . | nindent 4 }}
  ports:
    - {name: http, port: 8080, targetPort: http}
{{- if and .Values.serviceMonitor.enabled (include "shop-operator.monitoring" .) }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "shop-operator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "shop-operator.labels" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "shop-operator.selector" . | nindent 6 }}
  endpoints:
    # What the operator says of a shop has the shop's namespace, not the operator's.
    - {port: http, path: /metrics, interval: {{ .Values.serviceMonitor.interval }}, honorLabels: true}
{{- end }}
{{- if and .Values.podMonitor.enabled (include "shop-operator.monitoring" .) }}
---
# The pods of all shops: services and gateways, databases, RabbitMQ, collectors.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "shop-operator.name" . }}-shops
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "shop-operator.labels" . | nindent 4 }}
    {{- with .Values.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  namespaceSelector:
    {{- with include "shop-operator.watched" . }}
    matchNames: {{ splitList "," . | toJson }}
    {{- else }}
    any: true
    {{- end }}
  selector:
    matchLabels:
      app.kubernetes.io/managed-by: shop-operator
  podMetricsEndpoints:
    {{- range list "admin" "patroni" "metrics" }}
    - port: {{ . }}
      path: /metrics
      interval: {{ $.Values.podMonitor.interval }}
      # The collector speaks of other pods.
      honorLabels: {{ eq . "metrics" }}
      {{- if eq . "patroni" }}
      # Each shop has an authority of its own.
      tlsConfig: {insecureSkipVerify: true}
      {{- end }}
      relabelings:
        {{- with include "shop-operator.rehearsals" $ }}
        - {sourceLabels: [__meta_kubernetes_namespace], regex: {{ quote . }}, action: drop}
        {{- end }}
        {{- if eq . "patroni" }}
        - {sourceLabels: [__meta_kubernetes_pod_label_shop_operator_io_tls], regex: "true", targetLabel: __scheme__, replacement: https}
        {{- end }}
        - {sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_instance], targetLabel: shop}
        - {sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component], targetLabel: component}
        - {sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_name], targetLabel: part}
    {{- end }}
{{- end }}
{{- if and .Values.alerts.enabled (include "shop-operator.monitoring" .) }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "shop-operator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "shop-operator.labels" . | nindent 4 }}
    {{- with .Values.alerts.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- include "shop-operator.runbooks" (list . (.Files.Get "files/alerts.yaml")) | replace "http://localhost:3000" (trimSuffix "/" .Values.alerts.dashboardsUrl) | nindent 2 }}
{{- end }}
{{- if .Values.dashboards.enabled }}
{{- if not (.Files.Glob "files/dashboards/*.json") }}
{{- fail "this copy of the chart lacks the dashboards: files/dashboards is a symbolic link, which Flux and some archives leave out. Use a chart made by `helm package`." }}
{{- end }}
{{- range $path, $content := .Files.Glob "files/dashboards/*.json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "shop-operator.name" $ }}-{{ base $path | trimSuffix ".json" }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "shop-operator.labels" $ | nindent 4 }}
    {{- toYaml $.Values.dashboards.labels | nindent 4 }}
  {{- with $.Values.dashboards.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{ base $path }}: |-
    {{- include "shop-operator.runbooks" (list $ (toString $content)) | nindent 4 }}
{{- end }}
{{- end }}
