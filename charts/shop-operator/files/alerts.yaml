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
              "data-(.+)-(?:(?:analytics|catalog|content|inventory|orders|payments)-[0-9]+|rabbitmq|redis|storage)-[0-9]+"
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
          summary: Customers of {{ $labels.namespace }}/{{ $labels.shop }} cannot place orders
          description: >-
            Synthetic orders are failing
            {{- range printf "shop_synthetic_order_failure{namespace='%s',shop='%s'} > 0" $labels.namespace $labels.shop | query }}
            at {{ .Labels.tier }}{{ end }}. Customer orders are probably failing too, on at least one shard.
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
          summary: Availability of {{ $labels.namespace }}/{{ $labels.shop }} is unknown
          description: >-
            The operator has no recent synthetic order result, so it cannot determine whether customers can place
            orders.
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
          summary: Checkout errors in {{ $labels.namespace }}/{{ $labels.shop }} are burning the error budget
          description: "{{ $value | humanizePercentage }} of customers' checkouts failed. The SLO allows 0.01%."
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
          summary: Read errors in {{ $labels.namespace }}/{{ $labels.shop }} are burning the error budget
          description: "{{ $value | humanizePercentage }} of customers' read requests failed. The SLO allows 0.01%."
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
          summary: High error rate for {{ $labels.journey }} requests in {{ $labels.namespace }}/{{ $labels.shop }}
          description: >-
            {{ $value | humanizePercentage }} of customers' {{ $labels.journey }} requests failed in the last five
            minutes.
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
          summary: High error rate for requests without an SLO in {{ $labels.namespace }}/{{ $labels.shop }}
          description: >-
            {{ $value | humanizePercentage }} of these requests are failing. Customer cancellations, refunds, merchant
            edits, pictures or custom services may be affected.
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
          summary: The rate limit of {{ $labels.namespace }}/{{ $labels.shop }} is rejecting many requests
          description: >-
            {{ $value | humanizePercentage }} of requests are rejected with HTTP 429. The limit is either blocking an
            abusive client or is too low for legitimate customers.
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
          summary: "{{ $labels.namespace }}/{{ $labels.shop }} is serving degraded responses ({{ $labels.reason }})"
          description: >-
            {{ $value | humanizePercentage }} of customers' requests get a degraded response. The ShopDeployment status
            names the affected service.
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
          summary: High latency for {{ $labels.journey }} requests in {{ $labels.namespace }}/{{ $labels.shop }}
          description: >-
            {{ $value | humanizePercentage }} of customers' {{ $labels.journey }} requests exceeded the latency
            threshold. The SLO allows 1%.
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
          summary: The payment provider of {{ $labels.namespace }}/{{ $labels.shop }} is not responding
          description: >-
            {{ $value | humanizePercentage }} of calls to the provider are failing. Customers' orders are waiting for
            payment.
          dashboard_url: >-
            http://localhost:3000/d/shop-checkout?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPaymentProviderFails.md
      # A wrong key fires also in a shop that has too few orders for the rule above.
      - alert: ShopPaymentProviderFails
        expr: max by (namespace, shop) (shop_payment_provider_key_refused) == 1
        for: 2m
        labels: {severity: critical, cause: key_refused}
        annotations:
          summary: Stripe refuses the secret key of {{ $labels.namespace }}/{{ $labels.shop }}
          description: Customers cannot pay until the key in the Secret of spec.payment is corrected.
          dashboard_url: >-
            http://localhost:3000/d/shop-checkout?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPaymentProviderFails.md
      - alert: ShopPaymentProviderFails
        expr: max by (namespace, shop) (shop_payment_provider_key_mismatch) == 1
        for: 2m
        labels: {severity: critical, cause: key_mismatch}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.shop }} combines a Stripe test key with a live key"
          description: Customers cannot pay until the secret key and the publishable key have the same mode.
          dashboard_url: >-
            http://localhost:3000/d/shop-checkout?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPaymentProviderFails.md
      - alert: ShopPaymentProviderFails
        expr: sum by (namespace, shop) (increase(shop_payments_shed_total[10m])) > 10
        for: 5m
        labels: {severity: critical, cause: rate_limit}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.shop }} refuses orders because of Stripe's rate limit"
          description: >-
            {{ $value | humanize }} customer orders were refused in the last 10 minutes, because more orders arrive than
            the rate limit allows.
          dashboard_url: >-
            http://localhost:3000/d/shop-checkout?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPaymentProviderFails.md
      # Stripe holds refunds while the account's balance is too low.
      - alert: ShopPaymentProviderFails
        expr: max by (namespace, shop) (shop_payment_oldest_pending_refund_seconds) > 86400
        for: 15m
        labels: {severity: warning, cause: refund_pending}
        annotations:
          summary: A refund of {{ $labels.namespace }}/{{ $labels.shop }} has been pending for more than a day
          description: A customer has been waiting for a refund for {{ $value | humanizeDuration }}.
          dashboard_url: >-
            http://localhost:3000/d/shop-checkout?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPaymentProviderFails.md

      # Whatever the cause. Synthetic orders pass when only some messages are stuck. One worker counts each shard.
      - alert: ShopOrdersStuck
        expr: |
          sum by (namespace, shop) (max by (namespace, shop, shard, age) (shop_orders_placed{age!="under_1m"})) > 10
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Orders in {{ $labels.namespace }}/{{ $labels.shop }} are stuck
          description: "{{ $value }} customer orders have been waiting for confirmation for more than a minute."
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
          summary: The payment provider of {{ $labels.namespace }}/{{ $labels.shop }} is declining most payments
          description: >-
            {{ $value | humanizePercentage }} of payments are declined. The affected customers' orders are cancelled.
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
          summary: "{{ $labels.namespace }}/{{ $labels.shop }} cannot send email"
          description: >-
            Delivery attempts are failing, and no email was sent in the last 30 minutes. Customers are not receiving
            order confirmations.
          dashboard_url: >-
            http://localhost:3000/d/shop-services?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopMailsNotSent.md
      # Some customers always mistype their address. A rejected mail is not tried again until staff resend it.
      - alert: ShopMailsNotSent
        expr: |
          sum by (namespace, shop) (increase(shop_mails_total{outcome="failed"}[30m]))
            / sum by (namespace, shop) (increase(shop_mails_total{outcome=~"sent|failed"}[30m]))
            > 0.2
          and sum by (namespace, shop) (increase(shop_mails_total{outcome="failed"}[30m])) > 10
        for: 5m
        labels: {severity: warning, cause: rejected}
        annotations:
          summary: The mail server of {{ $labels.namespace }}/{{ $labels.shop }} is rejecting many emails
          description: >-
            {{ $value | humanizePercentage }} of emails failed permanently in the last 30 minutes. Customers do not
            receive them until they are resent.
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
          summary: The spec of {{ $labels.namespace }}/{{ $labels.shop }} was rejected
          description: >-
            The latest change to the ShopDeployment was not applied. The shop serves customers with the last accepted
            spec.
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
          summary: "{{ $labels.namespace }}/{{ $labels.shop }} is stalled and requires manual action"
          description: Pods cannot start, or the operator cannot apply the spec. Customers are usually not affected yet.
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
          description: The component has not been fully healthy for 30 minutes. Customers may not be affected yet.
          dashboard_url: >-
            http://localhost:3000/d/shop-overview?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDegraded.md

      # Only for shops that were redundant within a week: one with single instances by choice never is.
      - alert: ShopNotRedundant
        expr: |
          min by (namespace, shop) (shop_condition{condition="Redundant"}) == 0
          and max by (namespace, shop) (max_over_time(shop_condition{condition="Redundant"}[7d])) == 1
          unless on (namespace, shop) shop_component_state{state="Suspended"}
          unless on (namespace, shop) shop_region_phase{phase!="Active"}
        for: 30m
        keep_firing_for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.shop }} is no longer redundant"
          description: >-
            Customers can still place orders, but losing one more node or volume can cause an outage or data loss.
          dashboard_url: >-
            http://localhost:3000/d/shop-shards?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopNotRedundant.md

      # If the active region is lost, its own alerts are lost with it, and the standby region may be waiting for a person.
      - alert: ShopRegionUnprotected
        expr: |
          max by (namespace, shop) (shop_region_peer_reachable) == 0
          and on (namespace, shop) shop_region_phase{phase=~"Standby|HandedOver|Fenced|Rebuilding"}
          unless on (namespace, shop) shop_component_state{component="region-link",state="Suspended"}
        for: 2m
        keep_firing_for: 3m
        labels: {severity: critical}
        annotations:
          summary: The active region of {{ $labels.namespace }}/{{ $labels.shop }} does not answer
          description: This region cannot take the orders of customers. If the other region is lost, the shop is closed until you fail over.
          dashboard_url: >-
            http://localhost:3000/d/shop-regions?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopRegionUnprotected.md

      # The link is degraded unless the regions replicate and, with synchronous replication, are in sync.
      - alert: ShopRegionUnprotected
        expr: |
          max by (namespace, shop) (
            shop_component_state{component="region-link",state=~"Degraded|Progressing|Unavailable"}
          )
        for: 10m
        keep_firing_for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.shop }} is not protected against the loss of its region"
          description: Customers may not be affected yet, but losing the active region now could lose acknowledged orders.
          dashboard_url: >-
            http://localhost:3000/d/shop-regions?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopRegionUnprotected.md

      - alert: ShopCapacityShort
        expr: min by (namespace, shop) (shop_condition{condition="CapacitySufficient"}) == 0
        for: 15m
        keep_firing_for: 3m
        labels: {severity: warning}
        annotations:
          summary: A component of {{ $labels.namespace }}/{{ $labels.shop }} is running out of capacity
          description: >-
            Customers may not be affected yet. The CapacitySufficient condition names the component, the expected date
            and the cause.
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
          summary: Pod {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.shop }} keeps crashing
          description: >-
            Container {{ $labels.container }} restarted {{ $value }} times in the last hour. Each restart can fail some
            customer requests.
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
          description: The database does not accept writes. Customers whose data it holds cannot place orders.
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
          description: >-
            The primary changed at least three times in the last hour. Each failover delays customer requests, and the
            next one may take 25 s.
          dashboard_url: >-
            http://localhost:3000/d/shop-shards?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPrimaryFlapping.md

      # Without the reason, so that it does not begin anew with each. Where the store and the key are is a choice.
      - alert: ShopNotRecoverable
        expr: max by (namespace, shop) (shop_backup_state{reason!~"PointArchived|StoreInCluster|KeyOnlyInCluster|Suspended|RegionInactive|ExternalDatabases"})
        for: 15m
        keep_firing_for: 3m
        labels: {severity: warning}
        annotations:
          summary: Backups of {{ $labels.namespace }}/{{ $labels.shop }} are failing
          description: Customers are not affected, but recent data may not be recoverable from a backup.
          dashboard_url: >-
            http://localhost:3000/d/shop-backups?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopNotRecoverable.md

      # A step that fails is tried again, and seems well meanwhile.
      - alert: ShopMoveStuck
        expr: max by (namespace, shop, database) (max_over_time(shop_move_stuck[5m])) == 1
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: The move of database {{ $labels.database }} of {{ $labels.namespace }}/{{ $labels.shop }} is stuck
          description: >-
            Customers are not affected, but the source and target servers are both running, and schema migrations are on
            hold.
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
          summary: The event stream of {{ $labels.namespace }}/{{ $labels.shop }} is lagging
          description: >-
            Customers can place orders, but subscribers and the search index receive events late, and outbox tables may
            grow.
          dashboard_url: >-
            http://localhost:3000/d/shop-stream?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopStreamBehind.md

      - alert: ShopEventsSetAside
        expr: max by (namespace, shop, consumer) (shop_stream_set_aside) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A stream consumer of {{ $labels.namespace }}/{{ $labels.shop }} has set events aside
          description: >-
            The consumer could not process some events and has continued with later ones. Customers are not affected.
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
          summary: Search in {{ $labels.namespace }}/{{ $labels.shop }} has fallen back to PostgreSQL
          description: Customers can still search, but without synonyms and with less relevant ranking.
          dashboard_url: >-
            http://localhost:3000/d/shop-search?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopSearchFallsBack.md

      - alert: ShopDrillFailed
        expr: max by (namespace, shop, drill) (shop_drill_passed) == 0
        labels: {severity: warning}
        annotations:
          summary: Drill {{ $labels.drill }} of {{ $labels.namespace }}/{{ $labels.shop }} has failed
          description: A real failure of the same kind would affect customers more than the drill allows.
          dashboard_url: >-
            http://localhost:3000/d/shop-drills?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDrillFailed.md

      # A run waits for its guards for half an hour, and ends within a quarter.
      - alert: ShopDrillOverdue
        expr: |
          time() - max by (namespace, shop, drill) (shop_drill_due_timestamp_seconds) > 45 * 60
          unless on (namespace, shop) shop_component_state{state="Suspended"}
          unless on (namespace, shop) shop_region_phase{phase!="Active"}
        labels: {severity: warning}
        annotations:
          summary: Drill {{ $labels.drill }} of {{ $labels.namespace }}/{{ $labels.shop }} is overdue
          description: >-
            The drill did not run on schedule, so its last result may be out of date. Customers are not affected.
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
          summary: >-
            Standby {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.shop }} has lost contact with some sentinels
          description: A failover to this standby may take 25 s instead of 3 s. Customers are not affected yet.
          dashboard_url: >-
            http://localhost:3000/d/shop-shards?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopSentinelsMissing.md

      # 16 MiB is the least WAL that a primary keeps. A standby further behind may have to be cloned again.
      - alert: ShopReplicationLag
        expr: max by (namespace, shop, member) (shop_replication_lag_bytes) > 16 * 1024 * 1024
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Standby {{ $labels.member }} of {{ $labels.namespace }}/{{ $labels.shop }} has high replication lag
          description: >-
            The standby is {{ $value | humanize1024 }}B behind its primary and cannot be promoted. Customers are not
            affected yet.
          dashboard_url: >-
            http://localhost:3000/d/shop-shards?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopReplicationLag.md

      # A change of the primary holds clients back as well, for seconds.
      - alert: ShopPoolerSaturated
        expr: sum by (namespace, shop, part) (pgbouncer_pools_client_waiting_connections) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Connection pool {{ $labels.part }} of {{ $labels.namespace }}/{{ $labels.shop }} is exhausted
          description: >-
            {{ $value }} clients are waiting for a connection. Customers whose data this database holds get slow
            responses or errors.
          dashboard_url: >-
            http://localhost:3000/d/shop-databases?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPoolerSaturated.md

      # Those of the services take seconds at most.
      - alert: ShopLongTransaction
        expr: max by (namespace, shop, part, pod) (pg_stat_activity_max_tx_duration_seconds) > 5 * 60
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Long-running transaction in {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.shop }}
          description: >-
            A transaction has been open for {{ $value | humanizeDuration }}. It causes table bloat, and its locks can
            block customer requests.
          dashboard_url: >-
            http://localhost:3000/d/shop-databases?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopLongTransaction.md

      # The worker keeps three months ahead, and two for a minute when a month begins.
      - alert: ShopPartitionsRunOut
        expr: min by (namespace, shop, shard) (shop_orders_months_ahead) < 2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            Shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shop }} is running out of order partitions
          description: >-
            Monthly partitions left after the current month: {{ $value }}. When they run out, customers on this shard
            cannot place orders.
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
          summary: A volume of {{ $labels.namespace }}/{{ $labels.shop }} is filling up
          description: >-
            {{ $labels.persistentvolumeclaim }} has {{ $value | humanizePercentage }} free. Customers cannot place
            orders if a database or RabbitMQ runs out of space.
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
          summary: RabbitMQ of {{ $labels.namespace }}/{{ $labels.shop }} is blocking publishers
          description: >-
            A RabbitMQ node is low on disk space or memory. Customers can place orders, but no order is confirmed.
          dashboard_url: >-
            http://localhost:3000/d/shop-messages?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPublishersBlocked.md

  - name: shop-events
    rules:
      # Events leave within a second, and refused ones are tried again at least once a minute. After a restore, those of
      # the last hour are published again: they are old, but do not stay. A replay has no age, and counts after an hour.
      - alert: ShopOutboxNotDraining
        expr: |
          max by (namespace, shop, outbox, tier) (shop_outbox_oldest_seconds) > 5 * 60
          or 60 * 60 * group by (namespace, shop, outbox, tier) (shop_outbox_replay_waiting > 0)
          and on (namespace, shop, outbox, tier) shop_outbox_replay_waiting offset 1h > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Events of {{ $labels.namespace }}/{{ $labels.shop }} are not being published
          description: >-
            The oldest event in {{ $labels.outbox }} of {{ $labels.tier }} has been waiting for
            {{ $value | humanizeDuration }}. Customers' orders or emails are delayed.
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
          summary: The message backlog of {{ $labels.namespace }}/{{ $labels.shop }} is growing
          description: >-
            {{ $value }} messages are waiting for a worker. Customers' orders, emails or recommendations are delayed.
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
          summary: >-
            {{ $labels.namespace }}/{{ $labels.shop }} has dead-lettered messages{{ with $labels.queue }} from
            {{ . }}{{ end }}
          description: >-
            Messages dead-lettered in the last 24 hours: about {{ $value | printf "%.0f" }}. Some customers may be
            missing an order confirmation or an email.
          dashboard_url: >-
            http://localhost:3000/d/shop-messages?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDeadLetters.md

      # What reconciliation finds it repairs, first after one minute, then after two and four more.
      - alert: ShopReconciliationViolation
        expr: max by (namespace, shop, invariant) (shop_reconciliation_violations) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Orders, stock and payments of {{ $labels.namespace }}/{{ $labels.shop }} are inconsistent
          description: >-
            Reconciliation has not repaired {{ $value }} violations of {{ $labels.invariant }}. Some customers' orders
            may be incorrect.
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
          unless on (namespace, shop) shop_component_state{state="Suspended"}
          unless on (namespace, shop) shop_region_phase{phase!="Active"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Consistency checks of {{ $labels.namespace }}/{{ $labels.shop }} have stopped
          description: >-
            Orders, stock and payments were last fully checked {{ $value | humanizeDuration }} ago. Stuck customer
            orders are not being repaired.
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
          unless on (namespace, shop) shop_backup_state{reason="ExternalDatabases"}
          or count by (namespace, shop) (max by (namespace, shop, part) (up{shop!=""}) == 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Pods of {{ $labels.namespace }}/{{ $labels.shop }} are not being scraped
          description: Some alerts for this shop cannot fire. Customers are not affected.
          dashboard_url: >-
            http://localhost:3000/d/shop-capacity?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopMetricsMissing.md

      # Shops run on without their operator, but nothing is repaired, and ShopNotReady cannot fire.
      - alert: ShopOperatorDown
        expr: sum by (namespace) (shop_operator_leader) == 0 or absent(shop_operator_leader)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No shop-operator is active{{ with $labels.namespace }} in {{ . }}{{ end }}
          description: >-
            Shops keep running, but the operator does not repair them, and ShopNotReady cannot fire if customers are
            unable to place orders.
          dashboard_url: http://localhost:3000/d/shop-operator
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopOperatorDown.md

      # A task ends after 120 s at most and is tried again within 30 s, so one that keeps failing does so at least once
      # in five minutes.
      - alert: ShopOperatorTaskFails
        expr: sum by (namespace, shop, task) (increase(shop_operator_tasks_total{outcome="failed"}[5m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Operator task {{ $labels.task }} for {{ $labels.namespace }}/{{ $labels.shop }} keeps failing
          description: The operator cannot complete a change or repair. Customers are usually not affected.
          dashboard_url: >-
            http://localhost:3000/d/shop-operator?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopOperatorTaskFails.md

      # Only the leader works on its queue. Four shops are worked on at a time, each usually for milliseconds.
      - alert: ShopOperatorOverloaded
        expr: max by (namespace) (shop_operator_queue_depth * shop_operator_leader) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The shop-operator in {{ $labels.namespace }} is overloaded
          description: >-
            {{ $value }} shops are waiting to be reconciled. Customers are affected only if a repair is delayed.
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
            The shop belongs to an operator installation that reports no metrics. The shop still serves customers, but
            no operator repairs it.
          dashboard_url: >-
            http://localhost:3000/d/shop-operator?var-namespace={{ $labels.namespace }}&var-shop={{ $labels.shop }}
          runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopManagedElsewhere.md
