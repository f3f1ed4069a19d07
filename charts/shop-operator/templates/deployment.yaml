apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "shop-operator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "shop-operator.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      {{- include "shop-operator.selector" . | nindent 6 }}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  template:
    metadata:
      labels:
        {{- include "shop-operator.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "shop-operator.name" . }}
      terminationGracePeriodSeconds: 40
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      securityContext: {{ include "shop-operator.securityContext" . }}
      containers:
        - name: operator
          image: {{ include "shop-operator.image" . }}
          imagePullPolicy: {{ .Values.imagePullPolicy }}
          args: [run]
          env:
            - name: SHOP_OPERATOR_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: SHOP_OPERATOR_LEASE
              value: {{ include "shop-operator.name" . }}
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # With the operator's own: shops take a release over one after another, and this is what makes it another one.
            - name: SHOP_OPERATOR_IMAGES
              value: {{ merge (dict "shop-operator" (include "shop-operator.image" .)) (omit .Values.images "drill") | toJson | quote }}
            {{- with .Values.imagePullSecrets }}
            - name: SHOP_OPERATOR_IMAGE_PULL_SECRETS
              value: "{{ range $at, $secret := . }}{{ if $at }},{{ end }}{{ $secret.name }}{{ end }}"
            {{- end }}
            - name: SHOP_OPERATOR_WATCH_NAMESPACE
              value: {{ include "shop-operator.watched" . | quote }}
            {{- with .Values.canaryNamespaces }}
            - name: SHOP_OPERATOR_CANARY_NAMESPACES
              value: {{ join "," . | quote }}
            {{- end }}
            {{- with .Values.region }}
            - name: SHOP_OPERATOR_REGION
              value: {{ . | quote }}
            {{- end }}
            - name: SHOP_OPERATOR_PRICES
              value: /etc/shop-operator/prices.yaml
            - name: SHOP_OPERATOR_LOG
              value: {{ .Values.log | quote }}
            # One arena keeps glibc from holding on to freed memory; what one pass needs (4 MiB) is kept for the next, since
            # giving it back and asking for it again takes longer than the pass.
            - name: MALLOC_ARENA_MAX
              value: "1"
            - name: MALLOC_TRIM_THRESHOLD_
              value: "4194304"
          ports:
            - {name: http, containerPort: 8080}
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 20
            failureThreshold: 3
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: prices, mountPath: /etc/shop-operator, readOnly: true}
      volumes:
        - name: prices
          configMap:
            name: {{ include "shop-operator.name" . }}-prices
            optional: true
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        {{- with .Values.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector: {matchLabels: {{ include "shop-operator.selector" . | fromYaml | toJson }}}
        {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "shop-operator.selector" . | nindent 14 }}
