{{- if .Values.passwordProtection }}
{{- $name := printf "%s-passwords.%s" (include "shop-operator.name" .) .Release.Namespace -}}
# The datastores go on with the passwords that the operator has generated. A pod that starts with another one cannot log
# in, so the API server refuses a change at once, not the datastore at the next restart.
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
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [secrets]
        operations: [UPDATE]
    objectSelector:
      matchLabels: {app.kubernetes.io/managed-by: shop-operator, app.kubernetes.io/part-of: shop}
  variables:
    # A test of the operator compares them with its code.
    - name: passwords
      expression: >-
        ['postgres-superuser', 'postgres-replication', 'postgres-rewind', 'postgres-pooler', 'postgres-patroni',
        'postgres-monitor', 'catalog-password', 'orders-password', 'payments-password', 'redis-password', 'redis-monitor',
        'rabbitmq-admin', 'rabbitmq-shop', 'erlang-cookie']
    - name: before
      expression: "has(oldObject.data) ? oldObject.data : {}"
    - name: changed
      expression: >-
        has(object.data)
        ? variables.before.filter(key, key in variables.passwords && key in object.data
        && object.data[key] != variables.before[key])
        : []
  validations:
    - expression: variables.changed.size() == 0
      messageExpression: >-
        variables.changed.join(', ') + ' of Secret ' + object.metadata.name + ' cannot be changed: the shop\'s datastores '
        + 'go on with the present value, and the operator does not rotate passwords. Nothing was changed.'
      reason: Invalid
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
  {{- with .Values.watchNamespace }}
  matchResources:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ . | quote }}}
  {{- end }}
{{- end }}
