apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  name: shopdeployments.shop-operator.io
spec:
  group: shop-operator.io
  names:
    categories:
    - all
    kind: ShopDeployment
    plural: shopdeployments
    shortNames:
    - shop
    singular: shopdeployment
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.shards
      name: Shards
      type: string
    - jsonPath: .status.primaries
      name: Primaries
      type: string
    - jsonPath: .status.services
      name: Services
      type: string
    - jsonPath: .status.version
      name: Version
      type: string
    - jsonPath: .status.message
      name: Message
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.conditions[?(@.type=="Redundant")].status
      name: Redundant
      priority: 1
      type: string
    - jsonPath: .status.endpoint
      name: Endpoint
      priority: 1
      type: string
    - jsonPath: .status.summary
      name: Components
      priority: 1
      type: string
    - jsonPath: .status.shardMapGeneration
      name: Map
      priority: 1
      type: integer
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: "A whole shop: databases, cache, broker, gateway and services, made, repaired and reported by the operator."
        properties:
          spec:
            description: "A whole shop: databases, cache, broker, gateway and services, made, repaired and reported by the operator."
            properties:
              audience:
                default: {}
                description: |-
                  Who the shop is for. It sizes everything that is not written below; whatever is written below wins.
                  The sizes, by daily active users (default: small):
                  tiny, up to 10k: one of everything, no standby, and all built-in services in one process (unless one of them is
                  named in `services`). From small on, customers go on buying when any one node is lost. Small, up to 100k: orders
                  2 shards of 1+1, catalog and payments 1+1, Redis 3×(1+1), RabbitMQ 3, and 2 pods of the gateway and of whatever
                  an order needs. Medium, up to 1M: orders 4 shards of 1+2, catalog 1+3, payments 1+1. Large, up
                  to 10M: orders 16 shards of 1+2, Redis 6×(1+1), RabbitMQ 5. Huge, above: orders 64 shards, Redis 12×(1+2).
                  Pods, CPU and volumes follow from the capacity model: `kubectl shop capacity` shows each with its formula.
                properties:
                  dailyActiveUsers:
                    description: "People who visit on one day, up to 1G: `250000` or `250k`; default 100k. Chooses the size."
                    maxLength: 24
                    minimum: 1.0
                    pattern: ^[1-9][0-9]{0,8}[kKMG]?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be at most 1G
                      rule: "type(self) == int ? self <= 1000000000 : !isQuantity(self) || quantity(self).compareTo(quantity('1G')) <= 0"
                  growthPercentPerYear:
                    description: |-
                      By how much requests and orders will have grown a year from now, 0 to 1000; default 0. Sizes the volumes, and tells when
                      a part will be too small. The other figures are today's: keep them up to date.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 0 and 1000
                      rule: self >= 0 && self <= 1000
                  ordersPerDay:
                    description: |-
                      Orders placed on one day, up to 100M; default: 3 % of the daily users. Sizes most of the CPU and the volumes. Raises the
                      size when it is more than the daily users.
                    maxLength: 24
                    minimum: 1.0
                    pattern: ^[1-9][0-9]{0,8}[kKMG]?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be at most 100M
                      rule: "type(self) == int ? self <= 100000000 : !isQuantity(self) || quantity(self).compareTo(quantity('100M')) <= 0"
                  peakRequestsPerSecond:
                    description: |-
                      Requests to the API in the busiest second, up to 1M; default: 7 for 10,000 daily users. Raises the size when it is more
                      than a hundredth of the daily users.
                    maxLength: 24
                    minimum: 1.0
                    pattern: ^[1-9][0-9]{0,8}[kKMG]?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be at most 1M
                      rule: "type(self) == int ? self <= 1000000 : !isQuantity(self) || quantity(self).compareTo(quantity('1M')) <= 0"
                  products:
                    description: "Products in the catalogue, up to 2G; default: a tenth of the daily users. Sizes the cache and the volume of `catalog`."
                    maxLength: 24
                    minimum: 1.0
                    pattern: ^[1-9][0-9]{0,8}[kKMG]?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be at most 2G
                      rule: "type(self) == int ? self <= 2000000000 : !isQuantity(self) || quantity(self).compareTo(quantity('2G')) <= 0"
                type: object
              backup:
                description: "Backups of the databases; default: none. Adding or removing it, or naming another Secret, restarts them one at a time."
                properties:
                  bucket:
                    description: In `store` it has to exist.
                    maxLength: 63
                    minLength: 3
                    pattern: ^[a-z0-9][a-z0-9.-]*[a-z0-9]$
                    type: string
                  fullSchedule:
                    description: When all data are copied, as in cron, in UTC; default `0 2 * * Sun`.
                    maxLength: 100
                    type: string
                  incrementalSchedule:
                    description: >-
                      When what has changed is copied; default `0 2 * * *`. A restore replays the WAL
                      since then.
                    maxLength: 100
                    type: string
                  keyIsKeptElsewhere:
                    default: false
                    description: >-
                      Say true once the encryption key is also kept outside this cluster; until then
                      `Recoverable` is false.
                    type: boolean
                  keySecretRef:
                    description: |-
                      A Secret of the shop's namespace with a long random `encryption-key`. Nothing can be restored without that, and
                      another key needs another `path`.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                    required:
                    - name
                    type: object
                  path:
                    description: >-
                      A folder in the bucket, for one shop alone; default `/<namespace>/<name>` of
                      this shop.
                    maxLength: 200
                    pattern: ^(/[A-Za-z0-9][A-Za-z0-9._-]*)+$
                    type: string
                  restoreTo:
                    description: |-
                      A point that this shop is to go back to, such as `20270101T120000Z`. It is loaded beside the data while the shop sells,
                      and nothing more happens until somebody confirms it as the condition `Restored` says. Removing it calls that off.
                    maxLength: 16
                    pattern: ^[0-9]{8}T[0-9]{6}Z$
                    type: string
                  retentionDays:
                    description: >-
                      For how many days a point can be restored, 1 to 90; default 14. What is older
                      is deleted.
                    maximum: 90.0
                    minimum: 1.0
                    type: integer
                  store:
                    description: "A store with the S3 API over HTTPS; default: that of `spec.storage`, which has to name the bucket."
                    properties:
                      endpoint:
                        description: Its address without a bucket, such as `https://s3.eu-central-1.amazonaws.com`.
                        maxLength: 253
                        minLength: 8
                        pattern: ^https?://[A-Za-z0-9.:\[\]-]+$
                        type: string
                      region:
                        description: "Default: us-east-1, which most stores other than Amazon's accept."
                        maxLength: 63
                        minLength: 1
                        pattern: ^[a-z0-9-]+$
                        type: string
                      secretRef:
                        description: |-
                          A Secret of the shop's namespace with the keys `access-key` and `secret-key`, good for all buckets. Its key
                          `ca.crt`, if there, names the authorities (PEM) the endpoint's certificate may be from, besides the public ones; for
                          backups, instead of them.
                        properties:
                          name:
                            description: Name of the Secret.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - endpoint
                    - secretRef
                    type: object
                required:
                - bucket
                - keySecretRef
                type: object
              deletionProtection:
                default: true
                description: >-
                  Refuse deletion of this resource while true; default true. Restarts nothing.
                  Volumes are kept in any case.
                type: boolean
              email:
                description: "The mail server for mails to customers; default: none, mails are then kept and marked as not sent."
                properties:
                  from:
                    description: >-
                      The sender of every mail, such as `Shop <orders@example.com>`. Mails call the
                      shop by this name.
                    maxLength: 320
                    minLength: 3
                    pattern: ^[^@\r\n]*[^@\s<]@[^@\s]+$
                    type: string
                  host:
                    description: Its name or address, such as `smtp.example.com`.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[A-Za-z0-9]([A-Za-z0-9.:-]*[A-Za-z0-9])?$
                    type: string
                  port:
                    description: "1 to 65535; default: 587 with `starttls`, 465 with `tls`, 25 with `none`."
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 1 and 65535
                      rule: self >= 1 && self <= 65535
                  secretRef:
                    description: |-
                      A Secret of the shop's namespace with the keys `user` and `password`; default: the server asks for none. Its key
                      `ca.crt`, if there, names the authorities (PEM) the server's certificate may be from, besides the public ones. New
                      values in it are read when pods of `user` start.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                    required:
                    - name
                    type: object
                  storefrontUrl:
                    description: |-
                      Where links in mails lead, such as `https://shop.example.com`; default: none, and a mail shows a token to be copied,
                      which the storefront asks for.
                    maxLength: 512
                    pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                    type: string
                  tls:
                    default: starttls
                    description: |-
                      `starttls` (default): begins in clear text and must become encrypted before anything is said; `tls`: encrypted from
                      the first byte; `none`: in clear text, for a server inside the cluster.
                    enum:
                    - none
                    - starttls
                    - tls
                    type: string
                required:
                - from
                - host
                type: object
                x-kubernetes-validations:
                - fieldPath: .secretRef
                  message: "needs tls starttls or tls: a password is not sent in clear text"
                  rule: "!has(self.secretRef) || !has(self.tls) || self.tls != 'none'"
              gateway:
                default:
                  ipFamilyPolicy: SingleStack
                  resources:
                    limits: {}
                    requests: {}
                  serviceType: ClusterIP
                  tls: {}
                description: The public entry point.
                properties:
                  aliases:
                    description: |-
                      Further names beside `hostname`, such as `www.example.com`. The certificate has to be for all of them. A change
                      restarts nothing.
                    items:
                      maxLength: 253
                      minLength: 1
                      pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                      type: string
                    maxItems: 32
                    type: array
                  authorization:
                    description: |-
                      Paths that need an access token, beside those of the built-in services. A request has to meet every rule that it
                      matches. A change restarts nothing.
                    items:
                      properties:
                        methods:
                          description: "Default: all. `GET` includes `HEAD`."
                          items:
                            enum:
                            - GET
                            - POST
                            - PUT
                            - PATCH
                            - DELETE
                            type: string
                          maxItems: 5
                          minItems: 1
                          type: array
                        path:
                          description: >-
                            This path and all below it, in any spelling, such as `/api/v1/products` or
                            `/reviews/moderation`. No wildcards.
                          maxLength: 128
                          minLength: 2
                          pattern: ^(/[A-Za-z0-9_.-]*[A-Za-z0-9_-])+$
                          type: string
                        roles:
                          description: "The token has to have one of these, or `admin`; default: any."
                          items:
                            enum:
                            - customer
                            - merchant
                            - support
                            - admin
                            type: string
                          maxItems: 4
                          minItems: 1
                          type: array
                      required:
                      - path
                      type: object
                    maxItems: 64
                    type: array
                  autoscaling:
                    description: |-
                      Let a HorizontalPodAutoscaler choose the number of pods, up to 100; default: a fixed number. A pod's share of a rate limit
                      is then that of `minReplicas`. Not together with `replicas`.
                    properties:
                      behavior:
                        description: As in a HorizontalPodAutoscaler.
                        properties:
                          scaleDown:
                            description: "Default: to the most that were needed in the last 900 s."
                            properties:
                              policies:
                                description: Limits of the speed; at most 8.
                                items:
                                  properties:
                                    periodSeconds:
                                      description: 1 to 1800.
                                      maximum: 65535.0
                                      minimum: 0.0
                                      type: integer
                                      x-kubernetes-validations:
                                      - message: must be between 1 and 1800
                                        rule: self >= 1 && self <= 1800
                                    type:
                                      description: The unit of `value`.
                                      enum:
                                      - Pods
                                      - Percent
                                      type: string
                                    value:
                                      description: The largest change in a period, 1 to 10000.
                                      maximum: 65535.0
                                      minimum: 0.0
                                      type: integer
                                      x-kubernetes-validations:
                                      - message: must be between 1 and 10000
                                        rule: self >= 1 && self <= 10000
                                  required:
                                  - periodSeconds
                                  - type
                                  - value
                                  type: object
                                maxItems: 8
                                type: array
                              selectPolicy:
                                default: Max
                                description: "Which of `policies` counts: `Max` (default), `Min`, or `Disabled` for no change in this direction."
                                enum:
                                - Max
                                - Min
                                - Disabled
                                type: string
                              stabilizationWindowSeconds:
                                description: For how long a change has to be called for before it is made, 0 to 3600.
                                maximum: 65535.0
                                minimum: 0.0
                                type: integer
                                x-kubernetes-validations:
                                - message: must be between 0 and 3600
                                  rule: self >= 0 && self <= 3600
                              tolerance:
                                description: |-
                                  How far the CPU may be from its target without a change, such as `"0.05"`; default: the cluster's, usually 0.1. Needs
                                  Kubernetes 1.35.
                                pattern: ^(0\.[0-9]{1,3}|[0-9]{1,3}m)$
                                type: string
                            type: object
                          scaleUp:
                            description: "Default: at once, to twice the pods or four more in 15 s."
                            properties:
                              policies:
                                description: Limits of the speed; at most 8.
                                items:
                                  properties:
                                    periodSeconds:
                                      description: 1 to 1800.
                                      maximum: 65535.0
                                      minimum: 0.0
                                      type: integer
                                      x-kubernetes-validations:
                                      - message: must be between 1 and 1800
                                        rule: self >= 1 && self <= 1800
                                    type:
                                      description: The unit of `value`.
                                      enum:
                                      - Pods
                                      - Percent
                                      type: string
                                    value:
                                      description: The largest change in a period, 1 to 10000.
                                      maximum: 65535.0
                                      minimum: 0.0
                                      type: integer
                                      x-kubernetes-validations:
                                      - message: must be between 1 and 10000
                                        rule: self >= 1 && self <= 10000
                                  required:
                                  - periodSeconds
                                  - type
                                  - value
                                  type: object
                                maxItems: 8
                                type: array
                              selectPolicy:
                                default: Max
                                description: "Which of `policies` counts: `Max` (default), `Min`, or `Disabled` for no change in this direction."
                                enum:
                                - Max
                                - Min
                                - Disabled
                                type: string
                              stabilizationWindowSeconds:
                                description: For how long a change has to be called for before it is made, 0 to 3600.
                                maximum: 65535.0
                                minimum: 0.0
                                type: integer
                                x-kubernetes-validations:
                                - message: must be between 0 and 3600
                                  rule: self >= 0 && self <= 3600
                              tolerance:
                                description: |-
                                  How far the CPU may be from its target without a change, such as `"0.05"`; default: the cluster's, usually 0.1. Needs
                                  Kubernetes 1.35.
                                pattern: ^(0\.[0-9]{1,3}|[0-9]{1,3}m)$
                                type: string
                            type: object
                        type: object
                      external:
                        description: |-
                          You scale the Deployment yourself, with KEDA, an autoscaler of your own or `kubectl scale`: the operator makes no
                          autoscaler and leaves the number alone. Needs `maxReplicas`, the most that you will run. Default false.
                        type: boolean
                      maxReplicas:
                        description: "Pods at most, 1 to 1000; default: those for twice the audience's peak. The connection budget counts with this number."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 1000
                          rule: self >= 1 && self <= 1000
                      minReplicas:
                        description: "Pods at least, 1 to 1000; default: those for the audience's mean load, and enough to lose a node."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 1000
                          rule: self >= 1 && self <= 1000
                      targetCpuUtilization:
                        description: |-
                          Percent of the requested CPU, 1 to 100; default 70. With `overcommit`, of what would be requested without it; in the
                          size tiny, of 100m.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 100
                          rule: self >= 1 && self <= 100
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .maxReplicas
                      message: must not be less than minReplicas
                      rule: "!has(self.maxReplicas) || !has(self.minReplicas) || self.maxReplicas >= self.minReplicas"
                    - message: >-
                        external needs maxReplicas, for the connection budget, and takes neither
                        targetCpuUtilization nor behavior
                      rule: "!has(self.external) || !self.external || has(self.maxReplicas) && !has(self.targetCpuUtilization) && !has(self.behavior)"
                  clientAddress:
                    description: "Who may tell the gateway a customer's address; default: nobody. A change restarts nothing."
                    properties:
                      proxyProtocol:
                        default: false
                        description: |-
                          Whether a connection may begin with the PROXY protocol, version 1 or 2; default false. It is believed from anybody, so
                          customers must come only through a load balancer that sends it.
                        type: boolean
                      trustedProxies:
                        description: "Networks of your load balancers, Ingress and CDN, such as `10.1.0.0/24`: their `X-Forwarded-For` is believed."
                        items:
                          format: cidr
                          maxLength: 49
                          type: string
                          x-kubernetes-validations:
                          - message: "must not be all addresses: that would be every customer"
                            rule: "!self.endsWith('/0')"
                        maxItems: 256
                        type: array
                    type: object
                  cors:
                    description: "Which web pages of other origins may call the shop from a browser; default: none. A change restarts nothing."
                    properties:
                      allowCredentials:
                        default: false
                        description: Whether pages may send cookies; default false. The built-in services use none.
                        type: boolean
                      allowHeaders:
                        description: Headers that pages may send, beside those of the built-in services.
                        items:
                          maxLength: 128
                          minLength: 1
                          pattern: ^[A-Za-z0-9-]+$
                          type: string
                        maxItems: 64
                        type: array
                      allowOrigins:
                        description: |-
                          Scheme, host and port, without a path: `https://www.example.com`, `http://localhost:5173`, `https://*.example.com` for
                          every name below one, or `*` for all.
                        items:
                          maxLength: 253
                          minLength: 1
                          pattern: >-
                            ^(\*|[a-z][a-z0-9-]*://(\*\.[a-z0-9-]+\.)?[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:[0-9]{1,5})?)$
                          type: string
                        maxItems: 64
                        minItems: 1
                        type: array
                      exposeHeaders:
                        description: Headers that pages may read, beside those of the built-in services.
                        items:
                          maxLength: 128
                          minLength: 1
                          pattern: ^[A-Za-z0-9-]+$
                          type: string
                        maxItems: 64
                        type: array
                    required:
                    - allowOrigins
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .allowCredentials
                      message: "needs named origins: with * any web page could act with a customer's cookies"
                      rule: "!self.allowCredentials || !('*' in self.allowOrigins)"
                  externalTrafficPolicy:
                    description: |-
                      `Cluster` (default): every node passes customers on, and the gateway sees that node's address. `Local`: only nodes with
                      a gateway do, and it sees the customer's. A change replaces the gateway's pods gradually.
                    enum:
                    - Cluster
                    - Local
                    - null
                    type: string
                  hostname:
                    description: |-
                      The name customers call the shop by, such as `shop.example.com`; default: any name is answered. A change restarts
                      nothing.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                    type: string
                  image:
                    description: |-
                      Image with Envoy 1.40 or newer (`/usr/bin/envoy`), `shop-gateway-agent` and a shell; default: the one the operator was
                      installed with. A change replaces the gateway's pods gradually.
                    maxLength: 512
                    minLength: 1
                    type: string
                  ipFamilyPolicy:
                    default: SingleStack
                    description: |-
                      `SingleStack` (default): customers come by the cluster's first address family. `PreferDualStack` and
                      `RequireDualStack`: by IPv4 and IPv6, if the cluster has both. A change restarts nothing.
                    enum:
                    - SingleStack
                    - PreferDualStack
                    - RequireDualStack
                    type: string
                  limits:
                    description: What one client may take. A change restarts nothing.
                    properties:
                      idleTimeout:
                        description: |-
                          A connection without requests is closed after this: from `1s` to `1h`; default `2m`. It has to be longer than your load
                          balancer keeps one, or a request is lost now and then.
                        maxLength: 12
                        minLength: 2
                        pattern: >-
                          ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                        type: string
                        x-kubernetes-validations:
                        - message: must be between 1s and 1h
                          rule: duration(self) >= duration('1s') && duration(self) <= duration('1h')
                      maxRequestBody:
                        description: |-
                          A larger body gets 413: from `64Ki` to `16Mi`; default `1Mi`. The gateway holds each in its memory. The built-in
                          services take `64Ki`, but for a file of products.
                        maxLength: 24
                        minimum: 0.0
                        pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: must be between 64Ki and 16Mi
                          rule: "!isQuantity(string(self)) || quantity(string(self)).compareTo(quantity('64Ki')) >= 0 && quantity(string(self)).compareTo(quantity('16Mi')) <= 0"
                      requestReceivedTimeout:
                        description: "A request that has not arrived whole after this gets 408: from `1s` to `1h`; default `1m`."
                        maxLength: 12
                        minLength: 2
                        pattern: >-
                          ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                        type: string
                        x-kubernetes-validations:
                        - message: must be between 1s and 1h
                          rule: duration(self) >= duration('1s') && duration(self) <= duration('1h')
                    type: object
                  nodePort:
                    description: "Port on every node, 30000 to 32767; default: chosen by the cluster. A change restarts nothing."
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 30000 and 32767
                      rule: self >= 30000 && self <= 32767
                  pods:
                    description: >-
                      Beside what `spec.pods` says of all. A change replaces the gateway's pods
                      gradually.
                    properties:
                      affinity:
                        description: >-
                          Rules for nodes that `nodeSelector` cannot express. How pods are spread over
                          the nodes is up to the operator.
                        properties:
                          nodeAffinity:
                            description: Node affinity is a group of node affinity scheduling rules.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    type: array
                                required:
                                - nodeSelectorTerms
                                type: object
                            type: object
                        type: object
                      annotations:
                        additionalProperties:
                          type: string
                        description: At most 32.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are set by the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        description: At most 32. Those by which the operator finds its pods are refused.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                            shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: |-
                          Labels a node must have, such as `disktype: ssd`. A pod whose volume lies on one node, such as a local disk,
                          cannot leave it: see to it that this node matches.
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        description: An existing PriorityClass.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
                        description: Taints of nodes that the pods tolerate.
                        items:
                          properties:
                            effect:
                              type: string
                            key:
                              type: string
                            operator:
                              type: string
                            tolerationSeconds:
                              format: int64
                              type: integer
                            value:
                              type: string
                          type: object
                        maxItems: 32
                        type: array
                    type: object
                  replicas:
                    description: Pods, 1 to 100; sized by the audience. A change starts or stops pods.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 1 and 100
                      rule: self >= 1 && self <= 100
                  resources:
                    default:
                      limits: {}
                      requests: {}
                    description: Of each pod.
                    properties:
                      limits:
                        default: {}
                        description: "What a container may use at most. Memory beyond it ends the container; default: memory as requested for datastores."
                        properties:
                          cpu:
                            description: "Cores: `2` or `500m`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            description: "Bytes: `1Gi`, `512Mi`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      requests:
                        default: {}
                        description: What the scheduler reserves.
                        properties:
                          cpu:
                            description: "Cores: `2` or `500m`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            description: "Bytes: `1Gi`, `512Mi`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                    type: object
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    description: "The same for annotations, such as `networking.gke.io/load-balancer-type: Internal` for the gateway."
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are set by the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    description: >-
                      Labels of its Kubernetes Services, at most 32. A section's are added to the
                      shop's, and win. A change restarts nothing.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                        shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  serviceType:
                    default: ClusterIP
                    description: "How the gateway's Service is reached: `ClusterIP` (default), `NodePort` or `LoadBalancer`. A change restarts nothing."
                    enum:
                    - ClusterIP
                    - NodePort
                    - LoadBalancer
                    type: string
                  tls:
                    default: {}
                    description: >-
                      HTTPS for customers, at port 443 of its Service. Ignored while the shop speaks
                      clear text (`spec.tls`).
                    properties:
                      http:
                        description: |-
                          What customers get at port 80: `Redirect` to HTTPS (default with a LoadBalancer), or `Serve` (default otherwise), for
                          an Ingress or a load balancer that has ended TLS. A change restarts nothing.
                        enum:
                        - Serve
                        - Redirect
                        - null
                        type: string
                      issuerRef:
                        description: |-
                          Instead of `secretRef`: an issuer of cert-manager, which is asked for a certificate for `hostname` and `aliases`.
                          A change restarts nothing.
                        properties:
                          group:
                            default: cert-manager.io
                            description: API group of that kind; default `cert-manager.io`.
                            maxLength: 253
                            minLength: 1
                            type: string
                          kind:
                            default: Issuer
                            description: "`Issuer` (default), in the shop's namespace; `ClusterIssuer`; or the kind of an external issuer."
                            maxLength: 63
                            minLength: 1
                            type: string
                          name:
                            description: Name of the issuer.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                      nodePort:
                        description: "Port for HTTPS on every node, 30000 to 32767; default: chosen by the cluster. A change restarts nothing."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 30000 and 32767
                          rule: self >= 30000 && self <= 32767
                      secretRef:
                        description: |-
                          A Secret in the shop's namespace with `tls.crt` and `tls.key`, such as cert-manager writes; default: a certificate of
                          the shop's own authority. New content is in force within two minutes. A change restarts nothing.
                        properties:
                          name:
                            description: Name of the Secret.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                    type: object
                type: object
                x-kubernetes-validations:
                - fieldPath: .nodePort
                  message: needs serviceType NodePort or LoadBalancer
                  rule: "!has(self.nodePort) || self.serviceType != 'ClusterIP'"
                - fieldPath: .externalTrafficPolicy
                  message: needs serviceType NodePort or LoadBalancer
                  rule: "!has(self.externalTrafficPolicy) || self.serviceType != 'ClusterIP'"
                - fieldPath: .aliases
                  message: needs spec.gateway.hostname
                  rule: "!has(self.aliases) || size(self.aliases) == 0 || has(self.hostname)"
                - message: give either replicas or autoscaling, not both
                  rule: "!(has(self.replicas) && has(self.autoscaling))"
              kafka:
                description: |-
                  The event stream, from which recommendations learn and to which your systems may subscribe; `{}` for the defaults. Default: none.
                  Adding or removing it replaces the pods of the services gradually. Its volumes are kept.
                properties:
                  image:
                    description: "Built on the operator's own; default: the one the operator was installed with. A change restarts every node, one at a time."
                    maxLength: 512
                    minLength: 1
                    type: string
                  nodes:
                    description: "1 or 3; default at creation: 3 from medium on. Raising it restarts nothing. Cannot be lowered."
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be one of 1, 3
                      rule: self in [1, 3]
                  pods:
                    description: >-
                      Beside what `spec.pods` says of all. A change restarts every node, one at a
                      time.
                    properties:
                      affinity:
                        description: >-
                          Rules for nodes that `nodeSelector` cannot express. How pods are spread over
                          the nodes is up to the operator.
                        properties:
                          nodeAffinity:
                            description: Node affinity is a group of node affinity scheduling rules.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    type: array
                                required:
                                - nodeSelectorTerms
                                type: object
                            type: object
                        type: object
                      annotations:
                        additionalProperties:
                          type: string
                        description: At most 32.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are set by the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        description: At most 32. Those by which the operator finds its pods are refused.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                            shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: |-
                          Labels a node must have, such as `disktype: ssd`. A pod whose volume lies on one node, such as a local disk,
                          cannot leave it: see to it that this node matches.
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        description: An existing PriorityClass.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
                        description: Taints of nodes that the pods tolerate.
                        items:
                          properties:
                            effect:
                              type: string
                            key:
                              type: string
                            operator:
                              type: string
                            tolerationSeconds:
                              format: int64
                              type: integer
                            value:
                              type: string
                          type: object
                        maxItems: 32
                        type: array
                    type: object
                  resources:
                    default:
                      limits: {}
                      requests: {}
                    description: Of each node. Two fifths of the memory limit are Java's heap.
                    properties:
                      limits:
                        default: {}
                        description: "What a container may use at most. Memory beyond it ends the container; default: memory as requested for datastores."
                        properties:
                          cpu:
                            description: "Cores: `2` or `500m`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            description: "Bytes: `1Gi`, `512Mi`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      requests:
                        default: {}
                        description: What the scheduler reserves.
                        properties:
                          cpu:
                            description: "Cores: `2` or `500m`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            description: "Bytes: `1Gi`, `512Mi`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                    type: object
                  retentionDays:
                    description: |-
                      Days after which events are deleted, 1 to 3650; default 30. They go sooner when their topic has filled its share of the
                      volume. A change restarts nothing.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 1 and 3650
                      rule: self >= 1 && self <= 3650
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    description: "The same for annotations, such as `networking.gke.io/load-balancer-type: Internal` for the gateway."
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are set by the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    description: >-
                      Labels of its Kubernetes Services, at most 32. A section's are added to the
                      shop's, and win. A change restarts nothing.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                        shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  storage:
                    default: {}
                    description: The volume of each node, which holds all data.
                    properties:
                      className:
                        description: "A StorageClass; default: the cluster's default class. Cannot be changed after creation."
                        maxLength: 253
                        minLength: 1
                        type: string
                      size:
                        description: |-
                          Bytes, such as `20Gi`; sized by the audience at creation, and a larger audience later does not change it. Can be
                          raised at any time if the StorageClass allows expansion, which restarts nothing. Cannot be lowered.
                        maxLength: 24
                        minimum: 0.0
                        pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .size
                      message: "cannot be lowered: a volume does not shrink; leave it out to go on with the size there is"
                      rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                    - fieldPath: .className
                      message: "cannot be changed after creation: create a new shop with the other class"
                      rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                  subscribers:
                    description: "At most 16 systems of the merchant that read the stream at `<shop>-kafka:9095`; default: none. A change restarts nothing."
                    items:
                      properties:
                        name:
                          description: >-
                            Its login (SASL/PLAIN), with the key `<name>.password` of the Secret
                            `<shop>-kafka`. Its consumer groups begin with `<name>.`.
                          maxLength: 40
                          minLength: 1
                          pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                          type: string
                        namespace:
                          description: "Whose pods may connect; default: only the shop's custom services may."
                          maxLength: 63
                          minLength: 1
                          pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                          type: string
                        topics:
                          description: Those that it may read.
                          items:
                            enum:
                            - shop.orders
                            - shop.payments
                            - shop.stock
                            - shop.products
                            - shop.users
                            - shop.clicks
                            type: string
                          maxItems: 6
                          minItems: 1
                          type: array
                      required:
                      - name
                      - topics
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                type: object
              maintenanceWindows:
                description: |-
                  When this shop may be upgraded to a new release of the operator, and pods of datastores restarted for a changed
                  template; default: at any time. At most 16. Outside of them an edit of the spec still takes effect at once, except
                  on datastores that run, and what is broken is repaired. A change restarts nothing.
                items:
                  description: A time that comes back every week or every day.
                  properties:
                    days:
                      description: "Days on which it opens, such as `[Sat, Sun]`; default: every day."
                      items:
                        description: In the order of the week.
                        enum:
                        - Mon
                        - Tue
                        - Wed
                        - Thu
                        - Fri
                        - Sat
                        - Sun
                        type: string
                      maxItems: 7
                      type: array
                    duration:
                      description: "How long it stays open, up to a day: `3h`, `90m` or `1h30m`."
                      maxLength: 8
                      minLength: 2
                      pattern: ^([0-9]{1,2}h)?([0-9]{1,4}m)?$
                      type: string
                    start:
                      description: When it opens, from `00:00` to `23:59`, by the clocks of `timeZone`.
                      maxLength: 5
                      pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                      type: string
                    timeZone:
                      default: UTC
                      description: A name of the IANA time zone database, such as `Europe/Berlin`; default `UTC`.
                      maxLength: 64
                      minLength: 1
                      type: string
                  required:
                  - duration
                  - start
                  type: object
                maxItems: 16
                type: array
              managedBy:
                description: |-
                  The installation of the operator that manages this shop, by namespace and name of its Lease, such as
                  `shop-system/shop-operator`; default: the first one that sees the shop, which `status.managedBy` names. A change moves
                  the shop to another installation. Pods restart where that one has other images.
                maxLength: 317
                minLength: 3
                pattern: ^[a-z0-9-]+/[a-z0-9.-]+$
                type: string
              networkPolicy:
                default:
                  enabled: true
                  monitoringNamespaces:
                  - monitoring
                description: "Who may connect to the pods of the shop; default: only its own parts, each where it needs to. A change restarts nothing."
                properties:
                  enabled:
                    default: true
                    description: |-
                      Each workload gets a NetworkPolicy that admits only the parts of the shop that need it, and the operator.
                      Default true. To let others in, add a NetworkPolicy of your own: what any policy allows is allowed.
                    type: boolean
                  gatewayNamespaces:
                    description: |-
                      Namespaces whose pods may call the gateway, such as that of your Ingress controller; default: anybody may, also from
                      outside the cluster. At most 16.
                    items:
                      maxLength: 63
                      pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                      type: string
                    maxItems: 16
                    type: array
                  monitoringNamespaces:
                    default:
                    - monitoring
                    description: |-
                      Namespaces whose pods may read the shop's metrics and use its stores of metrics, logs and alerts: those of your
                      Prometheus and Grafana. Default `[monitoring]`. At most 16.
                    items:
                      maxLength: 63
                      pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                      type: string
                    maxItems: 16
                    type: array
                type: object
              observability:
                default:
                  alerts:
                    storage: {}
                  collector:
                    resources:
                      limits: {}
                      requests: {}
                  logs:
                    resources:
                      limits: {}
                      requests: {}
                    storage: {}
                  metrics:
                    resources:
                      limits: {}
                      requests: {}
                    storage: {}
                  mode: none
                  traces: {}
                description: "Metrics, logs, traces and alerts; default: nothing collects them."
                properties:
                  alerts:
                    default:
                      storage: {}
                    description: Who is told of alerts; only with mode `embedded`.
                    properties:
                      dashboardsUrl:
                        description: |-
                          Where the links to dashboards lead, such as `https://grafana.example.com`; default: `http://localhost:3000`, where
                          `./shop dashboards` serves them. A change restarts the store of metrics.
                        maxLength: 512
                        pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                        type: string
                      heartbeat:
                        description: |-
                          Called about once a minute for as long as alerting works, for a dead man's switch outside the cluster; default:
                          none, and nobody is told when alerting itself is down.
                        properties:
                          urlSecretRef:
                            description: Holds the URL, which usually is a credential.
                            properties:
                              key:
                                description: One of its keys.
                                maxLength: 253
                                minLength: 1
                                pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]*$
                                type: string
                              name:
                                description: A Secret of the shop's namespace.
                                maxLength: 253
                                minLength: 1
                                pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                                type: string
                            required:
                            - key
                            - name
                            type: object
                        required:
                        - urlSecretRef
                        type: object
                      receivers:
                        description: "At most 16, each of which gets every alert of its severities; default: none, alerts are only shown."
                        items:
                          properties:
                            email:
                              description: By the mail server of `spec.email`.
                              properties:
                                to:
                                  description: One address, such as `on-call@example.com`.
                                  maxLength: 320
                                  minLength: 3
                                  pattern: ^[^@\s,<>{}]+@[A-Za-z0-9.-]+$
                                  type: string
                              required:
                              - to
                              type: object
                            name:
                              description: Lower-case letters, digits and `-`, such as `on-call`.
                              maxLength: 40
                              minLength: 1
                              pattern: ^[a-z0-9][a-z0-9-]*$
                              type: string
                            pagerDuty:
                              description: By PagerDuty's Events API v2.
                              properties:
                                secretRef:
                                  description: >-
                                    A Secret of the shop's namespace whose key `routing-key` holds the integration
                                    key.
                                  properties:
                                    name:
                                      description: Name of the Secret.
                                      maxLength: 253
                                      minLength: 1
                                      pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                                      type: string
                                  required:
                                  - name
                                  type: object
                                url:
                                  description: "Default: `https://events.pagerduty.com/v2/enqueue`. Accounts in Europe have another one."
                                  maxLength: 512
                                  pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                                  type: string
                              required:
                              - secretRef
                              type: object
                            severities:
                              description: "`critical` should wake somebody, `warning` is for this working day; default: both."
                              items:
                                enum:
                                - critical
                                - warning
                                type: string
                              maxItems: 2
                              type: array
                            slack:
                              description: An incoming webhook of Slack.
                              properties:
                                urlSecretRef:
                                  description: Holds the URL, which usually is a credential.
                                  properties:
                                    key:
                                      description: One of its keys.
                                      maxLength: 253
                                      minLength: 1
                                      pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]*$
                                      type: string
                                    name:
                                      description: A Secret of the shop's namespace.
                                      maxLength: 253
                                      minLength: 1
                                      pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                                      type: string
                                  required:
                                  - key
                                  - name
                                  type: object
                              required:
                              - urlSecretRef
                              type: object
                            webhook:
                              description: A POST with Alertmanager's JSON.
                              properties:
                                urlSecretRef:
                                  description: Holds the URL, which usually is a credential.
                                  properties:
                                    key:
                                      description: One of its keys.
                                      maxLength: 253
                                      minLength: 1
                                      pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]*$
                                      type: string
                                    name:
                                      description: A Secret of the shop's namespace.
                                      maxLength: 253
                                      minLength: 1
                                      pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                                      type: string
                                  required:
                                  - key
                                  - name
                                  type: object
                              required:
                              - urlSecretRef
                              type: object
                          required:
                          - name
                          type: object
                          x-kubernetes-validations:
                          - message: needs at least one of email, webhook, slack and pagerDuty
                            rule: has(self.email) || has(self.webhook) || has(self.slack) || has(self.pagerDuty)
                        maxItems: 16
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      runbooksUrl:
                        description: |-
                          Where you have published the folder `runbooks`, such as `https://git.example.com/shop/blob/main/runbooks`; a link
                          adds `/<alert>.md`. Default: the project's repository. A change restarts the store of metrics.
                        maxLength: 512
                        pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                        type: string
                      storage:
                        default: {}
                        description: Alertmanager's volume, for silences; default 1Gi.
                        properties:
                          className:
                            description: "A StorageClass; default: the cluster's default class. Cannot be changed after creation."
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            description: |-
                              Bytes, such as `20Gi`; sized by the audience at creation, and a larger audience later does not change it. Can be
                              raised at any time if the StorageClass allows expansion, which restarts nothing. Cannot be lowered.
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                        x-kubernetes-validations:
                        - fieldPath: .size
                          message: "cannot be lowered: a volume does not shrink; leave it out to go on with the size there is"
                          rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                        - fieldPath: .className
                          message: "cannot be changed after creation: create a new shop with the other class"
                          rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                    type: object
                  collector:
                    default:
                      resources:
                        limits: {}
                        requests: {}
                    description: Takes traces and logs and reads the statistics of the datastores.
                    properties:
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: Of its pod.
                        properties:
                          limits:
                            default: {}
                            description: "What a container may use at most. Memory beyond it ends the container; default: memory as requested for datastores."
                            properties:
                              cpu:
                                description: "Cores: `2` or `500m`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                description: "Bytes: `1Gi`, `512Mi`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            description: What the scheduler reserves.
                            properties:
                              cpu:
                                description: "Cores: `2` or `500m`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                description: "Bytes: `1Gi`, `512Mi`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                    type: object
                  logs:
                    default:
                      resources:
                        limits: {}
                        requests: {}
                      storage: {}
                    description: VictoriaLogs, which keeps logs and traces; only with mode `embedded`.
                    properties:
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: Of the store.
                        properties:
                          limits:
                            default: {}
                            description: "What a container may use at most. Memory beyond it ends the container; default: memory as requested for datastores."
                            properties:
                              cpu:
                                description: "Cores: `2` or `500m`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                description: "Bytes: `1Gi`, `512Mi`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            description: What the scheduler reserves.
                            properties:
                              cpu:
                                description: "Cores: `2` or `500m`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                description: "Bytes: `1Gi`, `512Mi`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                      retentionDays:
                        description: 1 to 400; default 7. A change restarts the store.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 400
                          rule: self >= 1 && self <= 400
                      storage:
                        default: {}
                        description: |-
                          Its volume. When that is 80 % full, the oldest days are dropped, but never the last two. A new size restarts the
                          store.
                        properties:
                          className:
                            description: "A StorageClass; default: the cluster's default class. Cannot be changed after creation."
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            description: |-
                              Bytes, such as `20Gi`; sized by the audience at creation, and a larger audience later does not change it. Can be
                              raised at any time if the StorageClass allows expansion, which restarts nothing. Cannot be lowered.
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                        x-kubernetes-validations:
                        - fieldPath: .size
                          message: "cannot be lowered: a volume does not shrink; leave it out to go on with the size there is"
                          rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                        - fieldPath: .className
                          message: "cannot be changed after creation: create a new shop with the other class"
                          rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                    type: object
                  metrics:
                    default:
                      resources:
                        limits: {}
                        requests: {}
                      storage: {}
                    description: VictoriaMetrics; only with mode `embedded`.
                    properties:
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: Of the store.
                        properties:
                          limits:
                            default: {}
                            description: "What a container may use at most. Memory beyond it ends the container; default: memory as requested for datastores."
                            properties:
                              cpu:
                                description: "Cores: `2` or `500m`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                description: "Bytes: `1Gi`, `512Mi`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            description: What the scheduler reserves.
                            properties:
                              cpu:
                                description: "Cores: `2` or `500m`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                description: "Bytes: `1Gi`, `512Mi`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                      retentionDays:
                        description: >-
                          1 to 400; default 31. Error budgets are those of 30 days, or of as many as are
                          kept. A change restarts the store.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 400
                          rule: self >= 1 && self <= 400
                      scrapeIntervalSeconds:
                        description: >-
                          Seconds between two scrapes of a pod, 10 to 60; default 30. A change restarts
                          the store.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 10 and 60
                          rule: self >= 10 && self <= 60
                      storage:
                        default: {}
                        description: Its volume. When that is full, no more samples are taken.
                        properties:
                          className:
                            description: "A StorageClass; default: the cluster's default class. Cannot be changed after creation."
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            description: |-
                              Bytes, such as `20Gi`; sized by the audience at creation, and a larger audience later does not change it. Can be
                              raised at any time if the StorageClass allows expansion, which restarts nothing. Cannot be lowered.
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                        x-kubernetes-validations:
                        - fieldPath: .size
                          message: "cannot be lowered: a volume does not shrink; leave it out to go on with the size there is"
                          rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                        - fieldPath: .className
                          message: "cannot be changed after creation: create a new shop with the other class"
                          rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                    type: object
                  mode:
                    default: none
                    description: |-
                      `none` (default): pods export metrics and write logs, and nothing collects them. `embedded`: the shop runs its own
                      VictoriaMetrics, VictoriaLogs and Alertmanager. `external`: your Prometheus, Grafana and trace store are used. A
                      change from or to `none` replaces the pods of the gateway and the services gradually. Volumes are kept.
                    enum:
                    - none
                    - embedded
                    - external
                    type: string
                  pods:
                    description: >-
                      Of the collector and the stores, beside what `spec.pods` says of all. A change
                      restarts them.
                    properties:
                      affinity:
                        description: >-
                          Rules for nodes that `nodeSelector` cannot express. How pods are spread over
                          the nodes is up to the operator.
                        properties:
                          nodeAffinity:
                            description: Node affinity is a group of node affinity scheduling rules.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    type: array
                                required:
                                - nodeSelectorTerms
                                type: object
                            type: object
                        type: object
                      annotations:
                        additionalProperties:
                          type: string
                        description: At most 32.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are set by the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        description: At most 32. Those by which the operator finds its pods are refused.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                            shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: |-
                          Labels a node must have, such as `disktype: ssd`. A pod whose volume lies on one node, such as a local disk,
                          cannot leave it: see to it that this node matches.
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        description: An existing PriorityClass.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
                        description: Taints of nodes that the pods tolerate.
                        items:
                          properties:
                            effect:
                              type: string
                            key:
                              type: string
                            operator:
                              type: string
                            tolerationSeconds:
                              format: int64
                              type: integer
                            value:
                              type: string
                          type: object
                        maxItems: 32
                        type: array
                    type: object
                  prometheusUrl:
                    description: |-
                      With mode `external`: where your Prometheus answers without a login, such as `http://prometheus.monitoring:9090`.
                      `status.errorBudgetLeft` is read there; default: none. A change restarts the collector.
                    maxLength: 512
                    pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                    type: string
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    description: "The same for annotations, such as `networking.gke.io/load-balancer-type: Internal` for the gateway."
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are set by the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    description: >-
                      Labels of its Kubernetes Services, at most 32. A section's are added to the
                      shop's, and win. A change restarts nothing.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                        shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  traces:
                    default: {}
                    description: Which requests are traced, and where else traces go.
                    properties:
                      checkoutSamplePercent:
                        description: |-
                          Percent of the checkouts that are traced, 0 to 100 in steps of 0.01; default: 100 up to a million daily users, 10
                          above. A change replaces the pods of the gateway gradually.
                        format: double
                        maximum: 100.0
                        minimum: 0.0
                        type: number
                      otlp:
                        description: |-
                          Your own trace store or OpenTelemetry Collector; default: none, and with mode `external` nothing is traced then.
                          A change restarts the collector.
                        properties:
                          endpoint:
                            description: Base URL for OTLP over HTTP (not gRPC), such as `http://tempo.monitoring:4318`.
                            maxLength: 512
                            pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                            type: string
                          secretRef:
                            description: |-
                              A Secret of the shop's namespace with one or both of the keys `headers` (`name=value` pairs, separated by commas)
                              and `ca.crt` (authorities besides the public ones, PEM); default: none.
                            properties:
                              name:
                                description: Name of the Secret.
                                maxLength: 253
                                minLength: 1
                                pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                                type: string
                            required:
                            - name
                            type: object
                        required:
                        - endpoint
                        type: object
                      samplePercent:
                        description: "The same for all other requests; default: 1 up to a million daily users, 0.1 above."
                        format: double
                        maximum: 100.0
                        minimum: 0.0
                        type: number
                    type: object
                type: object
              opensearch:
                description: |-
                  The search engine, which needs `kafka`; `{}` for the defaults. Default: none, PostgreSQL searches. Adding or removing it
                  replaces the pods of `product` gradually.
                properties:
                  image:
                    description: "Built on the operator's own; default: the one the operator was installed with. A change restarts every node, one at a time."
                    maxLength: 512
                    minLength: 1
                    type: string
                  nodes:
                    description: "1 or 3; default at creation: 3 from medium on. Raising it restarts nothing. Cannot be lowered."
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be one of 1, 3
                      rule: self in [1, 3]
                  pods:
                    description: >-
                      Beside what `spec.pods` says of all. A change restarts every node, one at a
                      time.
                    properties:
                      affinity:
                        description: >-
                          Rules for nodes that `nodeSelector` cannot express. How pods are spread over
                          the nodes is up to the operator.
                        properties:
                          nodeAffinity:
                            description: Node affinity is a group of node affinity scheduling rules.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    type: array
                                required:
                                - nodeSelectorTerms
                                type: object
                            type: object
                        type: object
                      annotations:
                        additionalProperties:
                          type: string
                        description: At most 32.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are set by the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        description: At most 32. Those by which the operator finds its pods are refused.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                            shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: |-
                          Labels a node must have, such as `disktype: ssd`. A pod whose volume lies on one node, such as a local disk,
                          cannot leave it: see to it that this node matches.
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        description: An existing PriorityClass.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
                        description: Taints of nodes that the pods tolerate.
                        items:
                          properties:
                            effect:
                              type: string
                            key:
                              type: string
                            operator:
                              type: string
                            tolerationSeconds:
                              format: int64
                              type: integer
                            value:
                              type: string
                          type: object
                        maxItems: 32
                        type: array
                    type: object
                  resources:
                    default:
                      limits: {}
                      requests: {}
                    description: Of each node. Two fifths of the memory limit are Java's heap.
                    properties:
                      limits:
                        default: {}
                        description: "What a container may use at most. Memory beyond it ends the container; default: memory as requested for datastores."
                        properties:
                          cpu:
                            description: "Cores: `2` or `500m`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            description: "Bytes: `1Gi`, `512Mi`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      requests:
                        default: {}
                        description: What the scheduler reserves.
                        properties:
                          cpu:
                            description: "Cores: `2` or `500m`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            description: "Bytes: `1Gi`, `512Mi`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                    type: object
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    description: "The same for annotations, such as `networking.gke.io/load-balancer-type: Internal` for the gateway."
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are set by the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    description: >-
                      Labels of its Kubernetes Services, at most 32. A section's are added to the
                      shop's, and win. A change restarts nothing.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                        shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  storage:
                    default: {}
                    description: The volume of each node, which holds all data.
                    properties:
                      className:
                        description: "A StorageClass; default: the cluster's default class. Cannot be changed after creation."
                        maxLength: 253
                        minLength: 1
                        type: string
                      size:
                        description: |-
                          Bytes, such as `20Gi`; sized by the audience at creation, and a larger audience later does not change it. Can be
                          raised at any time if the StorageClass allows expansion, which restarts nothing. Cannot be lowered.
                        maxLength: 24
                        minimum: 0.0
                        pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .size
                      message: "cannot be lowered: a volume does not shrink; leave it out to go on with the size there is"
                      rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                    - fieldPath: .className
                      message: "cannot be changed after creation: create a new shop with the other class"
                      rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                type: object
              overcommit:
                default: false
                description: |-
                  For trying a shop out on a small or shared cluster: most pods request 5 % of the CPU and a quarter of the memory
                  they are sized for. Limits, and requests that are written below, stay as they are. Default false. A change
                  restarts every pod, one at a time.
                type: boolean
              payment:
                description: "Who takes the money; default: the test provider, where everything is free. A change replaces the pods of `payment` gradually."
                properties:
                  provider:
                    description: "`stripe`, or `test`, where whoever sends the token `tok_ok` has paid."
                    enum:
                    - test
                    - stripe
                    type: string
                  publishableKey:
                    description: "With `stripe` and a storefront: the public key, `pk_…`, for the card form."
                    maxLength: 256
                    pattern: ^pk_[A-Za-z0-9_]+$
                    type: string
                  secretRef:
                    description: |-
                      With `stripe`: a Secret of the shop's namespace with the keys `stripe-key` and `stripe-webhook-secret`. New values in it are
                      read when pods of `payment` start.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                    required:
                    - name
                    type: object
                  url:
                    description: "Of a proxy or a stand-in; default: `https://api.stripe.com`."
                    maxLength: 512
                    pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                    type: string
                required:
                - provider
                type: object
                x-kubernetes-validations:
                - message: the provider stripe needs a secretRef, and test takes none
                  rule: (self.provider == 'stripe') == has(self.secretRef)
              pods:
                description: |-
                  Which nodes all pods of the shop run on, and labels and annotations they carry; default: any node. The sections
                  below have the same field: what they say of their own pods is added, and wins. A change restarts every pod, one
                  at a time.
                properties:
                  affinity:
                    description: >-
                      Rules for nodes that `nodeSelector` cannot express. How pods are spread over
                      the nodes is up to the operator.
                    properties:
                      nodeAffinity:
                        description: Node affinity is a group of node affinity scheduling rules.
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                preference:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                    matchFields:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                  type: object
                                weight:
                                  format: int32
                                  type: integer
                              required:
                              - preference
                              - weight
                              type: object
                            type: array
                          requiredDuringSchedulingIgnoredDuringExecution:
                            properties:
                              nodeSelectorTerms:
                                items:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                    matchFields:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                  type: object
                                type: array
                            required:
                            - nodeSelectorTerms
                            type: object
                        type: object
                    type: object
                  annotations:
                    additionalProperties:
                      type: string
                    description: At most 32.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are set by the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  labels:
                    additionalProperties:
                      type: string
                    description: At most 32. Those by which the operator finds its pods are refused.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                        shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: |-
                      Labels a node must have, such as `disktype: ssd`. A pod whose volume lies on one node, such as a local disk,
                      cannot leave it: see to it that this node matches.
                    maxProperties: 32
                    type: object
                  priorityClassName:
                    description: An existing PriorityClass.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                    type: string
                  tolerations:
                    description: Taints of nodes that the pods tolerate.
                    items:
                      properties:
                        effect:
                          type: string
                        key:
                          type: string
                        operator:
                          type: string
                        tolerationSeconds:
                          format: int64
                          type: integer
                        value:
                          type: string
                      type: object
                    maxItems: 32
                    type: array
                type: object
              policies:
                default:
                  failover: {}
                description: "What the shop does by itself when something fails; default: databases fail over in a few seconds."
                properties:
                  autoscaling:
                    description: Whether built-in services and their workers follow their load.
                    properties:
                      enabled:
                        description: |-
                          True: they follow their load, which needs metrics-server. False: the pods for the audience's peak run all the time.
                          Default: true, except in the size tiny and with `overcommit`.
                        type: boolean
                    type: object
                  failover:
                    default: {}
                    description: How soon a database replaces a failed primary, or does without a failed standby.
                    properties:
                      coolDown:
                        description: |-
                          For how long after such a failover of a shard the next is left to Patroni, up to `1h`; default `1m`. A primary that
                          has certainly stopped is replaced at any time.
                        maxLength: 12
                        minLength: 2
                        pattern: >-
                          ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                        type: string
                        x-kubernetes-validations:
                        - message: must be at most 1h
                          rule: duration(self) <= duration('1h')
                      detectionTime:
                        description: |-
                          How long a write may take, or a standby to confirm it, before that server counts as failed: from `1s` to `10s`, such
                          as `2500ms`; default `2s`. It has to be longer than the disks and the network stall on an ordinary day.
                        maxLength: 12
                        minLength: 2
                        pattern: >-
                          ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                        type: string
                        x-kubernetes-validations:
                        - message: "must be at least 1s: a probe comes every 500ms, and takes a round trip and a write to the disk"
                          rule: duration(self) >= duration('1s')
                        - message: "must be at most 10s: after that PostgreSQL gives a standby up by itself, which could then not take over"
                          rule: duration(self) <= duration('10s')
                      enabled:
                        description: |-
                          Default: on for each database with a synchronous standby. True is refused unless all have one; false leaves failover
                          to Patroni alone.
                        type: boolean
                      maxPerHour:
                        description: >-
                          How many such failovers a shard has in an hour before the next is left to
                          Patroni, from 1 to 100; default 3.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 100
                          rule: self >= 1 && self <= 100
                    type: object
                  outbox:
                    description: How long orders are accepted while RabbitMQ is down.
                    properties:
                      maxEvents:
                        description: "A shard in which so many events wait refuses checkouts; an order is one event: 100 to 1000000; default 250000."
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 100 and 1000000
                          rule: self >= 100 && self <= 1000000
                    type: object
                  rateLimit:
                    description: "How many requests one client may make; default: any number. `{}` sets the usual limits."
                    properties:
                      checkoutsPerMinute:
                        description: "Of each customer: 1 to 60000; default 10."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 60000
                          rule: self >= 1 && self <= 60000
                      exempt:
                        description: Networks whose requests are not limited, such as `10.1.0.0/24`.
                        items:
                          format: cidr
                          maxLength: 49
                          type: string
                          x-kubernetes-validations:
                          - message: "must not be all addresses: that would be every customer"
                            rule: "!self.endsWith('/0')"
                        maxItems: 256
                        type: array
                      loginsPerMinute:
                        description: "Of each address, with resets and changes of credentials: 1 to 60000; default 10."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 60000
                          rule: self >= 1 && self <= 60000
                      maxUnpaidOrders:
                        description: "A customer with so many unpaid orders in the last 15 minutes gets 429 at the checkout: 1 to 60000; default 5."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 60000
                          rule: self >= 1 && self <= 60000
                      registrationsPerMinute:
                        description: "Of each address: 1 to 60000; default 5."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 60000
                          rule: self >= 1 && self <= 60000
                      requestsPerMinute:
                        description: "Of each customer, or of each address without a token: 1 to 60000; default 100."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 60000
                          rule: self >= 1 && self <= 60000
                      scope:
                        default: Global
                        description: "`Global` (default): the gateway's pods count together. `Local`: each allows its share, which is cheaper and less exact."
                        enum:
                        - Global
                        - Local
                        type: string
                      shadowMode:
                        default: false
                        description: Requests beyond a limit are counted in the metrics, and served; default false.
                        type: boolean
                    type: object
                  services:
                    additionalProperties:
                      properties:
                        admissionControl:
                          description: "Of a built-in service: while it is overloaded it refuses requests at once, checkouts last."
                          properties:
                            enabled:
                              description: Default true.
                              type: boolean
                            latencyTarget:
                              description: |-
                                A pod is overloaded when most of its answers keep taking longer: from `50ms` to `5s`, and below `timeout`; default
                                `500ms`, and at most half of `timeout`.
                              maxLength: 12
                              minLength: 2
                              pattern: >-
                                ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                              type: string
                              x-kubernetes-validations:
                              - message: must be between 50ms and 5s
                                rule: duration(self) >= duration('50ms') && duration(self) <= duration('5s')
                          type: object
                        cache:
                          description: |-
                            Whether the edge cache keeps its public answers. Default: true for `product` and `recommendation`, false for a custom
                            service; the others have none.
                          type: boolean
                        circuitBreaker:
                          default: {}
                          description: >-
                            Beyond these a request gets 503 at once. Each gateway pod counts for itself,
                            and checkouts apart from the rest.
                          properties:
                            maxConnections:
                              description: "To all its pods: 1 to 60000; default 512."
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 1 and 60000
                                rule: self >= 1 && self <= 60000
                            maxParallelRequests:
                              description: "Requests under way: 1 to 60000; default 1024."
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 1 and 60000
                                rule: self >= 1 && self <= 60000
                            maxPendingRequests:
                              description: "Requests that wait for a connection: 1 to 60000; default 256."
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 1 and 60000
                                rule: self >= 1 && self <= 60000
                          type: object
                        degrade:
                          description: "What a GET is answered with instead of a 5xx: for `product`, `recommendation` and custom services."
                          properties:
                            body:
                              description: "Of the mode `Default`: JSON, as a text. Without it `recommendation` has the best sellers, or else an empty list."
                              maxLength: 2048
                              minLength: 1
                              type: string
                            maxStaleness:
                              description: "For how long after it has expired a cached answer may stand in: from `0s` to `24h`; default `1h`."
                              maxLength: 12
                              minLength: 2
                              pattern: >-
                                ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                              type: string
                              x-kubernetes-validations:
                              - message: must be between 0s and 24h
                                rule: duration(self) >= duration('0s') && duration(self) <= duration('24h')
                            mode:
                              description: |-
                                `StaleCache`: the last answer in the edge cache, or else the error. `Default`: that answer, or else `body`. `Omit`: that
                                answer, or else 204. `Fail`: the error. Without `degrade` it is `StaleCache` where there is a cache, and for
                                `recommendation` `Default`.
                              enum:
                              - StaleCache
                              - Default
                              - Omit
                              - Fail
                              type: string
                          required:
                          - mode
                          type: object
                          x-kubernetes-validations:
                          - fieldPath: .body
                            message: is only for the mode Default
                            rule: "!has(self.body) || self.mode == 'Default'"
                          - fieldPath: .maxStaleness
                            message: contradicts the mode Fail, which serves no stale answer
                            rule: "!has(self.maxStaleness) || self.mode != 'Fail'"
                        outlierDetection:
                          default: {}
                          description: A pod that fails gets no requests for a while.
                          properties:
                            baseEjectionTime:
                              description: "For so long, and as much longer each time that it fails again: from `1s` to `5m`; default `30s`."
                              maxLength: 12
                              minLength: 2
                              pattern: >-
                                ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                              type: string
                              x-kubernetes-validations:
                              - message: must be between 1s and 5m
                                rule: duration(self) >= duration('1s') && duration(self) <= duration('5m')
                            consecutiveErrors:
                              description: "A pod is ejected after so many timeouts, lost connections or server errors in a row: 1 to 1000; default 5."
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 1 and 1000
                                rule: self >= 1 && self <= 1000
                            panicThreshold:
                              description: |-
                                While less than this percentage of its pods is left, the ejected ones are used too: 0 to 100; default 50, and 0
                                for `recommendation` and with `degrade.mode` `Default` or `Omit`. With 0 a service whose pods all fail gets no
                                requests, and its callers are answered at once.
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 0 and 100
                                rule: self >= 0 && self <= 100
                          type: object
                        retry:
                          default: {}
                          description: "Only what is safe to repeat: a GET, a checkout with an `Idempotency-Key`, and what has not reached the service."
                          properties:
                            attempts:
                              description: "After the first, each at another pod if there is one: 0 to 10; default 5."
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 0 and 10
                                rule: self >= 0 && self <= 10
                            backoff:
                              description: "The first retry waits for up to this, later ones for up to twice as long: from `1ms` to `10s`; default `50ms`."
                              maxLength: 12
                              minLength: 2
                              pattern: >-
                                ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                              type: string
                              x-kubernetes-validations:
                              - message: must be between 1ms and 10s
                                rule: duration(self) >= duration('1ms') && duration(self) <= duration('10s')
                            budgetPercent:
                              description: "Retries under way, in percent of the requests under way: 0 to 100; default 20."
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 0 and 100
                                rule: self >= 0 && self <= 100
                            minConcurrent:
                              description: "So many may be under way whatever the budget: 0 to 1000; default 16."
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 0 and 1000
                                rule: self >= 0 && self <= 1000
                            perTryTimeout:
                              description: "A GET whose answer has not begun after this is tried again: from `10ms` to below `timeout`; default: none."
                              maxLength: 12
                              minLength: 2
                              pattern: >-
                                ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                              type: string
                              x-kubernetes-validations:
                              - message: must be between 10ms and 5m
                                rule: duration(self) >= duration('10ms') && duration(self) <= duration('5m')
                          type: object
                        timeout:
                          description: |-
                            An answer that is not whole after this, with all retries, becomes a 504: from `10ms` to `5m`; default `15s`,
                            and `3s` for `recommendation` and, without `retry.perTryTimeout`, with `degrade.mode` `Default` or `Omit`.
                          maxLength: 12
                          minLength: 2
                          pattern: >-
                            ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                          type: string
                          x-kubernetes-validations:
                          - message: must be between 10ms and 5m
                            rule: duration(self) >= duration('10ms') && duration(self) <= duration('5m')
                      type: object
                      x-kubernetes-validations:
                      - fieldPath: .retry.perTryTimeout
                        message: must be shorter than timeout, or no time is left for another try
                        rule: "!has(self.retry) || !has(self.retry.perTryTimeout) || duration(self.retry.perTryTimeout) < duration(has(self.timeout) ? self.timeout : '15s')"
                      - fieldPath: .admissionControl.latencyTarget
                        message: must be shorter than timeout, or requests time out before any is shed
                        rule: "!has(self.timeout) || !has(self.admissionControl) || !has(self.admissionControl.latencyTarget) || duration(self.admissionControl.latencyTarget) < duration(self.timeout)"
                    description: "How a service is called, and what customers get while it fails: built in or custom, by its name."
                    maxProperties: 40
                    type: object
                    x-kubernetes-validations:
                    - message: "admissionControl is for built-in services: limit a custom one with circuitBreaker"
                      rule: "!self.exists(name, has(self[name].admissionControl) && !(name in ['user', 'product', 'order', 'inventory', 'payment', 'recommendation', 'reconciliation']))"
                    - message: "cache and degrade are for product, recommendation and custom services: accounts, orders, stock and payments must be shown as they are"
                      rule: "!self.exists(name, ((has(self[name].cache) ? self[name].cache : name in ['product', 'recommendation']) || has(self[name].degrade)) && name in ['user', 'product', 'order', 'inventory', 'payment', 'recommendation', 'reconciliation'] && !(name in ['product', 'recommendation']))"
                    - message: "degrade.mode of product must be StaleCache or Fail: no default stands in for a product"
                      rule: "!self.exists(name, has(self[name].degrade) && name == 'product' && self[name].degrade.mode in ['Default', 'Omit'])"
                    - message: "degrade.mode StaleCache and degrade.maxStaleness need cache: true"
                      rule: "!self.exists(name, has(self[name].degrade) && (self[name].degrade.mode == 'StaleCache' || has(self[name].degrade.maxStaleness)) && !(has(self[name].cache) ? self[name].cache : name in ['product', 'recommendation']))"
                    - message: degrade.mode Default needs degrade.body, except for recommendation
                      rule: "!self.exists(name, has(self[name].degrade) && self[name].degrade.mode == 'Default' && !has(self[name].degrade.body) && !(name in ['user', 'product', 'order', 'inventory', 'payment', 'recommendation', 'reconciliation']))"
                type: object
              postgres:
                default:
                  catalog:
                    parameters: {}
                    resources:
                      limits: {}
                      requests: {}
                    storage: {}
                  orders:
                    parameters: {}
                    resources:
                      limits: {}
                      requests: {}
                    storage: {}
                  payments:
                    parameters: {}
                    resources:
                      limits: {}
                      requests: {}
                    storage: {}
                description: "The three databases: `catalog`, `orders` (sharded by customer) and `payments`."
                properties:
                  catalog:
                    default:
                      parameters: {}
                      resources:
                        limits: {}
                        requests: {}
                      storage: {}
                    description: "Products and stock: read much, written little."
                    properties:
                      parameters:
                        additionalProperties:
                          type: string
                        default: {}
                        description: |-
                          Settings of postgresql.conf, such as `work_mem: 16MB`. Those the operator needs itself are refused, and so are
                          names and values Postgres does not take, buffers that do not fit into its memory, and texts such as `timezone`
                          that only a start could check. One that is taken out goes
                          back to its default. Most take effect at once; `shared_buffers` restarts the instances one after the other, and
                          the condition `Degraded` names any other that needs a restart.
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            names a parameter that the operator sets itself; these are
                            archive_cleanup_command, archive_command, archive_library, archive_mode, cluster_name, config_file,
                            data_checksums, data_directory, default_transaction_read_only, fsync,
                            full_page_writes, hba_file, hot_standby, ident_file, listen_addresses,
                            local_preload_libraries, max_connections, max_replication_slots, max_wal_senders, port,
                            primary_conninfo, primary_slot_name, recovery_target, reserved_connections, restore_command,
                            session_preload_libraries, shared_preload_libraries, ssl,
                            superuser_reserved_connections, synchronous_commit, synchronous_standby_names, unix_socket_directories,
                            unix_socket_group, wal_level, wal_log_hints
                          rule: >-
                            self.all(name, !(name in ['archive_cleanup_command', 'archive_command',
                            'archive_library', 'archive_mode', 'cluster_name', 'config_file', 'data_checksums',
                            'data_directory', 'default_transaction_read_only', 'fsync', 'full_page_writes',
                            'hba_file', 'hot_standby', 'ident_file', 'listen_addresses',
                            'local_preload_libraries', 'max_connections', 'max_replication_slots', 'max_wal_senders', 'port',
                            'primary_conninfo', 'primary_slot_name', 'recovery_target', 'reserved_connections',
                            'restore_command', 'session_preload_libraries', 'shared_preload_libraries', 'ssl',
                            'superuser_reserved_connections', 'synchronous_commit', 'synchronous_standby_names',
                            'unix_socket_directories', 'unix_socket_group', 'wal_level', 'wal_log_hints']))
                        - message: >-
                            names of parameters are lower-case letters, digits, '_' and '.', starting with
                            a letter or '_'
                          rule: self.all(name, name.matches('^[a-z_][a-z0-9_.]*$'))
                      pods:
                        description: |-
                          Of this database and its poolers, beside what `spec.postgres.pods` says of all three: nodes of their own for
                          `payments`, for example. A change restarts every instance.
                        properties:
                          affinity:
                            description: >-
                              Rules for nodes that `nodeSelector` cannot express. How pods are spread over
                              the nodes is up to the operator.
                            properties:
                              nodeAffinity:
                                description: Node affinity is a group of node affinity scheduling rules.
                                properties:
                                  preferredDuringSchedulingIgnoredDuringExecution:
                                    items:
                                      properties:
                                        preference:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                            matchFields:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                          type: object
                                        weight:
                                          format: int32
                                          type: integer
                                      required:
                                      - preference
                                      - weight
                                      type: object
                                    type: array
                                  requiredDuringSchedulingIgnoredDuringExecution:
                                    properties:
                                      nodeSelectorTerms:
                                        items:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                            matchFields:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                          type: object
                                        type: array
                                    required:
                                    - nodeSelectorTerms
                                    type: object
                                type: object
                            type: object
                          annotations:
                            additionalProperties:
                              type: string
                            description: At most 32.
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: annotations starting with shop-operator.io/ are set by the operator
                              rule: self.all(key, !key.startsWith('shop-operator.io/'))
                          labels:
                            additionalProperties:
                              type: string
                            description: At most 32. Those by which the operator finds its pods are refused.
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: >-
                                names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                                shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                              rule: >-
                                self.all(key, !key.startsWith('app.kubernetes.io/') &&
                                !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                                'role']))
                          nodeSelector:
                            additionalProperties:
                              type: string
                            description: |-
                              Labels a node must have, such as `disktype: ssd`. A pod whose volume lies on one node, such as a local disk,
                              cannot leave it: see to it that this node matches.
                            maxProperties: 32
                            type: object
                          priorityClassName:
                            description: An existing PriorityClass.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                          tolerations:
                            description: Taints of nodes that the pods tolerate.
                            items:
                              properties:
                                effect:
                                  type: string
                                key:
                                  type: string
                                operator:
                                  type: string
                                tolerationSeconds:
                                  format: int64
                                  type: integer
                                value:
                                  type: string
                              type: object
                            maxItems: 32
                            type: array
                        type: object
                      replicas:
                        description: |-
                          Standbys beside the primary, 0 to 8; sized by the audience. A change starts or stops standbys, restarts nothing; a
                          primary that would be stopped is switched over first.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 0 and 8
                          rule: self >= 0 && self <= 8
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: Of each instance. `shared_buffers` is a quarter of the memory.
                        properties:
                          limits:
                            default: {}
                            description: "What a container may use at most. Memory beyond it ends the container; default: memory as requested for datastores."
                            properties:
                              cpu:
                                description: "Cores: `2` or `500m`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                description: "Bytes: `1Gi`, `512Mi`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            description: What the scheduler reserves.
                            properties:
                              cpu:
                                description: "Cores: `2` or `500m`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                description: "Bytes: `1Gi`, `512Mi`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                      revision:
                        description: >-
                          At first 0. Another number moves the database, which evens its shards out and
                          leaves bloat behind.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                      storage:
                        default: {}
                        description: The volume of each instance.
                        properties:
                          className:
                            description: "A StorageClass; default: the one it has, at first the cluster's default. A change moves the database."
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            description: |-
                              Bytes, such as `20Gi`; sized by the audience at creation. More restarts nothing, if the StorageClass allows expansion.
                              Less moves the database.
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      synchronous:
                        description: |-
                          A commit waits until a standby has it, so that a failover loses nothing; default: true when there is a standby.
                          A change restarts nothing.
                        type: boolean
                      version:
                        description: "Of PostgreSQL, 17 or 18; default: the one it has, at first 17. A change moves the database."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be one of 17, 18
                          rule: self in [17, 18]
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .synchronous
                      message: "true needs replicas of at least 1: a commit waits for a standby"
                      rule: "!has(self.synchronous) || !self.synchronous || !has(self.replicas) || self.replicas >= 1"
                  image:
                    description: |-
                      Image with each `version` of Postgres, Patroni, PgBouncer and flock of util-linux; default: the one the operator was installed with.
                      A change restarts every instance: replicas first, then a switchover per shard (writes pause about a second each).
                    maxLength: 512
                    minLength: 1
                    type: string
                  moves:
                    description: |-
                      How databases move when their shards, version, revision or volumes change. Taking that edit back, or the field out,
                      undoes a move that has not ended. A change here restarts nothing.
                    properties:
                      hold:
                        default: false
                        description: Copy and verify, but do not switch yet; default false.
                        type: boolean
                      maxPause:
                        description: >-
                          An attempt that cannot stop and drain a database in this time is given up and
                          repeated; default `400ms`.
                        maxLength: 12
                        minLength: 2
                        pattern: >-
                          ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                        type: string
                        x-kubernetes-validations:
                        - message: must be between 50ms and 3s
                          rule: duration(self) >= duration('50ms') && duration(self) <= duration('3s')
                      undoWindow:
                        description: >-
                          For so long after the switch the former servers follow the new ones. Then they
                          are deleted with their volumes; default `24h`.
                        maxLength: 12
                        minLength: 2
                        pattern: >-
                          ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                        type: string
                        x-kubernetes-validations:
                        - message: must be between 2m and 720h
                          rule: duration(self) >= duration('2m') && duration(self) <= duration('720h')
                    type: object
                  orders:
                    default:
                      parameters: {}
                      resources:
                        limits: {}
                        requests: {}
                      storage: {}
                    description: Customers and their orders, spread over shards by the customer's id.
                    properties:
                      parameters:
                        additionalProperties:
                          type: string
                        default: {}
                        description: |-
                          Settings of postgresql.conf, such as `work_mem: 16MB`. Those the operator needs itself are refused, and so are
                          names and values Postgres does not take, buffers that do not fit into its memory, and texts such as `timezone`
                          that only a start could check. One that is taken out goes
                          back to its default. Most take effect at once; `shared_buffers` restarts the instances one after the other, and
                          the condition `Degraded` names any other that needs a restart.
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            names a parameter that the operator sets itself; these are
                            archive_cleanup_command, archive_command, archive_library, archive_mode, cluster_name, config_file,
                            data_checksums, data_directory, default_transaction_read_only, fsync,
                            full_page_writes, hba_file, hot_standby, ident_file, listen_addresses,
                            local_preload_libraries, max_connections, max_replication_slots, max_wal_senders, port,
                            primary_conninfo, primary_slot_name, recovery_target, reserved_connections, restore_command,
                            session_preload_libraries, shared_preload_libraries, ssl,
                            superuser_reserved_connections, synchronous_commit, synchronous_standby_names, unix_socket_directories,
                            unix_socket_group, wal_level, wal_log_hints
                          rule: >-
                            self.all(name, !(name in ['archive_cleanup_command', 'archive_command',
                            'archive_library', 'archive_mode', 'cluster_name', 'config_file', 'data_checksums',
                            'data_directory', 'default_transaction_read_only', 'fsync', 'full_page_writes',
                            'hba_file', 'hot_standby', 'ident_file', 'listen_addresses',
                            'local_preload_libraries', 'max_connections', 'max_replication_slots', 'max_wal_senders', 'port',
                            'primary_conninfo', 'primary_slot_name', 'recovery_target', 'reserved_connections',
                            'restore_command', 'session_preload_libraries', 'shared_preload_libraries', 'ssl',
                            'superuser_reserved_connections', 'synchronous_commit', 'synchronous_standby_names',
                            'unix_socket_directories', 'unix_socket_group', 'wal_level', 'wal_log_hints']))
                        - message: >-
                            names of parameters are lower-case letters, digits, '_' and '.', starting with
                            a letter or '_'
                          rule: self.all(name, name.matches('^[a-z_][a-z0-9_.]*$'))
                      pods:
                        description: |-
                          Of this database and its poolers, beside what `spec.postgres.pods` says of all three: nodes of their own for
                          `payments`, for example. A change restarts every instance.
                        properties:
                          affinity:
                            description: >-
                              Rules for nodes that `nodeSelector` cannot express. How pods are spread over
                              the nodes is up to the operator.
                            properties:
                              nodeAffinity:
                                description: Node affinity is a group of node affinity scheduling rules.
                                properties:
                                  preferredDuringSchedulingIgnoredDuringExecution:
                                    items:
                                      properties:
                                        preference:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                            matchFields:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                          type: object
                                        weight:
                                          format: int32
                                          type: integer
                                      required:
                                      - preference
                                      - weight
                                      type: object
                                    type: array
                                  requiredDuringSchedulingIgnoredDuringExecution:
                                    properties:
                                      nodeSelectorTerms:
                                        items:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                            matchFields:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                          type: object
                                        type: array
                                    required:
                                    - nodeSelectorTerms
                                    type: object
                                type: object
                            type: object
                          annotations:
                            additionalProperties:
                              type: string
                            description: At most 32.
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: annotations starting with shop-operator.io/ are set by the operator
                              rule: self.all(key, !key.startsWith('shop-operator.io/'))
                          labels:
                            additionalProperties:
                              type: string
                            description: At most 32. Those by which the operator finds its pods are refused.
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: >-
                                names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                                shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                              rule: >-
                                self.all(key, !key.startsWith('app.kubernetes.io/') &&
                                !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                                'role']))
                          nodeSelector:
                            additionalProperties:
                              type: string
                            description: |-
                              Labels a node must have, such as `disktype: ssd`. A pod whose volume lies on one node, such as a local disk,
                              cannot leave it: see to it that this node matches.
                            maxProperties: 32
                            type: object
                          priorityClassName:
                            description: An existing PriorityClass.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                          tolerations:
                            description: Taints of nodes that the pods tolerate.
                            items:
                              properties:
                                effect:
                                  type: string
                                key:
                                  type: string
                                operator:
                                  type: string
                                tolerationSeconds:
                                  format: int64
                                  type: integer
                                value:
                                  type: string
                              type: object
                            maxItems: 32
                            type: array
                        type: object
                      replicas:
                        description: |-
                          Standbys beside the primary, 0 to 8; sized by the audience. A change starts or stops standbys, restarts nothing; a
                          primary that would be stopped is switched over first.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 0 and 8
                          rule: self >= 0 && self <= 8
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: Of each instance. `shared_buffers` is a quarter of the memory.
                        properties:
                          limits:
                            default: {}
                            description: "What a container may use at most. Memory beyond it ends the container; default: memory as requested for datastores."
                            properties:
                              cpu:
                                description: "Cores: `2` or `500m`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                description: "Bytes: `1Gi`, `512Mi`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            description: What the scheduler reserves.
                            properties:
                              cpu:
                                description: "Cores: `2` or `500m`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                description: "Bytes: `1Gi`, `512Mi`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                      revision:
                        description: >-
                          At first 0. Another number moves the database, which evens its shards out and
                          leaves bloat behind.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                      shards:
                        description: >-
                          Primaries, 1 to 256; sized by the audience. A change, by a factor of 4 at most,
                          moves the database.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 256
                          rule: self >= 1 && self <= 256
                      storage:
                        default: {}
                        description: The volume of each instance.
                        properties:
                          className:
                            description: "A StorageClass; default: the one it has, at first the cluster's default. A change moves the database."
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            description: |-
                              Bytes, such as `20Gi`; sized by the audience at creation. More restarts nothing, if the StorageClass allows expansion.
                              Less moves the database.
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      synchronous:
                        description: |-
                          A commit waits until a standby has it, so that a failover loses nothing; default: true when there is a standby.
                          A change restarts nothing.
                        type: boolean
                      version:
                        description: "Of PostgreSQL, 17 or 18; default: the one it has, at first 17. A change moves the database."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be one of 17, 18
                          rule: self in [17, 18]
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .synchronous
                      message: "true needs replicas of at least 1: a commit waits for a standby"
                      rule: "!has(self.synchronous) || !self.synchronous || !has(self.replicas) || self.replicas >= 1"
                  payments:
                    default:
                      parameters: {}
                      resources:
                        limits: {}
                        requests: {}
                      storage: {}
                    description: Payments.
                    properties:
                      parameters:
                        additionalProperties:
                          type: string
                        default: {}
                        description: |-
                          Settings of postgresql.conf, such as `work_mem: 16MB`. Those the operator needs itself are refused, and so are
                          names and values Postgres does not take, buffers that do not fit into its memory, and texts such as `timezone`
                          that only a start could check. One that is taken out goes
                          back to its default. Most take effect at once; `shared_buffers` restarts the instances one after the other, and
                          the condition `Degraded` names any other that needs a restart.
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            names a parameter that the operator sets itself; these are
                            archive_cleanup_command, archive_command, archive_library, archive_mode, cluster_name, config_file,
                            data_checksums, data_directory, default_transaction_read_only, fsync,
                            full_page_writes, hba_file, hot_standby, ident_file, listen_addresses,
                            local_preload_libraries, max_connections, max_replication_slots, max_wal_senders, port,
                            primary_conninfo, primary_slot_name, recovery_target, reserved_connections, restore_command,
                            session_preload_libraries, shared_preload_libraries, ssl,
                            superuser_reserved_connections, synchronous_commit, synchronous_standby_names, unix_socket_directories,
                            unix_socket_group, wal_level, wal_log_hints
                          rule: >-
                            self.all(name, !(name in ['archive_cleanup_command', 'archive_command',
                            'archive_library', 'archive_mode', 'cluster_name', 'config_file', 'data_checksums',
                            'data_directory', 'default_transaction_read_only', 'fsync', 'full_page_writes',
                            'hba_file', 'hot_standby', 'ident_file', 'listen_addresses',
                            'local_preload_libraries', 'max_connections', 'max_replication_slots', 'max_wal_senders', 'port',
                            'primary_conninfo', 'primary_slot_name', 'recovery_target', 'reserved_connections',
                            'restore_command', 'session_preload_libraries', 'shared_preload_libraries', 'ssl',
                            'superuser_reserved_connections', 'synchronous_commit', 'synchronous_standby_names',
                            'unix_socket_directories', 'unix_socket_group', 'wal_level', 'wal_log_hints']))
                        - message: >-
                            names of parameters are lower-case letters, digits, '_' and '.', starting with
                            a letter or '_'
                          rule: self.all(name, name.matches('^[a-z_][a-z0-9_.]*$'))
                      pods:
                        description: |-
                          Of this database and its poolers, beside what `spec.postgres.pods` says of all three: nodes of their own for
                          `payments`, for example. A change restarts every instance.
                        properties:
                          affinity:
                            description: >-
                              Rules for nodes that `nodeSelector` cannot express. How pods are spread over
                              the nodes is up to the operator.
                            properties:
                              nodeAffinity:
                                description: Node affinity is a group of node affinity scheduling rules.
                                properties:
                                  preferredDuringSchedulingIgnoredDuringExecution:
                                    items:
                                      properties:
                                        preference:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                            matchFields:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                          type: object
                                        weight:
                                          format: int32
                                          type: integer
                                      required:
                                      - preference
                                      - weight
                                      type: object
                                    type: array
                                  requiredDuringSchedulingIgnoredDuringExecution:
                                    properties:
                                      nodeSelectorTerms:
                                        items:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                            matchFields:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                          type: object
                                        type: array
                                    required:
                                    - nodeSelectorTerms
                                    type: object
                                type: object
                            type: object
                          annotations:
                            additionalProperties:
                              type: string
                            description: At most 32.
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: annotations starting with shop-operator.io/ are set by the operator
                              rule: self.all(key, !key.startsWith('shop-operator.io/'))
                          labels:
                            additionalProperties:
                              type: string
                            description: At most 32. Those by which the operator finds its pods are refused.
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: >-
                                names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                                shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                              rule: >-
                                self.all(key, !key.startsWith('app.kubernetes.io/') &&
                                !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                                'role']))
                          nodeSelector:
                            additionalProperties:
                              type: string
                            description: |-
                              Labels a node must have, such as `disktype: ssd`. A pod whose volume lies on one node, such as a local disk,
                              cannot leave it: see to it that this node matches.
                            maxProperties: 32
                            type: object
                          priorityClassName:
                            description: An existing PriorityClass.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                          tolerations:
                            description: Taints of nodes that the pods tolerate.
                            items:
                              properties:
                                effect:
                                  type: string
                                key:
                                  type: string
                                operator:
                                  type: string
                                tolerationSeconds:
                                  format: int64
                                  type: integer
                                value:
                                  type: string
                              type: object
                            maxItems: 32
                            type: array
                        type: object
                      replicas:
                        description: |-
                          Standbys beside the primary, 0 to 8; sized by the audience. A change starts or stops standbys, restarts nothing; a
                          primary that would be stopped is switched over first.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 0 and 8
                          rule: self >= 0 && self <= 8
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: Of each instance. `shared_buffers` is a quarter of the memory.
                        properties:
                          limits:
                            default: {}
                            description: "What a container may use at most. Memory beyond it ends the container; default: memory as requested for datastores."
                            properties:
                              cpu:
                                description: "Cores: `2` or `500m`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                description: "Bytes: `1Gi`, `512Mi`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            description: What the scheduler reserves.
                            properties:
                              cpu:
                                description: "Cores: `2` or `500m`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                description: "Bytes: `1Gi`, `512Mi`."
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                      revision:
                        description: >-
                          At first 0. Another number moves the database, which evens its shards out and
                          leaves bloat behind.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                      storage:
                        default: {}
                        description: The volume of each instance.
                        properties:
                          className:
                            description: "A StorageClass; default: the one it has, at first the cluster's default. A change moves the database."
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            description: |-
                              Bytes, such as `20Gi`; sized by the audience at creation. More restarts nothing, if the StorageClass allows expansion.
                              Less moves the database.
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      synchronous:
                        description: |-
                          A commit waits until a standby has it, so that a failover loses nothing; default: true when there is a standby.
                          A change restarts nothing.
                        type: boolean
                      version:
                        description: "Of PostgreSQL, 17 or 18; default: the one it has, at first 17. A change moves the database."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be one of 17, 18
                          rule: self in [17, 18]
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .synchronous
                      message: "true needs replicas of at least 1: a commit waits for a standby"
                      rule: "!has(self.synchronous) || !self.synchronous || !has(self.replicas) || self.replicas >= 1"
                  pods:
                    description: |-
                      Of the databases and their poolers, beside what `spec.pods` says of all. A change restarts every instance, as a
                      new image does.
                    properties:
                      affinity:
                        description: >-
                          Rules for nodes that `nodeSelector` cannot express. How pods are spread over
                          the nodes is up to the operator.
                        properties:
                          nodeAffinity:
                            description: Node affinity is a group of node affinity scheduling rules.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    type: array
                                required:
                                - nodeSelectorTerms
                                type: object
                            type: object
                        type: object
                      annotations:
                        additionalProperties:
                          type: string
                        description: At most 32.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are set by the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        description: At most 32. Those by which the operator finds its pods are refused.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                            shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: |-
                          Labels a node must have, such as `disktype: ssd`. A pod whose volume lies on one node, such as a local disk,
                          cannot leave it: see to it that this node matches.
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        description: An existing PriorityClass.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
                        description: Taints of nodes that the pods tolerate.
                        items:
                          properties:
                            effect:
                              type: string
                            key:
                              type: string
                            operator:
                              type: string
                            tolerationSeconds:
                              format: int64
                              type: integer
                            value:
                              type: string
                          type: object
                        maxItems: 32
                        type: array
                    type: object
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    description: "The same for annotations, such as `networking.gke.io/load-balancer-type: Internal` for the gateway."
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are set by the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    description: >-
                      Labels of its Kubernetes Services, at most 32. A section's are added to the
                      shop's, and win. A change restarts nothing.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                        shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                type: object
              rabbitmq:
                default:
                  resources:
                    limits: {}
                    requests: {}
                  storage: {}
                description: The broker that carries events from the services to their workers.
                properties:
                  image:
                    description: |-
                      Image with RabbitMQ 4 (`/usr/sbin/rabbitmq-server`), flock of util-linux and the Erlang modules
                      `shop_membership`, `shop_replicas` and `shop_resize`: best built on the operator's own; default: the one the
                      operator was installed with. A change restarts every node, one at a time.
                    maxLength: 512
                    minLength: 1
                    type: string
                  nodes:
                    description: |-
                      Nodes: 1, 3, 5 or 7; sized by the audience at creation. Odd, because queues need a majority. A change adds or
                      removes nodes while the shop runs, and restarts nothing.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be one of 1, 3, 5, 7
                      rule: self in [1, 3, 5, 7]
                  pods:
                    description: >-
                      Beside what `spec.pods` says of all. A change restarts every node, one at a
                      time.
                    properties:
                      affinity:
                        description: >-
                          Rules for nodes that `nodeSelector` cannot express. How pods are spread over
                          the nodes is up to the operator.
                        properties:
                          nodeAffinity:
                            description: Node affinity is a group of node affinity scheduling rules.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    type: array
                                required:
                                - nodeSelectorTerms
                                type: object
                            type: object
                        type: object
                      annotations:
                        additionalProperties:
                          type: string
                        description: At most 32.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are set by the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        description: At most 32. Those by which the operator finds its pods are refused.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                            shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: |-
                          Labels a node must have, such as `disktype: ssd`. A pod whose volume lies on one node, such as a local disk,
                          cannot leave it: see to it that this node matches.
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        description: An existing PriorityClass.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
                        description: Taints of nodes that the pods tolerate.
                        items:
                          properties:
                            effect:
                              type: string
                            key:
                              type: string
                            operator:
                              type: string
                            tolerationSeconds:
                              format: int64
                              type: integer
                            value:
                              type: string
                          type: object
                        maxItems: 32
                        type: array
                    type: object
                  resources:
                    default:
                      limits: {}
                      requests: {}
                    description: Of each node.
                    properties:
                      limits:
                        default: {}
                        description: "What a container may use at most. Memory beyond it ends the container; default: memory as requested for datastores."
                        properties:
                          cpu:
                            description: "Cores: `2` or `500m`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            description: "Bytes: `1Gi`, `512Mi`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      requests:
                        default: {}
                        description: What the scheduler reserves.
                        properties:
                          cpu:
                            description: "Cores: `2` or `500m`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            description: "Bytes: `1Gi`, `512Mi`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                    type: object
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    description: "The same for annotations, such as `networking.gke.io/load-balancer-type: Internal` for the gateway."
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are set by the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    description: >-
                      Labels of its Kubernetes Services, at most 32. A section's are added to the
                      shop's, and win. A change restarts nothing.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                        shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  storage:
                    default: {}
                    description: The volume of each node.
                    properties:
                      className:
                        description: "A StorageClass; default: the cluster's default class. Cannot be changed after creation."
                        maxLength: 253
                        minLength: 1
                        type: string
                      size:
                        description: |-
                          Bytes, such as `20Gi`; sized by the audience at creation, and a larger audience later does not change it. Can be
                          raised at any time if the StorageClass allows expansion, which restarts nothing. Cannot be lowered.
                        maxLength: 24
                        minimum: 0.0
                        pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .size
                      message: "cannot be lowered: a volume does not shrink; leave it out to go on with the size there is"
                      rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                    - fieldPath: .className
                      message: "cannot be changed after creation: create a new shop with the other class"
                      rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                type: object
              redis:
                default:
                  resources:
                    limits: {}
                    requests: {}
                  storage: {}
                description: The cache of the catalogue.
                properties:
                  image:
                    description: |-
                      Image with Valkey (`/usr/bin/valkey-server` and `valkey-cli`); default: the one the operator was installed with.
                      A change restarts every server, one at a time, replicas first.
                    maxLength: 512
                    minLength: 1
                    type: string
                  maxMemory:
                    description: |-
                      Memory for data of each server, in bytes such as `256Mi`; default: two thirds of the memory limit. When it is
                      full, the keys that were not used for longest go first. A change restarts every server, one at a time.
                    maxLength: 24
                    minimum: 0.0
                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                    x-kubernetes-int-or-string: true
                  pods:
                    description: >-
                      Beside what `spec.pods` says of all. A change restarts every server, one at a
                      time, replicas first.
                    properties:
                      affinity:
                        description: >-
                          Rules for nodes that `nodeSelector` cannot express. How pods are spread over
                          the nodes is up to the operator.
                        properties:
                          nodeAffinity:
                            description: Node affinity is a group of node affinity scheduling rules.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    type: array
                                required:
                                - nodeSelectorTerms
                                type: object
                            type: object
                        type: object
                      annotations:
                        additionalProperties:
                          type: string
                        description: At most 32.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are set by the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        description: At most 32. Those by which the operator finds its pods are refused.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                            shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: |-
                          Labels a node must have, such as `disktype: ssd`. A pod whose volume lies on one node, such as a local disk,
                          cannot leave it: see to it that this node matches.
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        description: An existing PriorityClass.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
                        description: Taints of nodes that the pods tolerate.
                        items:
                          properties:
                            effect:
                              type: string
                            key:
                              type: string
                            operator:
                              type: string
                            tolerationSeconds:
                              format: int64
                              type: integer
                            value:
                              type: string
                          type: object
                        maxItems: 32
                        type: array
                    type: object
                  replicas:
                    description: >-
                      Replicas of each primary, 0 to 4; sized by the audience. A change starts or
                      stops replicas, restarts nothing.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 0 and 4
                      rule: self >= 0 && self <= 4
                  resources:
                    default:
                      limits: {}
                      requests: {}
                    description: Of each server.
                    properties:
                      limits:
                        default: {}
                        description: "What a container may use at most. Memory beyond it ends the container; default: memory as requested for datastores."
                        properties:
                          cpu:
                            description: "Cores: `2` or `500m`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            description: "Bytes: `1Gi`, `512Mi`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      requests:
                        default: {}
                        description: What the scheduler reserves.
                        properties:
                          cpu:
                            description: "Cores: `2` or `500m`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            description: "Bytes: `1Gi`, `512Mi`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                    type: object
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    description: "The same for annotations, such as `networking.gke.io/load-balancer-type: Internal` for the gateway."
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are set by the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    description: >-
                      Labels of its Kubernetes Services, at most 32. A section's are added to the
                      shop's, and win. A change restarts nothing.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                        shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  shards:
                    description: |-
                      Primaries: 1 for a single server, 3 to 100 for a cluster; sized by the audience at creation. A change moves
                      slots while the shop runs. A single server cannot become a cluster, nor a cluster a single server.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be 1 (a single server) or between 3 and 100 (a cluster)
                      rule: self == 1 || (self >= 3 && self <= 100)
                  storage:
                    default: {}
                    description: The volume of each server.
                    properties:
                      className:
                        description: "A StorageClass; default: the cluster's default class. Cannot be changed after creation."
                        maxLength: 253
                        minLength: 1
                        type: string
                      size:
                        description: |-
                          Bytes, such as `20Gi`; sized by the audience at creation, and a larger audience later does not change it. Can be
                          raised at any time if the StorageClass allows expansion, which restarts nothing. Cannot be lowered.
                        maxLength: 24
                        minimum: 0.0
                        pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .size
                      message: "cannot be lowered: a volume does not shrink; leave it out to go on with the size there is"
                      rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                    - fieldPath: .className
                      message: "cannot be changed after creation: create a new shop with the other class"
                      rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                type: object
                x-kubernetes-validations:
                - fieldPath: .replicas
                  message: "must be 0 when shards is 1: a single server has no replica"
                  rule: "!has(self.shards) || self.shards != 1 || !has(self.replicas) || self.replicas == 0"
                - fieldPath: .shards
                  message: cannot change between 1 (a single server) and a cluster; leave it out to go on
                  rule: "!has(oldSelf.shards) || !has(self.shards) || (self.shards == 1) == (oldSelf.shards == 1)"
              repairsPerHour:
                description: |-
                  Orders that reconciliation may repair in an hour, 0 to 60000; default 100. Further ones wait, and an alert fires. With 0 it only
                  reports. A change replaces its pods.
                maximum: 65535.0
                minimum: 0.0
                type: integer
                x-kubernetes-validations:
                - message: must be between 0 and 60000
                  rule: self >= 0 && self <= 60000
              restoreFrom:
                description: |-
                  A restore point with which a new shop begins; default: it begins empty. It needs as many shards of `orders` as the
                  point has. It may be removed once the shop is ready, which restarts the databases one at a time.
                properties:
                  bucket:
                    description: In `store` it has to exist.
                    maxLength: 63
                    minLength: 3
                    pattern: ^[a-z0-9][a-z0-9.-]*[a-z0-9]$
                    type: string
                  keySecretRef:
                    description: |-
                      A Secret of the shop's namespace with a long random `encryption-key`. Nothing can be restored without that, and
                      another key needs another `path`.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                    required:
                    - name
                    type: object
                  path:
                    description: >-
                      A folder in the bucket, for one shop alone; default `/<namespace>/<name>` of
                      this shop.
                    maxLength: 200
                    pattern: ^(/[A-Za-z0-9][A-Za-z0-9._-]*)+$
                    type: string
                  point:
                    description: "Such as `20270101T120000Z`: from that shop's `status.backup`, or a name in the folder `points` of its path."
                    maxLength: 16
                    pattern: ^[0-9]{8}T[0-9]{6}Z$
                    type: string
                  rehearsal:
                    default: false
                    description: |-
                      For a copy that customers must not hear from: it forgets their webhooks, may have no `email`, `payment` or `webhooks`,
                      and the operator has no
                      metrics of its status, and so no alerts. Default false.
                    type: boolean
                  store:
                    description: "A store with the S3 API over HTTPS; default: that of `spec.storage`, which has to name the bucket."
                    properties:
                      endpoint:
                        description: Its address without a bucket, such as `https://s3.eu-central-1.amazonaws.com`.
                        maxLength: 253
                        minLength: 8
                        pattern: ^https?://[A-Za-z0-9.:\[\]-]+$
                        type: string
                      region:
                        description: "Default: us-east-1, which most stores other than Amazon's accept."
                        maxLength: 63
                        minLength: 1
                        pattern: ^[a-z0-9-]+$
                        type: string
                      secretRef:
                        description: |-
                          A Secret of the shop's namespace with the keys `access-key` and `secret-key`, good for all buckets. Its key
                          `ca.crt`, if there, names the authorities (PEM) the endpoint's certificate may be from, besides the public ones; for
                          backups, instead of them.
                        properties:
                          name:
                            description: Name of the Secret.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - endpoint
                    - secretRef
                    type: object
                required:
                - bucket
                - keySecretRef
                - point
                type: object
              serviceAnnotations:
                additionalProperties:
                  type: string
                description: "The same for annotations, such as `networking.gke.io/load-balancer-type: Internal` for the gateway."
                maxProperties: 32
                type: object
                x-kubernetes-validations:
                - message: annotations starting with shop-operator.io/ are set by the operator
                  rule: self.all(key, !key.startsWith('shop-operator.io/'))
              serviceLabels:
                additionalProperties:
                  type: string
                description: >-
                  Labels of its Kubernetes Services, at most 32. A section's are added to the
                  shop's, and win. A change restarts nothing.
                maxProperties: 32
                type: object
                x-kubernetes-validations:
                - message: >-
                    names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                    shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                  rule: >-
                    self.all(key, !key.startsWith('app.kubernetes.io/') &&
                    !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                    'role']))
              services:
                additionalProperties:
                  description: A service; any change replaces its pods gradually, new ones first.
                  properties:
                    autoscaling:
                      description: >-
                        Let a HorizontalPodAutoscaler choose the number of pods. Not together with
                        `replicas`.
                      properties:
                        behavior:
                          description: As in a HorizontalPodAutoscaler.
                          properties:
                            scaleDown:
                              description: "Default: to the most that were needed in the last 900 s."
                              properties:
                                policies:
                                  description: Limits of the speed; at most 8.
                                  items:
                                    properties:
                                      periodSeconds:
                                        description: 1 to 1800.
                                        maximum: 65535.0
                                        minimum: 0.0
                                        type: integer
                                        x-kubernetes-validations:
                                        - message: must be between 1 and 1800
                                          rule: self >= 1 && self <= 1800
                                      type:
                                        description: The unit of `value`.
                                        enum:
                                        - Pods
                                        - Percent
                                        type: string
                                      value:
                                        description: The largest change in a period, 1 to 10000.
                                        maximum: 65535.0
                                        minimum: 0.0
                                        type: integer
                                        x-kubernetes-validations:
                                        - message: must be between 1 and 10000
                                          rule: self >= 1 && self <= 10000
                                    required:
                                    - periodSeconds
                                    - type
                                    - value
                                    type: object
                                  maxItems: 8
                                  type: array
                                selectPolicy:
                                  default: Max
                                  description: "Which of `policies` counts: `Max` (default), `Min`, or `Disabled` for no change in this direction."
                                  enum:
                                  - Max
                                  - Min
                                  - Disabled
                                  type: string
                                stabilizationWindowSeconds:
                                  description: For how long a change has to be called for before it is made, 0 to 3600.
                                  maximum: 65535.0
                                  minimum: 0.0
                                  type: integer
                                  x-kubernetes-validations:
                                  - message: must be between 0 and 3600
                                    rule: self >= 0 && self <= 3600
                                tolerance:
                                  description: |-
                                    How far the CPU may be from its target without a change, such as `"0.05"`; default: the cluster's, usually 0.1. Needs
                                    Kubernetes 1.35.
                                  pattern: ^(0\.[0-9]{1,3}|[0-9]{1,3}m)$
                                  type: string
                              type: object
                            scaleUp:
                              description: "Default: at once, to twice the pods or four more in 15 s."
                              properties:
                                policies:
                                  description: Limits of the speed; at most 8.
                                  items:
                                    properties:
                                      periodSeconds:
                                        description: 1 to 1800.
                                        maximum: 65535.0
                                        minimum: 0.0
                                        type: integer
                                        x-kubernetes-validations:
                                        - message: must be between 1 and 1800
                                          rule: self >= 1 && self <= 1800
                                      type:
                                        description: The unit of `value`.
                                        enum:
                                        - Pods
                                        - Percent
                                        type: string
                                      value:
                                        description: The largest change in a period, 1 to 10000.
                                        maximum: 65535.0
                                        minimum: 0.0
                                        type: integer
                                        x-kubernetes-validations:
                                        - message: must be between 1 and 10000
                                          rule: self >= 1 && self <= 10000
                                    required:
                                    - periodSeconds
                                    - type
                                    - value
                                    type: object
                                  maxItems: 8
                                  type: array
                                selectPolicy:
                                  default: Max
                                  description: "Which of `policies` counts: `Max` (default), `Min`, or `Disabled` for no change in this direction."
                                  enum:
                                  - Max
                                  - Min
                                  - Disabled
                                  type: string
                                stabilizationWindowSeconds:
                                  description: For how long a change has to be called for before it is made, 0 to 3600.
                                  maximum: 65535.0
                                  minimum: 0.0
                                  type: integer
                                  x-kubernetes-validations:
                                  - message: must be between 0 and 3600
                                    rule: self >= 0 && self <= 3600
                                tolerance:
                                  description: |-
                                    How far the CPU may be from its target without a change, such as `"0.05"`; default: the cluster's, usually 0.1. Needs
                                    Kubernetes 1.35.
                                  pattern: ^(0\.[0-9]{1,3}|[0-9]{1,3}m)$
                                  type: string
                              type: object
                          type: object
                        external:
                          description: |-
                            You scale the Deployment yourself, with KEDA, an autoscaler of your own or `kubectl scale`: the operator makes no
                            autoscaler and leaves the number alone. Needs `maxReplicas`, the most that you will run. Default false.
                          type: boolean
                        maxReplicas:
                          description: "Pods at most, 1 to 1000; default: those for twice the audience's peak. The connection budget counts with this number."
                          maximum: 65535.0
                          minimum: 0.0
                          type: integer
                          x-kubernetes-validations:
                          - message: must be between 1 and 1000
                            rule: self >= 1 && self <= 1000
                        minReplicas:
                          description: "Pods at least, 1 to 1000; default: those for the audience's mean load, and enough to lose a node."
                          maximum: 65535.0
                          minimum: 0.0
                          type: integer
                          x-kubernetes-validations:
                          - message: must be between 1 and 1000
                            rule: self >= 1 && self <= 1000
                        targetCpuUtilization:
                          description: |-
                            Percent of the requested CPU, 1 to 100; default 70. With `overcommit`, of what would be requested without it; in the
                            size tiny, of 100m.
                          maximum: 65535.0
                          minimum: 0.0
                          type: integer
                          x-kubernetes-validations:
                          - message: must be between 1 and 100
                            rule: self >= 1 && self <= 100
                      type: object
                      x-kubernetes-validations:
                      - fieldPath: .maxReplicas
                        message: must not be less than minReplicas
                        rule: "!has(self.maxReplicas) || !has(self.minReplicas) || self.maxReplicas >= self.minReplicas"
                      - message: >-
                          external needs maxReplicas, for the connection budget, and takes neither
                          targetCpuUtilization nor behavior
                        rule: "!has(self.external) || !self.external || has(self.maxReplicas) && !has(self.targetCpuUtilization) && !has(self.behavior)"
                    env:
                      additionalProperties:
                        type: string
                      default: {}
                      description: >-
                        Plain environment variables, at most 64; names starting with `SHOP_` are the
                        operator's.
                      maxProperties: 64
                      type: object
                      x-kubernetes-validations:
                      - message: names starting with SHOP_ are set by the operator
                        rule: self.all(name, !name.startsWith('SHOP_'))
                    image:
                      description: Needed for a custom service; replaces the operator's default for a built-in one.
                      maxLength: 512
                      minLength: 1
                      type: string
                    pods:
                      description: Of the service and its workers, beside what `spec.pods` says of all.
                      properties:
                        affinity:
                          description: >-
                            Rules for nodes that `nodeSelector` cannot express. How pods are spread over
                            the nodes is up to the operator.
                          properties:
                            nodeAffinity:
                              description: Node affinity is a group of node affinity scheduling rules.
                              properties:
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  items:
                                    properties:
                                      preference:
                                        properties:
                                          matchExpressions:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                operator:
                                                  type: string
                                                values:
                                                  items:
                                                    type: string
                                                  type: array
                                              required:
                                              - key
                                              - operator
                                              type: object
                                            type: array
                                          matchFields:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                operator:
                                                  type: string
                                                values:
                                                  items:
                                                    type: string
                                                  type: array
                                              required:
                                              - key
                                              - operator
                                              type: object
                                            type: array
                                        type: object
                                      weight:
                                        format: int32
                                        type: integer
                                    required:
                                    - preference
                                    - weight
                                    type: object
                                  type: array
                                requiredDuringSchedulingIgnoredDuringExecution:
                                  properties:
                                    nodeSelectorTerms:
                                      items:
                                        properties:
                                          matchExpressions:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                operator:
                                                  type: string
                                                values:
                                                  items:
                                                    type: string
                                                  type: array
                                              required:
                                              - key
                                              - operator
                                              type: object
                                            type: array
                                          matchFields:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                operator:
                                                  type: string
                                                values:
                                                  items:
                                                    type: string
                                                  type: array
                                              required:
                                              - key
                                              - operator
                                              type: object
                                            type: array
                                        type: object
                                      type: array
                                  required:
                                  - nodeSelectorTerms
                                  type: object
                              type: object
                          type: object
                        annotations:
                          additionalProperties:
                            type: string
                          description: At most 32.
                          maxProperties: 32
                          type: object
                          x-kubernetes-validations:
                          - message: annotations starting with shop-operator.io/ are set by the operator
                            rule: self.all(key, !key.startsWith('shop-operator.io/'))
                        labels:
                          additionalProperties:
                            type: string
                          description: At most 32. Those by which the operator finds its pods are refused.
                          maxProperties: 32
                          type: object
                          x-kubernetes-validations:
                          - message: >-
                              names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                              shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                            rule: >-
                              self.all(key, !key.startsWith('app.kubernetes.io/') &&
                              !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                              'role']))
                        nodeSelector:
                          additionalProperties:
                            type: string
                          description: |-
                            Labels a node must have, such as `disktype: ssd`. A pod whose volume lies on one node, such as a local disk,
                            cannot leave it: see to it that this node matches.
                          maxProperties: 32
                          type: object
                        priorityClassName:
                          description: An existing PriorityClass.
                          maxLength: 253
                          minLength: 1
                          pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                          type: string
                        tolerations:
                          description: Taints of nodes that the pods tolerate.
                          items:
                            properties:
                              effect:
                                type: string
                              key:
                                type: string
                              operator:
                                type: string
                              tolerationSeconds:
                                format: int64
                                type: integer
                              value:
                                type: string
                            type: object
                          maxItems: 32
                          type: array
                      type: object
                    port:
                      description: >-
                        The container's HTTP port, 1024 to 65535; needed for a custom service, refused
                        for a built-in one.
                      maximum: 65535.0
                      minimum: 0.0
                      type: integer
                      x-kubernetes-validations:
                      - message: must be between 1024 and 65535
                        rule: self >= 1024 && self <= 65535
                    replicas:
                      description: |-
                        A fixed number of pods, 1 to 1000; default: sized by the audience, and for a built-in service as `spec.policies.autoscaling`
                        says. A change starts or stops pods.
                      maximum: 65535.0
                      minimum: 0.0
                      type: integer
                      x-kubernetes-validations:
                      - message: must be between 1 and 1000
                        rule: self >= 1 && self <= 1000
                    resources:
                      default:
                        limits: {}
                        requests: {}
                      description: Of each pod, also of the worker.
                      properties:
                        limits:
                          default: {}
                          description: "What a container may use at most. Memory beyond it ends the container; default: memory as requested for datastores."
                          properties:
                            cpu:
                              description: "Cores: `2` or `500m`."
                              maxLength: 24
                              minimum: 0.0
                              pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                              x-kubernetes-int-or-string: true
                            memory:
                              description: "Bytes: `1Gi`, `512Mi`."
                              maxLength: 24
                              minimum: 0.0
                              pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                              x-kubernetes-int-or-string: true
                          type: object
                        requests:
                          default: {}
                          description: What the scheduler reserves.
                          properties:
                            cpu:
                              description: "Cores: `2` or `500m`."
                              maxLength: 24
                              minimum: 0.0
                              pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                              x-kubernetes-int-or-string: true
                            memory:
                              description: "Bytes: `1Gi`, `512Mi`."
                              maxLength: 24
                              minimum: 0.0
                              pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                              x-kubernetes-int-or-string: true
                          type: object
                      type: object
                    route:
                      description: "Path prefix the gateway sends to a custom service, such as `/reviews`; default: none, reached only from inside."
                      maxLength: 128
                      minLength: 2
                      pattern: ^/[A-Za-z0-9/_.-]*[A-Za-z0-9_-]$
                      type: string
                      x-kubernetes-validations:
                      - message: "must not lie below /internal: the gateway lets no such path in"
                        rule: self != '/internal' && !self.startsWith('/internal/')
                    serviceAnnotations:
                      additionalProperties:
                        type: string
                      description: "The same for annotations, such as `networking.gke.io/load-balancer-type: Internal` for the gateway."
                      maxProperties: 32
                      type: object
                      x-kubernetes-validations:
                      - message: annotations starting with shop-operator.io/ are set by the operator
                        rule: self.all(key, !key.startsWith('shop-operator.io/'))
                    serviceLabels:
                      additionalProperties:
                        type: string
                      description: >-
                        Labels of its Kubernetes Services, at most 32. A section's are added to the
                        shop's, and win. A change restarts nothing.
                      maxProperties: 32
                      type: object
                      x-kubernetes-validations:
                      - message: >-
                          names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                          shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                        rule: >-
                          self.all(key, !key.startsWith('app.kubernetes.io/') &&
                          !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                          'role']))
                    tls:
                      description: "The custom service serves HTTPS at its port, with the files in `$SHOP_TLS`; default: HTTP. Built-in ones follow `spec.tls`."
                      type: boolean
                    worker:
                      description: The number of pods that handle the events of a built-in service.
                      properties:
                        autoscaling:
                          description: By CPU and by `targetBacklog`. Not together with `replicas`.
                          properties:
                            behavior:
                              description: As in a HorizontalPodAutoscaler.
                              properties:
                                scaleDown:
                                  description: "Default: to the most that were needed in the last 900 s."
                                  properties:
                                    policies:
                                      description: Limits of the speed; at most 8.
                                      items:
                                        properties:
                                          periodSeconds:
                                            description: 1 to 1800.
                                            maximum: 65535.0
                                            minimum: 0.0
                                            type: integer
                                            x-kubernetes-validations:
                                            - message: must be between 1 and 1800
                                              rule: self >= 1 && self <= 1800
                                          type:
                                            description: The unit of `value`.
                                            enum:
                                            - Pods
                                            - Percent
                                            type: string
                                          value:
                                            description: The largest change in a period, 1 to 10000.
                                            maximum: 65535.0
                                            minimum: 0.0
                                            type: integer
                                            x-kubernetes-validations:
                                            - message: must be between 1 and 10000
                                              rule: self >= 1 && self <= 10000
                                        required:
                                        - periodSeconds
                                        - type
                                        - value
                                        type: object
                                      maxItems: 8
                                      type: array
                                    selectPolicy:
                                      default: Max
                                      description: "Which of `policies` counts: `Max` (default), `Min`, or `Disabled` for no change in this direction."
                                      enum:
                                      - Max
                                      - Min
                                      - Disabled
                                      type: string
                                    stabilizationWindowSeconds:
                                      description: For how long a change has to be called for before it is made, 0 to 3600.
                                      maximum: 65535.0
                                      minimum: 0.0
                                      type: integer
                                      x-kubernetes-validations:
                                      - message: must be between 0 and 3600
                                        rule: self >= 0 && self <= 3600
                                    tolerance:
                                      description: |-
                                        How far the CPU may be from its target without a change, such as `"0.05"`; default: the cluster's, usually 0.1. Needs
                                        Kubernetes 1.35.
                                      pattern: ^(0\.[0-9]{1,3}|[0-9]{1,3}m)$
                                      type: string
                                  type: object
                                scaleUp:
                                  description: "Default: at once, to twice the pods or four more in 15 s."
                                  properties:
                                    policies:
                                      description: Limits of the speed; at most 8.
                                      items:
                                        properties:
                                          periodSeconds:
                                            description: 1 to 1800.
                                            maximum: 65535.0
                                            minimum: 0.0
                                            type: integer
                                            x-kubernetes-validations:
                                            - message: must be between 1 and 1800
                                              rule: self >= 1 && self <= 1800
                                          type:
                                            description: The unit of `value`.
                                            enum:
                                            - Pods
                                            - Percent
                                            type: string
                                          value:
                                            description: The largest change in a period, 1 to 10000.
                                            maximum: 65535.0
                                            minimum: 0.0
                                            type: integer
                                            x-kubernetes-validations:
                                            - message: must be between 1 and 10000
                                              rule: self >= 1 && self <= 10000
                                        required:
                                        - periodSeconds
                                        - type
                                        - value
                                        type: object
                                      maxItems: 8
                                      type: array
                                    selectPolicy:
                                      default: Max
                                      description: "Which of `policies` counts: `Max` (default), `Min`, or `Disabled` for no change in this direction."
                                      enum:
                                      - Max
                                      - Min
                                      - Disabled
                                      type: string
                                    stabilizationWindowSeconds:
                                      description: For how long a change has to be called for before it is made, 0 to 3600.
                                      maximum: 65535.0
                                      minimum: 0.0
                                      type: integer
                                      x-kubernetes-validations:
                                      - message: must be between 0 and 3600
                                        rule: self >= 0 && self <= 3600
                                    tolerance:
                                      description: |-
                                        How far the CPU may be from its target without a change, such as `"0.05"`; default: the cluster's, usually 0.1. Needs
                                        Kubernetes 1.35.
                                      pattern: ^(0\.[0-9]{1,3}|[0-9]{1,3}m)$
                                      type: string
                                  type: object
                              type: object
                            external:
                              description: |-
                                You scale the Deployment yourself, with KEDA, an autoscaler of your own or `kubectl scale`: the operator makes no
                                autoscaler and leaves the number alone. Needs `maxReplicas`, the most that you will run. Default false.
                              type: boolean
                            maxReplicas:
                              description: "Pods at most, 1 to 1000; default: those for twice the audience's peak. The connection budget counts with this number."
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 1 and 1000
                                rule: self >= 1 && self <= 1000
                            minReplicas:
                              description: "Pods at least, 1 to 1000; default: those for the audience's mean load, and enough to lose a node."
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 1 and 1000
                                rule: self >= 1 && self <= 1000
                            targetCpuUtilization:
                              description: |-
                                Percent of the requested CPU, 1 to 100; default 70. With `overcommit`, of what would be requested without it; in the
                                size tiny, of 100m.
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 1 and 100
                                rule: self >= 1 && self <= 100
                          type: object
                          x-kubernetes-validations:
                          - fieldPath: .maxReplicas
                            message: must not be less than minReplicas
                            rule: "!has(self.maxReplicas) || !has(self.minReplicas) || self.maxReplicas >= self.minReplicas"
                          - message: >-
                              external needs maxReplicas, for the connection budget, and takes neither
                              targetCpuUtilization nor behavior
                            rule: "!has(self.external) || !self.external || has(self.maxReplicas) && !has(self.targetCpuUtilization) && !has(self.behavior)"
                        replicas:
                          description: "A fixed number of pods, 1 to 1000; default: as `spec.policies.autoscaling` says."
                          maximum: 65535.0
                          minimum: 0.0
                          type: integer
                          x-kubernetes-validations:
                          - message: must be between 1 and 1000
                            rule: self >= 1 && self <= 1000
                        targetBacklog:
                          description: >-
                            Waiting messages for which an autoscaled worker has one pod, 10 to 50000;
                            default 25.
                          maximum: 65535.0
                          minimum: 0.0
                          type: integer
                          x-kubernetes-validations:
                          - message: must be between 10 and 50000
                            rule: self >= 10 && self <= 50000
                      type: object
                      x-kubernetes-validations:
                      - message: give either replicas or autoscaling, not both
                        rule: "!(has(self.replicas) && has(self.autoscaling))"
                  type: object
                  x-kubernetes-validations:
                  - message: give either replicas or autoscaling, not both
                    rule: "!(has(self.replicas) && has(self.autoscaling))"
                default: {}
                description: |-
                  The built-in services by name (`user`, `product`, `order`, `inventory`, `payment`, `recommendation`, `reconciliation`), and
                  custom services (with `image` and `port`). A built-in service runs whether or not it is named here. At most 32.
                maxProperties: 32
                type: object
                x-kubernetes-validations:
                - message: >-
                    a custom service needs image and port (built in are user, product, order,
                    inventory, payment, recommendation, reconciliation)
                  rule: >-
                    self.all(name, name in ['user', 'product', 'order', 'inventory', 'payment',
                    'recommendation', 'reconciliation'] || (has(self[name].image) &&
                    has(self[name].port)))
                - message: "a built-in service (user, product, order, inventory, payment, recommendation, reconciliation) has a fixed port and route: leave both out"
                  rule: >-
                    self.all(name, !(name in ['user', 'product', 'order', 'inventory', 'payment',
                    'recommendation', 'reconciliation']) || (!has(self[name].port) &&
                    !has(self[name].route)))
              staffLogin:
                description: "An OpenID Connect provider at which staff log in; default: none. A change replaces the pods of `user` gradually."
                properties:
                  clientId:
                    description: Of a confidential client.
                    maxLength: 256
                    minLength: 1
                    type: string
                  groupsClaim:
                    description: "The claim of the ID token that lists groups; default: `groups`."
                    maxLength: 256
                    type: string
                  issuer:
                    description: Exactly as its tokens name it, such as `https://login.example.com/realms/staff`.
                    maxLength: 512
                    pattern: ^https://[A-Za-z0-9.:-]+(/[A-Za-z0-9._~/-]*)?$
                    type: string
                  redirectUrl:
                    description: The page of your back office that people come back to.
                    maxLength: 512
                    pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                    type: string
                  roles:
                    description: The first whose group somebody is in counts. Who is in none is refused.
                    items:
                      properties:
                        group:
                          description: As the claim has it.
                          maxLength: 256
                          minLength: 1
                          type: string
                        role:
                          description: "`merchant`, `support` or `admin`."
                          enum:
                          - merchant
                          - support
                          - admin
                          type: string
                      required:
                      - group
                      - role
                      type: object
                    maxItems: 32
                    minItems: 1
                    type: array
                  scopes:
                    description: "Separated by spaces; default: `openid email profile`."
                    maxLength: 256
                    type: string
                  secretRef:
                    description: >-
                      A Secret of the shop's namespace with the key `oidc-client-secret`, and with
                      `ca.crt` if the issuer's authority is not public.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                    required:
                    - name
                    type: object
                required:
                - clientId
                - issuer
                - redirectUrl
                - roles
                - secretRef
                type: object
              storage:
                description: "Buckets for files; default: none, and no object store."
                properties:
                  buckets:
                    description: |-
                      Names of 1 to 32 buckets, one for each use, such as `images`: 3 to 63 lower-case letters, digits and `-`. Each has
                      an access key of its own: the bucket's name, with the secret key `<bucket>.secret-key` of the Secret
                      `<shop>-storage`. A bucket that is taken out of the list is kept with its objects. A change restarts nothing.
                    items:
                      maxLength: 63
                      minLength: 3
                      pattern: ^[a-z0-9][a-z0-9-]*[a-z0-9]$
                      type: string
                    maxItems: 32
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  external:
                    description: |-
                      A store that exists; default: none, the shop runs a server of its own. With it nothing runs: the buckets are
                      looked for, and created where they are missing.
                    properties:
                      endpoint:
                        description: Its address without a bucket, such as `https://s3.eu-central-1.amazonaws.com`.
                        maxLength: 253
                        minLength: 8
                        pattern: ^https?://[A-Za-z0-9.:\[\]-]+$
                        type: string
                      region:
                        description: "Default: us-east-1, which most stores other than Amazon's accept."
                        maxLength: 63
                        minLength: 1
                        pattern: ^[a-z0-9-]+$
                        type: string
                      secretRef:
                        description: |-
                          A Secret of the shop's namespace with the keys `access-key` and `secret-key`, good for all buckets. Its key
                          `ca.crt`, if there, names the authorities (PEM) the endpoint's certificate may be from, besides the public ones; for
                          backups, instead of them.
                        properties:
                          name:
                            description: Name of the Secret.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - endpoint
                    - secretRef
                    type: object
                  image:
                    description: "Image with `/usr/bin/versitygw`; default: the one the operator was installed with. A change restarts the server."
                    maxLength: 512
                    minLength: 1
                    type: string
                  pictureBucket:
                    description: |-
                      Which of them holds the pictures of products; default: none, and none can be uploaded. No other shop may use it. A change
                      replaces the pods of `product` gradually, and moves no picture.
                    maxLength: 63
                    minLength: 3
                    type: string
                  pods:
                    description: Of the server, beside what `spec.pods` says of all. A change restarts it.
                    properties:
                      affinity:
                        description: >-
                          Rules for nodes that `nodeSelector` cannot express. How pods are spread over
                          the nodes is up to the operator.
                        properties:
                          nodeAffinity:
                            description: Node affinity is a group of node affinity scheduling rules.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                      type: object
                                    type: array
                                required:
                                - nodeSelectorTerms
                                type: object
                            type: object
                        type: object
                      annotations:
                        additionalProperties:
                          type: string
                        description: At most 32.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are set by the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        description: At most 32. Those by which the operator finds its pods are refused.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                            shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: |-
                          Labels a node must have, such as `disktype: ssd`. A pod whose volume lies on one node, such as a local disk,
                          cannot leave it: see to it that this node matches.
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        description: An existing PriorityClass.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
                        description: Taints of nodes that the pods tolerate.
                        items:
                          properties:
                            effect:
                              type: string
                            key:
                              type: string
                            operator:
                              type: string
                            tolerationSeconds:
                              format: int64
                              type: integer
                            value:
                              type: string
                          type: object
                        maxItems: 32
                        type: array
                    type: object
                  resources:
                    default:
                      limits: {}
                      requests: {}
                    description: Of the server.
                    properties:
                      limits:
                        default: {}
                        description: "What a container may use at most. Memory beyond it ends the container; default: memory as requested for datastores."
                        properties:
                          cpu:
                            description: "Cores: `2` or `500m`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            description: "Bytes: `1Gi`, `512Mi`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      requests:
                        default: {}
                        description: What the scheduler reserves.
                        properties:
                          cpu:
                            description: "Cores: `2` or `500m`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            description: "Bytes: `1Gi`, `512Mi`."
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                    type: object
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    description: "The same for annotations, such as `networking.gke.io/load-balancer-type: Internal` for the gateway."
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are set by the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    description: >-
                      Labels of its Kubernetes Services, at most 32. A section's are added to the
                      shop's, and win. A change restarts nothing.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        names a label that the operator or Kubernetes sets itself (app.kubernetes.io/…,
                        shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  volume:
                    default: {}
                    description: |-
                      The volume of the server. Its file system needs extended attributes, which most have. Objects are written without
                      waiting for the disk: a node that loses its power may lose those of the last half minute.
                    properties:
                      className:
                        description: "A StorageClass; default: the cluster's default class. Cannot be changed after creation."
                        maxLength: 253
                        minLength: 1
                        type: string
                      size:
                        description: |-
                          Bytes, such as `20Gi`; sized by the audience at creation, and a larger audience later does not change it. Can be
                          raised at any time if the StorageClass allows expansion, which restarts nothing. Cannot be lowered.
                        maxLength: 24
                        minimum: 0.0
                        pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .size
                      message: "cannot be lowered: a volume does not shrink; leave it out to go on with the size there is"
                      rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                    - fieldPath: .className
                      message: "cannot be changed after creation: create a new shop with the other class"
                      rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                required:
                - buckets
                type: object
              storefront:
                description: "The web shop and its back office, served by the gateway; `{}` for the defaults. Default: none, only the API. A change restarts nothing."
                properties:
                  color:
                    description: >-
                      Of buttons and links, such as `"#1f5c4d"`. It is made darker where text would
                      be hard to read.
                    pattern: ^#[0-9A-Fa-f]{6}$
                    type: string
                  currency:
                    description: "In which it sells (ISO 4217); default: EUR. Nothing is converted: a product needs a price in it."
                    pattern: ^[A-Z]{3}$
                    type: string
                  darkColor:
                    description: "The same in dark mode; default: `color`, made lighter."
                    pattern: ^#[0-9A-Fa-f]{6}$
                    type: string
                  languages:
                    description: "Of `en` and `de`. The first is for browsers that ask for none of them. Default: both."
                    items:
                      enum:
                      - en
                      - de
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: set
                  links:
                    description: "At most 8 for the foot of each page, such as terms, privacy policy and imprint; default: none."
                    items:
                      properties:
                        title:
                          description: What it is called.
                          maxLength: 60
                          minLength: 1
                          type: string
                        url:
                          description: It begins with `https://`, `mailto:` or `/`.
                          maxLength: 512
                          pattern: ^(https://|mailto:|/)\S*$
                          type: string
                      required:
                      - title
                      - url
                      type: object
                    maxItems: 8
                    type: array
                  logo:
                    description: "A square SVG, PNG or WebP as `data:image/svg+xml;base64,…`, in up to 16,000 characters; default: a shopping bag."
                    maxLength: 16000
                    pattern: ^data:image/(svg\+xml|png|webp);base64,[A-Za-z0-9+/]+=*$
                    type: string
                  name:
                    description: "Default: that of this resource."
                    maxLength: 60
                    minLength: 1
                    type: string
                type: object
              suspend:
                default: false
                description: >-
                  Scale every workload to zero and keep all data; default false. Stops every pod;
                  false starts them again.
                type: boolean
              tls:
                default:
                  enabled: true
                description: "Encryption between the parts of the shop; default: on."
                properties:
                  enabled:
                    default: true
                    description: |-
                      Datastores, services and the gateway talk by mutual TLS, with certificates that the operator issues and renews, and
                      the gateway serves HTTPS. Default true; false suits a service mesh that encrypts. A change takes effect the next
                      time the shop is suspended.
                    type: boolean
                  issuerRef:
                    description: |-
                      An issuer of cert-manager that signs these certificates; default: an authority of the shop's own. Give each shop its own
                      issuer. It has to name its root, which ACME does not. A change takes some minutes and restarts nothing.
                    properties:
                      group:
                        default: cert-manager.io
                        description: API group of that kind; default `cert-manager.io`.
                        maxLength: 253
                        minLength: 1
                        type: string
                      kind:
                        default: Issuer
                        description: "`Issuer` (default), in the shop's namespace; `ClusterIssuer`; or the kind of an external issuer."
                        maxLength: 63
                        minLength: 1
                        type: string
                      name:
                        description: Name of the issuer.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                    required:
                    - name
                    type: object
                type: object
              webhooks:
                description: |-
                  At most 8 systems of the merchant that are told of orders, returns, refunds and disputes; default: none. A change replaces the
                  pods of `user` gradually.
                items:
                  properties:
                    events:
                      description: "Default: all."
                      items:
                        enum:
                        - order.placed
                        - order.confirmed
                        - order.shipped
                        - order.cancelled
                        - order.lines_cancelled
                        - order.return_requested
                        - order.return_refused
                        - order.returned
                        - payment.refunded
                        - payment.disputed
                        type: string
                      maxItems: 32
                      type: array
                    name:
                      description: Lower-case letters, digits and `-`. What waits to be delivered is kept under it.
                      maxLength: 40
                      minLength: 1
                      pattern: ^[a-z0-9][a-z0-9-]*$
                      type: string
                    secretRef:
                      description: >-
                        A Secret of the shop's namespace whose key `signing-secret` is `whsec_` and at
                        least 24 bytes in base64.
                      properties:
                        name:
                          description: Name of the Secret.
                          maxLength: 253
                          minLength: 1
                          pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                          type: string
                      required:
                      - name
                      type: object
                    url:
                      description: It may be in the cluster.
                      maxLength: 512
                      pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                      type: string
                  required:
                  - name
                  - secretRef
                  - url
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
            type: object
            x-kubernetes-validations:
            - fieldPath: .policies.services
              message: >-
                a policy needs a built-in service, or one of spec.services, of its name (built
                in are user, product, order, inventory, payment, recommendation, reconciliation)
              rule: "!has(self.policies) || !has(self.policies.services) || self.policies.services.all(name, name in ['user', 'product', 'order', 'inventory', 'payment', 'recommendation', 'reconciliation'] || (has(self.services) && name in self.services))"
            - fieldPath: .policies.rateLimit
              message: "needs the customers' addresses, or all who have not logged in would share one limit: set spec.gateway.externalTrafficPolicy to Local, name your proxies in spec.gateway.clientAddress, or set shadowMode"
              rule: "!has(self.policies) || !has(self.policies.rateLimit) || self.policies.rateLimit.shadowMode || has(self.gateway) && (has(self.gateway.clientAddress) || has(self.gateway.externalTrafficPolicy) && self.gateway.externalTrafficPolicy == 'Local')"
            - message: "without spec.payment everything would be free: if that is meant, set its provider to test"
              rule: has(self.payment) || !has(oldSelf.payment) || oldSelf.payment.provider == 'test'
          status:
            properties:
              autoscaling:
                description: Each part whose number of pods is not fixed.
                items:
                  properties:
                    maxReplicas:
                      default: 0
                      maximum: 65535.0
                      minimum: 0.0
                      type: integer
                    message:
                      description: Why its CPU alone does not decide now.
                      type: string
                    minReplicas:
                      default: 0
                      description: Raised while a worker has a backlog.
                      maximum: 65535.0
                      minimum: 0.0
                      type: integer
                    name:
                      default: ""
                      description: "`gateway`, `order`, `order-work`."
                      type: string
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              backup:
                description: >-
                  What can be restored; absent without `spec.backup`. It changes with each
                  restore point.
                properties:
                  lastBackup:
                    description: Every database has a backup that ended then or later; RFC 3339.
                    type: string
                  lastRehearsal:
                    description: The last drill that has shown whether these backups can be restored.
                    properties:
                      failure:
                        description: Why the point could not be restored.
                        type: string
                      lossSeconds:
                        default: 0
                        description: "The age of the point then: what the loss of the cluster would have cost (RPO)."
                        minimum: 0.0
                        type: integer
                      point:
                        default: ""
                        type: string
                      restoreSeconds:
                        description: Until the copy passed a synthetic order (RTO).
                        minimum: 0.0
                        type: integer
                      time:
                        default: ""
                        description: When it began; RFC 3339.
                        type: string
                      url:
                        default: ""
                        description: As in `status.backup`.
                        type: string
                    type: object
                  newestPoint:
                    description: For `spec.restoreFrom.point`. A point is named by its time, in UTC.
                    type: string
                  oldestPoint:
                    type: string
                  url:
                    default: ""
                    description: Endpoint, bucket and path.
                    type: string
                type: object
              capacity:
                description: What it requests of the cluster, and what that costs.
                properties:
                  connections:
                    default: []
                    description: The connection budget of each database, with every autoscaler at its maximum.
                    items:
                      type: string
                    type: array
                  cost:
                    default: ""
                    description: A month of it and by which price list, or why that is unknown.
                    type: string
                  currency:
                    default: ""
                    type: string
                  kept:
                    description: Sizes that stay as this shop was created.
                    items:
                      type: string
                    type: array
                  lastEdit:
                    description: >-
                      What the last edit of the spec has done. `kubectl shop plan` tells it
                      beforehand.
                    properties:
                      addedMonthlyCents:
                        description: Negative for a saving; absent if a cost was unknown.
                        format: int64
                        type: integer
                      currency:
                        default: ""
                        type: string
                      restarts:
                        default: []
                        description: >-
                          The pods that had to restart then, also those that still waited for an earlier
                          edit or an upgrade.
                        items:
                          properties:
                            part:
                              default: ""
                              description: "`gateway`, `order-work`, `orders`."
                              type: string
                            pods:
                              default: 0
                              minimum: 0.0
                              type: integer
                          type: object
                        type: array
                      time:
                        default: ""
                        description: When the operator accepted it (RFC 3339).
                        type: string
                    type: object
                  monthlyCents:
                    description: The same in hundredths of the `currency`.
                    format: int64
                    type: integer
                  observedGeneration:
                    description: "The generation that `overridden`, `kept` and `lastEdit` speak of: the last that was accepted."
                    format: int64
                    type: integer
                  overridden:
                    description: >-
                      Sizes that the spec gives a new shop, and in brackets what its audience alone
                      would give.
                    items:
                      type: string
                    type: array
                  requests:
                    default: ""
                    description: Pods, CPU, memory and volumes at the audience's mean load.
                    type: string
                  size:
                    default: ""
                    description: "`tiny`, `small`, `medium`, `large` or `huge`."
                    type: string
                type: object
              components:
                default: []
                items:
                  properties:
                    message:
                      default: ""
                      type: string
                    name:
                      default: ""
                      description: "What it is, and which one where there are several: `gateway`, `service/order`."
                      type: string
                    ready:
                      default: 0
                      minimum: 0.0
                      type: integer
                    shards:
                      items:
                        properties:
                          inSync:
                            default: 0
                            description: Standbys a failover would lose nothing on.
                            minimum: 0.0
                            type: integer
                          index:
                            default: 0
                            maximum: 65535.0
                            minimum: 0.0
                            type: integer
                          lag:
                            description: "`none`, `< 16 MiB`, `≥ 16 MiB`: steps, so that an idle shop's status does not change."
                            type: string
                          primary:
                            description: The pod that takes writes.
                            type: string
                          replicas:
                            default: 0
                            minimum: 0.0
                            type: integer
                        type: object
                      type: array
                    state:
                      default: Progressing
                      enum:
                      - Ready
                      - Unavailable
                      - Suspended
                      - Degraded
                      - Progressing
                      - Unknown
                      type: string
                    wanted:
                      default: 0
                      minimum: 0.0
                      type: integer
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              conditions:
                default: []
                items:
                  properties:
                    lastTransitionTime:
                      type: string
                    message:
                      type: string
                    observedGeneration:
                      format: int64
                      type: integer
                    reason:
                      type: string
                    status:
                      description: "`True`, `False` or `Unknown`."
                      type: string
                    type:
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              degradations:
                description: >-
                  Ejected pods, open breakers and degraded answers, as the gateways have seen
                  them in about the last minute.
                items:
                  type: string
                type: array
              drills:
                description: Its FailoverDrills, each with its last result. Their runner writes this.
                items:
                  description: What a shop's status says of one of its drills.
                  properties:
                    dueAt:
                      description: The first time of its schedule since a run last passed or failed.
                      type: string
                    lastRun:
                      description: The last one that passed or failed, without its timeline.
                      properties:
                        fault:
                          description: Such as `nodeCut of node2, with demo-orders-1-0`.
                          type: string
                        measured:
                          properties:
                            acknowledgedOrders:
                              default: 0
                              minimum: 0.0
                              type: integer
                            books:
                              description: Absent when the orders could not be read afterwards.
                              properties:
                                doubledOrders:
                                  default: 0
                                  description: There, beyond one for each checkout.
                                  minimum: 0.0
                                  type: integer
                                lostOrders:
                                  default: 0
                                  description: Acknowledged, and not there.
                                  minimum: 0.0
                                  type: integer
                                unpaidOrders:
                                  default: 0
                                  description: Not confirmed, or without exactly one captured payment of their amount.
                                  minimum: 0.0
                                  type: integer
                              type: object
                            boundMilliseconds:
                              default: 0
                              description: "`hypothesis.recoveryTime` as it was."
                              minimum: 0.0
                              type: integer
                            failedCheckouts:
                              default: 0
                              description: >-
                                Answered with an error, or not at all. Each is repeated under its key in the
                                end.
                              minimum: 0.0
                              type: integer
                            recoveryMilliseconds:
                              default: 0
                              minimum: 0.0
                              type: integer
                            writesOfSecondPrimary:
                              description: >-
                                Writes that a member acknowledged although they began after its successor's
                                first; absent unless a database was hit.
                              minimum: 0.0
                              type: integer
                          type: object
                        message:
                          default: ""
                          type: string
                        number:
                          default: 0
                          description: From 1.
                          minimum: 0.0
                          type: integer
                        rehearsal:
                          description: Of a `restore` that has shown whether the backups are good.
                          properties:
                            failure:
                              description: Why the point could not be restored.
                              type: string
                            lossSeconds:
                              default: 0
                              description: "The age of the point then: what the loss of the cluster would have cost (RPO)."
                              minimum: 0.0
                              type: integer
                            point:
                              default: ""
                              type: string
                            restoreSeconds:
                              description: Until the copy passed a synthetic order (RTO).
                              minimum: 0.0
                              type: integer
                            time:
                              default: ""
                              description: When it began; RFC 3339.
                              type: string
                            url:
                              default: ""
                              description: As in `status.backup`.
                              type: string
                          type: object
                        report:
                          description: The ConfigMap that has all this, and the acknowledged orders.
                          type: string
                        startedAt:
                          default: ""
                          type: string
                        timeline:
                          items:
                            properties:
                              milliseconds:
                                default: 0
                                description: Since the run began.
                                minimum: 0.0
                                type: integer
                              text:
                                default: ""
                                type: string
                            type: object
                          type: array
                        verdict:
                          enum:
                          - Passed
                          - Failed
                          - Refused
                          - Aborted
                          - Error
                          - null
                          type: string
                      type: object
                    moves:
                      description: The database whose move that run rehearses.
                      type: string
                    name:
                      default: ""
                      type: string
                    runningSince:
                      description: When the run began that is under way.
                      type: string
                  type: object
                type: array
              endpoint:
                description: Where the gateway answers inside the cluster.
                type: string
              errorBudgetLeft:
                additionalProperties:
                  type: string
                description: |-
                  How much is left of the failures that the objective of 99.99 % allows in 30 days, in whole percent, for `checkouts`
                  and for `reads`. Absent while no store of metrics tells (`spec.observability`).
                type: object
              managedBy:
                description: The installation of the operator that manages this shop.
                type: string
              message:
                default: ""
                description: One line a person reads first.
                type: string
              moves:
                description: The last move of each database to other servers.
                items:
                  properties:
                    change:
                      default: ""
                      description: Such as `2 → 4 shards`.
                      type: string
                    copiedPercent:
                      default: 0
                      description: An estimate by bytes.
                      maximum: 255.0
                      minimum: 0.0
                      type: integer
                    database:
                      default: ""
                      type: string
                    isStuck:
                      default: false
                      description: The message names a fault.
                      type: boolean
                    isSwitched:
                      default: false
                      description: The new servers serve.
                      type: boolean
                    message:
                      default: ""
                      type: string
                    nextIndex:
                      default: 0
                      description: No later move numbers its shards below this.
                      maximum: 65535.0
                      minimum: 0.0
                      type: integer
                    pauseMilliseconds:
                      default: 0
                      description: The longest time for which it was closed.
                      minimum: 0.0
                      type: integer
                    phase:
                      default: Preparing
                      enum:
                      - Copying
                      - Verifying
                      - Verified
                      - Switching
                      - Switched
                      - Completed
                      - Cancelled
                      - Preparing
                      type: string
                    shards:
                      default: []
                      description: Each shard before and after.
                      items:
                        properties:
                          firstBucket:
                            default: 0
                            maximum: 65535.0
                            minimum: 0.0
                            type: integer
                          index:
                            default: 0
                            maximum: 65535.0
                            minimum: 0.0
                            type: integer
                          isNew:
                            default: false
                            type: boolean
                          lastBucket:
                            default: 0
                            maximum: 65535.0
                            minimum: 0.0
                            type: integer
                          mebibytes:
                            default: 0
                            description: When the move began; for a new shard an estimate.
                            minimum: 0.0
                            type: integer
                          trafficPercent:
                            default: 0
                            description: Of the orders of the week before.
                            maximum: 255.0
                            minimum: 0.0
                            type: integer
                        type: object
                      type: array
                    verifiedRows:
                      default: 0
                      description: By the last comparison of both sides.
                      minimum: 0.0
                      type: integer
                  type: object
                type: array
              observedGeneration:
                description: The `metadata.generation` this status speaks of.
                format: int64
                type: integer
              policies:
                description: Each policy for traffic that the spec has.
                items:
                  properties:
                    conditions:
                      default: []
                      description: "`Accepted` and `Programmed`."
                      items:
                        properties:
                          lastTransitionTime:
                            type: string
                          message:
                            type: string
                          observedGeneration:
                            format: int64
                            type: integer
                          reason:
                            type: string
                          status:
                            description: "`True`, `False` or `Unknown`."
                            type: string
                          type:
                            type: string
                        required:
                        - lastTransitionTime
                        - message
                        - reason
                        - status
                        - type
                        type: object
                      type: array
                      x-kubernetes-list-map-keys:
                      - type
                      x-kubernetes-list-type: map
                    name:
                      default: ""
                      description: "Its path below `spec.policies`: `rateLimit`, `services.product`."
                      type: string
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              primaries:
                default: ""
                type: string
              restore:
                description: How far `spec.backup.restoreTo` has come.
                properties:
                  confirmation:
                    description: >-
                      For the annotation `shop-operator.io/confirm-restore`, while the point is
                      loaded and waits for that.
                    type: string
                  generation:
                    default: 0
                    description: Of the spec that has asked for it.
                    format: int64
                    type: integer
                  lastPoint:
                    description: "Made when the shop had closed, if that succeeded: going back to it undoes this restore."
                    type: string
                  phase:
                    default: Loading
                    description: It can be called off until it is `Switching`.
                    enum:
                    - Loading
                    - Stopping
                    - Switching
                    - Done
                    type: string
                  point:
                    default: ""
                    type: string
                type: object
              restoredAt:
                description: "When it last went back to a point; RFC 3339. Earlier access tokens are refused: their accounts and roles may be gone."
                type: string
              services:
                default: ""
                type: string
              shardMapGeneration:
                description: The generation of the published shard map.
                minimum: 0.0
                type: integer
              shards:
                default: ""
                description: "`ready/wanted`, for the printer columns."
                type: string
              summary:
                default: ""
                description: "Components that are ready, of all: `7/9 ready`."
                type: string
              unwellBeforeUpgrade:
                description: >-
                  It had a problem when this upgrade began, so no other shop waits until it is
                  over.
                type: boolean
              upgradingTo:
                description: The release it is being upgraded to; absent when `version` is all it runs.
                type: string
              version:
                default: ""
                description: |-
                  The release that all of the shop runs: the operator's version and a digest of the images, such as
                  `0.1.0+1a2b3c4d`.
                type: string
            type: object
        required:
        - spec
        title: ShopDeployment
        type: object
        x-kubernetes-validations:
        - message: "metadata.name must have at most 30 characters: lower-case letters, digits and '-', starting with a letter"
          rule: >-
            self.metadata.name.size() <= 30 &&
            self.metadata.name.matches('^[a-z]([a-z0-9-]*[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      status: {}
