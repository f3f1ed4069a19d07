{{- if .Values.deletionProtection }}
{{- /* Named for the whole cluster, so that installations in several namespaces do not share it. */ -}}
{{- $name := printf "%s-deletion-protection.%s" (include "shop-operator.name" .) .Release.Namespace -}}
# No finalizer and no webhook: the API server itself refuses, also while the operator is down. A shop whose namespace is
# being deleted goes with it: its pods, claims and passwords go in any case, and the namespace would wait for it for ever.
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
        operations: [DELETE]
      # All shops of the cluster go with it, and nobody is asked about them.
      - apiGroups: [apiextensions.k8s.io]
        apiVersions: ["*"]
        resources: [customresourcedefinitions]
        resourceNames: [shopdeployments.shop-operator.io]
        operations: [DELETE]
  validations:
    - expression: request.resource.resource != 'customresourcedefinitions'
      message: >-
        every shop of the cluster would be deleted with it. If that is meant, first uninstall the operator's chart or set
        its value deletionProtection to false.
      reason: Forbidden
    - expression: >-
        request.resource.resource == 'customresourcedefinitions'
        || has(namespaceObject.metadata.deletionTimestamp)
        || (has(oldObject.spec) && has(oldObject.spec.deletionProtection) && !oldObject.spec.deletionProtection)
      messageExpression: >-
        'shop ' + oldObject.metadata.name + ' is protected against deletion. To delete it: kubectl patch shop '
        + oldObject.metadata.name + ' -n ' + oldObject.metadata.namespace
        + ' --type merge -p \'{"spec":{"deletionProtection":false}}\'. Its volume claims and its Secret are kept.'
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
