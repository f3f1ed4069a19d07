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
        description: "ShopDeployment describes an e-commerce platform: its databases, cache, broker, gateway and services."
        properties:
          spec:
            description: |-
              The desired state of the shop: its databases, cache, message broker, gateway and services. The operator creates and
              repairs these components and reports their state in `status`.
            properties:
              audience:
                default: {}
                description: |-
                  The expected load of the shop. The operator derives every size from it that is not set explicitly elsewhere in
                  the spec; an explicit value always takes precedence. Pod counts, CPU and volume sizes come from the capacity
                  model, and `kubectl shop capacity` shows each figure with its formula.

                  The number of daily active users selects one of five sizes, by default `small`. Below, 1+2 means one primary
                  with two standbys or replicas.

                  `tiny` (up to 10k users) runs one instance of each component, without standbys, and runs all built-in services
                  in one process unless one of them is listed in `services`. All larger sizes stay available when any single node
                  is lost.

                  `small` (up to 100k) has 2 `orders` shards of 1+1, `catalog` and `payments` of 1+1, 3 Redis shards of 1+1, 3
                  RabbitMQ nodes, and 2 pods each of the gateway and of every component that an order needs.

                  `medium` (up to 1M) has 4 `orders` shards of 1+2, `catalog` of 1+3 and `payments` of 1+1.

                  `large` (up to 10M) has at least 4 `orders` shards of 1+2, 6 Redis shards of 1+1 and 5 RabbitMQ nodes.

                  `huge` (above 10M) has at least 4 `orders` shards of 1+2, and 12 Redis shards of 1+2.

                  A new shop gets more `orders` shards if the expected orders need them, and more database memory if the working
                  set of its data needs it.

                  Changing the audience triggers a rolling restart of the components whose size changes. The shards, volumes and
                  RabbitMQ nodes of an existing shop change only when they are set explicitly. Lowering the audience leaves the
                  databases their standbys and memory until `replicas` or `resources` is set.
                properties:
                  dailyActiveUsers:
                    description: |-
                      The number of people who visit the shop per day, such as `250000` or `250k`, up to `1G`. It selects the size of
                      the shop. Defaults to `100k`.
                    maxLength: 24
                    minimum: 1.0
                    pattern: ^[1-9][0-9]{0,8}[kKMG]?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be at most 1G
                      rule: "type(self) == int ? self <= 1000000000 : !isQuantity(self) || quantity(self).compareTo(quantity('1G')) <= 0"
                  growthPercentPerYear:
                    description: |-
                      The expected growth of requests and orders over the next year, in percent, from 0 to 1000. It is used to size
                      volumes and to predict when a component will become too small. Defaults to 0. The other audience fields describe
                      the current load and should be kept up to date.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 0 and 1000
                      rule: self >= 0 && self <= 1000
                  ordersPerDay:
                    description: |-
                      The number of orders placed per day, up to `100M`. It determines most of the CPU and volume sizes. Defaults to
                      3% of the daily active users. A value above the number of daily active users raises the size of the shop.
                    maxLength: 24
                    minimum: 1.0
                    pattern: ^[1-9][0-9]{0,8}[kKMG]?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be at most 100M
                      rule: "type(self) == int ? self <= 100000000 : !isQuantity(self) || quantity(self).compareTo(quantity('100M')) <= 0"
                  peakRequestsPerSecond:
                    description: |-
                      The number of API requests in the busiest second, up to `1M`. Defaults to 7 per 10,000 daily active users. A
                      value above one hundredth of the daily active users raises the size of the shop.
                    maxLength: 24
                    minimum: 1.0
                    pattern: ^[1-9][0-9]{0,8}[kKMG]?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be at most 1M
                      rule: "type(self) == int ? self <= 1000000 : !isQuantity(self) || quantity(self).compareTo(quantity('1M')) <= 0"
                  products:
                    description: |-
                      The number of products in the catalogue, up to `2G`. It determines the size of the cache and of the `catalog`
                      volumes. Defaults to one tenth of the daily active users.
                    maxLength: 24
                    minimum: 1.0
                    pattern: ^[1-9][0-9]{0,8}[kKMG]?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be at most 2G
                      rule: "type(self) == int ? self <= 2000000000 : !isQuantity(self) || quantity(self).compareTo(quantity('2G')) <= 0"
                type: object
              backup:
                description: |-
                  Enables encrypted backups and WAL archiving for all databases, with a restore point for the whole shop every two
                  minutes. By default, no backups are taken. Adding or removing this field, or changing one of its Secret
                  references, triggers a rolling restart of the databases.
                properties:
                  bucket:
                    description: >-
                      The name of the bucket or Azure container that holds the backups. If `store` is
                      set, the bucket must already exist.
                    maxLength: 63
                    minLength: 3
                    pattern: ^[a-z0-9][a-z0-9.-]*[a-z0-9]$
                    type: string
                  fullSchedule:
                    description: >-
                      The schedule of full backups, in cron format and in UTC. Defaults to `0 2 * *
                      Sun`.
                    maxLength: 100
                    type: string
                  incrementalSchedule:
                    description: |-
                      The schedule of incremental backups, in cron format and in UTC. A restore replays the WAL written since the
                      preceding backup. Defaults to `0 2 * * *`.
                    maxLength: 100
                    type: string
                  keyIsKeptElsewhere:
                    default: false
                    description: |-
                      Set this to true once a copy of the encryption key is stored outside this cluster. Until then, the `Recoverable`
                      condition is false. Defaults to false.
                    type: boolean
                  keySecretRef:
                    description: |-
                      A Secret in the shop's namespace whose `encryption-key` entry contains a long random key. The backups cannot be
                      restored without this key. Using a different key requires a different `path`.
                    properties:
                      name:
                        description: The name of the Secret.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                    required:
                    - name
                    type: object
                  parallelism:
                    description: |-
                      The number of files that each database transfers at the same time, from 1 to 64. Each transfer needs about 30 MiB
                      of the database's memory. Defaults to one for each 128 MiB of that memory, between 2 and 16. A database uses at
                      most one for each 64 MiB. Changing it does not restart any pods.
                    maximum: 64.0
                    minimum: 1.0
                    type: integer
                  path:
                    description: |-
                      The directory of the backups in the bucket. Only one shop may write to it. Defaults to `/<namespace>/<name>` of
                      this shop.
                    maxLength: 200
                    pattern: ^(/[A-Za-z0-9][A-Za-z0-9._-]*)+$
                    type: string
                  restoreTo:
                    description: |-
                      Requests an in-place point-in-time recovery (PITR) of this shop to a restore point, such as `20270101T120000Z`.
                      The restore point is loaded alongside the live data while the shop stays available. The restore then waits until
                      you confirm it as described in the `Restored` condition. Removing the field cancels the restore, unless it has
                      reached the `Switching` phase.
                    maxLength: 16
                    pattern: ^[0-9]{8}T[0-9]{6}Z$
                    type: string
                  retentionDays:
                    description: |-
                      The number of days for which a restore point remains available, from 1 to 90. Older backups and WAL are deleted.
                      Defaults to 14.
                    maximum: 90.0
                    minimum: 1.0
                    type: integer
                  store:
                    description: |-
                      The object store that holds the backups. It must use HTTPS. Defaults to the store in
                      `spec.storage`, which must then list the bucket.
                    properties:
                      addressingStyle:
                        description: |-
                          Where requests name an S3 bucket or an Azure account: `Path` or `VirtualHost`. With `VirtualHost`, the name of a
                          bucket is prefixed to the host name of `endpoint`. Defaults to `Path` for S3, and to `VirtualHost` for Azure.
                        enum:
                        - Path
                        - VirtualHost
                        - null
                        type: string
                      endpoint:
                        description: |-
                          The URL of the object store without a bucket name, such as `https://s3.eu-central-1.amazonaws.com`,
                          `https://storage.googleapis.com` or `https://ACCOUNT.blob.core.windows.net`.
                        maxLength: 253
                        minLength: 8
                        pattern: ^https?://[A-Za-z0-9.:\[\]-]+$
                        type: string
                      provider:
                        description: |-
                          The API of the object store: `S3`, `GCS` for Google Cloud Storage, or `Azure` for Azure Blob Storage.
                          `spec.storage.external` supports only `S3`. Defaults to `S3`.
                        enum:
                        - S3
                        - GCS
                        - Azure
                        - null
                        type: string
                      region:
                        description: |-
                          The region of an S3 store. Defaults to the region in the name of an Amazon S3 endpoint, and otherwise to
                          `us-east-1`, which most other stores accept.
                        maxLength: 63
                        minLength: 1
                        pattern: ^[a-z0-9-]+$
                        type: string
                      secretRef:
                        description: |-
                          A Secret in the shop's namespace with credentials that are valid for all buckets. S3 uses the keys `access-key`
                          and `secret-key`, and for backups also an optional `session-token`. GCS uses `service-account.json`. Azure uses
                          `account-key` or `sas-token`, and with `Path` addressing also `account`. The optional key `ca.crt` contains PEM-encoded CA
                          certificates for verifying the endpoint. They are trusted in addition to the public CAs, except for backups,
                          where they replace the public CAs. With `workloadIdentity`, only `ca.crt` is read.
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                      workloadIdentity:
                        description: |-
                          Authenticates with temporary credentials for the pods' ServiceAccounts instead of a stored key. It supports IAM
                          roles for service accounts (IRSA) for S3, and Workload Identity Federation for GKE for GCS.
                        properties:
                          serviceAccountAnnotations:
                            additionalProperties:
                              type: string
                            description: |-
                              Up to 16 annotations for the ServiceAccounts of the pods that use the store, such as
                              `eks.amazonaws.com/role-arn`. Changing them triggers a rolling restart of these pods.
                            maxProperties: 16
                            type: object
                            x-kubernetes-validations:
                            - message: annotations starting with shop-operator.io/ are reserved for the operator
                              rule: self.all(key, !key.startsWith('shop-operator.io/'))
                        type: object
                    required:
                    - endpoint
                    type: object
                    x-kubernetes-validations:
                    - message: must set secretRef or workloadIdentity
                      rule: has(self.secretRef) || has(self.workloadIdentity)
                required:
                - bucket
                - keySecretRef
                type: object
              defaultCpuLimit:
                description: |-
                  The CPU limit of every container that has no limit of its own, such as `2`. Set it if a ResourceQuota or a policy
                  requires CPU limits. A container that requests more is limited to its request. By default, containers have no
                  CPU limit. Changing it triggers a rolling restart of all pods.
                maxLength: 24
                minimum: 0.0
                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                x-kubernetes-int-or-string: true
              deletionProtection:
                default: true
                description: |-
                  If true, requests to delete this ShopDeployment are rejected. Volumes are retained on deletion regardless of
                  this setting. Defaults to true. Changing it does not restart any pods.
                type: boolean
              email:
                description: |-
                  The SMTP server that sends email to customers. If unset, messages are stored and marked as not sent. Changing it
                  triggers a rolling update of the `user` service.
                properties:
                  from:
                    description: |-
                      The sender of all email, such as `Shop <orders@example.com>`. Messages use its display name as the name of the
                      shop.
                    maxLength: 320
                    minLength: 3
                    pattern: ^[^@\r\n]*[^@\s<]@[^@\s]+$
                    type: string
                  host:
                    description: The host name or IP address of the SMTP server, such as `smtp.example.com`.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[A-Za-z0-9]([A-Za-z0-9.:-]*[A-Za-z0-9])?$
                    type: string
                  maxConnections:
                    description: |-
                      The number of connections that each pod may open to the SMTP server, from 1 to 100. Defaults to 3 in the
                      sizes `tiny` and `small`, and otherwise to 32.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 1 and 100
                      rule: self >= 1 && self <= 100
                  messagesPerSecond:
                    description: |-
                      The number of messages per second that each pod may send, from 1 to 10000. Divide the limit of your mail account
                      by the number of worker pods of the `user` service. By default, the rate is not limited.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 1 and 10000
                      rule: self >= 1 && self <= 10000
                  port:
                    description: |-
                      The port of the SMTP server, from 1 to 65535. The default depends on `tls`: 587 for `starttls`, 465 for `tls`
                      and 25 for `none`.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 1 and 65535
                      rule: self >= 1 && self <= 65535
                  secretRef:
                    description: |-
                      A Secret in the shop's namespace with the keys `user` and `password`. If unset, the shop does not authenticate
                      to the server. The optional key `ca.crt` contains PEM-encoded CA certificates to trust in addition to the public
                      CAs. Updated values are read when the pods of the `user` service start.
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                    required:
                    - name
                    type: object
                  storefrontUrl:
                    description: |-
                      The base URL for links in email, such as `https://shop.example.com`. If unset, messages contain a token instead,
                      which the customer copies into the storefront.
                    maxLength: 512
                    pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                    type: string
                  tls:
                    default: starttls
                    description: |-
                      How the connection is encrypted. `starttls` connects in clear text and requires an upgrade to TLS before any
                      mail or credentials are sent. `tls` uses TLS from the start. `none` uses no encryption and is intended for a
                      server inside the cluster. Defaults to `starttls`.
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
              erasure:
                description: |-
                  What the shop retains when a customer's account is erased. Changing it triggers a rolling update of the `order`
                  service.
                properties:
                  evidenceDays:
                    description: |-
                      The number of days for which a paid order keeps the details of its buyer as evidence for disputes, although the
                      account has been erased. Access to these details is restricted. The range is 0 to 3650. Defaults to 180.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 0 and 3650
                      rule: self >= 0 && self <= 3650
                type: object
              failureDomain:
                description: |-
                  The largest failure that the shop must survive: `Node` or `Zone`. With `Zone`, the scheduler must spread the pods
                  of each component over the zones, synchronous standbys and Redis replicas are chosen in another zone than their
                  primary, and the `Redundant` condition checks the result. It requires at least three zones, and the label
                  `topology.kubernetes.io/zone` on the nodes. Defaults to `Node`. Changing it triggers a rolling update of the
                  stateless pods. Datastores are not restarted, and their volumes stay in their zones.
                enum:
                - Node
                - Zone
                - null
                type: string
              gateway:
                default:
                  ipFamilyPolicy: SingleStack
                  resources:
                    limits: {}
                    requests: {}
                  serviceType: ClusterIP
                  tls: {}
                description: Configures the gateway, which is the public entry point of the shop.
                properties:
                  aliases:
                    description: |-
                      Up to 32 host names in addition to `hostname`, such as `www.example.com`. The certificate must be valid for all
                      of them. Changing them does not restart any pods.
                    items:
                      maxLength: 253
                      minLength: 1
                      pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                      type: string
                    maxItems: 32
                    type: array
                  authorization:
                    description: |-
                      Up to 64 rules that require an access token for certain paths, in addition to the rules of the built-in
                      services. A request must satisfy every rule that it matches. Changing them does not restart any pods.
                    items:
                      description: A rule that requires an access token for matching requests.
                      properties:
                        methods:
                          description: >-
                            The HTTP methods that the rule matches. `GET` includes `HEAD`. Defaults to all
                            methods.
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
                          description: |-
                            The path to protect, such as `/api/v1/products` or `/reviews/moderation`. The rule matches this path and every
                            path below it, in any spelling. Wildcards are not supported.
                          maxLength: 128
                          minLength: 2
                          pattern: ^(/[A-Za-z0-9_.-]*[A-Za-z0-9_-])+$
                          type: string
                        roles:
                          description: |-
                            The roles that are allowed. The access token must have one of these roles or the role `admin`. By default, any
                            role is allowed.
                          items:
                            enum:
                            - customer
                            - merchant
                            - support
                            - admin
                            - shipper
                            type: string
                          maxItems: 5
                          minItems: 1
                          type: array
                      required:
                      - path
                      type: object
                    maxItems: 64
                    type: array
                  autoscaling:
                    description: |-
                      Scales the gateway with a HorizontalPodAutoscaler, up to 100 pods. Each pod's share of a rate limit is then
                      calculated from `minReplicas`. It cannot be combined with `replicas`. By default, the number of pods is fixed.
                    properties:
                      behavior:
                        description: The scaling behavior in each direction, as in a HorizontalPodAutoscaler.
                        properties:
                          scaleDown:
                            description: >-
                              The rules for scaling down. By default, the highest number of pods needed in
                              the last 900 seconds is kept.
                            properties:
                              policies:
                                description: Limits on the rate of scaling. At most 8 are allowed.
                                items:
                                  properties:
                                    periodSeconds:
                                      description: The length of the period in seconds, from 1 to 1800.
                                      maximum: 65535.0
                                      minimum: 0.0
                                      type: integer
                                      x-kubernetes-validations:
                                      - message: must be between 1 and 1800
                                        rule: self >= 1 && self <= 1800
                                    type:
                                      description: "The unit of `value`: `Pods` or `Percent`."
                                      enum:
                                      - Pods
                                      - Percent
                                      type: string
                                    value:
                                      description: The largest change allowed in one period, from 1 to 10000.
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
                                description: |-
                                  Selects which of `policies` applies: `Max`, `Min`, or `Disabled` to prevent scaling in this direction. Defaults
                                  to `Max`.
                                enum:
                                - Max
                                - Min
                                - Disabled
                                type: string
                              stabilizationWindowSeconds:
                                description: >-
                                  How long a change must be recommended before it is applied, in seconds, from 0
                                  to 3600.
                                maximum: 65535.0
                                minimum: 0.0
                                type: integer
                                x-kubernetes-validations:
                                - message: must be between 0 and 3600
                                  rule: self >= 0 && self <= 3600
                              tolerance:
                                description: |-
                                  The fraction by which CPU usage can deviate from its target without scaling, such as `"0.05"`. Defaults to the
                                  cluster's setting, usually 0.1. It requires Kubernetes 1.35.
                                pattern: ^(0\.[0-9]{1,3}|[0-9]{1,3}m)$
                                type: string
                            type: object
                          scaleUp:
                            description: |-
                              The rules for scaling up. By default, scaling starts immediately and can double the pods or add four every 15
                              seconds.
                            properties:
                              policies:
                                description: Limits on the rate of scaling.
                                items:
                                  properties:
                                    periodSeconds:
                                      description: The length of the period in seconds, from 1 to 1800.
                                      maximum: 65535.0
                                      minimum: 0.0
                                      type: integer
                                      x-kubernetes-validations:
                                      - message: must be between 1 and 1800
                                        rule: self >= 1 && self <= 1800
                                    type:
                                      description: "The unit of `value`: `Pods` or `Percent`."
                                      enum:
                                      - Pods
                                      - Percent
                                      type: string
                                    value:
                                      description: The largest change allowed in one period, from 1 to 10000.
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
                                description: "Selects which of `policies` applies: `Max`, `Min`, or `Disabled` to prevent scaling in this direction."
                                enum:
                                - Max
                                - Min
                                - Disabled
                                type: string
                              stabilizationWindowSeconds:
                                description: >-
                                  How long a change must be recommended before it is applied, in seconds, from 0
                                  to 3600.
                                maximum: 65535.0
                                minimum: 0.0
                                type: integer
                                x-kubernetes-validations:
                                - message: must be between 0 and 3600
                                  rule: self >= 0 && self <= 3600
                              tolerance:
                                description: >-
                                  The fraction by which CPU usage can deviate from its target without scaling,
                                  such as `"0.05"`.
                                pattern: ^(0\.[0-9]{1,3}|[0-9]{1,3}m)$
                                type: string
                            type: object
                        type: object
                      external:
                        description: |-
                          If true, you scale the Deployment yourself, for example with KEDA, your own autoscaler or `kubectl scale`. The
                          operator then creates no autoscaler and does not change the number of pods. You must set `maxReplicas` to the
                          most pods that you will run. Defaults to false.
                        type: boolean
                      maxReplicas:
                        description: |-
                          The maximum number of pods, from 1 to 1000. The database connection budget is based on this number. Defaults to
                          enough pods for twice the peak load of the audience.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 1000
                          rule: self >= 1 && self <= 1000
                      minReplicas:
                        description: |-
                          The minimum number of pods, from 1 to 1000. Defaults to enough pods to serve the average load of the audience
                          and to tolerate the loss of a node.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 1000
                          rule: self >= 1 && self <= 1000
                      targetCpuUtilization:
                        description: |-
                          The target CPU usage as a percentage of the CPU request, from 1 to 100. With `overcommit`, it refers to the
                          unreduced request, and for the size `tiny`, to `100m`. Defaults to 70.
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
                        external requires maxReplicas for the connection budget, and does not allow
                        targetCpuUtilization or behavior
                      rule: "!has(self.external) || !self.external || has(self.maxReplicas) && !has(self.targetCpuUtilization) && !has(self.behavior)"
                  clientAddress:
                    description: |-
                      Specifies which proxies are trusted to report the client's IP address. By default, none is trusted. Changing it
                      does not restart any pods.
                    properties:
                      proxyProtocol:
                        default: false
                        description: |-
                          Whether connections can start with a PROXY protocol header of version 1 or 2. The header is trusted from any
                          client, so the gateway must be reachable only through a load balancer that sends it. Defaults to false.
                        type: boolean
                      trustedProxies:
                        description: |-
                          The networks of your load balancers, Ingress controller and CDN, in CIDR notation, such as `10.1.0.0/24`. The
                          gateway trusts the `X-Forwarded-For` header from these networks. At most 256 are allowed.
                        items:
                          format: cidr
                          maxLength: 49
                          type: string
                          x-kubernetes-validations:
                          - message: must not cover all addresses, because that would include every customer
                            rule: "!self.endsWith('/0')"
                        maxItems: 256
                        type: array
                    type: object
                  cors:
                    description: |-
                      The cross-origin resource sharing (CORS) policy, which lets web pages from other origins call the shop. By
                      default, no other origin is allowed. Changing it does not restart any pods.
                    properties:
                      allowCredentials:
                        default: false
                        description: |-
                          Whether pages can send cookies. The built-in services do not use cookies. It cannot be true if `allowOrigins`
                          contains `*`. Defaults to false.
                        type: boolean
                      allowHeaders:
                        description: >-
                          Up to 64 request headers that pages can send, in addition to those that the
                          built-in services use.
                        items:
                          maxLength: 128
                          minLength: 1
                          pattern: ^[A-Za-z0-9-]+$
                          type: string
                        maxItems: 64
                        type: array
                      allowOrigins:
                        description: |-
                          The 1 to 64 origins that are allowed. Each consists of a scheme, a host and an optional port, without a path,
                          such as `https://www.example.com` or `http://localhost:5173`. Use `https://*.example.com` to allow all
                          subdomains, or `*` to allow all origins.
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
                        description: >-
                          Up to 64 response headers that pages can read, in addition to those that the
                          built-in services use.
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
                  drainTime:
                    description: |-
                      How long a terminating gateway pod continues to accept connections, from `5s` to `10m`. It must be longer than
                      your load balancer needs to stop sending to the pod. Defaults to `45s` if `externalTrafficPolicy` is `Local`, and
                      to `5s` otherwise. Changing it triggers a rolling update of the gateway, in which the old pods use the old value.
                    maxLength: 12
                    minLength: 2
                    pattern: >-
                      ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                    type: string
                    x-kubernetes-validations:
                    - message: must be between 5s and 10m
                      rule: duration(self) >= duration('5s') && duration(self) <= duration('10m')
                  externalTrafficPolicy:
                    description: |-
                      The external traffic policy of the gateway's Service. With `Cluster`, every node forwards traffic, and the
                      gateway sees the node's IP address. With `Local`, only nodes that run a gateway pod accept traffic, and the
                      gateway sees the client's IP address. It requires the `serviceType` `NodePort` or `LoadBalancer`. Defaults to
                      `Cluster`. Changing it triggers a rolling update of the gateway.
                    enum:
                    - Cluster
                    - Local
                    - null
                    type: string
                  hostname:
                    description: |-
                      The public host name of the shop, such as `shop.example.com`. By default, the gateway accepts requests for any
                      host name. Changing it does not restart any pods.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                    type: string
                  image:
                    description: |-
                      The container image of the gateway. It must contain Envoy 1.40 or later at `/usr/bin/envoy`,
                      `shop-gateway-agent` and a shell. Defaults to the image that the operator was installed with. Changing it
                      triggers a rolling update of the gateway.
                    maxLength: 512
                    minLength: 1
                    type: string
                  ipFamilyPolicy:
                    default: SingleStack
                    description: |-
                      The IP family policy of the gateway's Service. `SingleStack` uses the cluster's primary IP family.
                      `PreferDualStack` and `RequireDualStack` use both IPv4 and IPv6 if the cluster supports both. Defaults to
                      `SingleStack`. Changing it does not restart any pods.
                    enum:
                    - SingleStack
                    - PreferDualStack
                    - RequireDualStack
                    type: string
                  limits:
                    description: >-
                      Limits on the size and duration of client requests and connections. Changing
                      them does not restart any pods.
                    properties:
                      idleTimeout:
                        description: |-
                          How long a connection without requests stays open, from `1s` to `1h`. It must be longer than the idle timeout of
                          your load balancer, or requests will occasionally be lost. Defaults to `2m`.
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
                          The maximum size of a request body for a custom service, from `64Ki` to `16Mi`. Larger requests are rejected
                          with HTTP 413. The gateway buffers each body in memory. The built-in services accept `64Ki`, and product files
                          of up to `200Mi`. Defaults to `1Mi`.
                        maxLength: 24
                        minimum: 0.0
                        pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: must be between 64Ki and 16Mi
                          rule: "!isQuantity(string(self)) || quantity(string(self)).compareTo(quantity('64Ki')) >= 0 && quantity(string(self)).compareTo(quantity('16Mi')) <= 0"
                      requestReceivedTimeout:
                        description: |-
                          The time limit for receiving a complete request, from `1s` to `1h`. Slower requests are rejected with HTTP 408.
                          Defaults to `1m`.
                        maxLength: 12
                        minLength: 2
                        pattern: >-
                          ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                        type: string
                        x-kubernetes-validations:
                        - message: must be between 1s and 1h
                          rule: duration(self) >= duration('1s') && duration(self) <= duration('1h')
                    type: object
                  loadBalancerClass:
                    description: |-
                      The load balancer implementation, such as `service.k8s.aws/nlb`. It requires the `serviceType` `LoadBalancer`,
                      and can be changed only together with `serviceType`. By default, the cluster's default implementation is used.
                    maxLength: 317
                    minLength: 1
                    pattern: >-
                      ^([a-z0-9]([a-z0-9.-]*[a-z0-9])?/)?[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$
                    type: string
                  loadBalancerSourceRanges:
                    description: |-
                      Up to 256 client networks that the load balancer admits, in CIDR notation. It requires the `serviceType`
                      `LoadBalancer`. By default, all clients are admitted. Changing the list does not restart any pods.
                    items:
                      format: cidr
                      maxLength: 49
                      type: string
                    maxItems: 256
                    type: array
                  nodePort:
                    description: |-
                      The node port for HTTP, from 30000 to 32767. It requires the `serviceType` `NodePort` or `LoadBalancer`. By
                      default, the cluster allocates a port. Changing it does not restart any pods.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 30000 and 32767
                      rule: self >= 30000 && self <= 32767
                  pods:
                    description: |-
                      Scheduling constraints, labels and annotations for the gateway pods, merged with `spec.pods`. Changing them
                      triggers a rolling update of the gateway.
                    properties:
                      affinity:
                        properties:
                          nodeAffinity:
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
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are reserved for the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            must not contain a label reserved for the operator or Kubernetes
                            (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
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
                      The number of gateway pods, from 1 to 100. The default is derived from `spec.audience`. Changing it adds or
                      removes pods.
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
                    description: |-
                      The compute resources of each gateway pod. Unset values are derived from `spec.audience`. Changing them triggers
                      a rolling restart.
                    properties:
                      limits:
                        default: {}
                        description: |-
                          The most that a container can use. A container that exceeds its memory limit is terminated. For datastores, the
                          memory limit defaults to the request.
                        properties:
                          cpu:
                            description: The CPU in cores, such as `2` or `500m`.
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            description: The memory in bytes, such as `1Gi` or `512Mi`.
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      requests:
                        default: {}
                        description: The resources that the scheduler reserves.
                        properties:
                          cpu:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                    type: object
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are reserved for the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        must not contain a label reserved for the operator or Kubernetes
                        (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  serviceType:
                    default: ClusterIP
                    description: |-
                      The type of the gateway's Service: `ClusterIP`, `NodePort` or `LoadBalancer`. Defaults to `ClusterIP`. Changing
                      it does not restart any pods.
                    enum:
                    - ClusterIP
                    - NodePort
                    - LoadBalancer
                    type: string
                  tls:
                    default: {}
                    description: |-
                      Configures HTTPS for customers on port 443 of the gateway's Service. It is ignored while TLS is disabled for the
                      shop (see `spec.tls`).
                    properties:
                      http:
                        description: |-
                          How the gateway handles plain HTTP on port 80. `Redirect` redirects clients to HTTPS. `Serve` serves the
                          request, which suits an Ingress or load balancer that terminates TLS. Defaults to `Redirect` if `serviceType` is
                          `LoadBalancer`, and to `Serve` otherwise. Changing it does not restart any pods.
                        enum:
                        - Serve
                        - Redirect
                        - null
                        type: string
                      issuerRef:
                        description: |-
                          A cert-manager issuer from which a certificate for `hostname` and `aliases` is requested. It is an alternative
                          to `secretRef`. Changing it does not restart any pods.
                        properties:
                          group:
                            default: cert-manager.io
                            description: The API group of the issuer.
                            maxLength: 253
                            minLength: 1
                            type: string
                          kind:
                            default: Issuer
                            description: "The kind of the issuer: `Issuer`, `ClusterIssuer` or the kind of an external issuer."
                            maxLength: 63
                            minLength: 1
                            type: string
                          name:
                            description: The name of the issuer.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                      nodePort:
                        description: |-
                          The node port for HTTPS, from 30000 to 32767. By default, the cluster allocates a port. Changing it does not
                          restart any pods.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 30000 and 32767
                          rule: self >= 30000 && self <= 32767
                      secretRef:
                        description: |-
                          A Secret in the shop's namespace with the keys `tls.crt` and `tls.key`, such as one written by cert-manager.
                          Updated contents take effect within two minutes. By default, the gateway uses a certificate from the shop's own
                          CA. Changing it does not restart any pods.
                        properties:
                          name:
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
                - message: loadBalancerClass and loadBalancerSourceRanges need serviceType LoadBalancer
                  rule: "!has(self.loadBalancerClass) && !has(self.loadBalancerSourceRanges) || self.serviceType == 'LoadBalancer'"
                - fieldPath: .loadBalancerClass
                  message: "cannot be changed for an existing load balancer: set serviceType to ClusterIP first, which deletes the load balancer"
                  rule: "self.serviceType != 'LoadBalancer' || oldSelf.serviceType != 'LoadBalancer' || (has(self.loadBalancerClass) ? self.loadBalancerClass : '') == (has(oldSelf.loadBalancerClass) ? oldSelf.loadBalancerClass : '')"
                - fieldPath: .aliases
                  message: needs spec.gateway.hostname
                  rule: "!has(self.aliases) || size(self.aliases) == 0 || has(self.hostname)"
                - message: give either replicas or autoscaling, not both
                  rule: "!(has(self.replicas) && has(self.autoscaling))"
              kafka:
                description: |-
                  Enables Kafka, the event stream that recommendations learn from and that your own systems can subscribe to. Set
                  it to `{}` to use the default settings. By default, Kafka is not deployed. Adding or removing it triggers a
                  rolling update of the services. Its volumes are retained when it is removed.
                properties:
                  external:
                    description: |-
                      Uses an existing Kafka. It excludes the other fields of this section. Changing it triggers a rolling update of
                      the services.
                    properties:
                      endpoints:
                        description: The `host:port` of 1 to 16 bootstrap servers.
                        items:
                          maxLength: 259
                          pattern: ^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?:[0-9]{1,5}$
                          type: string
                        maxItems: 16
                        minItems: 1
                        type: array
                      saslMechanism:
                        description: The SASL mechanism. Defaults to `PLAIN`.
                        enum:
                        - PLAIN
                        - SCRAM-SHA-256
                        - SCRAM-SHA-512
                        type: string
                      secretRef:
                        description: |-
                          A Secret in the shop's namespace with the keys `username` and `password`, and optionally `ca.crt`. Changing its
                          content triggers a rolling update of the services.
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                      tls:
                        description: >-
                          Whether to use TLS and verify the server's certificate and host name. Defaults
                          to true.
                        type: boolean
                      topicPrefix:
                        description: |-
                          The text before each topic name, such as `shop.orders`. No two shops may share it. Defaults to
                          `<namespace>.<name>.`.
                        maxLength: 200
                        pattern: ^[A-Za-z0-9_.-]*$
                        type: string
                    required:
                    - endpoints
                    - secretRef
                    type: object
                  image:
                    description: |-
                      The container image, which must be built on the default image. Defaults to the image that the operator was
                      installed with. Changing it triggers a rolling restart of the nodes.
                    maxLength: 512
                    minLength: 1
                    type: string
                  nodes:
                    description: |-
                      The number of nodes: 1, or from 3 to 48. The default is chosen at creation from `spec.audience`: at least 3 for
                      the size `medium` and above, and 1 otherwise. Changing it does not restart any pods. It cannot be decreased
                      to 1.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be 1, or between 3 and 48
                      rule: self == 1 || (self >= 3 && self <= 48)
                  pods:
                    description: |-
                      Scheduling constraints, labels and annotations for the pods of this component, merged with `spec.pods`. Changing
                      them triggers a rolling restart of these pods.
                    properties:
                      affinity:
                        properties:
                          nodeAffinity:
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
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are reserved for the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            must not contain a label reserved for the operator or Kubernetes
                            (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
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
                    description: |-
                      The compute resources of each node. The Java heap is 40% of the memory limit. Unset values are derived from
                      `spec.audience`. Changing them triggers a rolling restart.
                    properties:
                      limits:
                        default: {}
                        properties:
                          cpu:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      requests:
                        default: {}
                        properties:
                          cpu:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                    type: object
                  retentionDays:
                    description: |-
                      The number of days for which events are retained, from 1 to 3650. Events are deleted earlier if their topic
                      fills its share of the volume. Defaults to 30. Changing it does not restart any pods.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 1 and 3650
                      rule: self >= 1 && self <= 3650
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are reserved for the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        must not contain a label reserved for the operator or Kubernetes
                        (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  storage:
                    default: {}
                    description: |-
                      The persistent volume of each node. Up to three nodes each hold a full copy of the data, and more nodes share
                      three copies. The volume is retained when the shop is deleted.
                    properties:
                      className:
                        description: >-
                          The name of the StorageClass. Defaults to the cluster's default class. It
                          cannot be changed after creation.
                        maxLength: 253
                        minLength: 1
                        type: string
                      size:
                        description: |-
                          The volume size in bytes, such as `20Gi`. The default is derived from `spec.audience` at creation and does not
                          follow later changes to it. If the StorageClass allows expansion, the size can be increased at any time without
                          a restart. It cannot be decreased.
                        maxLength: 24
                        minimum: 0.0
                        pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .size
                      message: "cannot be lowered: volumes cannot shrink; omit the field to keep the current size"
                      rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                    - fieldPath: .className
                      message: "cannot be changed after creation: to use another StorageClass, create a new shop"
                      rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                  subscribers:
                    description: |-
                      The merchant's systems that consume the event stream at `<shop>-kafka:9095`. At most 16 are allowed, and there
                      are none by default. Changing the list does not restart any pods.
                    items:
                      description: An external consumer of the event stream.
                      properties:
                        name:
                          description: |-
                            The SASL/PLAIN user name of the subscriber. Its password is the `<name>.password` entry of the Secret
                            `<shop>-kafka`. The names of its consumer groups must start with `<name>.`.
                          maxLength: 40
                          minLength: 1
                          pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                          type: string
                        namespace:
                          description: >-
                            The namespace whose pods can connect to Kafka. By default, only the shop's
                            custom services can connect.
                          maxLength: 63
                          minLength: 1
                          pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                          type: string
                        topics:
                          description: The topics that the subscriber can read.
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
                  The periods in which the shop may be upgraded to a new operator release, and in which datastore pods may be
                  restarted to apply a changed pod template. At most 16 are allowed. By default, maintenance can happen at any
                  time. Outside the windows, failures are still repaired and spec changes still take effect immediately, except on
                  running datastores. Changing the list does not restart any pods.
                items:
                  description: A time window that recurs daily or weekly.
                  properties:
                    days:
                      description: >-
                        The days of the week on which the window opens, such as `[Sat, Sun]`. Defaults
                        to every day.
                      items:
                        description: A day of the week.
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
                      description: >-
                        How long the window stays open, such as `3h`, `90m` or `1h30m`. The maximum is
                        one day.
                      maxLength: 8
                      minLength: 2
                      pattern: ^([0-9]{1,2}h)?([0-9]{1,4}m)?$
                      type: string
                    start:
                      description: >-
                        The time of day at which the window opens, from `00:00` to `23:59` in
                        `timeZone`.
                      maxLength: 5
                      pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                      type: string
                    timeZone:
                      default: UTC
                      description: The IANA time zone of the window, such as `Europe/Berlin`. Defaults to `UTC`.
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
                  The operator installation that manages this shop, given as the namespace and name of its Lease, such as
                  `shop-system/shop-operator`. Defaults to the first installation that sees the shop, which is reported in
                  `status.managedBy`. Changing it hands the shop over to another installation, and restarts the pods for which
                  that installation has different images.
                maxLength: 317
                minLength: 3
                pattern: ^[a-z0-9-]+/[a-z0-9.-]+$
                type: string
              multiRegion:
                description: |-
                  Adds a standby region, to which all databases replicate and to which the shop can be evacuated or failed over.
                  Apply the same manifest to the clusters of both regions. By default, the shop runs in one region. Adding it to a
                  running shop restarts no pods. It can be removed only in the active region.
                properties:
                  failoverAfter:
                    description: |-
                      How long the active region must be silent before the standby region takes over, from `10s` to `1h`. Defaults to
                      `15s`. It is used only with `Synchronous` replication.
                    maxLength: 12
                    minLength: 2
                    pattern: >-
                      ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                    type: string
                  link:
                    description: The pods and the Service that connect this region to the other.
                    properties:
                      nodePort:
                        description: |-
                          The node port of that Service, from 30000 to 32767. It requires the `serviceType` `NodePort`. By default, the
                          cluster allocates a port.
                        maximum: 32767.0
                        minimum: 30000.0
                        type: integer
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: >-
                          The CPU and memory of each link pod. Changing them triggers a rolling update of
                          the link.
                        properties:
                          limits:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                      secretRef:
                        description: |-
                          A Secret with the link's certificate in `tls.crt` and `tls.key`, and the certificate authority of the other
                          region's link in `ca.crt`. The certificate must allow both server and client authentication. A renewed
                          certificate is used without a restart.
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                      serviceAnnotations:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are reserved for the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      serviceLabels:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            must not contain a label reserved for the operator or Kubernetes
                            (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      serviceType:
                        description: >-
                          The type of the Service to which the other region connects. Defaults to
                          `LoadBalancer`.
                        enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                        - null
                        type: string
                    required:
                    - secretRef
                    type: object
                  preferredRegion:
                    description: |-
                      The region in which a new shop starts, and to which `kubectl shop region failback` returns. Changing it never
                      changes which region is active.
                    maxLength: 20
                    pattern: ^[a-z]([a-z0-9-]*[a-z0-9])?$
                    type: string
                  regions:
                    description: |-
                      The two regions. Each is a Kubernetes cluster with its own operator, whose chart value `region` is one of these
                      names.
                    items:
                      description: A Kubernetes cluster that runs the shop.
                      properties:
                        address:
                          description: |-
                            The DNS name or IP address at which the other region reaches this region's link. The certificate of this
                            region's link must be valid for it.
                          maxLength: 253
                          minLength: 1
                          type: string
                        gatewayUrl:
                          description: |-
                            The URL at which the other cluster reaches this region's gateway, such as `https://west.shop.example.com`. It
                            must begin with `https://` or `http://`, and have no path. Only the drill action `regionLoss` uses it.
                          maxLength: 300
                          pattern: ^https?://([A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?/?$
                          type: string
                        name:
                          description: The name of the region, with at most 20 characters.
                          maxLength: 20
                          pattern: ^[a-z]([a-z0-9-]*[a-z0-9])?$
                          type: string
                        port:
                          description: >-
                            The port at that address. Defaults to 7443, which is the port of the link's
                            Service.
                          maximum: 65535.0
                          minimum: 1.0
                          type: integer
                      required:
                      - address
                      - name
                      type: object
                    maxItems: 2
                    minItems: 2
                    type: array
                  rejoin:
                    description: |-
                      What a region does after an automatic failover has replaced it. With `Automatic`, it deletes the volumes of its
                      databases and becomes the standby region, provided that the other region has every write that the built-in
                      services have acknowledged. With `Manual`, it keeps its data until you run `kubectl shop region rebuild`.
                      Defaults to `Automatic`, unless a service has its own `image`. It is used only with `Synchronous` replication.
                    enum:
                    - Automatic
                    - Manual
                    - null
                    type: string
                  replication:
                    description: |-
                      How the databases replicate to the standby region. With `Asynchronous`, commits do not wait for the other
                      region, a failover loses the commits that have not arrived there, and only a person can start a failover. With
                      `Synchronous`, the services acknowledge a write only after the standby region has it, and that region takes over
                      automatically. `Synchronous` requires a `witness`. Changing the mode triggers a rolling update of the services.
                    enum:
                    - Asynchronous
                    - Synchronous
                    type: string
                  standby:
                    description: |-
                      What the standby region runs besides its datastores. With `Passive`, it runs nothing else. With `Serving`, it also
                      runs the gateway and the built-in services, answers reads of the catalogue from its own copy, and forwards all
                      other requests to the active region. Changing it triggers a rolling update of the gateway, the services and the
                      link. Defaults to `Passive`.
                    enum:
                    - Passive
                    - Serving
                    - null
                    type: string
                  witness:
                    description: |-
                      A Kubernetes API server at a third site, which decides between the regions when they cannot reach each other. It
                      is used only with `Synchronous` replication.
                    properties:
                      kubeconfigSecretRef:
                        description: |-
                          A Secret with a kubeconfig in the key `kubeconfig`. Its current context names the API server and the namespace
                          of the ConfigMap `SHOP-witness`, which its user must be allowed to get, create and update. Both regions must name
                          the same server and namespace. A changed Secret is used without a restart.
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - kubeconfigSecretRef
                    type: object
                required:
                - link
                - preferredRegion
                - regions
                - replication
                type: object
              networkPolicy:
                default:
                  enabled: true
                  monitoringNamespaces:
                  - monitoring
                description: |-
                  Controls which clients can connect to the pods of the shop. By default, each component accepts connections only
                  from the components that need it. Changing it does not restart any pods.
                properties:
                  enabled:
                    default: true
                    description: |-
                      If true, each workload gets a NetworkPolicy that admits only the operator and the components of the shop that
                      need access. Network policies are additive, so you can admit other clients by creating your own. Defaults to
                      true.
                    type: boolean
                  gatewayNamespaces:
                    description: |-
                      The namespaces whose pods can connect to the gateway, such as the namespace of your Ingress controller. At most
                      16 are allowed. By default, any client can connect, including clients outside the cluster.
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
                      The namespaces whose pods can scrape the shop's metrics and access its metrics, log and alert stores. List the
                      namespaces of your Prometheus and Grafana. At most 16 are allowed. Defaults to `[monitoring]`.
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
                description: |-
                  Configures the collection of metrics, logs and traces, and alerting. By default, nothing is collected. Requests
                  never wait for these components, and changes in this section do not restart any datastore.
                properties:
                  alerts:
                    default:
                      storage: {}
                    description: |-
                      Configures alert notifications. It applies only in the mode `embedded`. Changing it restarts Alertmanager, which
                      keeps its silences. Updated values in the referenced Secrets take effect within about a minute.
                    properties:
                      dashboardsUrl:
                        description: |-
                          The base URL for dashboard links in alerts, such as `https://grafana.example.com`. Defaults to
                          `http://localhost:3000`, where `./shop dashboards` serves the dashboards. Changing it restarts the metrics
                          store.
                        maxLength: 512
                        pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                        type: string
                      heartbeat:
                        description: |-
                          A webhook that is called about once a minute while alerting works. Use it for a dead man's switch outside the
                          cluster. It is unset by default, so nobody is notified if alerting itself fails.
                        properties:
                          urlSecretRef:
                            description: |-
                              Selects the Secret key that contains the webhook URL. The URL is stored in a Secret because it is usually a
                              credential.
                            properties:
                              key:
                                description: The key to select from the Secret.
                                maxLength: 253
                                minLength: 1
                                pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]*$
                                type: string
                              name:
                                description: The name of a Secret in the shop's namespace.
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
                        description: |-
                          The receivers of alert notifications, at most 16. Each receives every alert that has one of its severities. By
                          default, there are no receivers, and alerts are only displayed.
                        items:
                          description: >-
                            A receiver of alert notifications. At least one of `email`, `webhook`, `slack`
                            and `pagerDuty` is required.
                          properties:
                            email:
                              description: Sends notifications by email, through the SMTP server in `spec.email`.
                              properties:
                                to:
                                  description: The recipient, as a single email address such as `on-call@example.com`.
                                  maxLength: 320
                                  minLength: 3
                                  pattern: ^[^@\s,<>{}]+@[A-Za-z0-9.-]+$
                                  type: string
                              required:
                              - to
                              type: object
                            name:
                              description: >-
                                The unique name of the receiver, with at most 40 lowercase letters, digits and
                                `-`, such as `on-call`.
                              maxLength: 40
                              minLength: 1
                              pattern: ^[a-z0-9][a-z0-9-]*$
                              type: string
                            pagerDuty:
                              description: Sends notifications to PagerDuty through its Events API v2.
                              properties:
                                secretRef:
                                  description: >-
                                    A Secret in the shop's namespace whose `routing-key` entry contains the
                                    PagerDuty integration key.
                                  properties:
                                    name:
                                      maxLength: 253
                                      minLength: 1
                                      pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                                      type: string
                                  required:
                                  - name
                                  type: object
                                url:
                                  description: |-
                                    The URL of the Events API. Defaults to `https://events.pagerduty.com/v2/enqueue`. Accounts in the European
                                    service region need a different URL.
                                  maxLength: 512
                                  pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                                  type: string
                              required:
                              - secretRef
                              type: object
                            severities:
                              description: |-
                                The severities that the receiver is notified of. A `critical` alert should page someone immediately, and a
                                `warning` should be handled during the working day. Defaults to both.
                              items:
                                enum:
                                - critical
                                - warning
                                type: string
                              maxItems: 2
                              type: array
                            slack:
                              description: Sends notifications to a Slack incoming webhook.
                              properties:
                                urlSecretRef:
                                  description: Selects the Secret key that contains the webhook URL.
                                  properties:
                                    key:
                                      description: The key to select from the Secret.
                                      maxLength: 253
                                      minLength: 1
                                      pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]*$
                                      type: string
                                    name:
                                      description: The name of a Secret in the shop's namespace.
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
                              description: Sends notifications as HTTP POST requests in Alertmanager's JSON format.
                              properties:
                                urlSecretRef:
                                  description: Selects the Secret key that contains the webhook URL.
                                  properties:
                                    key:
                                      description: The key to select from the Secret.
                                      maxLength: 253
                                      minLength: 1
                                      pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]*$
                                      type: string
                                    name:
                                      description: The name of a Secret in the shop's namespace.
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
                          - message: must set at least one of email, webhook, slack or pagerDuty
                            rule: has(self.email) || has(self.webhook) || has(self.slack) || has(self.pagerDuty)
                        maxItems: 16
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      runbooksUrl:
                        description: |-
                          The URL at which you have published the `runbooks` directory, such as
                          `https://git.example.com/shop/blob/main/runbooks`. Each alert links to this URL followed by `/<alert>.md`.
                          Defaults to the project's repository. Changing it restarts the metrics store.
                        maxLength: 512
                        pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                        type: string
                      storage:
                        default: {}
                        description: |-
                          The persistent volume in which Alertmanager stores silences. Its size defaults to `1Gi`. The volume is retained
                          when the shop is deleted.
                        properties:
                          className:
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                        x-kubernetes-validations:
                        - fieldPath: .size
                          message: "cannot be lowered: volumes cannot shrink; omit the field to keep the current size"
                          rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                        - fieldPath: .className
                          message: "cannot be changed after creation: to use another StorageClass, create a new shop"
                          rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                    type: object
                  collector:
                    default:
                      resources:
                        limits: {}
                        requests: {}
                    description: >-
                      Configures the collector, which receives traces and logs and reads statistics
                      from the datastores.
                    properties:
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: |-
                          The compute resources of the collector pod. Unset values are derived from `spec.audience`. Changing them
                          restarts the pod.
                        properties:
                          limits:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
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
                    description: >-
                      Configures VictoriaLogs, which stores logs and traces. It applies only in the
                      mode `embedded`.
                    properties:
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: |-
                          The compute resources of the log store. Unset values are derived from `spec.audience`. Changing them restarts
                          the pod.
                        properties:
                          limits:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                      retentionDays:
                        description: |-
                          The number of days for which logs and traces are retained, from 1 to 400. Defaults to 7. Changing it restarts
                          the log store.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 400
                          rule: self >= 1 && self <= 400
                      storage:
                        default: {}
                        description: |-
                          The persistent volume of the log store. When it is 80% full, the oldest days are deleted, but the last two days
                          are always kept. Changing its size restarts the log store. The volume is retained when the shop is deleted.
                        properties:
                          className:
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                        x-kubernetes-validations:
                        - fieldPath: .size
                          message: "cannot be lowered: volumes cannot shrink; omit the field to keep the current size"
                          rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                        - fieldPath: .className
                          message: "cannot be changed after creation: to use another StorageClass, create a new shop"
                          rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                    type: object
                  metrics:
                    default:
                      resources:
                        limits: {}
                        requests: {}
                      storage: {}
                    description: >-
                      Configures VictoriaMetrics, which stores the metrics. It applies only in the
                      mode `embedded`.
                    properties:
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: |-
                          The compute resources of the metrics store. Unset values are derived from `spec.audience`. Changing them
                          restarts the pod.
                        properties:
                          limits:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                      retentionDays:
                        description: |-
                          The number of days for which metrics are retained, from 1 to 400. Error budgets cover 30 days, or the retention
                          period if that is shorter. Defaults to 31. Changing it restarts the metrics store.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 400
                          rule: self >= 1 && self <= 400
                      scrapeIntervalSeconds:
                        description: |-
                          The interval between scrapes of a pod, in seconds, from 10 to 60. Defaults to 30. Changing it restarts the
                          metrics store.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 10 and 60
                          rule: self >= 10 && self <= 60
                      storage:
                        default: {}
                        description: |-
                          The persistent volume of the metrics store. When it is full, the store accepts no new samples. The volume is
                          retained when the shop is deleted.
                        properties:
                          className:
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                        x-kubernetes-validations:
                        - fieldPath: .size
                          message: "cannot be lowered: volumes cannot shrink; omit the field to keep the current size"
                          rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                        - fieldPath: .className
                          message: "cannot be changed after creation: to use another StorageClass, create a new shop"
                          rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                    type: object
                  mode:
                    default: none
                    description: |-
                      Selects the monitoring stack. With `none`, pods export metrics and write logs, but nothing collects them. With
                      `embedded`, the shop runs its own VictoriaMetrics, VictoriaLogs and Alertmanager. With `external`, the shop uses
                      your Prometheus, Grafana and trace store. Defaults to `none`. Changing the mode from or to `none` triggers a
                      rolling update of the gateway and the services. Volumes are retained when the mode changes.
                    enum:
                    - none
                    - embedded
                    - external
                    type: string
                  pods:
                    description: |-
                      Scheduling constraints, labels and annotations for the collector and the stores, merged with `spec.pods`.
                      Changing them restarts these pods.
                    properties:
                      affinity:
                        properties:
                          nodeAffinity:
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
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are reserved for the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            must not contain a label reserved for the operator or Kubernetes
                            (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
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
                      The URL of your Prometheus in the mode `external`, such as `http://prometheus.monitoring:9090`. It must be
                      reachable without authentication, and is queried for `status.errorBudgetLeft`. It is unset by default. Changing
                      it restarts the collector.
                    maxLength: 512
                    pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                    type: string
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are reserved for the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        must not contain a label reserved for the operator or Kubernetes
                        (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  traces:
                    default: {}
                    description: |-
                      Configures trace sampling and the export of traces. A request that fails in a service records its spans in that
                      service even if it was not sampled.
                    properties:
                      checkoutSamplePercent:
                        description: |-
                          The percentage of checkouts that are traced, from 0 to 100 in steps of 0.01. Defaults to 100 for up to one
                          million daily active users, and to 10 above that. Changing it triggers a rolling update of the gateway.
                        format: double
                        maximum: 100.0
                        minimum: 0.0
                        type: number
                      otlp:
                        description: |-
                          Exports traces to your own trace store or OpenTelemetry Collector. It is unset by default, in which case nothing
                          is traced in the mode `external`. Changing it restarts the collector.
                        properties:
                          endpoint:
                            description: >-
                              The base URL of an OTLP/HTTP endpoint, such as `http://tempo.monitoring:4318`.
                              OTLP over gRPC is not supported.
                            maxLength: 512
                            pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                            type: string
                          secretRef:
                            description: |-
                              An optional Secret in the shop's namespace with one or both of the keys `headers` and `ca.crt`. `headers`
                              contains comma-separated `name=value` pairs. `ca.crt` contains PEM-encoded CA certificates to trust in addition
                              to the public CAs.
                            properties:
                              name:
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
                        description: |-
                          The percentage of requests other than checkouts that are traced, from 0 to 100 in steps of 0.01. Defaults to 1
                          for up to one million daily active users, and to 0.1 above that. Changing it triggers a rolling update of the
                          gateway.
                        format: double
                        maximum: 100.0
                        minimum: 0.0
                        type: number
                    type: object
                type: object
              opensearch:
                description: |-
                  Enables OpenSearch as the product search engine. It requires `kafka`. Set it to `{}` to use the default
                  settings. By default, OpenSearch is not deployed and searches run in PostgreSQL. Adding or removing it triggers
                  a rolling update of the `product` service.
                properties:
                  external:
                    description: |-
                      Uses an existing OpenSearch. It excludes the other fields of this section. Changing it triggers a rolling update
                      of the `product` service.
                    properties:
                      endpoint:
                        description: The `host:port` of the REST API, which is called with basic authentication.
                        maxLength: 259
                        pattern: ^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?:[0-9]{1,5}$
                        type: string
                      indexPrefix:
                        description: |-
                          The text before the names of the shop's indexes and of their alias `products`. No two shops may share it.
                          Defaults to `<namespace>.<name>.`.
                        maxLength: 128
                        minLength: 1
                        pattern: ^[a-z0-9][a-z0-9_.-]*$
                        type: string
                      secretRef:
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                      tls:
                        type: boolean
                    required:
                    - endpoint
                    - secretRef
                    type: object
                  image:
                    description: The container image, which must be built on the default image.
                    maxLength: 512
                    minLength: 1
                    type: string
                  nodes:
                    description: "The number of nodes: 1, or from 3 to 48."
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be 1, or between 3 and 48
                      rule: self == 1 || (self >= 3 && self <= 48)
                  pods:
                    description: >-
                      Scheduling constraints, labels and annotations for the pods of this component,
                      merged with `spec.pods`.
                    properties:
                      affinity:
                        properties:
                          nodeAffinity:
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
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are reserved for the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            must not contain a label reserved for the operator or Kubernetes
                            (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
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
                    description: The compute resources of each node.
                    properties:
                      limits:
                        default: {}
                        properties:
                          cpu:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      requests:
                        default: {}
                        properties:
                          cpu:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                    type: object
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are reserved for the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        must not contain a label reserved for the operator or Kubernetes
                        (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  storage:
                    default: {}
                    description: The persistent volume of each node.
                    properties:
                      className:
                        maxLength: 253
                        minLength: 1
                        type: string
                      size:
                        maxLength: 24
                        minimum: 0.0
                        pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .size
                      message: "cannot be lowered: volumes cannot shrink; omit the field to keep the current size"
                      rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                    - fieldPath: .className
                      message: "cannot be changed after creation: to use another StorageClass, create a new shop"
                      rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                type: object
              overcommit:
                default: false
                description: |-
                  Reduces resource requests so that a shop can be evaluated on a small or shared cluster. If true, most pods
                  request 5% of the CPU and a quarter of the memory that they are sized for. Limits and explicitly set requests
                  are not affected. Defaults to false. Changing it triggers a rolling restart of all pods.
                type: boolean
              payment:
                description: |-
                  The payment provider. Defaults to the test provider, which charges no money, so every order is free. Changing it
                  triggers a rolling update of the `payment` service, and changing the provider also of the `order` service.
                properties:
                  callsPerSecond:
                    description: |-
                      The number of calls per second that the shop may make to Stripe, from 1 to 60000. Set it to the rate limit of
                      your Stripe account. An order takes three calls. Defaults to 100.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 1 and 60000
                      rule: self >= 1 && self <= 60000
                  provider:
                    description: |-
                      The payment provider: `stripe` or `test`. The `test` provider charges no money and treats any checkout with the
                      token `tok_ok` as paid.
                    enum:
                    - test
                    - stripe
                    type: string
                  publishableKey:
                    description: |-
                      The Stripe publishable key, which starts with `pk_`. The storefront needs it for the card form when the provider
                      is `stripe`.
                    maxLength: 256
                    pattern: ^pk_[A-Za-z0-9_]+$
                    type: string
                  secretRef:
                    description: |-
                      A Secret in the shop's namespace with the keys `stripe-key` and `stripe-webhook-secret`. It is required for
                      `stripe` and not allowed for `test`. Updated values are read when the pods of the `payment` service start.
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                    required:
                    - name
                    type: object
                  url:
                    description: >-
                      The base URL of the Stripe API. Set it to use a proxy or a mock server.
                      Defaults to `https://api.stripe.com`.
                    maxLength: 512
                    pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                    type: string
                required:
                - provider
                type: object
                x-kubernetes-validations:
                - message: >-
                    secretRef is required for the provider stripe and not allowed for the provider
                    test
                  rule: (self.provider == 'stripe') == has(self.secretRef)
              podSecurity:
                description: |-
                  The user and group IDs of all pods. They own the files on the volumes, so they cannot be changed once the
                  shop's pods have run.
                properties:
                  assignedIds:
                    description: |-
                      If true, the pods name no user, group or `fsGroup`, so that the cluster can assign them, as OpenShift does.
                      Defaults to false.
                    type: boolean
                  runAsUser:
                    description: |-
                      The ID that all pods use as their user, group and `fsGroup`, from 1000 to 2147483647. It cannot be combined with
                      `assignedIds`. By default, PostgreSQL and PgBouncer use 26, and all other pods use 1000.
                    maximum: 2147483647.0
                    minimum: 1000.0
                    type: integer
                type: object
                x-kubernetes-validations:
                - fieldPath: .runAsUser
                  message: cannot be combined with assignedIds
                  rule: "!has(self.runAsUser) || !has(self.assignedIds) || !self.assignedIds"
              pods:
                description: |-
                  Scheduling constraints, labels and annotations for all pods of the shop. By default, pods can run on any node.
                  Each component also has a `pods` field, which is merged with this one and takes precedence. Changing it triggers
                  a rolling restart of all pods.
                properties:
                  affinity:
                    description: >-
                      Node scheduling rules that `nodeSelector` cannot express. The operator controls
                      how pods are spread across nodes.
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
                    description: Up to 32 additional pod annotations.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are reserved for the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  labels:
                    additionalProperties:
                      type: string
                    description: >-
                      Up to 32 additional pod labels. Labels that the operator uses to select its
                      pods are rejected.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        must not contain a label reserved for the operator or Kubernetes
                        (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: |-
                      Up to 32 labels that a node must have, such as `disktype: ssd`. A pod with a node-local volume cannot move to
                      another node, so make sure that its node matches.
                    maxProperties: 32
                    type: object
                  priorityClassName:
                    description: The name of an existing PriorityClass for the pods.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                    type: string
                  tolerations:
                    description: Up to 32 tolerations for node taints, as in a Pod spec.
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
                description: |-
                  Policies for failover, rate limiting, calls to services, graceful degradation and autoscaling. By default,
                  databases fail over automatically within a few seconds. Changing a policy does not restart any pods.
                properties:
                  autoscaling:
                    description: |-
                      The default autoscaling behavior of built-in services and their workers. It applies to those that set neither
                      `replicas` nor `autoscaling`.
                    properties:
                      enabled:
                        description: |-
                          If true, built-in services and their workers scale with their load, which requires metrics-server. If false,
                          they always run enough pods for the peak load of the audience. Defaults to true, except for the size `tiny` and
                          with `overcommit`.
                        type: boolean
                    type: object
                  failover:
                    default: {}
                    description: |-
                      Controls how quickly a database replaces a failed primary or stops waiting for a failed standby. A sentinel
                      process beside each database instance and each connection pooler probes the primary. When a majority of them
                      finds that it has failed, the primary is fenced and its synchronous standby is promoted. Without this fast
                      failover, Patroni fails over on its own after 20 to 25 seconds.
                    properties:
                      coolDown:
                        description: |-
                          The period after a fast failover during which further failovers of the same shard are left to Patroni, up to
                          `1h`. Defaults to `1m`. A primary that is known to have stopped is replaced regardless of this period.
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
                          How long a write on the primary, or its confirmation by a standby, can take before that server is considered
                          failed. The range is `1s` to `10s`, for example `2500ms`. Defaults to `2s`. Choose a value longer than the disk
                          and network stalls that occur in normal operation.
                        maxLength: 12
                        minLength: 2
                        pattern: >-
                          ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                        type: string
                        x-kubernetes-validations:
                        - message: "must be at least 1s: probes run every 500ms, and each needs a network round trip and a disk write"
                          rule: duration(self) >= duration('1s')
                        - message: "must be at most 10s: after that, PostgreSQL disconnects the standby, which then cannot be promoted"
                          rule: duration(self) <= duration('10s')
                      enabled:
                        description: |-
                          Whether fast failover is enabled. By default, it is enabled for each database that has a synchronous standby. An
                          explicit true is rejected unless every database has one. If false, failover is left to Patroni alone.
                        type: boolean
                      maxPerHour:
                        description: |-
                          The maximum number of fast failovers per shard and hour, from 1 to 100. Further failovers are left to Patroni.
                          Defaults to 3.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 100
                          rule: self >= 1 && self <= 100
                    type: object
                  outbox:
                    description: >-
                      Limits the backlog of unpublished events, which determines how long orders are
                      accepted while RabbitMQ is down.
                    properties:
                      maxEvents:
                        description: |-
                          The number of unpublished events at which a shard starts to reject checkouts, from 100 to 1000000. Each order is
                          one event. Defaults to 250000.
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 100 and 1000000
                          rule: self >= 100 && self <= 1000000
                    type: object
                  rateLimit:
                    description: |-
                      Limits the request rate of each client. By default, requests are not limited. Set it to `{}` to enable the
                      default limits. Each limit is a token bucket that allows a burst of the given number of requests and refills at
                      that number per minute. A request counts against one limit only. Unless `shadowMode` is true, this field
                      requires `spec.gateway.clientAddress` or `spec.gateway.externalTrafficPolicy: Local`.
                    properties:
                      addressCheckoutsPerMinute:
                        description: |-
                          The number of checkouts allowed per minute for all customers and guests at one IP address together, from 1 to
                          60000. It limits the testing of stolen cards. Defaults to 3 times `checkoutsPerMinute`.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 60000
                          rule: self >= 1 && self <= 60000
                      addressRequestsPerMinute:
                        description: |-
                          The number of requests allowed per minute for all customers and guests at one IP address together, from 1 to
                          60000. Defaults to 20 times `requestsPerMinute`.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 60000
                          rule: self >= 1 && self <= 60000
                      addressVouchersPerMinute:
                        description: |-
                          The number of cart requests with a voucher code allowed per minute for each IP address, from 1 to 60000. It
                          limits the guessing of codes. Defaults to `requestsPerMinute`.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 60000
                          rule: self >= 1 && self <= 60000
                      checkoutsPerMinute:
                        description: >-
                          The number of checkouts allowed per minute for each customer, from 1 to 60000.
                          Defaults to 10.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 60000
                          rule: self >= 1 && self <= 60000
                      exempt:
                        description: |-
                          The networks whose requests are not rate limited, in CIDR notation, such as `10.1.0.0/24`. At most 256 are
                          allowed.
                        items:
                          format: cidr
                          maxLength: 49
                          type: string
                          x-kubernetes-validations:
                          - message: must not cover all addresses, because that would include every customer
                            rule: "!self.endsWith('/0')"
                        maxItems: 256
                        type: array
                      loginsPerMinute:
                        description: |-
                          The number of logins allowed per minute for each IP address, from 1 to 60000. Resets and changes of credentials
                          also count. Defaults to 10.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 60000
                          rule: self >= 1 && self <= 60000
                      maxUnpaidOrders:
                        description: |-
                          The number of unpaid orders in the last 15 minutes at which a customer's further checkouts are rejected with
                          HTTP 429. The range is 1 to 60000. Defaults to 5.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 60000
                          rule: self >= 1 && self <= 60000
                      registrationsPerMinute:
                        description: >-
                          The number of registrations allowed per minute for each IP address, from 1 to
                          60000. Defaults to 5.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 60000
                          rule: self >= 1 && self <= 60000
                      requestsPerMinute:
                        description: |-
                          The number of requests allowed per minute for each customer, or for each IP address if the request has no access
                          token. The range is 1 to 60000. Defaults to 100.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 60000
                          rule: self >= 1 && self <= 60000
                      scope:
                        default: Global
                        description: |-
                          How requests are counted. With `Global`, the gateway pods share their counts. With `Local`, each pod enforces
                          its own share of the limit, which is cheaper but less accurate. Defaults to `Global`.
                        enum:
                        - Global
                        - Local
                        type: string
                      shadowMode:
                        default: false
                        description: >-
                          If true, requests that exceed a limit are counted in the metrics but still
                          served. Defaults to false.
                        type: boolean
                    type: object
                  services:
                    additionalProperties:
                      description: The traffic policy of one service.
                      properties:
                        admissionControl:
                          description: |-
                            Configures load shedding. While the service is overloaded, it rejects requests immediately, and sheds checkouts
                            last. It is available only for built-in services.
                          properties:
                            enabled:
                              description: Whether the service sheds load when it is overloaded. Defaults to true.
                              type: boolean
                            latencyTarget:
                              description: |-
                                The latency threshold for overload. A pod is considered overloaded when most of its responses consistently take
                                longer than this. The range is `50ms` to `5s`, and the value must be shorter than `timeout`. Defaults to `500ms`
                                or half of `timeout`, whichever is shorter.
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
                            Whether the edge cache stores the public responses of the service. Defaults to true for `product` and
                            `recommendation`, and to false for custom services. The other built-in services have no public responses and
                            cannot be cached.
                          type: boolean
                        circuitBreaker:
                          default: {}
                          description: |-
                            Limits concurrent connections and requests to the service. A request that exceeds a limit is rejected
                            immediately with HTTP 503. Each gateway pod applies the limits independently, and counts checkouts separately
                            from other requests.
                          properties:
                            maxConnections:
                              description: >-
                                The maximum number of connections to all pods of the service combined, from 1
                                to 60000. Defaults to 512.
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 1 and 60000
                                rule: self >= 1 && self <= 60000
                            maxParallelRequests:
                              description: The maximum number of concurrent requests, from 1 to 60000. Defaults to 1024.
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 1 and 60000
                                rule: self >= 1 && self <= 60000
                            maxPendingRequests:
                              description: >-
                                The maximum number of requests that can wait for a connection, from 1 to 60000.
                                Defaults to 256.
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 1 and 60000
                                rule: self >= 1 && self <= 60000
                          type: object
                        degrade:
                          description: |-
                            Configures graceful degradation: the response that a GET request receives instead of a 5xx error. It is
                            available for `product`, `recommendation` and custom services.
                          properties:
                            body:
                              description: |-
                                The fallback response for the mode `Default`, as a string of JSON with at most 2048 characters. If it is unset,
                                `recommendation` returns the best sellers, or an empty list if those are unavailable.
                              maxLength: 2048
                              minLength: 1
                              type: string
                            maxStaleness:
                              description: |-
                                How long after its expiry a cached response can still be served as a fallback, from `0s` to `24h`. Defaults to
                                `1h`.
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
                                Selects the fallback response. `StaleCache`, `Default` and `Omit` all serve the last response from the edge
                                cache if there is one. Otherwise, `StaleCache` returns the error, `Default` returns `body`, and `Omit` returns
                                HTTP 204. `Fail` always returns the error. If `degrade` is unset, the mode is `Default` for `recommendation` and
                                `StaleCache` for other cached services.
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
                            message: cannot be set with the mode Fail, which never serves stale responses
                            rule: "!has(self.maxStaleness) || self.mode != 'Fail'"
                        outlierDetection:
                          default: {}
                          description: Configures the temporary ejection of failing pods from load balancing.
                          properties:
                            baseEjectionTime:
                              description: |-
                                How long a pod is ejected the first time, from `1s` to `5m`. Each repeated ejection lasts longer by the same
                                amount. Defaults to `30s`.
                              maxLength: 12
                              minLength: 2
                              pattern: >-
                                ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                              type: string
                              x-kubernetes-validations:
                              - message: must be between 1s and 5m
                                rule: duration(self) >= duration('1s') && duration(self) <= duration('5m')
                            consecutiveErrors:
                              description: |-
                                The number of consecutive timeouts, lost connections or server errors after which a pod is ejected, from 1
                                to 1000. Defaults to 5.
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 1 and 1000
                                rule: self >= 1 && self <= 1000
                            panicThreshold:
                              description: |-
                                The percentage of remaining pods below which ejected pods receive requests again, from 0 to 100. With 0, a
                                service whose pods are all failing receives no requests, and its callers get an immediate response. Defaults
                                to 50. The default is 0 for `recommendation`, and for a service that has `degrade.mode` `Default` or `Omit`.
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 0 and 100
                                rule: self >= 0 && self <= 100
                          type: object
                        retry:
                          default: {}
                          description: |-
                            Configures retries. Only requests that are safe to repeat are retried: GET requests, checkouts with an
                            `Idempotency-Key` header, and requests that did not reach the service.
                          properties:
                            attempts:
                              description: |-
                                The maximum number of retries after the first attempt, from 0 to 10. Each retry goes to a different pod if one
                                is available. Defaults to 5.
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 0 and 10
                                rule: self >= 0 && self <= 10
                            backoff:
                              description: |-
                                The maximum delay before the first retry, from `1ms` to `10s`. Later retries wait up to twice this long.
                                Defaults to `50ms`.
                              maxLength: 12
                              minLength: 2
                              pattern: >-
                                ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                              type: string
                              x-kubernetes-validations:
                              - message: must be between 1ms and 10s
                                rule: duration(self) >= duration('1ms') && duration(self) <= duration('10s')
                            budgetPercent:
                              description: >-
                                The maximum number of concurrent retries, as a percentage of the active
                                requests, from 0 to 100. Defaults to 20.
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 0 and 100
                                rule: self >= 0 && self <= 100
                            minConcurrent:
                              description: |-
                                The number of concurrent retries that are always allowed, regardless of `budgetPercent`. The range is 0 to 1000.
                                Defaults to 16.
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 0 and 1000
                                rule: self >= 0 && self <= 1000
                            perTryTimeout:
                              description: |-
                                How long to wait for the start of the response to a GET request before retrying it. It must be at least `10ms`
                                and shorter than `timeout`. By default, there is no per-try timeout.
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
                            The time limit for a complete response, including all retries, from `10ms` to `5m`. When it expires, the client
                            receives HTTP 504. Defaults to `15s`. The default is `3s` for `recommendation`, and for a service that has
                            `degrade.mode` `Default` or `Omit` and no `retry.perTryTimeout`.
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
                        message: must be shorter than timeout, or no time is left for a retry
                        rule: "!has(self.retry) || !has(self.retry.perTryTimeout) || duration(self.retry.perTryTimeout) < duration(has(self.timeout) ? self.timeout : '15s')"
                      - fieldPath: .admissionControl.latencyTarget
                        message: must be shorter than timeout, or requests would time out before load is shed
                        rule: "!has(self.timeout) || !has(self.admissionControl) || !has(self.admissionControl.latencyTarget) || duration(self.admissionControl.latencyTarget) < duration(self.timeout)"
                    description: |-
                      Traffic policies for built-in and custom services, keyed by service name, with at most 40 entries. A policy
                      controls how the service is called and what customers receive while it is failing.
                    maxProperties: 40
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        admissionControl applies only to built-in services; use circuitBreaker to limit
                        a custom service
                      rule: "!self.exists(name, has(self[name].admissionControl) && !(name in ['user', 'product', 'order', 'inventory', 'payment', 'recommendation', 'reconciliation']))"
                    - message: "cache and degrade apply only to product, recommendation and custom services: accounts, orders, stock and payments must be served as they are, never from a cache or a fallback"
                      rule: "!self.exists(name, ((has(self[name].cache) ? self[name].cache : name in ['product', 'recommendation']) || has(self[name].degrade)) && name in ['user', 'product', 'order', 'inventory', 'payment', 'recommendation', 'reconciliation'] && !(name in ['product', 'recommendation']))"
                    - message: "degrade.mode of product must be StaleCache or Fail: a default response cannot replace a product"
                      rule: "!self.exists(name, has(self[name].degrade) && name == 'product' && self[name].degrade.mode in ['Default', 'Omit'])"
                    - message: "degrade.mode StaleCache and degrade.maxStaleness need cache: true"
                      rule: "!self.exists(name, has(self[name].degrade) && (self[name].degrade.mode == 'StaleCache' || has(self[name].degrade.maxStaleness)) && !(has(self[name].cache) ? self[name].cache : name in ['product', 'recommendation']))"
                    - message: degrade.mode Default requires degrade.body, except for recommendation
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
                description: |-
                  Configures the PostgreSQL databases: `catalog`, `orders` (sharded by customer), `payments` and, optionally,
                  `inventory` and `content` (both sharded by product) and `analytics`.
                properties:
                  analytics:
                    description: |-
                      Gives recommendations and sales figures their own database, `analytics`, which has no shards. Adding the section
                      transfers the existing data online. It cannot be removed after the database has been created, or combined with
                      `external`.
                    properties:
                      parameters:
                        additionalProperties:
                          type: string
                        default: {}
                        description: "Up to 64 `postgresql.conf` parameters, such as `work_mem: 16MB`."
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - message: "must not contain a parameter that the operator manages: archive_cleanup_command, archive_command, archive_library, archive_mode, cluster_name, config_file, data_checksums, data_directory, default_transaction_read_only, fsync, full_page_writes, hba_file, hot_standby, ident_file, listen_addresses, local_preload_libraries, max_connections, max_replication_slots, max_wal_senders, port, primary_conninfo, primary_slot_name, recovery_target, reserved_connections, restore_command, session_preload_libraries, shared_preload_libraries, ssl, superuser_reserved_connections, synchronous_commit, synchronous_standby_names, unix_socket_directories, unix_socket_group, wal_level, wal_log_hints"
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
                            parameter names must consist of lower-case letters, digits, '_' and '.', and
                            start with a letter or '_'
                          rule: self.all(name, name.matches('^[a-z_][a-z0-9_.]*$'))
                      pods:
                        description: >-
                          Scheduling constraints, labels and annotations for this database and its
                          connection poolers, merged with `spec.postgres.pods`.
                        properties:
                          affinity:
                            properties:
                              nodeAffinity:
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
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: annotations starting with shop-operator.io/ are reserved for the operator
                              rule: self.all(key, !key.startsWith('shop-operator.io/'))
                          labels:
                            additionalProperties:
                              type: string
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: >-
                                must not contain a label reserved for the operator or Kubernetes
                                (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                              rule: >-
                                self.all(key, !key.startsWith('app.kubernetes.io/') &&
                                !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                                'role']))
                          nodeSelector:
                            additionalProperties:
                              type: string
                            maxProperties: 32
                            type: object
                          priorityClassName:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                          tolerations:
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
                      pooler:
                        description: Configures the PgBouncer connection poolers of this database.
                        properties:
                          resources:
                            default:
                              limits: {}
                              requests: {}
                            description: >-
                              The compute resources of each pooler, and of the pod that coordinates a move of
                              the database.
                            properties:
                              limits:
                                default: {}
                                properties:
                                  cpu:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                  memory:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                type: object
                              requests:
                                default: {}
                                properties:
                                  cpu:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                  memory:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                type: object
                            type: object
                        type: object
                      replicas:
                        description: The number of standbys for each primary, from 0 to 8.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 0 and 8
                          rule: self >= 0 && self <= 8
                      replicationSlots:
                        description: Up to 8 logical replication slots for your own consumers, such as Debezium.
                        items:
                          properties:
                            name:
                              description: >-
                                The name of the slot, which consists of lower-case letters, digits and
                                underscores.
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9_]+$
                              type: string
                            plugin:
                              description: "The output plugin: `pgoutput` or `test_decoding`."
                              enum:
                              - pgoutput
                              - test_decoding
                              type: string
                          required:
                          - name
                          type: object
                        maxItems: 8
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: The compute resources of each instance.
                        properties:
                          limits:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                      revision:
                        description: An arbitrary number, initially 0.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                      storage:
                        default: {}
                        description: The persistent volume of each instance.
                        properties:
                          className:
                            description: The name of the StorageClass.
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            description: The volume size in bytes, such as `20Gi`.
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      synchronous:
                        description: Whether synchronous replication is used.
                        type: boolean
                      version:
                        description: "The major version of PostgreSQL: 17 or 18."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be one of 17, 18
                          rule: self in [17, 18]
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .synchronous
                      message: "needs replicas of at least 1: a commit waits for a standby"
                      rule: "!has(self.synchronous) || !self.synchronous || !has(self.replicas) || self.replicas >= 1"
                  catalog:
                    default:
                      parameters: {}
                      resources:
                        limits: {}
                        requests: {}
                      storage: {}
                    description: >-
                      Configures the `catalog` database, which stores products and, by default, the
                      stock. Its workload is read-heavy.
                    properties:
                      parameters:
                        additionalProperties:
                          type: string
                        default: {}
                        description: |-
                          Up to 64 `postgresql.conf` parameters, such as `work_mem: 16MB`. The operator rejects parameters that it manages
                          itself, names and values that PostgreSQL does not accept, buffers that do not fit in memory, and string
                          parameters such as `timezone` that can only be validated by starting the server. A parameter that is removed
                          returns to its default. Most changes take effect immediately. Changing `shared_buffers` triggers a rolling
                          restart of the instances, and the `Degraded` condition lists any other parameter that requires a restart.
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - message: "must not contain a parameter that the operator manages: archive_cleanup_command, archive_command, archive_library, archive_mode, cluster_name, config_file, data_checksums, data_directory, default_transaction_read_only, fsync, full_page_writes, hba_file, hot_standby, ident_file, listen_addresses, local_preload_libraries, max_connections, max_replication_slots, max_wal_senders, port, primary_conninfo, primary_slot_name, recovery_target, reserved_connections, restore_command, session_preload_libraries, shared_preload_libraries, ssl, superuser_reserved_connections, synchronous_commit, synchronous_standby_names, unix_socket_directories, unix_socket_group, wal_level, wal_log_hints"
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
                            parameter names must consist of lower-case letters, digits, '_' and '.', and
                            start with a letter or '_'
                          rule: self.all(name, name.matches('^[a-z_][a-z0-9_.]*$'))
                      pods:
                        description: |-
                          Scheduling constraints, labels and annotations for this database and its connection poolers, merged with
                          `spec.postgres.pods`. Use them, for example, to run `payments` on dedicated nodes. Changing them restarts every
                          instance of the database.
                        properties:
                          affinity:
                            properties:
                              nodeAffinity:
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
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: annotations starting with shop-operator.io/ are reserved for the operator
                              rule: self.all(key, !key.startsWith('shop-operator.io/'))
                          labels:
                            additionalProperties:
                              type: string
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: >-
                                must not contain a label reserved for the operator or Kubernetes
                                (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                              rule: >-
                                self.all(key, !key.startsWith('app.kubernetes.io/') &&
                                !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                                'role']))
                          nodeSelector:
                            additionalProperties:
                              type: string
                            maxProperties: 32
                            type: object
                          priorityClassName:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                          tolerations:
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
                      pooler:
                        description: Configures the PgBouncer connection poolers of this database.
                        properties:
                          resources:
                            default:
                              limits: {}
                              requests: {}
                            description: |-
                              The compute resources of each pooler, and of the pod that coordinates a move of the database. Unset values are
                              derived from `spec.audience`. Changing them triggers a rolling update of the poolers.
                            properties:
                              limits:
                                default: {}
                                properties:
                                  cpu:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                  memory:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                type: object
                              requests:
                                default: {}
                                properties:
                                  cpu:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                  memory:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                type: object
                            type: object
                        type: object
                      replicas:
                        description: |-
                          The number of standbys for each primary, from 0 to 8. The default is derived from `spec.audience`. Changing it
                          adds or removes standbys without restarting other pods. If the pod to be removed is the primary, a switchover
                          happens first.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 0 and 8
                          rule: self >= 0 && self <= 8
                      replicationSlots:
                        description: |-
                          Up to 8 logical replication slots for your own consumers, such as Debezium. Each shard gets every slot, and
                          keeps it through failovers and switchovers. The slots and `replicas` together must not exceed 8. Adding a slot
                          restarts PostgreSQL on the standbys, and removing one drops it. A database that has slots cannot be moved.
                        items:
                          properties:
                            name:
                              description: |-
                                The name of the slot, which consists of lower-case letters, digits and underscores. It must not start with
                                `pg_`, `shop_move_`, or the names of the shop and the database, as in `demo_orders_`.
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9_]+$
                              type: string
                            plugin:
                              description: |-
                                The output plugin: `pgoutput` or `test_decoding`. Defaults to `pgoutput`. Changing it drops the slot and creates
                                a new one.
                              enum:
                              - pgoutput
                              - test_decoding
                              type: string
                          required:
                          - name
                          type: object
                        maxItems: 8
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: |-
                          The compute resources of each instance. `shared_buffers` is set to a quarter of the memory. Unset values are
                          derived from `spec.audience`. Changing them triggers a rolling restart.
                        properties:
                          limits:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                      revision:
                        description: |-
                          An arbitrary number, initially 0. Changing it starts an online migration to new servers, which rebalances the
                          shards and removes bloat.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                      storage:
                        default: {}
                        description: >-
                          The persistent volume of each instance. The volume is retained when the shop is
                          deleted.
                        properties:
                          className:
                            description: |-
                              The name of the StorageClass. Defaults to the cluster's default class for a new database, and to the current
                              class for an existing one. Changing it starts an online migration to new servers.
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            description: |-
                              The volume size in bytes, such as `20Gi`. The default is derived from `spec.audience` when the shop is created.
                              Increasing it expands the volumes without a restart if the StorageClass allows expansion. Decreasing it starts
                              an online migration to new servers.
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      synchronous:
                        description: |-
                          Whether synchronous replication is used. If true, a commit waits until a standby has received it, so that a
                          failover loses no committed data. Defaults to true if the database has a standby. Changing it does not restart
                          any pods.
                        type: boolean
                      version:
                        description: |-
                          The major version of PostgreSQL: 17 or 18. Defaults to 17 for a new database, and to the current version for an
                          existing one. Changing it starts an online migration to new servers (see `spec.postgres.moves`).
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be one of 17, 18
                          rule: self in [17, 18]
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .synchronous
                      message: "needs replicas of at least 1: a commit waits for a standby"
                      rule: "!has(self.synchronous) || !self.synchronous || !has(self.replicas) || self.replicas >= 1"
                  content:
                    description: |-
                      Gives the descriptions and the edit history of products their own database, `content`, which is sharded by
                      product. A search then finds words in descriptions only with `spec.opensearch`. Adding the section transfers the
                      existing data online. It cannot be removed after the database has been created, or combined with `external`.
                    properties:
                      parameters:
                        additionalProperties:
                          type: string
                        default: {}
                        description: "Up to 64 `postgresql.conf` parameters, such as `work_mem: 16MB`."
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - message: "must not contain a parameter that the operator manages: archive_cleanup_command, archive_command, archive_library, archive_mode, cluster_name, config_file, data_checksums, data_directory, default_transaction_read_only, fsync, full_page_writes, hba_file, hot_standby, ident_file, listen_addresses, local_preload_libraries, max_connections, max_replication_slots, max_wal_senders, port, primary_conninfo, primary_slot_name, recovery_target, reserved_connections, restore_command, session_preload_libraries, shared_preload_libraries, ssl, superuser_reserved_connections, synchronous_commit, synchronous_standby_names, unix_socket_directories, unix_socket_group, wal_level, wal_log_hints"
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
                            parameter names must consist of lower-case letters, digits, '_' and '.', and
                            start with a letter or '_'
                          rule: self.all(name, name.matches('^[a-z_][a-z0-9_.]*$'))
                      pods:
                        description: >-
                          Scheduling constraints, labels and annotations for this database and its
                          connection poolers, merged with `spec.postgres.pods`.
                        properties:
                          affinity:
                            properties:
                              nodeAffinity:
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
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: annotations starting with shop-operator.io/ are reserved for the operator
                              rule: self.all(key, !key.startsWith('shop-operator.io/'))
                          labels:
                            additionalProperties:
                              type: string
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: >-
                                must not contain a label reserved for the operator or Kubernetes
                                (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                              rule: >-
                                self.all(key, !key.startsWith('app.kubernetes.io/') &&
                                !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                                'role']))
                          nodeSelector:
                            additionalProperties:
                              type: string
                            maxProperties: 32
                            type: object
                          priorityClassName:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                          tolerations:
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
                      pooler:
                        description: Configures the PgBouncer connection poolers of this database.
                        properties:
                          resources:
                            default:
                              limits: {}
                              requests: {}
                            description: >-
                              The compute resources of each pooler, and of the pod that coordinates a move of
                              the database.
                            properties:
                              limits:
                                default: {}
                                properties:
                                  cpu:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                  memory:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                type: object
                              requests:
                                default: {}
                                properties:
                                  cpu:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                  memory:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                type: object
                            type: object
                        type: object
                      replicas:
                        description: The number of standbys for each primary, from 0 to 8.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 0 and 8
                          rule: self >= 0 && self <= 8
                      replicationSlots:
                        description: Up to 8 logical replication slots for your own consumers, such as Debezium.
                        items:
                          properties:
                            name:
                              description: >-
                                The name of the slot, which consists of lower-case letters, digits and
                                underscores.
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9_]+$
                              type: string
                            plugin:
                              description: "The output plugin: `pgoutput` or `test_decoding`."
                              enum:
                              - pgoutput
                              - test_decoding
                              type: string
                          required:
                          - name
                          type: object
                        maxItems: 8
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: The compute resources of each instance.
                        properties:
                          limits:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                      revision:
                        description: An arbitrary number, initially 0.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                      shards:
                        description: |-
                          The number of shards, each with its own primary, from 1 to 32. The default is derived from `spec.audience` when
                          the database is created. Changing it starts online resharding (see `spec.postgres.moves`). One change can
                          increase or decrease the number by a factor of at most 4.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 32
                          rule: self >= 1 && self <= 32
                      storage:
                        default: {}
                        description: The persistent volume of each instance.
                        properties:
                          className:
                            description: The name of the StorageClass.
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            description: The volume size in bytes, such as `20Gi`.
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      synchronous:
                        description: Whether synchronous replication is used.
                        type: boolean
                      version:
                        description: "The major version of PostgreSQL: 17 or 18."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be one of 17, 18
                          rule: self in [17, 18]
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .synchronous
                      message: "needs replicas of at least 1: a commit waits for a standby"
                      rule: "!has(self.synchronous) || !self.synchronous || !has(self.replicas) || self.replicas >= 1"
                  external:
                    description: |-
                      Uses existing PostgreSQL servers for all three databases. Their provider is responsible for failover and backups.
                      It must be chosen when the shop is created, and excludes the other fields of this section except `paymentsDatabase`.
                    properties:
                      catalog:
                        description: The `catalog` database.
                        properties:
                          database:
                            description: >-
                              The name of the database on the server, which must exist. Defaults to
                              `catalog`, `orders` or `payments`.
                            maxLength: 63
                            minLength: 1
                            pattern: ^[A-Za-z0-9_.-]+$
                            type: string
                          endpoint:
                            description: The `host:port` of the primary. The name must follow a failover.
                            maxLength: 259
                            pattern: ^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?:[0-9]{1,5}$
                            type: string
                          secretRef:
                            properties:
                              name:
                                maxLength: 253
                                minLength: 1
                                pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                                type: string
                            required:
                            - name
                            type: object
                          tls:
                            type: boolean
                        required:
                        - endpoint
                        - secretRef
                        type: object
                      orders:
                        description: The `orders` database.
                        properties:
                          database:
                            description: The name of the database on the server, which must exist.
                            maxLength: 63
                            minLength: 1
                            pattern: ^[A-Za-z0-9_.-]+$
                            type: string
                          endpoints:
                            description: >-
                              The `host:port` of each shard's primary, from 1 to 256. Their number and order
                              cannot be changed.
                            items:
                              maxLength: 259
                              pattern: ^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?:[0-9]{1,5}$
                              type: string
                            maxItems: 256
                            minItems: 1
                            type: array
                          secretRef:
                            properties:
                              name:
                                maxLength: 253
                                minLength: 1
                                pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                                type: string
                            required:
                            - name
                            type: object
                          tls:
                            type: boolean
                        required:
                        - endpoints
                        - secretRef
                        type: object
                      payments:
                        description: The `payments` database.
                        properties:
                          database:
                            description: The name of the database on the server, which must exist.
                            maxLength: 63
                            minLength: 1
                            pattern: ^[A-Za-z0-9_.-]+$
                            type: string
                          endpoint:
                            description: The `host:port` of the primary.
                            maxLength: 259
                            pattern: ^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?:[0-9]{1,5}$
                            type: string
                          secretRef:
                            properties:
                              name:
                                maxLength: 253
                                minLength: 1
                                pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                                type: string
                            required:
                            - name
                            type: object
                          tls:
                            type: boolean
                        required:
                        - endpoint
                        - secretRef
                        type: object
                    required:
                    - catalog
                    - orders
                    - payments
                    type: object
                  image:
                    description: |-
                      The container image of the databases. It must contain each PostgreSQL `version` in use, Patroni, PgBouncer, and
                      `flock` from util-linux. Defaults to the image that the operator was installed with. Changing it restarts every
                      instance: first the standbys, and then each primary after a switchover, which pauses writes to its shard for
                      about a second.
                    maxLength: 512
                    minLength: 1
                    type: string
                  inventory:
                    description: |-
                      Gives the stock its own database, `inventory`, which is sharded by product. Checkouts then reserve no stock in
                      `catalog`. Adding the section transfers the existing stock while the shop stays available. It cannot be removed
                      after the database has been created, and cannot be combined with `external`.
                    properties:
                      parameters:
                        additionalProperties:
                          type: string
                        default: {}
                        description: "Up to 64 `postgresql.conf` parameters, such as `work_mem: 16MB`."
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - message: "must not contain a parameter that the operator manages: archive_cleanup_command, archive_command, archive_library, archive_mode, cluster_name, config_file, data_checksums, data_directory, default_transaction_read_only, fsync, full_page_writes, hba_file, hot_standby, ident_file, listen_addresses, local_preload_libraries, max_connections, max_replication_slots, max_wal_senders, port, primary_conninfo, primary_slot_name, recovery_target, reserved_connections, restore_command, session_preload_libraries, shared_preload_libraries, ssl, superuser_reserved_connections, synchronous_commit, synchronous_standby_names, unix_socket_directories, unix_socket_group, wal_level, wal_log_hints"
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
                            parameter names must consist of lower-case letters, digits, '_' and '.', and
                            start with a letter or '_'
                          rule: self.all(name, name.matches('^[a-z_][a-z0-9_.]*$'))
                      pods:
                        description: >-
                          Scheduling constraints, labels and annotations for this database and its
                          connection poolers, merged with `spec.postgres.pods`.
                        properties:
                          affinity:
                            properties:
                              nodeAffinity:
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
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: annotations starting with shop-operator.io/ are reserved for the operator
                              rule: self.all(key, !key.startsWith('shop-operator.io/'))
                          labels:
                            additionalProperties:
                              type: string
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: >-
                                must not contain a label reserved for the operator or Kubernetes
                                (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                              rule: >-
                                self.all(key, !key.startsWith('app.kubernetes.io/') &&
                                !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                                'role']))
                          nodeSelector:
                            additionalProperties:
                              type: string
                            maxProperties: 32
                            type: object
                          priorityClassName:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                          tolerations:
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
                      pooler:
                        description: Configures the PgBouncer connection poolers of this database.
                        properties:
                          resources:
                            default:
                              limits: {}
                              requests: {}
                            description: >-
                              The compute resources of each pooler, and of the pod that coordinates a move of
                              the database.
                            properties:
                              limits:
                                default: {}
                                properties:
                                  cpu:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                  memory:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                type: object
                              requests:
                                default: {}
                                properties:
                                  cpu:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                  memory:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                type: object
                            type: object
                        type: object
                      replicas:
                        description: The number of standbys for each primary, from 0 to 8.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 0 and 8
                          rule: self >= 0 && self <= 8
                      replicationSlots:
                        description: Up to 8 logical replication slots for your own consumers, such as Debezium.
                        items:
                          properties:
                            name:
                              description: >-
                                The name of the slot, which consists of lower-case letters, digits and
                                underscores.
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9_]+$
                              type: string
                            plugin:
                              description: "The output plugin: `pgoutput` or `test_decoding`."
                              enum:
                              - pgoutput
                              - test_decoding
                              type: string
                          required:
                          - name
                          type: object
                        maxItems: 8
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: The compute resources of each instance.
                        properties:
                          limits:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                      revision:
                        description: An arbitrary number, initially 0.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                      shards:
                        description: The number of shards, each with its own primary, from 1 to 32.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 32
                          rule: self >= 1 && self <= 32
                      storage:
                        default: {}
                        description: The persistent volume of each instance.
                        properties:
                          className:
                            description: The name of the StorageClass.
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            description: The volume size in bytes, such as `20Gi`.
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      synchronous:
                        description: Whether synchronous replication is used.
                        type: boolean
                      version:
                        description: "The major version of PostgreSQL: 17 or 18."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be one of 17, 18
                          rule: self in [17, 18]
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .synchronous
                      message: "needs replicas of at least 1: a commit waits for a standby"
                      rule: "!has(self.synchronous) || !self.synchronous || !has(self.replicas) || self.replicas >= 1"
                  moves:
                    description: |-
                      Configures moves. A move is an online migration of a database to new servers. It starts when the database's
                      `shards`, `version`, `revision` or `storage.className` changes, or when its `storage.size` is reduced. Reverting
                      that change, or removing the changed field, undoes a move that has not completed. Changing these settings does
                      not restart any pods.
                    properties:
                      hold:
                        default: false
                        description: |-
                          If true, a move copies and verifies the data but does not cut over to the new servers. It also holds the cutover
                          back to the old servers when a move is undone. Defaults to false.
                        type: boolean
                      maxPause:
                        description: |-
                          How long a cutover may take to pause the database and drain its open transactions, from `50ms` to `3s`. An
                          attempt that takes longer is aborted and retried. Clients can wait longer than this, because resuming also takes
                          time. Defaults to `400ms`.
                        maxLength: 12
                        minLength: 2
                        pattern: >-
                          ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                        type: string
                        x-kubernetes-validations:
                        - message: must be between 50ms and 3s
                          rule: duration(self) >= duration('50ms') && duration(self) <= duration('3s')
                      undoWindow:
                        description: |-
                          How long the old servers keep replicating from the new ones after the cutover, so that the move can be undone.
                          The range is `2m` to `720h`. Afterwards, the old servers are deleted. Their volumes are deleted once the new
                          servers have their standbys and backups. Defaults to `24h`.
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
                    description: >-
                      Configures the `orders` database, which stores customers and their orders and
                      is sharded by customer ID.
                    properties:
                      parameters:
                        additionalProperties:
                          type: string
                        default: {}
                        description: "Up to 64 `postgresql.conf` parameters, such as `work_mem: 16MB`."
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - message: "must not contain a parameter that the operator manages: archive_cleanup_command, archive_command, archive_library, archive_mode, cluster_name, config_file, data_checksums, data_directory, default_transaction_read_only, fsync, full_page_writes, hba_file, hot_standby, ident_file, listen_addresses, local_preload_libraries, max_connections, max_replication_slots, max_wal_senders, port, primary_conninfo, primary_slot_name, recovery_target, reserved_connections, restore_command, session_preload_libraries, shared_preload_libraries, ssl, superuser_reserved_connections, synchronous_commit, synchronous_standby_names, unix_socket_directories, unix_socket_group, wal_level, wal_log_hints"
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
                            parameter names must consist of lower-case letters, digits, '_' and '.', and
                            start with a letter or '_'
                          rule: self.all(name, name.matches('^[a-z_][a-z0-9_.]*$'))
                      pods:
                        description: >-
                          Scheduling constraints, labels and annotations for this database and its
                          connection poolers, merged with `spec.postgres.pods`.
                        properties:
                          affinity:
                            properties:
                              nodeAffinity:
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
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: annotations starting with shop-operator.io/ are reserved for the operator
                              rule: self.all(key, !key.startsWith('shop-operator.io/'))
                          labels:
                            additionalProperties:
                              type: string
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: >-
                                must not contain a label reserved for the operator or Kubernetes
                                (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                              rule: >-
                                self.all(key, !key.startsWith('app.kubernetes.io/') &&
                                !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                                'role']))
                          nodeSelector:
                            additionalProperties:
                              type: string
                            maxProperties: 32
                            type: object
                          priorityClassName:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                          tolerations:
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
                      pooler:
                        description: Configures the PgBouncer connection poolers of this database.
                        properties:
                          resources:
                            default:
                              limits: {}
                              requests: {}
                            description: >-
                              The compute resources of each pooler, and of the pod that coordinates a move of
                              the database.
                            properties:
                              limits:
                                default: {}
                                properties:
                                  cpu:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                  memory:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                type: object
                              requests:
                                default: {}
                                properties:
                                  cpu:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                  memory:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                type: object
                            type: object
                        type: object
                      replicas:
                        description: The number of standbys for each primary, from 0 to 8.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 0 and 8
                          rule: self >= 0 && self <= 8
                      replicationSlots:
                        description: Up to 8 logical replication slots for your own consumers, such as Debezium.
                        items:
                          properties:
                            name:
                              description: >-
                                The name of the slot, which consists of lower-case letters, digits and
                                underscores.
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9_]+$
                              type: string
                            plugin:
                              description: "The output plugin: `pgoutput` or `test_decoding`."
                              enum:
                              - pgoutput
                              - test_decoding
                              type: string
                          required:
                          - name
                          type: object
                        maxItems: 8
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: The compute resources of each instance.
                        properties:
                          limits:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                      revision:
                        description: An arbitrary number, initially 0.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                      shards:
                        description: |-
                          The number of shards, each with its own primary, from 1 to 256. The default is derived from `spec.audience` when
                          the shop is created. Changing it starts online resharding (see `spec.postgres.moves`). One change can increase
                          or decrease the number by a factor of at most 4.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 1 and 256
                          rule: self >= 1 && self <= 256
                      storage:
                        default: {}
                        description: The persistent volume of each instance.
                        properties:
                          className:
                            description: The name of the StorageClass.
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            description: The volume size in bytes, such as `20Gi`.
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      synchronous:
                        description: Whether synchronous replication is used.
                        type: boolean
                      version:
                        description: "The major version of PostgreSQL: 17 or 18."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be one of 17, 18
                          rule: self in [17, 18]
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .synchronous
                      message: "needs replicas of at least 1: a commit waits for a standby"
                      rule: "!has(self.synchronous) || !self.synchronous || !has(self.replicas) || self.replicas >= 1"
                  payments:
                    default:
                      parameters: {}
                      resources:
                        limits: {}
                        requests: {}
                      storage: {}
                    description: >-
                      Configures the `payments` database, which stores the records of reconciliation
                      and, by default, the payments.
                    properties:
                      parameters:
                        additionalProperties:
                          type: string
                        default: {}
                        description: "Up to 64 `postgresql.conf` parameters, such as `work_mem: 16MB`."
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - message: "must not contain a parameter that the operator manages: archive_cleanup_command, archive_command, archive_library, archive_mode, cluster_name, config_file, data_checksums, data_directory, default_transaction_read_only, fsync, full_page_writes, hba_file, hot_standby, ident_file, listen_addresses, local_preload_libraries, max_connections, max_replication_slots, max_wal_senders, port, primary_conninfo, primary_slot_name, recovery_target, reserved_connections, restore_command, session_preload_libraries, shared_preload_libraries, ssl, superuser_reserved_connections, synchronous_commit, synchronous_standby_names, unix_socket_directories, unix_socket_group, wal_level, wal_log_hints"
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
                            parameter names must consist of lower-case letters, digits, '_' and '.', and
                            start with a letter or '_'
                          rule: self.all(name, name.matches('^[a-z_][a-z0-9_.]*$'))
                      pods:
                        description: >-
                          Scheduling constraints, labels and annotations for this database and its
                          connection poolers, merged with `spec.postgres.pods`.
                        properties:
                          affinity:
                            properties:
                              nodeAffinity:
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
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: annotations starting with shop-operator.io/ are reserved for the operator
                              rule: self.all(key, !key.startsWith('shop-operator.io/'))
                          labels:
                            additionalProperties:
                              type: string
                            maxProperties: 32
                            type: object
                            x-kubernetes-validations:
                            - message: >-
                                must not contain a label reserved for the operator or Kubernetes
                                (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                              rule: >-
                                self.all(key, !key.startsWith('app.kubernetes.io/') &&
                                !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                                'role']))
                          nodeSelector:
                            additionalProperties:
                              type: string
                            maxProperties: 32
                            type: object
                          priorityClassName:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                          tolerations:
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
                      pooler:
                        description: Configures the PgBouncer connection poolers of this database.
                        properties:
                          resources:
                            default:
                              limits: {}
                              requests: {}
                            description: >-
                              The compute resources of each pooler, and of the pod that coordinates a move of
                              the database.
                            properties:
                              limits:
                                default: {}
                                properties:
                                  cpu:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                  memory:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                type: object
                              requests:
                                default: {}
                                properties:
                                  cpu:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                  memory:
                                    maxLength: 24
                                    minimum: 0.0
                                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                    x-kubernetes-int-or-string: true
                                type: object
                            type: object
                        type: object
                      replicas:
                        description: The number of standbys for each primary, from 0 to 8.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be between 0 and 8
                          rule: self >= 0 && self <= 8
                      replicationSlots:
                        description: Up to 8 logical replication slots for your own consumers, such as Debezium.
                        items:
                          properties:
                            name:
                              description: >-
                                The name of the slot, which consists of lower-case letters, digits and
                                underscores.
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9_]+$
                              type: string
                            plugin:
                              description: "The output plugin: `pgoutput` or `test_decoding`."
                              enum:
                              - pgoutput
                              - test_decoding
                              type: string
                          required:
                          - name
                          type: object
                        maxItems: 8
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      resources:
                        default:
                          limits: {}
                          requests: {}
                        description: The compute resources of each instance.
                        properties:
                          limits:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                          requests:
                            default: {}
                            properties:
                              cpu:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                              memory:
                                maxLength: 24
                                minimum: 0.0
                                pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                                x-kubernetes-int-or-string: true
                            type: object
                        type: object
                      revision:
                        description: An arbitrary number, initially 0.
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                      storage:
                        default: {}
                        description: The persistent volume of each instance.
                        properties:
                          className:
                            description: The name of the StorageClass.
                            maxLength: 253
                            minLength: 1
                            type: string
                          size:
                            description: The volume size in bytes, such as `20Gi`.
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      synchronous:
                        description: Whether synchronous replication is used.
                        type: boolean
                      version:
                        description: "The major version of PostgreSQL: 17 or 18."
                        maximum: 65535.0
                        minimum: 0.0
                        type: integer
                        x-kubernetes-validations:
                        - message: must be one of 17, 18
                          rule: self in [17, 18]
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .synchronous
                      message: "needs replicas of at least 1: a commit waits for a standby"
                      rule: "!has(self.synchronous) || !self.synchronous || !has(self.replicas) || self.replicas >= 1"
                  paymentsDatabase:
                    description: |-
                      The database that stores payments: `payments`, which is the default and has one primary, or `orders`, where each
                      payment is in its customer's shard. Changing it to `orders` transfers the existing payments while the shop stays
                      available. That change cannot be reverted after the transfer has begun.
                    enum:
                    - payments
                    - orders
                    - null
                    type: string
                  pods:
                    description: |-
                      Scheduling constraints, labels and annotations for all databases and their connection poolers, merged with
                      `spec.pods`. Changing them restarts every instance in the same way as changing `image`.
                    properties:
                      affinity:
                        properties:
                          nodeAffinity:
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
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are reserved for the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            must not contain a label reserved for the operator or Kubernetes
                            (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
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
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are reserved for the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        must not contain a label reserved for the operator or Kubernetes
                        (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                type: object
                x-kubernetes-validations:
                - fieldPath: .inventory
                  message: >-
                    cannot be combined with spec.postgres.external, where its data stays in the
                    database catalog
                  rule: "!has(self.inventory) || !has(self.external)"
                - fieldPath: .content
                  message: >-
                    cannot be combined with spec.postgres.external, where its data stays in the
                    database catalog
                  rule: "!has(self.content) || !has(self.external)"
                - fieldPath: .analytics
                  message: >-
                    cannot be combined with spec.postgres.external, where its data stays in the
                    database catalog
                  rule: "!has(self.analytics) || !has(self.external)"
              rabbitmq:
                default:
                  resources:
                    limits: {}
                    requests: {}
                  storage: {}
                description: >-
                  Configures RabbitMQ, the message broker that delivers events from the services
                  to their workers.
                properties:
                  external:
                    description: |-
                      Uses an existing RabbitMQ. It must be chosen when the shop is created, and excludes the other fields of this
                      section.
                    properties:
                      endpoint:
                        description: The `host:port` for AMQP 0-9-1.
                        maxLength: 259
                        pattern: ^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?:[0-9]{1,5}$
                        type: string
                      managementEndpoint:
                        description: >-
                          The `host:port` of the management API, through which the operator declares
                          exchanges, queues and policies.
                        maxLength: 259
                        pattern: ^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?:[0-9]{1,5}$
                        type: string
                      secretRef:
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                      tls:
                        type: boolean
                      virtualHost:
                        description: >-
                          The virtual host, which must exist and must not be used by another shop.
                          Defaults to `shop`.
                        maxLength: 255
                        minLength: 1
                        pattern: ^[A-Za-z0-9_/-][A-Za-z0-9_./-]*$
                        type: string
                    required:
                    - endpoint
                    - managementEndpoint
                    - secretRef
                    type: object
                  image:
                    description: |-
                      The container image of RabbitMQ. It must contain RabbitMQ 4 at `/usr/sbin/rabbitmq-server`, `flock` from
                      util-linux, and the Erlang modules `shop_membership`, `shop_replicas` and `shop_resize`, so it is best built on
                      the default image. Defaults to the image that the operator was installed with. Changing it triggers a rolling
                      restart of RabbitMQ.
                    maxLength: 512
                    minLength: 1
                    type: string
                  nodes:
                    description: |-
                      The number of RabbitMQ nodes: 1, 3, 5 or 7. The number is odd because queues need a majority. The default is
                      derived from `spec.audience` when the shop is created. Changing it adds or removes nodes online, without
                      restarting the others.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be one of 1, 3, 5, 7
                      rule: self in [1, 3, 5, 7]
                  pods:
                    description: |-
                      Scheduling constraints, labels and annotations for the RabbitMQ pods, merged with `spec.pods`. Changing them
                      triggers a rolling restart of RabbitMQ.
                    properties:
                      affinity:
                        properties:
                          nodeAffinity:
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
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are reserved for the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            must not contain a label reserved for the operator or Kubernetes
                            (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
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
                    description: |-
                      The compute resources of each RabbitMQ node. Unset values are derived from `spec.audience`. Changing them
                      triggers a rolling restart.
                    properties:
                      limits:
                        default: {}
                        properties:
                          cpu:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      requests:
                        default: {}
                        properties:
                          cpu:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                    type: object
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are reserved for the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        must not contain a label reserved for the operator or Kubernetes
                        (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  storage:
                    default: {}
                    description: >-
                      The persistent volume of each RabbitMQ node. The volume is retained when the
                      shop is deleted.
                    properties:
                      className:
                        maxLength: 253
                        minLength: 1
                        type: string
                      size:
                        maxLength: 24
                        minimum: 0.0
                        pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .size
                      message: "cannot be lowered: volumes cannot shrink; omit the field to keep the current size"
                      rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                    - fieldPath: .className
                      message: "cannot be changed after creation: to use another StorageClass, create a new shop"
                      rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                type: object
              redis:
                default:
                  resources:
                    limits: {}
                    requests: {}
                  storage: {}
                description: Configures Redis, which caches the product catalogue.
                properties:
                  external:
                    description: |-
                      Uses an existing Redis or Valkey. It excludes the other fields of this section. Changing it triggers a rolling
                      update of the `product` service.
                    properties:
                      cluster:
                        default: false
                        description: Whether the servers run in cluster mode. Defaults to false.
                        type: boolean
                      endpoint:
                        description: The `host:port` of the primary, or of a cluster's configuration endpoint.
                        maxLength: 259
                        pattern: ^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?:[0-9]{1,5}$
                        type: string
                      secretRef:
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                      tls:
                        type: boolean
                    required:
                    - endpoint
                    - secretRef
                    type: object
                  image:
                    description: |-
                      The container image of the Redis servers. It must contain Valkey, with `/usr/bin/valkey-server` and
                      `valkey-cli`. Defaults to the image that the operator was installed with. Changing it triggers a rolling restart
                      of the servers, replicas first.
                    maxLength: 512
                    minLength: 1
                    type: string
                  maxMemory:
                    description: |-
                      The memory that each server can use for data, in bytes, such as `256Mi`. When it is full, the least recently
                      used keys are evicted. Defaults to two thirds of the memory limit. Changing it triggers a rolling restart of the
                      servers.
                    maxLength: 24
                    minimum: 0.0
                    pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                    x-kubernetes-int-or-string: true
                  pods:
                    description: |-
                      Scheduling constraints, labels and annotations for the Redis pods, merged with `spec.pods`. Changing them
                      triggers a rolling restart of the servers, replicas first.
                    properties:
                      affinity:
                        properties:
                          nodeAffinity:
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
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are reserved for the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            must not contain a label reserved for the operator or Kubernetes
                            (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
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
                      The number of replicas of each primary, from 0 to 4. It must be 0 for a single server. The default is derived
                      from `spec.audience`. Changing it adds or removes replicas without restarting other pods.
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
                    description: |-
                      The compute resources of each Redis server. Unset values are derived from `spec.audience`. Changing them
                      triggers a rolling restart.
                    properties:
                      limits:
                        default: {}
                        properties:
                          cpu:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      requests:
                        default: {}
                        properties:
                          cpu:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                    type: object
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are reserved for the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        must not contain a label reserved for the operator or Kubernetes
                        (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  shards:
                    description: |-
                      The number of Redis primaries: 1 for a single server, or 3 to 100 for a cluster. The default is derived from
                      `spec.audience` when the shop is created. Changing it migrates hash slots online. A single server cannot be
                      converted to a cluster, nor a cluster to a single server.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be 1 (a single server) or between 3 and 100 (a cluster)
                      rule: self == 1 || (self >= 3 && self <= 100)
                  storage:
                    default: {}
                    description: >-
                      The persistent volume of each Redis server. The volume is retained when the
                      shop is deleted.
                    properties:
                      className:
                        maxLength: 253
                        minLength: 1
                        type: string
                      size:
                        maxLength: 24
                        minimum: 0.0
                        pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .size
                      message: "cannot be lowered: volumes cannot shrink; omit the field to keep the current size"
                      rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                    - fieldPath: .className
                      message: "cannot be changed after creation: to use another StorageClass, create a new shop"
                      rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                type: object
                x-kubernetes-validations:
                - fieldPath: .replicas
                  message: "must be 0 when shards is 1: a single server has no replica"
                  rule: "!has(self.shards) || self.shards != 1 || !has(self.replicas) || self.replicas == 0"
                - fieldPath: .shards
                  message: >-
                    cannot change between 1 (a single server) and a cluster; omit it to keep the
                    current value
                  rule: "!has(oldSelf.shards) || !has(self.shards) || (self.shards == 1) == (oldSelf.shards == 1)"
              repairsPerHour:
                description: |-
                  The maximum number of orders that the `reconciliation` service repairs per hour, from 0 to 60000. Further
                  repairs wait, and an alert fires. With 0, the service only reports inconsistencies. Defaults to 100. Changing it
                  replaces the pods of that service.
                maximum: 65535.0
                minimum: 0.0
                type: integer
                x-kubernetes-validations:
                - message: must be between 0 and 60000
                  rule: self >= 0 && self <= 60000
              restoreFrom:
                description: |-
                  Initializes a new shop from a restore point in the backups of another or an earlier shop. Those backups are only
                  read. By default, a new shop starts empty. The shop must have as many shards of each database as the restore
                  point. The field can be removed once the shop is ready, which triggers a rolling restart of the databases.
                properties:
                  bucket:
                    description: The name of the bucket or Azure container that holds the backups.
                    maxLength: 63
                    minLength: 3
                    pattern: ^[a-z0-9][a-z0-9.-]*[a-z0-9]$
                    type: string
                  keySecretRef:
                    description: >-
                      A Secret in the shop's namespace whose `encryption-key` entry contains a long
                      random key.
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                    required:
                    - name
                    type: object
                  parallelism:
                    description: The number of files that each database transfers at the same time, from 1 to 64.
                    maximum: 64.0
                    minimum: 1.0
                    type: integer
                  path:
                    description: The directory of the backups in the bucket.
                    maxLength: 200
                    pattern: ^(/[A-Za-z0-9][A-Za-z0-9._-]*)+$
                    type: string
                  point:
                    description: |-
                      The name of the restore point, such as `20270101T120000Z`. Take it from `status.backup` of the source shop, or
                      from the `points` directory under its backup path.
                    maxLength: 16
                    pattern: ^[0-9]{8}T[0-9]{6}Z$
                    type: string
                  rehearsal:
                    default: false
                    description: |-
                      Marks the shop as a test copy that must not contact customers. If true, the customers' webhooks are removed from
                      the restored data, and `email`, `payment` and `webhooks` must not be set in the spec. The operator exports no
                      status metrics for the copy, so no alerts based on them fire. Defaults to false.
                    type: boolean
                  store:
                    description: The object store that holds the backups.
                    properties:
                      addressingStyle:
                        description: "Where requests name an S3 bucket or an Azure account: `Path` or `VirtualHost`."
                        enum:
                        - Path
                        - VirtualHost
                        - null
                        type: string
                      endpoint:
                        description: >-
                          The URL of the object store without a bucket name, such as
                          `https://s3.eu-central-1.amazonaws.com`, `https://storage.googleapis.com` or
                          `https://ACCOUNT.blob.core.windows.net`.
                        maxLength: 253
                        minLength: 8
                        pattern: ^https?://[A-Za-z0-9.:\[\]-]+$
                        type: string
                      provider:
                        description: "The API of the object store: `S3`, `GCS` for Google Cloud Storage, or `Azure` for Azure Blob Storage."
                        enum:
                        - S3
                        - GCS
                        - Azure
                        - null
                        type: string
                      region:
                        description: The region of an S3 store.
                        maxLength: 63
                        minLength: 1
                        pattern: ^[a-z0-9-]+$
                        type: string
                      secretRef:
                        description: >-
                          A Secret in the shop's namespace with credentials that are valid for all
                          buckets.
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                      workloadIdentity:
                        description: >-
                          Authenticates with temporary credentials for the pods' ServiceAccounts instead
                          of a stored key.
                        properties:
                          serviceAccountAnnotations:
                            additionalProperties:
                              type: string
                            description: >-
                              Up to 16 annotations for the ServiceAccounts of the pods that use the store,
                              such as `eks.amazonaws.com/role-arn`.
                            maxProperties: 16
                            type: object
                            x-kubernetes-validations:
                            - message: annotations starting with shop-operator.io/ are reserved for the operator
                              rule: self.all(key, !key.startsWith('shop-operator.io/'))
                        type: object
                    required:
                    - endpoint
                    type: object
                    x-kubernetes-validations:
                    - message: must set secretRef or workloadIdentity
                      rule: has(self.secretRef) || has(self.workloadIdentity)
                required:
                - bucket
                - keySecretRef
                - point
                type: object
              serviceAnnotations:
                additionalProperties:
                  type: string
                description: |-
                  Up to 32 additional annotations for Kubernetes Services, such as
                  `networking.gke.io/load-balancer-type: Internal` for the gateway. A component's annotations are merged with
                  `spec.serviceAnnotations` and take precedence. Changes do not restart pods.
                maxProperties: 32
                type: object
                x-kubernetes-validations:
                - message: annotations starting with shop-operator.io/ are reserved for the operator
                  rule: self.all(key, !key.startsWith('shop-operator.io/'))
              serviceLabels:
                additionalProperties:
                  type: string
                description: |-
                  Up to 32 additional labels for Kubernetes Services. A component's labels are merged with `spec.serviceLabels`
                  and take precedence. Changes do not restart pods.
                maxProperties: 32
                type: object
                x-kubernetes-validations:
                - message: >-
                    must not contain a label reserved for the operator or Kubernetes
                    (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                  rule: >-
                    self.all(key, !key.startsWith('app.kubernetes.io/') &&
                    !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                    'role']))
              services:
                additionalProperties:
                  description: |-
                    The settings of one built-in or custom service. Changes to its pods are applied by a rolling update that starts new
                    pods before it stops old ones.
                  properties:
                    autoscaling:
                      description: |-
                        Scales the service with a HorizontalPodAutoscaler. It cannot be combined with `replicas`. Changing it does not
                        restart any pods.
                      properties:
                        behavior:
                          description: The scaling behavior in each direction, as in a HorizontalPodAutoscaler.
                          properties:
                            scaleDown:
                              description: The rules for scaling down.
                              properties:
                                policies:
                                  description: Limits on the rate of scaling.
                                  items:
                                    properties:
                                      periodSeconds:
                                        description: The length of the period in seconds, from 1 to 1800.
                                        maximum: 65535.0
                                        minimum: 0.0
                                        type: integer
                                        x-kubernetes-validations:
                                        - message: must be between 1 and 1800
                                          rule: self >= 1 && self <= 1800
                                      type:
                                        description: "The unit of `value`: `Pods` or `Percent`."
                                        enum:
                                        - Pods
                                        - Percent
                                        type: string
                                      value:
                                        description: The largest change allowed in one period, from 1 to 10000.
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
                                  description: "Selects which of `policies` applies: `Max`, `Min`, or `Disabled` to prevent scaling in this direction."
                                  enum:
                                  - Max
                                  - Min
                                  - Disabled
                                  type: string
                                stabilizationWindowSeconds:
                                  description: >-
                                    How long a change must be recommended before it is applied, in seconds, from 0
                                    to 3600.
                                  maximum: 65535.0
                                  minimum: 0.0
                                  type: integer
                                  x-kubernetes-validations:
                                  - message: must be between 0 and 3600
                                    rule: self >= 0 && self <= 3600
                                tolerance:
                                  description: >-
                                    The fraction by which CPU usage can deviate from its target without scaling,
                                    such as `"0.05"`.
                                  pattern: ^(0\.[0-9]{1,3}|[0-9]{1,3}m)$
                                  type: string
                              type: object
                            scaleUp:
                              description: The rules for scaling up.
                              properties:
                                policies:
                                  description: Limits on the rate of scaling.
                                  items:
                                    properties:
                                      periodSeconds:
                                        description: The length of the period in seconds, from 1 to 1800.
                                        maximum: 65535.0
                                        minimum: 0.0
                                        type: integer
                                        x-kubernetes-validations:
                                        - message: must be between 1 and 1800
                                          rule: self >= 1 && self <= 1800
                                      type:
                                        description: "The unit of `value`: `Pods` or `Percent`."
                                        enum:
                                        - Pods
                                        - Percent
                                        type: string
                                      value:
                                        description: The largest change allowed in one period, from 1 to 10000.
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
                                  description: "Selects which of `policies` applies: `Max`, `Min`, or `Disabled` to prevent scaling in this direction."
                                  enum:
                                  - Max
                                  - Min
                                  - Disabled
                                  type: string
                                stabilizationWindowSeconds:
                                  description: >-
                                    How long a change must be recommended before it is applied, in seconds, from 0
                                    to 3600.
                                  maximum: 65535.0
                                  minimum: 0.0
                                  type: integer
                                  x-kubernetes-validations:
                                  - message: must be between 0 and 3600
                                    rule: self >= 0 && self <= 3600
                                tolerance:
                                  description: >-
                                    The fraction by which CPU usage can deviate from its target without scaling,
                                    such as `"0.05"`.
                                  pattern: ^(0\.[0-9]{1,3}|[0-9]{1,3}m)$
                                  type: string
                              type: object
                          type: object
                        external:
                          description: >-
                            If true, you scale the Deployment yourself, for example with KEDA, your own
                            autoscaler or `kubectl scale`.
                          type: boolean
                        maxReplicas:
                          description: The maximum number of pods, from 1 to 1000.
                          maximum: 65535.0
                          minimum: 0.0
                          type: integer
                          x-kubernetes-validations:
                          - message: must be between 1 and 1000
                            rule: self >= 1 && self <= 1000
                        minReplicas:
                          description: The minimum number of pods, from 1 to 1000.
                          maximum: 65535.0
                          minimum: 0.0
                          type: integer
                          x-kubernetes-validations:
                          - message: must be between 1 and 1000
                            rule: self >= 1 && self <= 1000
                        targetCpuUtilization:
                          description: The target CPU usage as a percentage of the CPU request, from 1 to 100.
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
                          external requires maxReplicas for the connection budget, and does not allow
                          targetCpuUtilization or behavior
                        rule: "!has(self.external) || !self.external || has(self.maxReplicas) && !has(self.targetCpuUtilization) && !has(self.behavior)"
                    env:
                      additionalProperties:
                        type: string
                      default: {}
                      description: >-
                        Up to 64 environment variables with literal values. Names that start with
                        `SHOP_` are reserved for the operator.
                      maxProperties: 64
                      type: object
                      x-kubernetes-validations:
                      - message: names starting with SHOP_ are set by the operator
                        rule: self.all(name, !name.startsWith('SHOP_'))
                    envFrom:
                      description: |-
                        Up to 16 Secrets in the shop's namespace whose entries become environment variables of a custom service. Entries
                        of `env` take precedence. A pod reads the Secrets when it starts. It is not allowed for a built-in service.
                      items:
                        properties:
                          secretRef:
                            description: The Secret, which must exist before the pods can start.
                            properties:
                              name:
                                maxLength: 253
                                minLength: 1
                                pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                                type: string
                            required:
                            - name
                            type: object
                        required:
                        - secretRef
                        type: object
                      maxItems: 16
                      type: array
                    image:
                      description: |-
                        The container image. It is required for a custom service. For a built-in service, it overrides the operator's
                        default image.
                      maxLength: 512
                      minLength: 1
                      type: string
                    pods:
                      description: |-
                        Scheduling constraints, labels and annotations for the pods of the service and of its worker, merged with
                        `spec.pods`.
                      properties:
                        affinity:
                          properties:
                            nodeAffinity:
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
                          maxProperties: 32
                          type: object
                          x-kubernetes-validations:
                          - message: annotations starting with shop-operator.io/ are reserved for the operator
                            rule: self.all(key, !key.startsWith('shop-operator.io/'))
                        labels:
                          additionalProperties:
                            type: string
                          maxProperties: 32
                          type: object
                          x-kubernetes-validations:
                          - message: >-
                              must not contain a label reserved for the operator or Kubernetes
                              (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                            rule: >-
                              self.all(key, !key.startsWith('app.kubernetes.io/') &&
                              !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                              'role']))
                        nodeSelector:
                          additionalProperties:
                            type: string
                          maxProperties: 32
                          type: object
                        priorityClassName:
                          maxLength: 253
                          minLength: 1
                          pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                          type: string
                        tolerations:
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
                      description: |-
                        The HTTP port of the container, from 1024 to 65535. It is required for a custom service and not allowed for a
                        built-in service.
                      maximum: 65535.0
                      minimum: 0.0
                      type: integer
                      x-kubernetes-validations:
                      - message: must be between 1024 and 65535
                        rule: self >= 1024 && self <= 65535
                    replicas:
                      description: |-
                        A fixed number of pods, from 1 to 1000. The default is derived from `spec.audience`, and for a built-in service
                        also depends on `spec.policies.autoscaling`. Changing it adds or removes pods.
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
                      description: |-
                        The compute resources of each pod of the service and of its worker. Unset values are derived from
                        `spec.audience`. Changing them triggers a rolling restart.
                      properties:
                        limits:
                          default: {}
                          properties:
                            cpu:
                              maxLength: 24
                              minimum: 0.0
                              pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                              x-kubernetes-int-or-string: true
                            memory:
                              maxLength: 24
                              minimum: 0.0
                              pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                              x-kubernetes-int-or-string: true
                          type: object
                        requests:
                          default: {}
                          properties:
                            cpu:
                              maxLength: 24
                              minimum: 0.0
                              pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                              x-kubernetes-int-or-string: true
                            memory:
                              maxLength: 24
                              minimum: 0.0
                              pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                              x-kubernetes-int-or-string: true
                          type: object
                      type: object
                    route:
                      description: |-
                        The path prefix that the gateway routes to a custom service, such as `/reviews`. If unset, the service is
                        reachable only inside the cluster.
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
                      maxProperties: 32
                      type: object
                      x-kubernetes-validations:
                      - message: annotations starting with shop-operator.io/ are reserved for the operator
                        rule: self.all(key, !key.startsWith('shop-operator.io/'))
                    serviceLabels:
                      additionalProperties:
                        type: string
                      maxProperties: 32
                      type: object
                      x-kubernetes-validations:
                      - message: >-
                          must not contain a label reserved for the operator or Kubernetes
                          (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                        rule: >-
                          self.all(key, !key.startsWith('app.kubernetes.io/') &&
                          !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                          'role']))
                    tls:
                      description: |-
                        If true, the custom service serves HTTPS on its port, using the certificate files in the directory `$SHOP_TLS`.
                        By default, it serves plain HTTP. Built-in services follow `spec.tls` instead.
                      type: boolean
                    worker:
                      description: |-
                        Configures the number of worker pods, which process the events of a built-in service. Workers use the image,
                        resources and environment of their service.
                      properties:
                        autoscaling:
                          description: |-
                            Scales the worker by CPU usage and by `targetBacklog`. It cannot be combined with `replicas`. Changing it does
                            not restart any pods.
                          properties:
                            behavior:
                              description: The scaling behavior in each direction, as in a HorizontalPodAutoscaler.
                              properties:
                                scaleDown:
                                  description: The rules for scaling down.
                                  properties:
                                    policies:
                                      description: Limits on the rate of scaling.
                                      items:
                                        properties:
                                          periodSeconds:
                                            description: The length of the period in seconds, from 1 to 1800.
                                            maximum: 65535.0
                                            minimum: 0.0
                                            type: integer
                                            x-kubernetes-validations:
                                            - message: must be between 1 and 1800
                                              rule: self >= 1 && self <= 1800
                                          type:
                                            description: "The unit of `value`: `Pods` or `Percent`."
                                            enum:
                                            - Pods
                                            - Percent
                                            type: string
                                          value:
                                            description: The largest change allowed in one period, from 1 to 10000.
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
                                      description: "Selects which of `policies` applies: `Max`, `Min`, or `Disabled` to prevent scaling in this direction."
                                      enum:
                                      - Max
                                      - Min
                                      - Disabled
                                      type: string
                                    stabilizationWindowSeconds:
                                      description: >-
                                        How long a change must be recommended before it is applied, in seconds, from 0
                                        to 3600.
                                      maximum: 65535.0
                                      minimum: 0.0
                                      type: integer
                                      x-kubernetes-validations:
                                      - message: must be between 0 and 3600
                                        rule: self >= 0 && self <= 3600
                                    tolerance:
                                      description: >-
                                        The fraction by which CPU usage can deviate from its target without scaling,
                                        such as `"0.05"`.
                                      pattern: ^(0\.[0-9]{1,3}|[0-9]{1,3}m)$
                                      type: string
                                  type: object
                                scaleUp:
                                  description: The rules for scaling up.
                                  properties:
                                    policies:
                                      description: Limits on the rate of scaling.
                                      items:
                                        properties:
                                          periodSeconds:
                                            description: The length of the period in seconds, from 1 to 1800.
                                            maximum: 65535.0
                                            minimum: 0.0
                                            type: integer
                                            x-kubernetes-validations:
                                            - message: must be between 1 and 1800
                                              rule: self >= 1 && self <= 1800
                                          type:
                                            description: "The unit of `value`: `Pods` or `Percent`."
                                            enum:
                                            - Pods
                                            - Percent
                                            type: string
                                          value:
                                            description: The largest change allowed in one period, from 1 to 10000.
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
                                      description: "Selects which of `policies` applies: `Max`, `Min`, or `Disabled` to prevent scaling in this direction."
                                      enum:
                                      - Max
                                      - Min
                                      - Disabled
                                      type: string
                                    stabilizationWindowSeconds:
                                      description: >-
                                        How long a change must be recommended before it is applied, in seconds, from 0
                                        to 3600.
                                      maximum: 65535.0
                                      minimum: 0.0
                                      type: integer
                                      x-kubernetes-validations:
                                      - message: must be between 0 and 3600
                                        rule: self >= 0 && self <= 3600
                                    tolerance:
                                      description: >-
                                        The fraction by which CPU usage can deviate from its target without scaling,
                                        such as `"0.05"`.
                                      pattern: ^(0\.[0-9]{1,3}|[0-9]{1,3}m)$
                                      type: string
                                  type: object
                              type: object
                            external:
                              description: >-
                                If true, you scale the Deployment yourself, for example with KEDA, your own
                                autoscaler or `kubectl scale`.
                              type: boolean
                            maxReplicas:
                              description: The maximum number of pods, from 1 to 1000.
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 1 and 1000
                                rule: self >= 1 && self <= 1000
                            minReplicas:
                              description: The minimum number of pods, from 1 to 1000.
                              maximum: 65535.0
                              minimum: 0.0
                              type: integer
                              x-kubernetes-validations:
                              - message: must be between 1 and 1000
                                rule: self >= 1 && self <= 1000
                            targetCpuUtilization:
                              description: The target CPU usage as a percentage of the CPU request, from 1 to 100.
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
                              external requires maxReplicas for the connection budget, and does not allow
                              targetCpuUtilization or behavior
                            rule: "!has(self.external) || !self.external || has(self.maxReplicas) && !has(self.targetCpuUtilization) && !has(self.behavior)"
                        replicas:
                          description: |-
                            A fixed number of worker pods, from 1 to 1000. If unset, `spec.policies.autoscaling` determines how the worker
                            is scaled.
                          maximum: 65535.0
                          minimum: 0.0
                          type: integer
                          x-kubernetes-validations:
                          - message: must be between 1 and 1000
                            rule: self >= 1 && self <= 1000
                        targetBacklog:
                          description: >-
                            The target number of queued messages per pod of an autoscaled worker, from 10
                            to 50000. Defaults to 25.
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
                  Settings for built-in services and definitions of custom services, keyed by name, with at most 32 entries. The
                  built-in services are `user`, `product`, `order`, `inventory`, `payment`, `recommendation` and `reconciliation`;
                  they run whether or not they are listed. Any other name defines a custom service, which requires `image` and
                  `port`.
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
              staff:
                description: >-
                  The rules for staff logins and sessions. Changing them triggers a rolling
                  update of the `user` service.
                properties:
                  passwordLogin:
                    default: true
                    description: >-
                      If false, staff can log in only through `spec.staffLogin`, which must then be
                      set. Defaults to true.
                    type: boolean
                  requireSecondFactor:
                    default: false
                    description: |-
                      If true, staff who log in with a password must set up a second factor before they can use their role. It does
                      not apply to `spec.staffLogin`, whose provider has its own policy. Defaults to false.
                    type: boolean
                  sessionHours:
                    default: 12
                    description: >-
                      The number of hours after which staff must log in again, from 1 to 720.
                      Defaults to 12.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 1 and 720
                      rule: self >= 1 && self <= 720
                type: object
              staffLogin:
                description: |-
                  An OpenID Connect provider through which staff log in. By default, none is used. Changing it triggers a rolling
                  update of the `user` service.
                properties:
                  clientId:
                    description: The client ID of a confidential client that is registered with the provider.
                    maxLength: 256
                    minLength: 1
                    type: string
                  emailClaim:
                    description: >-
                      The claim that contains the user's email address. It is looked up like
                      `groupsClaim`. Defaults to `email`.
                    maxLength: 256
                    minLength: 1
                    type: string
                  groupsClaim:
                    description: |-
                      The claim that lists the user's groups, or a dotted path to it, such as `realm_access.roles`. A claim that is
                      missing from the ID token is looked up at the provider's UserInfo endpoint. Defaults to `groups`.
                    maxLength: 256
                    type: string
                  issuer:
                    description: |-
                      The issuer URL of the provider, exactly as it appears in the provider's tokens, such as
                      `https://login.example.com/realms/staff`.
                    maxLength: 512
                    pattern: ^https://[A-Za-z0-9.:-]+(/[A-Za-z0-9._~/-]*)?$
                    type: string
                  redirectUrl:
                    description: >-
                      The URL of the back office page to which the provider redirects users after
                      they log in.
                    maxLength: 512
                    pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._~:/-]*)?$
                    type: string
                  roles:
                    description: |-
                      Maps groups to staff roles, with 1 to 32 entries. The first entry that matches one of the user's groups applies.
                      A user who matches no entry cannot log in.
                    items:
                      description: Assigns a staff role to the members of one group.
                      properties:
                        group:
                          description: The name of the group, exactly as it appears in the groups claim.
                          maxLength: 256
                          minLength: 1
                          type: string
                        role:
                          description: "The role that members of the group receive: `shipper`, `merchant`, `support` or `admin`."
                          enum:
                          - merchant
                          - support
                          - admin
                          - shipper
                          type: string
                      required:
                      - group
                      - role
                      type: object
                    maxItems: 32
                    minItems: 1
                    type: array
                  scopes:
                    description: The scopes to request, separated by spaces. Defaults to `openid email profile`.
                    maxLength: 256
                    type: string
                  secretRef:
                    description: |-
                      A Secret in the shop's namespace with the key `oidc-client-secret`. It must also contain `ca.crt` if the
                      provider's certificate is not signed by a public CA.
                    properties:
                      name:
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
                description: |-
                  Enables S3-compatible object storage for files. By default, the shop has no object store. Unless `external` is
                  set, the shop runs its own server at `https://<shop>-storage:7070` inside the cluster, with path-style
                  addressing and the region `us-east-1`. That server uses `http` if `spec.tls` is disabled.
                properties:
                  buckets:
                    description: |-
                      The names of 1 to 32 buckets, one for each purpose, such as `images`. A name consists of 3 to 63 lowercase
                      letters, digits and `-`. Each bucket has its own credentials: the access key is the bucket name, and the secret
                      key is the `<bucket>.secret-key` entry of the Secret `<shop>-storage`. A bucket that is removed from the list is
                      retained with its objects. Changing the list does not restart any pods.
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
                      An existing S3-compatible object store to use. If set, the shop runs no storage server, and the operator creates
                      any missing buckets in that store, unless it uses `workloadIdentity`. By default, the shop runs its own server.
                    properties:
                      addressingStyle:
                        description: "Where requests name an S3 bucket or an Azure account: `Path` or `VirtualHost`."
                        enum:
                        - Path
                        - VirtualHost
                        - null
                        type: string
                      endpoint:
                        description: >-
                          The URL of the object store without a bucket name, such as
                          `https://s3.eu-central-1.amazonaws.com`, `https://storage.googleapis.com` or
                          `https://ACCOUNT.blob.core.windows.net`.
                        maxLength: 253
                        minLength: 8
                        pattern: ^https?://[A-Za-z0-9.:\[\]-]+$
                        type: string
                      provider:
                        description: "The API of the object store: `S3`, `GCS` for Google Cloud Storage, or `Azure` for Azure Blob Storage."
                        enum:
                        - S3
                        - GCS
                        - Azure
                        - null
                        type: string
                      region:
                        description: The region of an S3 store.
                        maxLength: 63
                        minLength: 1
                        pattern: ^[a-z0-9-]+$
                        type: string
                      secretRef:
                        description: >-
                          A Secret in the shop's namespace with credentials that are valid for all
                          buckets.
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                            type: string
                        required:
                        - name
                        type: object
                      workloadIdentity:
                        description: >-
                          Authenticates with temporary credentials for the pods' ServiceAccounts instead
                          of a stored key.
                        properties:
                          serviceAccountAnnotations:
                            additionalProperties:
                              type: string
                            description: >-
                              Up to 16 annotations for the ServiceAccounts of the pods that use the store,
                              such as `eks.amazonaws.com/role-arn`.
                            maxProperties: 16
                            type: object
                            x-kubernetes-validations:
                            - message: annotations starting with shop-operator.io/ are reserved for the operator
                              rule: self.all(key, !key.startsWith('shop-operator.io/'))
                        type: object
                    required:
                    - endpoint
                    type: object
                    x-kubernetes-validations:
                    - message: must set secretRef or workloadIdentity
                      rule: has(self.secretRef) || has(self.workloadIdentity)
                  image:
                    description: |-
                      The container image of the storage server. It must contain `/usr/bin/versitygw`. Defaults to the image that the
                      operator was installed with. Changing it restarts the server.
                    maxLength: 512
                    minLength: 1
                    type: string
                  pictureBucket:
                    description: |-
                      The entry of `buckets` that stores product pictures. The bucket must not be shared with another shop. If unset,
                      pictures cannot be uploaded. Changing it triggers a rolling update of the `product` service and does not move
                      existing pictures.
                    maxLength: 63
                    minLength: 3
                    type: string
                  pods:
                    description: |-
                      Scheduling constraints, labels and annotations for the storage server, merged with `spec.pods`. Changing them
                      restarts the server.
                    properties:
                      affinity:
                        properties:
                          nodeAffinity:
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
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: annotations starting with shop-operator.io/ are reserved for the operator
                          rule: self.all(key, !key.startsWith('shop-operator.io/'))
                      labels:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: >-
                            must not contain a label reserved for the operator or Kubernetes
                            (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                          rule: >-
                            self.all(key, !key.startsWith('app.kubernetes.io/') &&
                            !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                            'role']))
                      nodeSelector:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                        type: string
                      tolerations:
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
                    description: |-
                      The compute resources of the storage server. Unset values are derived from `spec.audience`. Changing them
                      restarts the pod.
                    properties:
                      limits:
                        default: {}
                        properties:
                          cpu:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                      requests:
                        default: {}
                        properties:
                          cpu:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                          memory:
                            maxLength: 24
                            minimum: 0.0
                            pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                            x-kubernetes-int-or-string: true
                        type: object
                    type: object
                  serviceAnnotations:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations starting with shop-operator.io/ are reserved for the operator
                      rule: self.all(key, !key.startsWith('shop-operator.io/'))
                  serviceLabels:
                    additionalProperties:
                      type: string
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        must not contain a label reserved for the operator or Kubernetes
                        (app.kubernetes.io/…, shop-operator.io/…, controller-revision-hash, pod-template-hash, role)
                      rule: >-
                        self.all(key, !key.startsWith('app.kubernetes.io/') &&
                        !key.startsWith('shop-operator.io/') && !(key in ['controller-revision-hash', 'pod-template-hash',
                        'role']))
                  volume:
                    default: {}
                    description: |-
                      The persistent volume of the storage server. Its file system must support extended attributes, as most do.
                      Writes are acknowledged before they reach the disk, so a power failure on the node can lose the objects written
                      in the last 30 seconds. The volume is retained when the shop is deleted.
                    properties:
                      className:
                        maxLength: 253
                        minLength: 1
                        type: string
                      size:
                        maxLength: 24
                        minimum: 0.0
                        pattern: ^[0-9]+(\.[0-9]{1,9})?(m|k|Ki|M|Mi|G|Gi|T|Ti|P|Pi)?$
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .size
                      message: "cannot be lowered: volumes cannot shrink; omit the field to keep the current size"
                      rule: "!has(oldSelf.size) || !has(self.size) || type(oldSelf.size) != string || type(self.size) != string || !isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0"
                    - fieldPath: .className
                      message: "cannot be changed after creation: to use another StorageClass, create a new shop"
                      rule: "!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"
                required:
                - buckets
                type: object
              storefront:
                description: |-
                  Enables the web storefront and its back office, which the gateway serves. Set it to `{}` to use the default
                  settings. By default, the shop serves only its API. Changing it does not restart any pods.
                properties:
                  color:
                    description: |-
                      The color of buttons and links as a hexadecimal RGB value, such as `"#1f5c4d"`. It is darkened where text would
                      otherwise be hard to read.
                    pattern: ^#[0-9A-Fa-f]{6}$
                    type: string
                  currency:
                    description: |-
                      The ISO 4217 code of the currency in which the storefront sells. Prices are not converted, so each product needs
                      a price in this currency. Defaults to `EUR`.
                    pattern: ^[A-Z]{3}$
                    type: string
                  darkColor:
                    description: >-
                      The color of buttons and links in dark mode. Defaults to a lighter shade of
                      `color`.
                    pattern: ^#[0-9A-Fa-f]{6}$
                    type: string
                  languages:
                    description: |-
                      The languages that the storefront offers, out of `en` and `de`. The first is used when a browser requests none
                      of them. Defaults to both.
                    items:
                      enum:
                      - en
                      - de
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: set
                  links:
                    description: |-
                      Up to 8 links for the footer of every page, such as the terms, privacy policy and legal notice. There are none
                      by default.
                    items:
                      description: A link in the footer of the storefront.
                      properties:
                        title:
                          description: The text of the link, with at most 60 characters.
                          maxLength: 60
                          minLength: 1
                          type: string
                        url:
                          description: The target of the link. It must start with `https://`, `mailto:` or `/`.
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
                    description: |-
                      The logo, as a square SVG, PNG or WebP image in a data URL such as `data:image/svg+xml;base64,…`. The URL can
                      have at most 16,000 characters. Defaults to a shopping bag icon.
                    maxLength: 16000
                    pattern: ^data:image/(svg\+xml|png|webp);base64,[A-Za-z0-9+/]+=*$
                    type: string
                  name:
                    description: >-
                      The display name of the shop, with at most 60 characters. Defaults to the name
                      of the ShopDeployment.
                    maxLength: 60
                    minLength: 1
                    type: string
                type: object
              suspend:
                default: false
                description: |-
                  If true, every workload is scaled to zero and all data is retained. Setting it back to false starts the pods
                  again. Defaults to false.
                type: boolean
              tls:
                default:
                  enabled: true
                description: >-
                  Configures mutual TLS (mTLS) between the components of the shop. It is enabled
                  by default.
                properties:
                  enabled:
                    default: true
                    description: |-
                      If true, the datastores, services and gateway communicate over mutual TLS with certificates that the operator
                      issues and renews, and the gateway serves HTTPS. Keep it enabled with a service mesh, which may not encrypt
                      connections to pod addresses. Defaults to true. A change takes effect the next time the shop is
                      suspended.
                    type: boolean
                  issuerRef:
                    description: |-
                      A cert-manager issuer that signs the internal certificates. By default, the shop has its own certificate
                      authority (CA). Use a separate issuer for each shop. The issuer must provide its root certificate, which ACME
                      issuers do not. A change takes a few minutes and does not restart any pods.
                    properties:
                      group:
                        default: cert-manager.io
                        description: The API group of the issuer. Defaults to `cert-manager.io`.
                        maxLength: 253
                        minLength: 1
                        type: string
                      kind:
                        default: Issuer
                        description: |-
                          The kind of the issuer: `Issuer`, `ClusterIssuer` or the kind of an external issuer. An `Issuer` must be in the
                          shop's namespace. Defaults to `Issuer`.
                        maxLength: 63
                        minLength: 1
                        type: string
                      name:
                        description: The name of the issuer.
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
                  The merchant's endpoints that are notified of orders, returns, refunds and disputes. At most 8 are allowed, and
                  there are none by default. Changing the list triggers a rolling update of the `user` service.
                items:
                  description: An HTTP endpoint that receives events from the shop.
                  properties:
                    events:
                      description: The event types to deliver. Defaults to all types.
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
                      description: |-
                        The unique name of the webhook, with at most 40 lowercase letters, digits and `-`. Pending deliveries are stored
                        under this name.
                      maxLength: 40
                      minLength: 1
                      pattern: ^[a-z0-9][a-z0-9-]*$
                      type: string
                    secretRef:
                      description: |-
                        A Secret in the shop's namespace whose `signing-secret` entry is used to sign deliveries. The value must be
                        `whsec_` followed by at least 24 bytes encoded in base64.
                      properties:
                        name:
                          maxLength: 253
                          minLength: 1
                          pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                          type: string
                      required:
                      - name
                      type: object
                    url:
                      description: The URL to which events are sent. It can be an address inside the cluster.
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
                each policy must name a built-in service or an entry of spec.services (built in
                are user, product, order, inventory, payment, recommendation, reconciliation)
              rule: "!has(self.policies) || !has(self.policies.services) || self.policies.services.all(name, name in ['user', 'product', 'order', 'inventory', 'payment', 'recommendation', 'reconciliation'] || (has(self.services) && name in self.services))"
            - fieldPath: .policies.rateLimit
              message: "requires the client addresses, or all anonymous customers would share one limit: set spec.gateway.externalTrafficPolicy to Local, name your proxies in spec.gateway.clientAddress, or set shadowMode"
              rule: "!has(self.policies) || !has(self.policies.rateLimit) || self.policies.rateLimit.shadowMode || has(self.gateway) && (has(self.gateway.clientAddress) || has(self.gateway.externalTrafficPolicy) && self.gateway.externalTrafficPolicy == 'Local')"
            - message: >-
                spec.payment cannot be removed, because all orders would be free; if that is
                intended, set provider to test
              rule: has(self.payment) || !has(oldSelf.payment) || oldSelf.payment.provider == 'test'
            - fieldPath: .staff.passwordLogin
              message: can be false only if spec.staffLogin is set, because no staff could log in
              rule: "!has(self.staff) || self.staff.passwordLogin || has(self.staffLogin)"
          status:
            default:
              observedGeneration: -1
            description: |-
              The most recently observed state of the shop. It is read-only. Fast-changing values, such as latency, are exported
              as metrics instead.
            properties:
              analyticsTransfer:
                description: >-
                  The transfer of recommendations and sales figures. It is absent unless
                  `spec.postgres.analytics` is set.
                properties:
                  message:
                    default: ""
                    type: string
                  phase:
                    default: Waiting
                    enum:
                    - Waiting
                    - Copying
                    - Verifying
                    - Completed
                    - Preparing
                    type: string
                  sourceInUse:
                    type: boolean
                type: object
              autoscaling:
                description: The scaling bounds of each component that does not have a fixed number of pods.
                items:
                  properties:
                    maxReplicas:
                      default: 0
                      maximum: 65535.0
                      minimum: 0.0
                      type: integer
                    message:
                      type: string
                    minReplicas:
                      default: 0
                      maximum: 65535.0
                      minimum: 0.0
                      type: integer
                    name:
                      default: ""
                      type: string
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              backup:
                description: |-
                  The restore points and backups that are available. It is updated with each new restore point, and is absent
                  unless `spec.backup` is set.
                properties:
                  lastBackup:
                    type: string
                  lastRehearsal:
                    properties:
                      failure:
                        type: string
                      lossSeconds:
                        default: 0
                        minimum: 0.0
                        type: integer
                      point:
                        default: ""
                        type: string
                      restoreSeconds:
                        minimum: 0.0
                        type: integer
                      time:
                        default: ""
                        type: string
                      url:
                        default: ""
                        type: string
                    type: object
                  newestPoint:
                    type: string
                  oldestPoint:
                    type: string
                  url:
                    default: ""
                    type: string
                type: object
              capacity:
                description: The cluster resources that the shop requests, and their estimated cost.
                properties:
                  connections:
                    default: []
                    items:
                      type: string
                    type: array
                  cost:
                    default: ""
                    type: string
                  currency:
                    default: ""
                    type: string
                  kept:
                    items:
                      type: string
                    type: array
                  lastEdit:
                    properties:
                      addedMonthlyCents:
                        format: int64
                        type: integer
                      currency:
                        default: ""
                        type: string
                      restarts:
                        default: []
                        items:
                          properties:
                            part:
                              default: ""
                              type: string
                            pods:
                              default: 0
                              minimum: 0.0
                              type: integer
                          type: object
                        type: array
                      time:
                        default: ""
                        type: string
                    type: object
                  monthlyCents:
                    format: int64
                    type: integer
                  observedGeneration:
                    format: int64
                    type: integer
                  overridden:
                    items:
                      type: string
                    type: array
                  requests:
                    default: ""
                    type: string
                  size:
                    default: ""
                    type: string
                type: object
              components:
                default: []
                description: The state of each component of the shop.
                items:
                  properties:
                    message:
                      default: ""
                      type: string
                    name:
                      default: ""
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
                            minimum: 0.0
                            type: integer
                          index:
                            default: 0
                            maximum: 65535.0
                            minimum: 0.0
                            type: integer
                          lag:
                            type: string
                          primary:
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
                description: >-
                  The current conditions of the shop, such as `Ready`, `Degraded`, `Reconciling`
                  and `Stalled`.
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
              contentTransfer:
                description: >-
                  The transfer of descriptions and history. It is absent unless
                  `spec.postgres.content` is set.
                properties:
                  message:
                    default: ""
                    type: string
                  phase:
                    default: Waiting
                    enum:
                    - Waiting
                    - Copying
                    - Verifying
                    - Completed
                    - Preparing
                    type: string
                  sourceInUse:
                    type: boolean
                type: object
              degradations:
                description: |-
                  The ejected pods, open circuit breakers and degraded responses that the gateway pods observed in about the last
                  minute.
                items:
                  type: string
                type: array
              drills:
                description: >-
                  The FailoverDrills that target this shop, each with its latest result. The
                  drill runner writes this field.
                items:
                  properties:
                    dueAt:
                      type: string
                    lastRun:
                      properties:
                        fault:
                          type: string
                        measured:
                          properties:
                            acknowledgedOrders:
                              default: 0
                              minimum: 0.0
                              type: integer
                            books:
                              properties:
                                doubledOrders:
                                  default: 0
                                  minimum: 0.0
                                  type: integer
                                lostOrders:
                                  default: 0
                                  minimum: 0.0
                                  type: integer
                                unpaidOrders:
                                  default: 0
                                  minimum: 0.0
                                  type: integer
                              type: object
                            boundMilliseconds:
                              default: 0
                              minimum: 0.0
                              type: integer
                            failedCheckouts:
                              default: 0
                              minimum: 0.0
                              type: integer
                            recoveryMilliseconds:
                              default: 0
                              minimum: 0.0
                              type: integer
                            writesOfSecondPrimary:
                              minimum: 0.0
                              type: integer
                          type: object
                        message:
                          default: ""
                          type: string
                        number:
                          default: 0
                          minimum: 0.0
                          type: integer
                        rehearsal:
                          properties:
                            failure:
                              type: string
                            lossSeconds:
                              default: 0
                              minimum: 0.0
                              type: integer
                            point:
                              default: ""
                              type: string
                            restoreSeconds:
                              minimum: 0.0
                              type: integer
                            time:
                              default: ""
                              type: string
                            url:
                              default: ""
                              type: string
                          type: object
                        report:
                          type: string
                        startedAt:
                          default: ""
                          type: string
                        timeline:
                          items:
                            properties:
                              milliseconds:
                                default: 0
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
                      type: string
                    name:
                      default: ""
                      type: string
                    runningSince:
                      type: string
                  type: object
                type: array
              endpoint:
                description: The address of the gateway inside the cluster.
                type: string
              errorBudgetLeft:
                additionalProperties:
                  type: string
                description: |-
                  The remaining error budget of the 99.99% service level objective (SLO) over 30 days, in whole percent, under the
                  keys `checkouts` and `reads`. It is absent while no metrics store provides the data (see `spec.observability`).
                type: object
              lastRegionEpoch:
                description: |-
                  The epoch that the shop had when `spec.multiRegion` was removed. The shop continues with it if a region is added
                  again, so that a former region that returns cannot take over.
                minimum: 0.0
                type: integer
              managedBy:
                description: >-
                  The operator installation that manages this shop, given as the namespace and
                  name of its Lease.
                type: string
              message:
                default: ""
                description: A one-line, human-readable summary of the state of the shop.
                type: string
              moves:
                description: |-
                  The most recent move of each database. A move is an online migration to new servers, such as resharding or a
                  major version upgrade.
                items:
                  properties:
                    change:
                      default: ""
                      type: string
                    copiedPercent:
                      default: 0
                      maximum: 255.0
                      minimum: 0.0
                      type: integer
                    database:
                      default: ""
                      type: string
                    hasCutOver:
                      type: boolean
                    isStuck:
                      default: false
                      type: boolean
                    isSwitched:
                      default: false
                      type: boolean
                    message:
                      default: ""
                      type: string
                    nextIndex:
                      default: 0
                      maximum: 65535.0
                      minimum: 0.0
                      type: integer
                    pauseMilliseconds:
                      default: 0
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
                            minimum: 0.0
                            type: integer
                          trafficPercent:
                            default: 0
                            maximum: 255.0
                            minimum: 0.0
                            type: integer
                        type: object
                      type: array
                    verifiedRows:
                      default: 0
                      minimum: 0.0
                      type: integer
                  type: object
                type: array
              observedGeneration:
                description: >-
                  The `metadata.generation` that this status describes. It is -1 until the
                  operator has seen the shop.
                format: int64
                type: integer
              operations:
                description: The long-running operations that are in progress, are waiting or were refused.
                items:
                  properties:
                    cancel:
                      type: string
                    kind:
                      default: ""
                      type: string
                    message:
                      default: ""
                      type: string
                    phase:
                      type: string
                    state:
                      default: Running
                      enum:
                      - Waiting
                      - Refused
                      - Running
                      type: string
                    target:
                      default: ""
                      type: string
                  type: object
                type: array
              paymentTransfer:
                description: >-
                  The transfer of payments into the shards. It is absent unless
                  `spec.postgres.paymentsDatabase` is `orders`.
                properties:
                  message:
                    default: ""
                    type: string
                  phase:
                    default: Waiting
                    enum:
                    - Waiting
                    - Copying
                    - Verifying
                    - Completed
                    - Preparing
                    type: string
                  sourceInUse:
                    type: boolean
                type: object
              policies:
                description: The state of each traffic policy in `spec.policies`.
                items:
                  properties:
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
                      type: string
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              primaries:
                default: ""
                description: >-
                  The number of primaries across all databases and the desired number, in the
                  form `ready/desired`.
                type: string
              region:
                description: >-
                  The role of this cluster in a shop with two regions. It is absent unless
                  `spec.multiRegion` is set.
                properties:
                  databases:
                    items:
                      properties:
                        inSync:
                          type: boolean
                        lag:
                          type: string
                        lastCommit:
                          type: string
                        name:
                          default: ""
                          type: string
                        streaming:
                          default: false
                          type: boolean
                      type: object
                    type: array
                  epoch:
                    default: 0
                    minimum: 0.0
                    type: integer
                  handover:
                    properties:
                      id:
                        default: ""
                        type: string
                      positions:
                        additionalProperties:
                          format: int64
                          type: integer
                        type: object
                      startedAt:
                        default: ""
                        type: string
                      timelines:
                        additionalProperties:
                          format: int64
                          type: integer
                        type: object
                    type: object
                  losslessEpoch:
                    minimum: 0.0
                    type: integer
                  message:
                    default: ""
                    type: string
                  name:
                    default: ""
                    type: string
                  peer:
                    properties:
                      epoch:
                        default: 0
                        minimum: 0.0
                        type: integer
                      name:
                        default: ""
                        type: string
                      phase:
                        default: Joining
                        enum:
                        - Joining
                        - Active
                        - Standby
                        - Fenced
                        - Stopping
                        - Demoting
                        - HandedOver
                        - TakingOver
                        - Promoting
                        - Rebuilding
                        - Unknown
                        type: string
                    type: object
                  phase:
                    default: Joining
                    enum:
                    - Joining
                    - Active
                    - Standby
                    - Fenced
                    - Stopping
                    - Demoting
                    - HandedOver
                    - TakingOver
                    - Promoting
                    - Rebuilding
                    - Unknown
                    type: string
                  promotedFromStandby:
                    type: boolean
                  protectedEpoch:
                    minimum: 0.0
                    type: integer
                  refusal:
                    type: string
                  request:
                    type: string
                type: object
              restore:
                description: The progress of the in-place restore requested by `spec.backup.restoreTo`.
                properties:
                  confirmation:
                    type: string
                  generation:
                    default: 0
                    format: int64
                    type: integer
                  isPartlyRestored:
                    type: boolean
                  lastPoint:
                    type: string
                  phase:
                    default: Loading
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
                description: |-
                  The time of the last in-place restore, in RFC 3339 format. Access tokens issued before this time are rejected,
                  because their accounts and roles may no longer exist.
                type: string
              services:
                default: ""
                description: >-
                  The number of services that are serving and the total number, in the form
                  `ready/desired`.
                type: string
              shardMapGeneration:
                description: The generation of the published shard map, which assigns customers to shards.
                minimum: 0.0
                type: integer
              shards:
                default: ""
                description: >-
                  The number of `orders` shards that have a primary and the desired number, in
                  the form `ready/desired`.
                type: string
              stockTransfer:
                description: >-
                  The transfer of the stock into its own database. It is absent unless
                  `spec.postgres.inventory` is set.
                properties:
                  message:
                    default: ""
                    type: string
                  phase:
                    default: Waiting
                    enum:
                    - Waiting
                    - Copying
                    - Verifying
                    - Completed
                    - Preparing
                    type: string
                  sourceInUse:
                    type: boolean
                type: object
              summary:
                default: ""
                description: The number of ready components out of all components, such as `7/9 ready`.
                type: string
              unwellBeforeUpgrade:
                description: |-
                  True if the shop was already unhealthy when the current upgrade began. In that case, other shops do not wait for
                  this upgrade to finish.
                type: boolean
              upgradingTo:
                description: >-
                  The release to which the shop is being upgraded. It is absent when the whole
                  shop runs `version`.
                type: string
              version:
                default: ""
                description: |-
                  The release that the whole shop runs. It consists of the operator version and a digest of the images, such as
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
        - fieldPath: .spec.postgres.inventory
          message: >-
            cannot be removed after the database has been created, because its data cannot
            be transferred back to catalog
          rule: >-
            has(self.spec.postgres) && has(self.spec.postgres.inventory) ||
            !(has(oldSelf.spec.postgres) && has(oldSelf.spec.postgres.inventory) && has(oldSelf.status) &&
            has(oldSelf.status.stockTransfer))
        - fieldPath: .spec.postgres.content
          message: >-
            cannot be removed after the database has been created, because its data cannot
            be transferred back to catalog
          rule: >-
            has(self.spec.postgres) && has(self.spec.postgres.content) ||
            !(has(oldSelf.spec.postgres) && has(oldSelf.spec.postgres.content) && has(oldSelf.status) &&
            has(oldSelf.status.contentTransfer))
        - fieldPath: .spec.postgres.analytics
          message: >-
            cannot be removed after the database has been created, because its data cannot
            be transferred back to catalog
          rule: >-
            has(self.spec.postgres) && has(self.spec.postgres.analytics) ||
            !(has(oldSelf.spec.postgres) && has(oldSelf.spec.postgres.analytics) && has(oldSelf.status) &&
            has(oldSelf.status.analyticsTransfer))
    served: true
    storage: true
    subresources:
      status: {}
