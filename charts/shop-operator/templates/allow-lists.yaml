{{- /* `helm upgrade --reuse-values` of an earlier release brings no defaults. */ -}}
{{- $images := hasKey .Values "allowedImages" | ternary .Values.allowedImages (list "*") }}
{{- $issuers := hasKey .Values "allowedClusterIssuers" | ternary .Values.allowedClusterIssuers (list "*") }}
{{- $endpoints := hasKey .Values "allowedEndpoints" | ternary .Values.allowedEndpoints (list "*") }}
{{- if not (and (has "*" $images) (has "*" $issuers) (has "*" $endpoints)) }}
{{- $name := printf "%s-allow-lists.%s" (include "shop-operator.name" .) .Release.Namespace }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "shop-operator.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [shop-operator.io]
        apiVersions: ["*"]
        resources: [shopdeployments]
        operations: [CREATE, UPDATE]
  {{- with and (.Values.drills | default dict).shops (include "shop-operator.rehearsals" .) }}
  # Only drills create shops there, as copies of shops that were admitted.
  matchConditions:
    - name: not-a-rehearsal
      expression: request.namespace != '{{ . }}'
  {{- end }}
  # A shop keeps what it already has, so that a shorter list does not block its other edits.
  variables:
    {{- range $age, $shop := dict "new" "object" "old" "oldObject" }}
    - name: {{ $age }}Spec
      expression: '{{ $shop }} == null ? {} : {{ $shop }}.?spec.orValue({})'
    {{- $spec := printf "variables.%sSpec" $age }}
    - name: {{ $age }}Images
      expression: >-
        (['gateway', 'kafka', 'opensearch', 'postgres', 'rabbitmq', 'redis', 'storage']
        .map(name, name in {{ $spec }}, {{ $spec }}[name])
        + ('services' in {{ $spec }} ? {{ $spec }}.services.map(name, {{ $spec }}.services[name]) : []))
        .map(section, has(section.image), string(section.image))
    - name: {{ $age }}Issuers
      expression: >-
        [?{{ $spec }}.?tls.?issuerRef, ?{{ $spec }}.?gateway.?tls.?issuerRef]
        .map(issuer, issuer.kind != 'Issuer', string(issuer.name))
    - name: {{ $age }}Endpoints
      expression: >-
        ([?{{ $spec }}.?postgres.?external.?catalog.?endpoint, ?{{ $spec }}.?postgres.?external.?payments.?endpoint,
        ?{{ $spec }}.?redis.?external.?endpoint, ?{{ $spec }}.?opensearch.?external.?endpoint,
        ?{{ $spec }}.?rabbitmq.?external.?endpoint, ?{{ $spec }}.?rabbitmq.?external.?managementEndpoint]
        + {{ $spec }}.?postgres.?external.?orders.?endpoints.orValue([])
        + {{ $spec }}.?kafka.?external.?endpoints.orValue([]))
        .map(endpoint, string(endpoint))
    {{- end }}
    {{- range $what, $allowed := dict "Images" $images "Issuers" $issuers "Endpoints" $endpoints }}
    {{- $pattern := join "|" $allowed | replace "." "[.]" | replace "*" ".*" }}
    - name: refused{{ $what }}
      expression: variables.new{{ $what }}.filter(it, !it.matches('^({{ $pattern }})$') && !(it in variables.old{{ $what }}))
    {{- end }}
  validations:
    - expression: size(variables.refusedImages) == 0
      messageExpression: >-
        'the image ' + variables.refusedImages[0] + ' is not in allowedImages of the operator chart: [{{ join ", " $images }}]'
      reason: Forbidden
    - expression: size(variables.refusedIssuers) == 0
      messageExpression: >-
        'the issuer ' + variables.refusedIssuers[0] + ' is not in allowedClusterIssuers of the operator chart: [{{ join ", " $issuers }}]'
      reason: Forbidden
    - expression: size(variables.refusedEndpoints) == 0
      messageExpression: >-
        'the endpoint ' + variables.refusedEndpoints[0] + ' is not in allowedEndpoints of the operator chart: [{{ join ", " $endpoints }}]'
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "shop-operator.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  {{- include "shop-operator.matchWatched" . | nindent 2 }}
{{- end }}
