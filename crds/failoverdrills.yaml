apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  name: failoverdrills.shop-operator.io
spec:
  group: shop-operator.io
  names:
    kind: FailoverDrill
    plural: failoverdrills
    shortNames:
    - drill
    singular: failoverdrill
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.shop
      name: Shop
      type: string
    - jsonPath: .spec.target.action
      name: Action
      type: string
    - jsonPath: .spec.schedule
      name: Schedule
      type: string
    - jsonPath: .spec.suspend
      name: Suspend
      type: boolean
    - jsonPath: .status.state
      name: State
      type: string
    - jsonPath: .status.message
      name: Message
      type: string
    - jsonPath: .status.nextRunAt
      name: Next
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: >-
          A fault that is injected into a shop on purpose, once or on a schedule, and
          what it cost.
        properties:
          spec:
            description: >-
              A fault that is injected into a shop on purpose, while customers of its own
              measure recovery time and lost orders.
            properties:
              guards:
                default:
                  errorBudgetLeft: 20
                  redundancy: true
                description: When a run is refused.
                properties:
                  errorBudgetLeft:
                    default: 20
                    description: |-
                      Percent of the checkouts' error budget that must be left; default 20, and 0 for no such guard. It holds only for a
                      shop that has a store of metrics (`spec.observability`).
                    maximum: 255.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 0 and 100
                      rule: self >= 0 && self <= 100
                  redundancy:
                    default: true
                    description: |-
                      What is hit has a second pod, a primary has a synchronous standby, and the failover policy has a failover to spare;
                      default true. With false a run may stop the shop, and lose real customers' orders.
                    type: boolean
                  windows:
                    description: "When a run may begin, at most 16; default: at any time."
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
                type: object
              historyLimit:
                default: 10
                description: >-
                  Runs that are kept with their reports, from 1 to 50; default 10. The last one
                  that passed or failed is kept besides.
                maximum: 65535.0
                minimum: 0.0
                type: integer
                x-kubernetes-validations:
                - message: must be between 1 and 50
                  rule: self >= 1 && self <= 50
              hypothesis:
                default:
                  lostOrders: 0
                  recoveryTime: 10s
                  restoreTime: 30m
                description: What a run has to show in order to pass.
                properties:
                  lostOrders:
                    default: 0
                    description: Acknowledged orders that may be missing afterwards (RPO); default 0.
                    maximum: 1000000.0
                    minimum: 0.0
                    type: integer
                  recoveryTime:
                    default: 10s
                    description: |-
                      The longest time in which a shard acknowledges no order, or the database that is hit no write (RTO); default `10s`.
                      No checkout that begins later after the fault may fail.
                      It has to be shorter than `stop.outage`, and than a fault that lasts.
                    maxLength: 12
                    minLength: 2
                    pattern: >-
                      ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                    type: string
                    x-kubernetes-validations:
                    - message: must be between 1ms and 3m
                      rule: duration(self) >= duration('1ms') && duration(self) <= duration('3m')
                  restoreTime:
                    default: 30m
                    description: "For `restore` and `move`: how long it may take until the copy sells or is verified, from `1m` to `12h`; default `30m`."
                    maxLength: 12
                    minLength: 2
                    pattern: >-
                      ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                    type: string
                    x-kubernetes-validations:
                    - message: must be between 1m and 12h
                      rule: duration(self) >= duration('1m') && duration(self) <= duration('12h')
                type: object
              ordersPerSecond:
                default: 2
                description: >-
                  Orders that the drill places each second in every shard, from 1 to 50; default
                  2.
                maximum: 65535.0
                minimum: 0.0
                type: integer
                x-kubernetes-validations:
                - message: must be between 1 and 50
                  rule: self >= 1 && self <= 50
              schedule:
                description: "When it runs, in the five fields of cron, such as `0 3 * * Mon-Fri`; default: only when somebody asks."
                maxLength: 100
                type: string
                x-kubernetes-validations:
                - message: "must have five fields: minute, hour, day of the month, month, day of the week"
                  rule: self.matches('^[^ ]+( +[^ ]+){4}$')
              shop:
                description: The name of a ShopDeployment in the same namespace. It cannot be changed.
                maxLength: 30
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: "cannot be changed: its runs are those of that shop"
                  rule: self == oldSelf
              stop:
                default:
                  maxDuration: 5m
                  outage: 15s
                description: When a run is cut short.
                properties:
                  maxDuration:
                    default: 5m
                    description: >-
                      The shop is not whole again so long after the fault began, up to `7m`; default
                      `5m`.
                    maxLength: 12
                    minLength: 2
                    pattern: >-
                      ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                    type: string
                    x-kubernetes-validations:
                    - message: must be between 10s and 7m
                      rule: duration(self) >= duration('10s') && duration(self) <= duration('7m')
                  outage:
                    default: 15s
                    description: >-
                      A shard has acknowledged no order, or the database that is hit no write, for so
                      long; default `15s`.
                    maxLength: 12
                    minLength: 2
                    pattern: >-
                      ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                    type: string
                    x-kubernetes-validations:
                    - message: must be between 2s and 3m
                      rule: duration(self) >= duration('2s') && duration(self) <= duration('3m')
                type: object
              suspend:
                default: false
                description: Its schedule does not count; default false. A run under way goes on.
                type: boolean
              target:
                description: What is done to which part.
                properties:
                  action:
                    description: |-
                      `podKill` deletes the pod without a grace period; `switchover` has a primary hand over; `processHang` stops the pod's
                      processes; `diskHang` freezes a primary's volume; `slowNetwork` loses a tenth of the pod's packets; `dependencyDown`
                      refuses the clients of all pods of `redis`, `rabbitmq`, `kafka` or `opensearch`;
                      `nodeCut` takes the network from the pod's node, with all
                      that runs there; `nodeKill` also kills the shop's processes on it. `restore` is no fault: it rehearses a restore of
                      the newest point in another namespace, by `hypothesis.restoreTime` and `guards.windows` alone. `move` copies a database to new
                      servers, pauses it, compares both and deletes the copy. The chart's `drills.actions` must allow it.
                    enum:
                    - podKill
                    - switchover
                    - processHang
                    - diskHang
                    - slowNetwork
                    - dependencyDown
                    - nodeCut
                    - nodeKill
                    - restore
                    - move
                    type: string
                  component:
                    default: orders
                    description: |-
                      A database (`orders`, `catalog`, `payments`), whose primary is hit, or any other part, such as `gateway`, `redis`,
                      `rabbitmq` or `order-work`, of which each run hits the next pod; default `orders`.
                    maxLength: 63
                    minLength: 1
                    type: string
                  duration:
                    default: 20s
                    description: "How long the fault lasts, from `5s` to `3m`; default `20s`. After `podKill` and `switchover`: how long customers go on at least."
                    maxLength: 12
                    minLength: 2
                    pattern: >-
                      ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                    type: string
                    x-kubernetes-validations:
                    - message: must be between 5s and 3m
                      rule: duration(self) >= duration('5s') && duration(self) <= duration('3m')
                  shard:
                    description: "Of a database, from 0; default: each run hits the next one."
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                required:
                - action
                type: object
              timeZone:
                description: "Of `schedule`: a name of the IANA time zone database, such as `Europe/Berlin`; default `UTC`."
                maxLength: 64
                minLength: 1
                type: string
            required:
            - shop
            - target
            type: object
          status:
            default:
              message: "no runner has seen it: the operator's chart must name its shop in drills.shops"
            description: Times are in RFC 3339.
            properties:
              dueAt:
                description: The first time of its schedule since a run last passed or failed.
                type: string
              message:
                default: ""
                type: string
              nextRunAt:
                description: By its schedule.
                type: string
              observedGeneration:
                default: 0
                format: int64
                type: integer
              request:
                description: The value of the annotation `shop-operator.io/run` that was taken up last.
                type: string
              runs:
                default: []
                description: The newest first; it has no verdict while it is under way.
                items:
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
                type: array
              state:
                default: ""
                description: "`Invalid`, `Waiting` for a guard, `Running`, or the verdict of the last run; before the first `Idle`."
                type: string
            type: object
        required:
        - spec
        title: FailoverDrill
        type: object
        x-kubernetes-validations:
        - message: metadata.name must have at most 63 characters
          rule: self.metadata.name.size() <= 63
        - fieldPath: .spec.target.component
          message: >-
            must be one of catalog, orders, payments for a shard, switchover, diskHang or
            move
          rule: >-
            self.spec.target.component in ["catalog", "orders", "payments"] ||
            !(has(self.spec.target.shard) || self.spec.target.action in ['switchover', 'diskHang',
            'move'])
        - fieldPath: .spec.target.component
          message: must be redis, rabbitmq, kafka or opensearch for dependencyDown
          rule: >-
            self.spec.target.action != 'dependencyDown' || self.spec.target.component in
            ['redis', 'rabbitmq', 'kafka', 'opensearch']
        - fieldPath: .spec.hypothesis.recoveryTime
          message: "must be shorter than spec.target.duration: a run would pass merely because the fault ends"
          rule: >-
            duration(self.spec.hypothesis.recoveryTime) <
            duration(self.spec.target.duration) || self.spec.target.action in ['podKill', 'switchover', 'restore', 'move']
        - fieldPath: .spec.hypothesis.recoveryTime
          message: "must be shorter than spec.stop.outage: a run that could pass would be stopped"
          rule: duration(self.spec.hypothesis.recoveryTime) < duration(self.spec.stop.outage)
        - fieldPath: .spec.target.duration
          message: "must be shorter than spec.stop.maxDuration: the shop would have no time to recover"
          rule: duration(self.spec.target.duration) < duration(self.spec.stop.maxDuration)
    served: true
    storage: true
    subresources:
      status: {}
