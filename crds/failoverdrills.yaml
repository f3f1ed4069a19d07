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
          FailoverDrill injects a fault into a shop, on request or on a schedule, and
          measures the impact.
        properties:
          spec:
            description: |-
              The desired behavior of the drill: which fault to inject into which shop, when, and what result to expect. During a
              run, synthetic customers place orders to measure the recovery time and the number of lost orders.
            properties:
              guards:
                default:
                  errorBudgetLeft: 20
                  redundancy: true
                description: |-
                  The preconditions of a run, which is refused if they are not met. In addition to these guards, the shop must be
                  healthy, and no change or other drill may be in progress.
                properties:
                  errorBudgetLeft:
                    default: 20
                    description: |-
                      The percentage of the checkout error budget that must remain for a run to start, from 0 to 100. A value of 0
                      disables this guard. It applies only to a shop that has a metrics store (see `spec.observability` of the
                      ShopDeployment). Defaults to 20.
                    maximum: 255.0
                    minimum: 0.0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be between 0 and 100
                      rule: self >= 0 && self <= 100
                  redundancy:
                    default: true
                    description: |-
                      If true, a run requires that the target has a second pod, that a targeted primary has a synchronous standby, and
                      that the failover policy still allows a spare failover. If false, a run can take the shop down and lose the
                      orders of real customers. Defaults to true.
                    type: boolean
                  windows:
                    description: >-
                      The periods in which a run may start. At most 16 are allowed. By default, a run
                      can start at any time.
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
                type: object
              historyLimit:
                default: 10
                description: |-
                  The number of runs to retain with their reports, from 1 to 50. The most recent run that passed or failed is
                  retained in addition. Defaults to 10.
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
                description: The objectives that a run must meet in order to pass.
                properties:
                  lostOrders:
                    default: 0
                    description: |-
                      The recovery point objective (RPO): the number of acknowledged orders that may be missing after the run, up
                      to 1000000. Defaults to 0.
                    maximum: 1000000.0
                    minimum: 0.0
                    type: integer
                  recoveryTime:
                    default: 10s
                    description: |-
                      The recovery time objective (RTO), from `1ms` to `3m`. It is the longest acceptable period in which a shard
                      acknowledges no order, or the targeted database acknowledges no write. In addition, no checkout may fail that
                      starts more than this time after the fault began. It must be shorter than `stop.outage` and, for a lasting
                      fault, shorter than `target.duration`. Defaults to `10s`.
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
                    description: |-
                      The time limit for the `restore` and `move` actions, from `1m` to `12h`. Within this time, the restored shop
                      must accept an order, or the copied database must be verified. Defaults to `30m`.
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
                  The number of synthetic orders that the drill places per second in each shard,
                  from 1 to 50. Defaults to 2.
                maximum: 65535.0
                minimum: 0.0
                type: integer
                x-kubernetes-validations:
                - message: must be between 1 and 50
                  rule: self >= 1 && self <= 50
              schedule:
                description: >-
                  The schedule in five-field cron format, such as `0 3 * * Mon-Fri`. If unset,
                  the drill runs only on request.
                maxLength: 100
                type: string
                x-kubernetes-validations:
                - message: "must be a cron expression with five fields: minute, hour, day of month, month and day of week"
                  rule: self.matches('^[^ ]+( +[^ ]+){4}$')
              shop:
                description: >-
                  The name of the target ShopDeployment, which must be in the same namespace.
                  This field is immutable.
                maxLength: 30
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: "cannot be changed: the run history belongs to this shop"
                  rule: self == oldSelf
              stop:
                default:
                  maxDuration: 5m
                  outage: 15s
                description: |-
                  The conditions that end a run early. When one is met, the fault is reverted immediately, the drill stops placing
                  orders, and the run fails.
                properties:
                  maxDuration:
                    default: 5m
                    description: |-
                      Stops the run when the shop has not fully recovered this long after the fault began. The range is `10s` to `7m`.
                      Defaults to `5m`.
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
                    description: |-
                      Stops the run when a shard has acknowledged no order, or the targeted database no write, for this long. The
                      range is `2s` to `3m`. Defaults to `15s`.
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
                description: >-
                  If true, no scheduled runs start. A run that is already in progress continues.
                  Defaults to false.
                type: boolean
              target:
                description: The fault to inject and the component to inject it into.
                properties:
                  action:
                    description: |-
                      The action to perform. It must be allowed by the `drills.actions` value of the operator's Helm chart.

                      `podKill` deletes the pod without a grace period. `switchover` makes a primary hand over to a standby.
                      `processHang` freezes the processes of the pod. `diskHang` freezes the volume of a primary. `slowNetwork` drops
                      10% of the pod's packets. `dependencyDown` makes all pods of `redis`, `rabbitmq`, `kafka` or `opensearch` refuse
                      client connections. `nodeCut` disconnects the pod's node from the network, which affects every workload on that
                      node. `nodeKill` does the same and also kills the shop's processes on the node. `zoneLoss` disconnects every
                      node of the pod's zone that runs a pod of the shop, and requires `spec.failureDomain: Zone` in the shop.

                      Two actions run in the active region of a shop with `spec.multiRegion`. `regionCut` keeps the standby region from
                      reaching the active region, which must continue alone. `regionLoss` disconnects the active region from the standby
                      region and the witness, which causes a real failover: the shop stays in the other region afterwards.

                      Two actions inject no fault. `restore` tests the backups by restoring the newest restore point into another
                      namespace; of the hypothesis and the guards, it uses only `hypothesis.restoreTime` and `guards.windows`. `move`
                      copies a database to new servers, pauses it, compares both sides and deletes the copy.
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
                    - zoneLoss
                    - regionCut
                    - regionLoss
                    type: string
                  component:
                    default: orders
                    description: |-
                      The component to target. For a database (`orders`, `catalog`, `payments`, `inventory`, `content` or
                      `analytics`), the drill targets the primary. For any other component, such as `gateway`, `redis`, `rabbitmq` or
                      `order-work`, each run targets the next pod in turn. `inventory` means the service of that name, unless `shard`
                      is set or the action is `switchover`, `diskHang` or `move`. Defaults to `orders`.
                    maxLength: 63
                    minLength: 1
                    type: string
                  duration:
                    default: 20s
                    description: |-
                      How long the fault lasts, from `5s` to `3m`. For `podKill` and `switchover`, it is the minimum time for which
                      the synthetic customers continue to order. It must be shorter than `stop.maxDuration`. Defaults to `20s`.
                    maxLength: 12
                    minLength: 2
                    pattern: >-
                      ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,5}\.[0-9]{1,3}s|([0-9]{1,5}s)?([0-9]{1,5}ms)?)$
                    type: string
                    x-kubernetes-validations:
                    - message: must be between 5s and 3m
                      rule: duration(self) >= duration('5s') && duration(self) <= duration('3m')
                  shard:
                    description: >-
                      The index of the database shard to target, starting at 0. By default, each run
                      targets the next shard in turn.
                    maximum: 65535.0
                    minimum: 0.0
                    type: integer
                required:
                - action
                type: object
              timeZone:
                description: >-
                  The IANA time zone in which `schedule` is interpreted, such as `Europe/Berlin`.
                  Defaults to `UTC`.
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
            description: |-
              The most recently observed state of the drill and the results of its runs. It is read-only. Timestamps use RFC
              3339 format.
            properties:
              dueAt:
                description: The first scheduled time since a run last passed or failed.
                type: string
              message:
                default: ""
                description: A human-readable explanation of the state.
                type: string
              nextRunAt:
                description: The time of the next scheduled run.
                type: string
              observedGeneration:
                default: 0
                description: The `metadata.generation` that this status describes.
                format: int64
                type: integer
              request:
                description: >-
                  The last value of the `shop-operator.io/run` annotation that the runner has
                  processed.
                type: string
              runs:
                default: []
                description: The retained runs, newest first. A run that is in progress has no verdict.
                items:
                  description: The record of one run of a drill.
                  properties:
                    fault:
                      description: The action and its target, such as `nodeCut of node2, with demo-orders-1-0`.
                      type: string
                    measured:
                      description: The measurements taken during the run.
                      properties:
                        acknowledgedOrders:
                          default: 0
                          description: The number of synthetic orders that the shop acknowledged.
                          minimum: 0.0
                          type: integer
                        books:
                          description: |-
                            The result of the consistency check of orders and payments. It is absent if the orders could not be read after
                            the run.
                          properties:
                            doubledOrders:
                              default: 0
                              description: The number of duplicate orders, that is, orders in excess of one per checkout.
                              minimum: 0.0
                              type: integer
                            lostOrders:
                              default: 0
                              description: The number of acknowledged orders that are missing from the database.
                              minimum: 0.0
                              type: integer
                            unpaidOrders:
                              default: 0
                              description: >-
                                The number of orders that are not confirmed, or that do not have exactly one
                                captured payment for their amount.
                              minimum: 0.0
                              type: integer
                          type: object
                        boundMilliseconds:
                          default: 0
                          description: The value of `hypothesis.recoveryTime` at the time of the run, in milliseconds.
                          minimum: 0.0
                          type: integer
                        failedCheckouts:
                          default: 0
                          description: |-
                            The number of checkouts that received an error or no response. Each is retried with its original idempotency key
                            at the end of the run.
                          minimum: 0.0
                          type: integer
                        recoveryMilliseconds:
                          default: 0
                          description: |-
                            The measured recovery time, in milliseconds. It is the longest period in which a shard acknowledged no order, or
                            the targeted database no write.
                          minimum: 0.0
                          type: integer
                        writesOfSecondPrimary:
                          description: |-
                            The number of split-brain writes: writes that an instance acknowledged although they began after the first write
                            on its successor. It is absent unless the drill targeted a database.
                          minimum: 0.0
                          type: integer
                      type: object
                    message:
                      default: ""
                      description: A human-readable explanation of the outcome.
                      type: string
                    number:
                      default: 0
                      description: The sequence number of the run, starting at 1.
                      minimum: 0.0
                      type: integer
                    rehearsal:
                      description: |-
                        The result of the restore test. It is set for a `restore` run that established whether the backups can be
                        restored.
                      properties:
                        failure:
                          description: >-
                            The reason why the restore point could not be restored. It is absent if the
                            test succeeded.
                          type: string
                        lossSeconds:
                          default: 0
                          description: |-
                            The age of the restore point when the test started, in seconds. It is the amount of data that losing the cluster
                            at that time would have cost (RPO).
                          minimum: 0.0
                          type: integer
                        point:
                          default: ""
                          description: The restore point that was tested.
                          type: string
                        restoreSeconds:
                          description: The time until the restored copy completed a synthetic order, in seconds (RTO).
                          minimum: 0.0
                          type: integer
                        time:
                          default: ""
                          description: The time at which the test started, in RFC 3339 format.
                          type: string
                        url:
                          default: ""
                          description: >-
                            The location of the tested backups, in the same form as `status.backup.url` of
                            the ShopDeployment.
                          type: string
                      type: object
                    report:
                      description: >-
                        The name of the ConfigMap that contains the full report of the run, including
                        the acknowledged orders.
                      type: string
                    startedAt:
                      default: ""
                      description: The time at which the run started, in RFC 3339 format.
                      type: string
                    timeline:
                      description: The events of the run, in chronological order.
                      items:
                        description: One event in the timeline of a run.
                        properties:
                          milliseconds:
                            default: 0
                            description: The time since the start of the run, in milliseconds.
                            minimum: 0.0
                            type: integer
                          text:
                            default: ""
                            description: A human-readable description of the event.
                            type: string
                        type: object
                      type: array
                    verdict:
                      description: |-
                        The outcome of the run, which is absent while the run is in progress. `Passed` means that the hypothesis and all
                        consistency checks held. `Failed` means that one of them did not hold, or that a stop condition was met.
                        `Refused` means that the run was not allowed to start and nothing was injected. `Aborted` means that the run was
                        interrupted before it had a result. `Error` means that the run was inconclusive, for example because the fault
                        could not be injected.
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
                description: |-
                  The state of the drill. It is `Idle` before the first run, `Invalid` if the drill cannot run as specified,
                  `Waiting` while a guard delays a scheduled run, and `Running` during a run. Otherwise it is the verdict of the
                  last run.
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
            must be one of catalog, orders, payments, inventory, content, analytics when
            shard is set or the action is switchover, diskHang or move
          rule: >-
            self.spec.target.component in ["catalog", "orders", "payments", "inventory",
            "content", "analytics"] || !(has(self.spec.target.shard) || self.spec.target.action
            in ['switchover', 'diskHang', 'move'])
        - fieldPath: .spec.target.component
          message: must be redis, rabbitmq, kafka or opensearch when the action is dependencyDown
          rule: >-
            self.spec.target.action != 'dependencyDown' || self.spec.target.component in
            ['redis', 'rabbitmq', 'kafka', 'opensearch']
        - fieldPath: .spec.hypothesis.recoveryTime
          message: "must be shorter than spec.target.duration: otherwise a run would pass merely because the fault ends"
          rule: >-
            duration(self.spec.hypothesis.recoveryTime) <
            duration(self.spec.target.duration) || self.spec.target.action in ['podKill', 'switchover', 'restore', 'move']
        - fieldPath: .spec.hypothesis.recoveryTime
          message: "must be shorter than spec.stop.outage: otherwise a run that could still pass would be stopped"
          rule: duration(self.spec.hypothesis.recoveryTime) < duration(self.spec.stop.outage)
        - fieldPath: .spec.target.duration
          message: "must be shorter than spec.stop.maxDuration: otherwise the shop would have no time to recover"
          rule: duration(self.spec.target.duration) < duration(self.spec.stop.maxDuration)
    served: true
    storage: true
    subresources:
      status: {}
