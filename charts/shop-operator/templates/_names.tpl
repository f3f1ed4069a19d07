{{- define "shop-operator.name" -}}
{{- if contains "shop-operator" .Release.Name -}}
{{- .Release.Name | trunc 50 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-shop-operator" .Release.Name | trunc 50 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "shop-operator.selector" -}}
app.kubernetes.io/name: shop-operator
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{/* managed-by is Helm here, never shop-operator: the operator must not take itself for a part of a shop. */}}
{{- define "shop-operator.labels" -}}
{{ include "shop-operator.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version }}
{{- end -}}

{{- define "shop-operator.image" -}}
{{- $image := .Values.image | default (index .Values.images "shop-operator") -}}
{{- required "set `image` (or images.shop-operator) to the operator's image" $image -}}
{{- end -}}

{{/* Not empty where the Prometheus Operator's CRDs are installed. */}}
{{- define "shop-operator.monitoring" -}}
{{- if .Capabilities.APIVersions.Has "monitoring.coreos.com/v1" }}yes{{ end -}}
{{- end -}}

{{/* A text whose links lead to the user's runbooks. Takes a list of the root and the text. */}}
{{- define "shop-operator.runbooks" -}}
{{- $ours := "https://github.com/shop-operator/shop-operator/blob/main/runbooks" }}
{{- last . | replace $ours ((first .).Values.alerts.runbooksUrl | default $ours | trimSuffix "/") }}
{{- end }}

{{- /* The namespace in which restores are rehearsed, or nothing. */ -}}
{{- define "shop-operator.rehearsals" -}}
{{- $drills := .Values.drills | default dict -}}
{{- if has "restore" ($drills.actions | default list) -}}
{{- $drills.rehearsalNamespace | default (printf "%s-rehearsals" .Release.Namespace) -}}
{{- end -}}
{{- end }}

{{- /* The watched namespaces, separated by commas, or nothing for all. */ -}}
{{- define "shop-operator.watched" -}}
{{- $named := append (.Values.watchNamespaces | default list) .Values.watchNamespace | compact -}}
{{- if $named -}}
{{- $rehearsals := ternary (include "shop-operator.rehearsals" .) "" (not (empty (.Values.drills | default dict).shops)) -}}
{{- append $named $rehearsals | compact | uniq | join "," -}}
{{- end -}}
{{- end }}

{{- /* Limits the binding of an admission policy to the watched namespaces. */ -}}
{{- define "shop-operator.matchWatched" -}}
{{- with include "shop-operator.watched" . -}}
matchResources:
  namespaceSelector:
    matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: {{ splitList "," . | toJson }}}]
{{- end -}}
{{- end }}

{{- define "shop-operator.securityContext" -}}
{{- $wanted := .Values.podSecurity | default dict -}}
{{- $context := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- if not $wanted.assignedIds -}}
{{- $id := $wanted.runAsUser | default 1000 | int -}}
{{- $context = merge $context (dict "runAsUser" $id "runAsGroup" $id) -}}
{{- end -}}
{{- toJson $context -}}
{{- end }}
