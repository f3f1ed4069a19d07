# Alerts for Prometheus and VictoriaMetrics. Each has a page in runbooks/ and a test in tests/alerts/.
#
# `critical` wakes somebody: customers are affected, or will be within hours. `warning` is for this working day.
# A shop that is suspended wakes nobody. An operator that restarts says nothing for a while, which is no recovery: alerts
# that rest on its word keep firing for three minutes.
#
# A description says what customers notice. Seconds are written as minutes `* 60`, by which a rehearsal finds and shortens
# them. See docs/decisions/objectives.md and docs/decisions/rehearsals.md.
groups:
  # Each sample stands for one minute, so the sum over a window, times 60, is the number of requests in it.
  - name: shop-recording
    interval: 1m
    rules:
      # Envoy creates these counters with their first event, which `rate` would miss. `upstream_rq_total`, which counts
      # attempts and not answers, is there from the start and supplies the zero.
      - record: shop:journey_requests:rate5m
        expr: |
          sum by (namespace, shop, journey) (label_replace(
            rate(sum by (namespace, shop, pod, envoy_virtual_cluster) (
              envoy_vhost_vcluster_upstream_rq_xx{shop!="", envoy_virtual_cluster!~"other|files"}
              or envoy_journey_abandoned{shop!="", envoy_virtual_cluster!~"other|files"}
              or 0 * envoy_vhost_vcluster_upstream_rq_total{shop!="", envoy_virtual_cluster!~"other|files"}
            )[5m:30s]),
            "journey", "$1", "envoy_virtual_cluster", "(.+)"
          ))
      - record: shop:journey_errors:rate5m
        expr: |
          sum by (namespace, shop, journey) (label_replace(
            rate(sum by (namespace, shop, pod, envoy_virtual_cluster) (
              envoy_vhost_vcluster_upstream_rq_xx{
                shop!="", envoy_virtual_cluster!~"other|files", envoy_response_code_class="5"
              }
              or 0 * envoy_vhost_vcluster_upstream_rq_total{shop!="", envoy_virtual_cluster!~"other|files"}
            )[5m:30s]),
            "journey", "$1", "envoy_virtual_cluster", "(.+)"
          ))
      # Bounds are milliseconds. Prometheus 3 writes 250.0 where others write 250. A request whose client left after a
      # second or more was slow as well.
      - record: shop:journey_slow:rate5m
        expr: |
          sum by (namespace, shop, journey) (label_replace(
            rate(envoy_vhost_vcluster_upstream_rq_time_count{shop!=""}[5m]) - ignoring (le) (
              rate(envoy_vhost_vcluster_upstream_rq_time_bucket{envoy_virtual_cluster="browse", le=~"250([.]0)?"}[5m])
              or rate(envoy_vhost_vcluster_upstream_rq_time_bucket{envoy_virtual_cluster=~"read|cart", le=~"500([.]0)?"}[5m])
              or rate(
                envoy_vhost_vcluster_upstream_rq_time_bucket{envoy_virtual_cluster=~"checkout|account", le=~"1000([.]0)?"}[5m]
              )
            )
            or rate(sum by (namespace, shop, pod, envoy_virtual_cluster) (
              envoy_journey_abandoned{shop!="", envoy_virtual_cluster!~"other|files"}
              or 0 * envoy_vhost_vcluster_upstream_rq_total{shop!="", envoy_virtual_cluster!~"other|files"}
            )[5m:30s]),
            "journey", "$1", "envoy_virtual_cluster", "(.+)"
          ))
      # Absent without requests.
      - record: shop:journey_latency_seconds:p99_5m
        expr: |
          histogram_quantile(0.99, sum by (namespace, shop, journey, le) (label_replace(
            rate(envoy_vhost_vcluster_upstream_rq_time_bucket{shop!="", envoy_virtual_cluster!~"other|files"}[5m]),
            "journey", "$1", "envoy_virtual_cluster", "(.+)"
          ))) / 1000 >= 0
      # 1 while nothing has failed, below 0 once the objective is missed.
      - record: shop:error_budget_left:ratio
        expr: |
          1 - sum by (namespace, shop) (sum_over_time(shop:journey_errors:rate5m{journey="checkout"}[30d]))
            / (sum by (namespace, shop) (sum_over_time(shop:journey_requests:rate5m{journey="checkout"}[30d])) > 0)
            / 0.0001
        labels: {slo: checkouts}
      - record: shop:error_budget_left:ratio
        expr: |
          1 - sum by (namespace, shop) (sum_over_time(shop:journey_errors:rate5m{journey=~"browse|read"}[30d]))
            / (sum by (namespace, shop) (sum_over_time(shop:journey_requests:rate5m{journey=~"browse|read"}[30d])) > 0)
            / 0.0001
        labels: {slo: reads}
      # More than 100 GiB count as 100 GiB, as they do for the operator. Where no collector tells of a volume, the kubelet
      # may. It knows no shops: the claim's name tells which one it belongs to. A server that died of a full volume tells
      # nothing, so its last word counts.
      - record: shop:volume_free:ratio
        expr: |
          min by (namespace, shop, persistentvolumeclaim) (
            clamp_max(shop_volume_free_bytes / clamp_max(shop_volume_size_bytes, 100 * 1024^3), 1)
          )
          or (
            min by (namespace, shop, persistentvolumeclaim) (label_replace(
              clamp_max(
                kubelet_volume_stats_available_bytes{persistentvolumeclaim=~"data-.+"}
                  / clamp_max(kubelet_volume_stats_capacity_bytes{persistentvolumeclaim=~"data-.+"}, 100 * 1024^3),
                1
              ),
              "shop", "$1", "persistentvolumeclaim",
              "data-(.+)-(?:(?:catalog|orders|payments)-[0-9]+|rabbitmq|redis|storage)-[0-9]+"
            ))
            and on (namespace, shop) shop_component_state
          )
          or clamp_max(
            last_over_time((min by (namespace, shop, persistentvolumeclaim) (shop_volume_free_bytes))[6h:1m])
              / clamp_max(max by (namespace, shop, persistentvolumeclaim) (shop_volume_size_bytes), 100 * 1024^3),
            1
          )

  - name: shop-customers
    rules:
      # While a shop starts or resumes it is not ready either, but no synthetic order is placed until it could pass,
      # for 15 minutes at most.
      # A database that lost its primary has another one within 40 to 80 s.
      - alert: ShopNotReady
        expr: |
          min by (namespace, shop) (shop_condition{condition="Ready"}) == 0
          and on (namespace, shop) increase(shop_synthetic_orders_total{outcome="failed"}[5m]) > 0
          unless on (namespace, shop) shop_component_state{state="Suspended"}
        for: 2m
        keep_firing_for: 3m
        labels: {severity: critical}
        annotations:
          summary: Customers of {{ $labels.namespace }}/{{ $labels.shop }} cannot buy
          description: >-
            Synthetic orders fail
            {{- range printf "shop_synthetic_order_failure{namespace='%s',shop='%s'} > 0" $labels.namespace $labels.shop | query }}
            at {{ .Labels.tier }}{{ end }}. Those of customers probably fail as well, at least in one shard.
            {{- range printf "shop_component_state{namespace='%s',shop='%s',state=~'Unavailable|Progressing',component!='observability'}" $labels.namespace $labels.shop | query }}
            {{ .Labels.component }}{{ with .Labels.part }}/{{ . }}{{ end }} is {{ .Labels.state }}.{{ end }}
          dashboard_url: >-
            http://localhost:3000/d/shop-overview?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopNotReady.md

      # `Ready` is Unknown, and has no series, when the last synthetic order is older than three minutes.
      - alert: ShopReadyUnknown
        expr: |
          count by (namespace, shop) (shop_component_state{state!="Suspended"})
          unless on (namespace, shop) shop_condition{condition="Ready"}
        for: 5m
        keep_firing_for: 3m
        labels: {severity: critical}
        annotations:
          summary: Nobody knows whether customers of {{ $labels.namespace }}/{{ $labels.shop }} can buy
          description: The operator cannot complete a synthetic order. All customers may be affected, or none.
          dashboard_url: >-
            http://localhost:3000/d/shop-overview?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopReadyUnknown.md

      # The objective: of the checkouts of 30 days, 99.99 % succeed. At 14.4 times the rate of errors this allows, an
      # hour takes 2 % of the error budget; at 6 times, six hours take 5 %; at 3 times, a day takes 10 %; at 1 time,
      # three days take 10 %. The shorter window ends the alert soon after the errors. More than ten must have failed:
      # one in a quiet hour is a high rate, but no trouble.
      - alert: ShopCheckoutErrorBudgetBurn
        expr: |
          sum_over_time(shop:journey_errors:rate5m{journey="checkout"}[1h])
            / sum_over_time(shop:journey_requests:rate5m{journey="checkout"}[1h]) > 14.4 * 0.0001
          and shop:journey_errors:rate5m{journey="checkout"}
            / shop:journey_requests:rate5m{journey="checkout"} > 14.4 * 0.0001
          and sum_over_time(shop:journey_errors:rate5m{journey="checkout"}[1h]) * 60 > 10
        labels: {severity: critical, window: 1h}
        annotations: &checkouts
          summary: Checkouts of {{ $labels.namespace }}/{{ $labels.shop }} fail
          description: Customers got an error for {{ $value | humanizePercentage }} of their checkouts; 0.01% may fail.
          dashboard_url: >-
            http://localhost:3000/d/shop-checkout?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopCheckoutErrorBudgetBurn.md
      - alert: ShopCheckoutErrorBudgetBurn
        expr: |
          sum_over_time(shop:journey_errors:rate5m{journey="checkout"}[6h])
            / sum_over_time(shop:journey_requests:rate5m{journey="checkout"}[6h]) > 6 * 0.0001
          and sum_over_time(shop:journey_errors:rate5m{journey="checkout"}[30m])
            / sum_over_time(shop:journey_requests:rate5m{journey="checkout"}[30m]) > 6 * 0.0001
          and sum_over_time(shop:journey_errors:rate5m{journey="checkout"}[6h]) * 60 > 10
        labels: {severity: critical, window: 6h}
        annotations: *checkouts
      - alert: ShopCheckoutErrorBudgetBurn
        expr: |
          sum_over_time(shop:journey_errors:rate5m{journey="checkout"}[1d])
            / sum_over_time(shop:journey_requests:rate5m{journey="checkout"}[1d]) > 3 * 0.0001
          and sum_over_time(shop:journey_errors:rate5m{journey="checkout"}[2h])
            / sum_over_time(shop:journey_requests:rate5m{journey="checkout"}[2h]) > 3 * 0.0001
          and sum_over_time(shop:journey_errors:rate5m{journey="checkout"}[1d]) * 60 > 10
        labels: {severity: warning, window: 1d}
        annotations: *checkouts
      - alert: ShopCheckoutErrorBudgetBurn
        expr: |
          sum_over_time(shop:journey_errors:rate5m{journey="checkout"}[3d])
            / sum_over_time(shop:journey_requests:rate5m{journey="checkout"}[3d]) > 0.0001
          and sum_over_time(shop:journey_errors:rate5m{journey="checkout"}[6h])
            / sum_over_time(shop:journey_requests:rate5m{journey="checkout"}[6h]) > 0.0001
          and sum_over_time(shop:journey_errors:rate5m{journey="checkout"}[3d]) * 60 > 10
        labels: {severity: warning, window: 3d}
        annotations: *checkouts

      # The same for reads: of the catalogue, and of what is a customer's own.
      - alert: ShopReadErrorBudgetBurn
        expr: |
          sum without (journey) (sum_over_time(shop:journey_errors:rate5m{journey=~"browse|read"}[1h]))
            / sum without (journey) (sum_over_time(shop:journey_requests:rate5m{journey=~"browse|read"}[1h]))
            > 14.4 * 0.0001
          and sum without (journey) (shop:journey_errors:rate5m{journey=~"browse|read"})
            / sum without (journey) (shop:journey_requests:rate5m{journey=~"browse|read"})
            > 14.4 * 0.0001
          and sum without (journey) (sum_over_time(shop:journey_errors:rate5m{journey=~"browse|read"}[1h])) * 60 > 10
        labels: {severity: critical, window: 1h}
        annotations: &reads
          summary: Reads of {{ $labels.namespace }}/{{ $labels.shop }} fail
          description: Customers got an error for {{ $value | humanizePercentage }} of their reads; 0.01% may fail.
          dashboard_url: >-
            http://localhost:3000/d/shop-gateway?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopReadErrorBudgetBurn.md
      - alert: ShopReadErrorBudgetBurn
        expr: |
          sum without (journey) (sum_over_time(shop:journey_errors:rate5m{journey=~"browse|read"}[6h]))
            / sum without (journey) (sum_over_time(shop:journey_requests:rate5m{journey=~"browse|read"}[6h]))
            > 6 * 0.0001
          and sum without (journey) (sum_over_time(shop:journey_errors:rate5m{journey=~"browse|read"}[30m]))
            / sum without (journey) (sum_over_time(shop:journey_requests:rate5m{journey=~"browse|read"}[30m]))
            > 6 * 0.0001
          and sum without (journey) (sum_over_time(shop:journey_errors:rate5m{journey=~"browse|read"}[6h])) * 60 > 10
        labels: {severity: critical, window: 6h}
        annotations: *reads
      - alert: ShopReadErrorBudgetBurn
        expr: |
          sum without (journey) (sum_over_time(shop:journey_errors:rate5m{journey=~"browse|read"}[1d]))
            / sum without (journey) (sum_over_time(shop:journey_requests:rate5m{journey=~"browse|read"}[1d]))
            > 3 * 0.0001
          and sum without (journey) (sum_over_time(shop:journey_errors:rate5m{journey=~"browse|read"}[2h]))
            / sum without (journey) (sum_over_time(shop:journey_requests:rate5m{journey=~"browse|read"}[2h]))
            > 3 * 0.0001
          and sum without (journey) (sum_over_time(shop:journey_errors:rate5m{journey=~"browse|read"}[1d])) * 60 > 10
        labels: {severity: warning, window: 1d}
        annotations: *reads
      - alert: ShopReadErrorBudgetBurn
        expr: |
          sum without (journey) (sum_over_time(shop:journey_errors:rate5m{journey=~"browse|read"}[3d]))
            / sum without (journey) (sum_over_time(shop:journey_requests:rate5m{journey=~"browse|read"}[3d]))
            > 0.0001
          and sum without (journey) (sum_over_time(shop:journey_errors:rate5m{journey=~"browse|read"}[6h]))
            / sum without (journey) (sum_over_time(shop:journey_requests:rate5m{journey=~"browse|read"}[6h]))
            > 0.0001
          and sum without (journey) (sum_over_time(shop:journey_errors:rate5m{journey=~"browse|read"}[3d])) * 60 > 10
        labels: {severity: warning, window: 3d}
        annotations: *reads

      # These have no objective, and synthetic orders pass without them.
      - alert: ShopJourneyFails
        expr: |
          shop:journey_errors:rate5m{journey=~"cart|account"} / shop:journey_requests:rate5m > 0.05
          and sum_over_time(shop:journey_errors:rate5m[1h]) * 60 > 10
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The journey {{ $labels.journey }} of {{ $labels.namespace }}/{{ $labels.shop }} fails
          description: Customers got an error for {{ $value | humanizePercentage }} of these requests in the last five minutes.
          dashboard_url: >-
            http://localhost:3000/d/shop-gateway?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopJourneyFails.md

      # What belongs to no journey: cancelling, refunds, the provider's webhooks, merchants, custom services.
      # And, counted apart, pictures and the storefront's files.
      - alert: ShopRequestsFail
        expr: |
          max by (namespace, shop) (
            sum by (namespace, shop, envoy_virtual_cluster) (rate(
              envoy_vhost_vcluster_upstream_rq_xx{envoy_virtual_cluster=~"other|files", envoy_response_code_class="5"}[15m]
            )) / sum by (namespace, shop, envoy_virtual_cluster) (rate(envoy_vhost_vcluster_upstream_rq_xx[15m]))
            > 0.05
            and sum by (namespace, shop, envoy_virtual_cluster) (increase(
              envoy_vhost_vcluster_upstream_rq_xx{shop!="", envoy_response_code_class="5"}[1h]
            )) > 10
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Requests of {{ $labels.namespace }}/{{ $labels.shop }} that belong to no journey fail
          description: >-
            {{ $value | humanizePercentage }} of them get an error. Customers may be unable to cancel, staff to refund, and
            merchants to edit; pictures and custom services may be affected.
          dashboard_url: >-
            http://localhost:3000/d/shop-gateway?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopRequestsFail.md

      # A 429 spends no error budget, and synthetic orders are exempt.
      - alert: ShopRateLimitRefusesMany
        expr: |
          sum by (namespace, shop) (rate(envoy_http_local_rate_limit_enforced[10m]))
          / sum by (namespace, shop) (
            rate(envoy_http_downstream_rq_total{envoy_http_conn_manager_prefix="public"}[10m])
            or -rate(envoy_vhost_vcluster_upstream_rq_total{envoy_virtual_cluster="files"}[10m])
          )
          > 0.2
          and sum by (namespace, shop) (increase(envoy_http_local_rate_limit_enforced{shop!=""}[10m])) > 100
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The rate limit of {{ $labels.namespace }}/{{ $labels.shop }} refuses many requests
          description: >-
            {{ $value | humanizePercentage }} of them get a 429. Either it fends somebody off, or it hits customers.
          dashboard_url: >-
            http://localhost:3000/d/shop-gateway?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopRateLimitRefusesMany.md

      # Most of them are a 200, and spend no error budget.
      - alert: ShopAnswersDegraded
        expr: |
          sum by (namespace, shop, reason) (rate(envoy_shop_degraded[5m])) / ignoring (reason) group_left ()
          sum by (namespace, shop) (
            rate(envoy_http_downstream_rq_total{envoy_http_conn_manager_prefix="public"}[5m])
            or -rate(envoy_vhost_vcluster_upstream_rq_total{envoy_virtual_cluster="files"}[5m])
          )
          > 0.01
          and sum by (namespace, shop, reason) (increase(envoy_shop_degraded{shop!=""}[5m])) > 20
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Customers of {{ $labels.namespace }}/{{ $labels.shop }} get degraded answers ({{ $labels.reason }})
          description: >-
            {{ $value | humanizePercentage }} of customers' requests are affected. The shop's status names the service.
          dashboard_url: >-
            http://localhost:3000/d/shop-gateway?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopAnswersDegraded.md

      # The objective of each journey: 99 % of its requests are answered in time.
      - alert: ShopLatencyBudgetBurn
        expr: |
          sum_over_time(shop:journey_slow:rate5m[1h])
            / sum_over_time(shop:journey_requests:rate5m[1h]) > 14.4 * 0.01
          and shop:journey_slow:rate5m
            / shop:journey_requests:rate5m > 14.4 * 0.01
          and sum_over_time(shop:journey_slow:rate5m[1h]) * 60 > 50
        labels: {severity: critical, window: 1h}
        annotations: &latency
          summary: The journey {{ $labels.journey }} of {{ $labels.namespace }}/{{ $labels.shop }} is slow
          description: Customers waited too long for {{ $value | humanizePercentage }} of the answers; 1% may be slow.
          dashboard_url: >-
            http://localhost:3000/d/shop-gateway?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopLatencyBudgetBurn.md
      - alert: ShopLatencyBudgetBurn
        expr: |
          sum_over_time(shop:journey_slow:rate5m[6h])
            / sum_over_time(shop:journey_requests:rate5m[6h]) > 6 * 0.01
          and sum_over_time(shop:journey_slow:rate5m[30m])
            / sum_over_time(shop:journey_requests:rate5m[30m]) > 6 * 0.01
          and sum_over_time(shop:journey_slow:rate5m[6h]) * 60 > 50
        labels: {severity: critical, window: 6h}
        annotations: *latency
      - alert: ShopLatencyBudgetBurn
        expr: |
          sum_over_time(shop:journey_slow:rate5m[3d])
            / sum_over_time(shop:journey_requests:rate5m[3d]) > 0.01
          and sum_over_time(shop:journey_slow:rate5m[6h])
            / sum_over_time(shop:journey_requests:rate5m[6h]) > 0.01
          and sum_over_time(shop:journey_slow:rate5m[3d]) * 60 > 50
        labels: {severity: warning, window: 3d}
        annotations: *latency

      # Synthetic payments always succeed, so the shop stays Ready. A call without an answer is repeated once or twice a
      # minute, and one such payment pages nobody. Stock is reserved for 15 minutes: an order that is paid later may
      # find it sold.
      - alert: ShopPaymentProviderFails
        expr: |
          sum by (namespace, shop) (increase(shop_payment_calls_total{answer="unknown"}[10m]))
            / sum by (namespace, shop) (increase(shop_payment_calls_total[10m]))
            > 0.5
          and sum by (namespace, shop) (increase(shop_payment_calls_total{answer="unknown"}[10m])) > 25
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The payment provider of {{ $labels.namespace }}/{{ $labels.shop }} does not answer
          description: >-
            {{ $value | humanizePercentage }} of the calls fail. All customers' orders wait for their payment.
          dashboard_url: >-
            http://localhost:3000/d/shop-checkout?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPaymentProviderFails.md

      # Whatever the cause. Synthetic orders pass when only some messages are stuck. Each worker counts all shards.
      - alert: ShopOrdersStuck
        expr: |
          sum by (namespace, shop) (max by (namespace, shop, shard, age) (shop_orders_placed{age!="under_1m"})) > 10
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Orders of {{ $labels.namespace }}/{{ $labels.shop }} are stuck
          description: Customers have waited more than a minute for the confirmation of {{ $value }} orders.
          dashboard_url: >-
            http://localhost:3000/d/shop-checkout?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopOrdersStuck.md

      # A provider that answers, but refuses everybody: no request fails, and nothing is sold.
      - alert: ShopPaymentsDeclined
        expr: |
          sum by (namespace, shop) (increase(shop_payment_calls_total{operation="authorize", answer="declined"}[10m]))
            / sum by (namespace, shop) (increase(shop_payment_calls_total{operation="authorize", answer!="unknown"}[10m]))
            > 0.8
          and sum by (namespace, shop) (increase(shop_payment_calls_total{operation="authorize", answer="declined"}[10m])) > 20
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The payment provider of {{ $labels.namespace }}/{{ $labels.shop }} declines most payments
          description: >-
            {{ $value | humanizePercentage }} of the payments are declined, and those customers' orders cancelled.
          dashboard_url: >-
            http://localhost:3000/d/shop-checkout?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPaymentsDeclined.md

      # While the mail server cannot be reached, a waiting mail is tried every 10 s. One mail that the server defers is
      # tried about five times in 30 minutes.
      - alert: ShopMailsNotSent
        expr: |
          sum by (namespace, shop) (increase(shop_mails_total{outcome=~"retried|failed"}[30m])) > 10
          unless sum by (namespace, shop) (increase(shop_mails_total{outcome="sent"}[30m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.shop }} sends no mails"
          description: No mail was sent in 30 minutes, and attempts fail. Customers miss their confirmations.
          dashboard_url: >-
            http://localhost:3000/d/shop-services?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopMailsNotSent.md

  - name: shop-state
    rules:
      - alert: ShopSpecRefused
        expr: min by (namespace, shop) (shop_condition{condition="Valid"}) == 0
        for: 5m
        keep_firing_for: 3m
        labels: {severity: warning}
        annotations:
          summary: The spec of {{ $labels.namespace }}/{{ $labels.shop }} is refused
          description: The last edit has no effect. Customers are served by the spec that was accepted before.
          dashboard_url: >-
            http://localhost:3000/d/shop-operator?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopSpecRefused.md

      # A refused spec stalls a shop as well and has its own alert.
      - alert: ShopStalled
        expr: |
          max by (namespace, shop) (shop_condition{condition="Stalled"}) == 1
          unless on (namespace, shop) shop_condition{condition="Valid"} == 0
        for: 15m
        keep_firing_for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.shop }} waits for a person"
          description: Pods cannot start, or the spec cannot be carried out. Customers usually notice nothing yet.
          dashboard_url: >-
            http://localhost:3000/d/shop-operator?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopStalled.md

      # A rolling update, a restarted node or a new standby also degrade a part, for minutes.
      - alert: ShopDegraded
        expr: |
          count by (namespace, shop, component, part) (
            shop_component_state{state=~"Degraded|Progressing|Unavailable"}
          )
          and on (namespace, shop) shop_condition{condition="Degraded"} == 1
        for: 30m
        keep_firing_for: 3m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.component }}{{ with $labels.part }}/{{ . }}{{ end }} of
            {{ $labels.namespace }}/{{ $labels.shop }} is degraded
          description: It has not served as it should for 30 minutes. Customers may not notice yet.
          dashboard_url: >-
            http://localhost:3000/d/shop-overview?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDegraded.md

      # Only for shops that were redundant within a week: one with single instances by choice never is.
      - alert: ShopNotRedundant
        expr: |
          min by (namespace, shop) (shop_condition{condition="Redundant"}) == 0
          and max by (namespace, shop) (max_over_time(shop_condition{condition="Redundant"}[7d])) == 1
          unless on (namespace, shop) shop_component_state{state="Suspended"}
        for: 30m
        keep_firing_for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.shop }} is no longer redundant"
          description: Customers still buy. The loss of one more node or volume can stop them or lose orders.
          dashboard_url: >-
            http://localhost:3000/d/shop-shards?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopNotRedundant.md

      - alert: ShopCapacityShort
        expr: min by (namespace, shop) (shop_condition{condition="CapacitySufficient"}) == 0
        for: 15m
        keep_firing_for: 3m
        labels: {severity: warning}
        annotations:
          summary: "A part of {{ $labels.namespace }}/{{ $labels.shop }} is too small, or soon will be"
          description: Customers may not notice yet. The condition CapacitySufficient says which part, when and why.
          dashboard_url: >-
            http://localhost:3000/d/shop-sizing?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopCapacityShort.md

      # It is ready in between, so no other alert's wait ever ends. Not `increase`: a new collector begins new series.
      - alert: ShopContainerRestarts
        expr: |
          max by (namespace, shop, part, pod, container) (shop_container_restarts_total)
            - min by (namespace, shop, part, pod, container) (min_over_time(shop_container_restarts_total[1h])) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.shop }} keeps crashing"
          description: >-
            Its container {{ $labels.container }} was restarted {{ $value }} times in an hour.
            Each time, single customers may get an error.
          dashboard_url: >-
            http://localhost:3000/d/shop-capacity?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopContainerRestarts.md

  - name: shop-datastores
    rules:
      # Patroni gives up a lost primary after 20 s and needs less than a minute for the next one. A primary that is only
      # not scraped still holds the lock of its database.
      - alert: ShopDatabaseWithoutPrimary
        expr: |
          max by (namespace, shop, part) (patroni_primary * patroni_postgres_running) == 0
          and (
            max by (namespace, shop, part) (patroni_cluster_unlocked) == 1
            or max by (namespace, shop, part) (patroni_primary) == 1
          )
        for: 2m
        # A repair that does not hold is the same incident.
        keep_firing_for: 5m
        labels: {severity: critical}
        annotations:
          summary: Database {{ $labels.part }} of {{ $labels.namespace }}/{{ $labels.shop }} has no primary
          description: It takes no writes. Customers whose data it holds cannot buy.
          dashboard_url: >-
            http://localhost:3000/d/shop-shards?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDatabaseWithoutPrimary.md

      # Each switchover that the operator asked for explains one change: nodes are being drained, or pods restarted.
      - alert: ShopPrimaryFlapping
        expr: |
          sum by (namespace, shop, database) (increase(shop_primary_changes_total[1h])) > 2.5
          unless on (namespace, shop) sum by (namespace, shop) (increase(shop_primary_changes_total[1h]))
            - sum by (namespace, shop) (increase(shop_operator_tasks_total{task="switchover"}[1h])) < 2.5
        labels: {severity: warning}
        annotations:
          summary: Database {{ $labels.database }} of {{ $labels.namespace }}/{{ $labels.shop }} keeps failing over
          description: Three times within an hour. Customers wait each time, and the next failover may take 25 s.
          dashboard_url: >-
            http://localhost:3000/d/shop-shards?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPrimaryFlapping.md

      # Without the reason, so that it does not begin anew with each. Where the store and the key are is a choice.
      - alert: ShopNotRecoverable
        expr: max by (namespace, shop) (shop_backup_state{reason!~"PointArchived|StoreInCluster|KeyOnlyInCluster|Suspended"})
        for: 15m
        keep_firing_for: 3m
        labels: {severity: warning}
        annotations:
          summary: Backups of {{ $labels.namespace }}/{{ $labels.shop }} fail
          description: Customers notice nothing, but what they do now may be in no restore point.
          dashboard_url: >-
            http://localhost:3000/d/shop-backups?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopNotRecoverable.md

      # A step that fails is tried again, and seems well meanwhile.
      - alert: ShopMoveStuck
        expr: max by (namespace, shop, database) (max_over_time(shop_move_stuck[5m])) == 1
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: The move of {{ $labels.database }} of {{ $labels.namespace }}/{{ $labels.shop }} does not go on
          description: Customers notice nothing, but two sets of servers run and migrations wait.
          dashboard_url: >-
            http://localhost:3000/d/shop-shards?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopMoveStuck.md

      - alert: ShopStreamBehind
        expr: |
          max by (namespace, shop, outbox) (shop_stream_oldest_seconds) > 5 * 60
          or max by (namespace, shop, consumer) (shop_stream_lag_seconds) > 5 * 60
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The event stream of {{ $labels.namespace }}/{{ $labels.shop }} is behind
          description: Customers can buy, but subscribers and the search index wait, and outboxes may grow.
          dashboard_url: >-
            http://localhost:3000/d/shop-stream?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopStreamBehind.md

      - alert: ShopEventsSetAside
        expr: max by (namespace, shop, consumer) (shop_stream_set_aside) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A consumer of {{ $labels.namespace }}/{{ $labels.shop }} has set events aside
          description: Customers notice nothing. The consumer goes on with the next ones.
          dashboard_url: >-
            http://localhost:3000/d/shop-stream?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopEventsSetAside.md

      - alert: ShopSearchFallsBack
        expr: |
          sum by (namespace, shop) (rate(shop_searches_total{answer="postgres"}[5m]))
          / sum by (namespace, shop) (rate(shop_searches_total[5m])) > 0.5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: PostgreSQL answers the searches of {{ $labels.namespace }}/{{ $labels.shop }}
          description: Customers find products, but without synonyms and in a worse order.
          dashboard_url: >-
            http://localhost:3000/d/shop-search?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopSearchFallsBack.md

      - alert: ShopDrillFailed
        expr: max by (namespace, shop, drill) (shop_drill_passed) == 0
        labels: {severity: warning}
        annotations:
          summary: Drill {{ $labels.drill }} of {{ $labels.namespace }}/{{ $labels.shop }} has failed
          description: A real failure of its kind would cost customers more than is planned for.
          dashboard_url: >-
            http://localhost:3000/d/shop-drills?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDrillFailed.md

      # A run waits for its guards for half an hour, and ends within a quarter.
      - alert: ShopDrillOverdue
        expr: time() - max by (namespace, shop, drill) (shop_drill_due_timestamp_seconds) > 45 * 60
        labels: {severity: warning}
        annotations:
          summary: Drill {{ $labels.drill }} of {{ $labels.namespace }}/{{ $labels.shop }} has not run
          description: Customers notice nothing, but nobody knows what a failure would cost by now.
          dashboard_url: >-
            http://localhost:3000/d/shop-drills?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDrillOverdue.md

      # A takeover needs the standby's own sentinel, and most votes, also without the poolers on the primary's node.
      - alert: ShopSentinelsMissing
        expr: |
          (
            min by (namespace, shop, part, pod) (pg_sentinels) == 0
            or min by (namespace, shop, part, pod) (pg_sentinels{beside="pooler"})
              < on (namespace, shop, part) group_left ()
              sum by (namespace, shop, part) (label_replace(pgbouncer_up, "part", "$1", "part", "(.*)-pooler"))
          )
          and on (namespace, shop, pod) patroni_sync_standby == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Standby {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.shop }} does not hear all sentinels
          description: Customers notice nothing yet. A failover to it may take 25 s instead of 3.
          dashboard_url: >-
            http://localhost:3000/d/shop-shards?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopSentinelsMissing.md

      # 16 MiB is the least WAL that a primary keeps. A standby further behind may have to be cloned again.
      - alert: ShopReplicationLag
        expr: max by (namespace, shop, member) (shop_replication_lag_bytes) > 16 * 1024 * 1024
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Standby {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.shop }} lags behind
          description: >-
            It is {{ $value | humanize1024 }}B behind its primary and cannot take over. Customers notice nothing yet.
          dashboard_url: >-
            http://localhost:3000/d/shop-shards?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopReplicationLag.md

      # A change of the primary holds clients back as well, for seconds.
      - alert: ShopPoolerSaturated
        expr: sum by (namespace, shop, part) (pgbouncer_pools_client_waiting_connections) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.part }} of {{ $labels.namespace }}/{{ $labels.shop }} has no free connection"
          description: "{{ $value }} clients wait. Customers whose data this database holds get slow answers or errors."
          dashboard_url: >-
            http://localhost:3000/d/shop-databases?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPoolerSaturated.md

      # Those of the services take seconds at most.
      - alert: ShopLongTransaction
        expr: max by (namespace, shop, part, pod) (pg_stat_activity_max_tx_duration_seconds) > 5 * 60
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A transaction in {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.shop }} does not end
          description: >-
            It has been open for {{ $value | humanizeDuration }}. Tables bloat, and customers wait for what it locks.
          dashboard_url: >-
            http://localhost:3000/d/shop-databases?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopLongTransaction.md

      # The worker keeps three months ahead, and two for a minute when a month begins.
      - alert: ShopPartitionsRunOut
        expr: min by (namespace, shop, shard) (shop_orders_months_ahead) < 2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shop }} runs out of partitions
          description: "Months with a partition after this one: {{ $value }}. Then its customers cannot buy."
          dashboard_url: >-
            http://localhost:3000/d/shop-shards?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPartitionsRunOut.md

      # Below 5 % a database refuses writes; below 100 MB, a tenth of its smallest volume, RabbitMQ takes no events.
      # Logs can wait until the morning.
      - alert: ShopVolumeFillsUp
        expr: shop:volume_free:ratio{persistentvolumeclaim!~".+-logs-0"} < 0.1
        for: 5m
        labels: {severity: critical}
        annotations: &volume
          summary: A volume of {{ $labels.namespace }}/{{ $labels.shop }} fills up
          description: >-
            {{ $labels.persistentvolumeclaim }} has {{ $value | humanizePercentage }} free.
            Customers cannot buy when a database or RabbitMQ runs out of space.
          dashboard_url: >-
            http://localhost:3000/d/shop-capacity?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopVolumeFillsUp.md
      # Or at the pace of the last six hours within three days, which leaves time over a weekend. One that took a lot at
      # once, such as a new standby's, no longer fills up within the last hour. The store of logs makes room by itself.
      - alert: ShopVolumeFillsUp
        expr: |
          shop:volume_free:ratio < 0.15
          or (
            shop:volume_free:ratio{persistentvolumeclaim!~".+-logs-0"} < 0.5
            and predict_linear(shop:volume_free:ratio[6h], 3 * 86400) < 0.05
            and predict_linear(shop:volume_free:ratio[1h], 3 * 86400) < 0.05
          )
        for: 30m
        labels: {severity: warning}
        annotations: *volume

      # One node short of memory or disk is enough: RabbitMQ then holds back the publishers of all nodes.
      - alert: ShopPublishersBlocked
        expr: |
          max by (namespace, shop) (
            rabbitmq_alarms_free_disk_space_watermark + rabbitmq_alarms_memory_used_watermark
          ) > 0
        for: 2m
        # RabbitMQ raises and clears its alarm in turn as it works off a queue.
        keep_firing_for: 5m
        labels: {severity: critical}
        annotations:
          summary: RabbitMQ of {{ $labels.namespace }}/{{ $labels.shop }} refuses events
          description: A node is short of disk space or memory. Customers can order, but no order is confirmed.
          dashboard_url: >-
            http://localhost:3000/d/shop-messages?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPublishersBlocked.md

  - name: shop-events
    rules:
      # Events leave within a second, and refused ones are tried again at least once a minute. After RabbitMQ lost its
      # data, those of the last hour are published again: they are old, but do not stay.
      - alert: ShopOutboxNotDraining
        expr: max by (namespace, shop, outbox, tier) (shop_outbox_oldest_seconds) > 5 * 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Events of {{ $labels.namespace }}/{{ $labels.shop }} are not published
          description: >-
            The oldest in {{ $labels.outbox }} of {{ $labels.tier }} waits for {{ $value | humanizeDuration }}.
            Customers' orders or mails wait with it.
          dashboard_url: >-
            http://localhost:3000/d/shop-messages?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopOutboxNotDraining.md

      # Workers take messages within a second. Dead letters lie in queues as well, but do not keep growing.
      - alert: ShopQueueBacklog
        expr: |
          sum by (namespace, shop) (rabbitmq_queue_messages_ready{shop!=""}) > 100
          and sum by (namespace, shop) (delta(rabbitmq_queue_messages_ready{shop!=""}[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Messages of {{ $labels.namespace }}/{{ $labels.shop }} pile up
          description: "{{ $value }} wait for a worker. Customers' orders, mails or recommendations are late."
          dashboard_url: >-
            http://localhost:3000/d/shop-messages?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopQueueBacklog.md

      # For a day, so that one of last night is seen in the morning. RabbitMQ itself gives up a message whose worker
      # crashed too often, and does not say of which queue.
      - alert: ShopDeadLetters
        expr: |
          sum by (namespace, shop, queue) (increase(shop_queue_dead_letters_total[1d])) > 0
          or sum by (namespace, shop) (
            increase(rabbitmq_global_messages_dead_lettered_delivery_limit_total[1d])
          ) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.shop }} gave up messages{{ with $labels.queue }} of {{ . }}{{ end }}"
          description: >-
            About {{ $value | printf "%.0f" }} in 24 hours. Single customers may miss a confirmation or a mail.
          dashboard_url: >-
            http://localhost:3000/d/shop-messages?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDeadLetters.md

      # What reconciliation finds it repairs, first after one minute, then after two and four more.
      - alert: ShopReconciliationViolation
        expr: max by (namespace, shop, invariant) (shop_reconciliation_violations) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Orders, stock and payments of {{ $labels.namespace }}/{{ $labels.shop }} disagree
          description: >-
            {{ $value }} violations of {{ $labels.invariant }} were not repaired. Single customers' orders may be wrong.
          dashboard_url: >-
            http://localhost:3000/d/shop-checkout?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopReconciliationViolation.md

      # A round takes seconds. `money` is checked once all orders were read, which takes as long as there are orders.
      # A worker that is down exports nothing, so its last word counts.
      - alert: ShopReconciliationStale
        expr: |
          time() - min by (namespace, shop) (max by (namespace, shop, invariant) (
            max_over_time(shop_reconciliation_checked_timestamp_seconds{invariant!="money"}[7d])
          )) > 15 * 60
          and on (namespace, shop) shop_component_state{state!="Suspended"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Orders, stock and payments of {{ $labels.namespace }}/{{ $labels.shop }} are not compared
          description: >-
            The last complete check was {{ $value | humanizeDuration }} ago. A customer's stuck order stays stuck.
          dashboard_url: >-
            http://localhost:3000/d/shop-checkout?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopReconciliationStale.md

  - name: shop-operator
    rules:
      # Most alerts are silent without them.
      - alert: ShopMetricsMissing
        expr: |
          count by (namespace, shop) (shop_component_state{component="postgres", state=~"Ready|Degraded"})
          unless on (namespace, shop) patroni_postgres_running
          or count by (namespace, shop) (max by (namespace, shop, part) (up{shop!=""}) == 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Pods of {{ $labels.namespace }}/{{ $labels.shop }} are not scraped
          description: Customers notice nothing, but some alerts about this shop cannot fire.
          dashboard_url: >-
            http://localhost:3000/d/shop-capacity?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopMetricsMissing.md

      # Shops run on without their operator, but nothing is repaired, and ShopNotReady cannot fire.
      - alert: ShopOperatorDown
        expr: sum by (namespace) (shop_operator_leader) == 0 or absent(shop_operator_leader)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No shop-operator is at work{{ with $labels.namespace }} in {{ . }}{{ end }}
          description: Shops run on, but nothing is repaired, and nobody is told when customers cannot buy.
          dashboard_url: http://localhost:3000/d/shop-operator
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopOperatorDown.md

      # A task ends after 120 s at most and is tried again within 30 s, so one that keeps failing does so at least once
      # in five minutes.
      - alert: ShopOperatorTaskFails
        expr: sum by (namespace, shop, task) (increase(shop_operator_tasks_total{outcome="failed"}[5m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Task {{ $labels.task }} for {{ $labels.namespace }}/{{ $labels.shop }} keeps failing
          description: The shop is not changed or repaired as it should be. Customers usually notice nothing.
          dashboard_url: >-
            http://localhost:3000/d/shop-operator?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopOperatorTaskFails.md

      # Only the leader works on its queue. Four shops are worked on at a time, each usually for milliseconds.
      - alert: ShopOperatorOverloaded
        expr: max by (namespace) (shop_operator_queue_depth * shop_operator_leader) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The shop-operator in {{ $labels.namespace }} cannot keep up
          description: "{{ $value }} shops wait for their turn. Customers notice only when a repair comes late."
          dashboard_url: http://localhost:3000/d/shop-operator
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopOperatorOverloaded.md

      # A shop that another installation manages has conditions from there. Without them that installation is gone.
      - alert: ShopManagedElsewhere
        expr: |
          max by (namespace, shop) (shop_managed_elsewhere) == 1
          unless on (namespace, shop) shop_condition
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: No running shop-operator manages {{ $labels.namespace }}/{{ $labels.shop }}
          description: >-
            It is left to an installation that reports nothing. Customers are served, but nothing is repaired.
          dashboard_url: >-
            http://localhost:3000/d/shop-operator?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopManagedElsewhere.md
