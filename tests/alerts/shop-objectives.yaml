rule_files: [../../charts/shop-operator/files/alerts.yaml]
evaluation_interval: 1m
group_eval_order: [shop-recording, shop-customers]

tests:
  # Errors end after half an hour. `within` stays within its budget, and `quiet` has one failure in twelve minutes.
  - name: ShopCheckoutErrorBudgetBurn
    interval: 1m
    input_series:
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="fast",
          envoy_virtual_cluster="checkout", envoy_response_code_class="2"}
        values: 0+99x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="fast",
          envoy_virtual_cluster="checkout", envoy_response_code_class="5"}
        values: 0+1x30 30x370
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="slow",
          envoy_virtual_cluster="checkout", envoy_response_code_class="2"}
        values: 0+4999x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="slow",
          envoy_virtual_cluster="checkout", envoy_response_code_class="5"}
        values: 0+1x30 30x370
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="within",
          envoy_virtual_cluster="checkout", envoy_response_code_class="2"}
        values: 0+19999x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="within",
          envoy_virtual_cluster="checkout", envoy_response_code_class="5"}
        values: 0+1x30 30x370
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="quiet",
          envoy_virtual_cluster="checkout", envoy_response_code_class="2"}
        values: 0+1x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="quiet",
          envoy_virtual_cluster="checkout", envoy_response_code_class="5"}
        values: 0x11 1x11 2x11 3x11 4x11 5x11 6x11 7x11 8x11 9x291
    alert_rule_test:
      - {eval_time: 5m, alertname: ShopCheckoutErrorBudgetBurn}
      - eval_time: 30m
        alertname: ShopCheckoutErrorBudgetBurn
        exp_alerts:
          - exp_labels: {namespace: shops, shop: fast, journey: checkout, severity: critical, window: 1h}
            exp_annotations: &checkouts-fast
              summary: Checkout errors in shops/fast are burning the error budget
              description: 1% of customers' checkouts failed. The SLO allows 0.01%.
              dashboard_url: http://localhost:3000/d/shop-checkout?var-namespace=shops&var-shop=fast
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopCheckoutErrorBudgetBurn.md
          - exp_labels: {namespace: shops, shop: fast, journey: checkout, severity: critical, window: 6h}
            exp_annotations: *checkouts-fast
          - exp_labels: {namespace: shops, shop: fast, journey: checkout, severity: warning, window: 1d}
            exp_annotations: *checkouts-fast
          - exp_labels: {namespace: shops, shop: fast, journey: checkout, severity: warning, window: 3d}
            exp_annotations: *checkouts-fast
          - exp_labels: {namespace: shops, shop: slow, journey: checkout, severity: warning, window: 3d}
            exp_annotations:
              summary: Checkout errors in shops/slow are burning the error budget
              description: 0.02% of customers' checkouts failed. The SLO allows 0.01%.
              dashboard_url: http://localhost:3000/d/shop-checkout?var-namespace=shops&var-shop=slow
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopCheckoutErrorBudgetBurn.md
      - {eval_time: 6h40m, alertname: ShopCheckoutErrorBudgetBurn}

  - name: ShopReadErrorBudgetBurn
    interval: 1m
    input_series:
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="fast",
          envoy_virtual_cluster="browse", envoy_response_code_class="2"}
        values: 0+99x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="fast",
          envoy_virtual_cluster="read", envoy_response_code_class="5"}
        values: 0+1x30 30x370
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="slow",
          envoy_virtual_cluster="browse", envoy_response_code_class="2"}
        values: 0+4999x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="slow",
          envoy_virtual_cluster="read", envoy_response_code_class="5"}
        values: 0+1x30 30x370
      # What customers ask for is not there, and what fails is no journey.
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="within",
          envoy_virtual_cluster="browse", envoy_response_code_class="4"}
        values: 0+100x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="within",
          envoy_virtual_cluster="other", envoy_response_code_class="5"}
        values: 0+100x400
    alert_rule_test:
      - {eval_time: 5m, alertname: ShopReadErrorBudgetBurn}
      - eval_time: 30m
        alertname: ShopReadErrorBudgetBurn
        exp_alerts:
          - exp_labels: {namespace: shops, shop: fast, severity: critical, window: 1h}
            exp_annotations: &reads-fast
              summary: Read errors in shops/fast are burning the error budget
              description: 1% of customers' read requests failed. The SLO allows 0.01%.
              dashboard_url: http://localhost:3000/d/shop-gateway?var-namespace=shops&var-shop=fast
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopReadErrorBudgetBurn.md
          - exp_labels: {namespace: shops, shop: fast, severity: critical, window: 6h}
            exp_annotations: *reads-fast
          - exp_labels: {namespace: shops, shop: fast, severity: warning, window: 1d}
            exp_annotations: *reads-fast
          - exp_labels: {namespace: shops, shop: fast, severity: warning, window: 3d}
            exp_annotations: *reads-fast
          - exp_labels: {namespace: shops, shop: slow, severity: warning, window: 3d}
            exp_annotations:
              summary: Read errors in shops/slow are burning the error budget
              description: 0.02% of customers' read requests failed. The SLO allows 0.01%.
              dashboard_url: http://localhost:3000/d/shop-gateway?var-namespace=shops&var-shop=slow
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopReadErrorBudgetBurn.md
      - {eval_time: 6h40m, alertname: ShopReadErrorBudgetBurn}

  # For half an hour a fifth of what is browsed takes between 250 ms and 1 s. Checkouts may take that long, and `quiet` has
  # too few requests.
  - name: ShopLatencyBudgetBurn
    interval: 1m
    input_series:
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="demo",
          envoy_virtual_cluster="browse", envoy_response_code_class="2"}
        values: 0+50x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_time_count{namespace="shops", shop="demo",
          envoy_virtual_cluster="browse"}
        values: 0+50x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_time_bucket{namespace="shops", shop="demo",
          envoy_virtual_cluster="browse", le="250.0"}
        values: 0+40x30 1250+50x369
      - series: >-
          envoy_vhost_vcluster_upstream_rq_time_bucket{namespace="shops", shop="demo",
          envoy_virtual_cluster="browse", le="1000.0"}
        values: 0+50x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="demo",
          envoy_virtual_cluster="checkout", envoy_response_code_class="2"}
        values: 0+50x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_time_count{namespace="shops", shop="demo",
          envoy_virtual_cluster="checkout"}
        values: 0+50x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_time_bucket{namespace="shops", shop="demo",
          envoy_virtual_cluster="checkout", le="250"}
        values: "0x400"
      - series: >-
          envoy_vhost_vcluster_upstream_rq_time_bucket{namespace="shops", shop="demo",
          envoy_virtual_cluster="checkout", le="1000"}
        values: 0+50x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="quiet",
          envoy_virtual_cluster="cart", envoy_response_code_class="2"}
        values: 0+1x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_time_count{namespace="shops", shop="quiet",
          envoy_virtual_cluster="cart"}
        values: 0+1x400
      - series: >-
          envoy_vhost_vcluster_upstream_rq_time_bucket{namespace="shops", shop="quiet",
          envoy_virtual_cluster="cart", le="500"}
        values: 0x30 1+1x369
    alert_rule_test:
      - {eval_time: 3m, alertname: ShopLatencyBudgetBurn}
      - eval_time: 30m
        alertname: ShopLatencyBudgetBurn
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, journey: browse, severity: critical, window: 1h}
            exp_annotations: &slow
              summary: High latency for browse requests in shops/demo
              description: 20% of customers' browse requests exceeded the latency threshold. The SLO allows 1%.
              dashboard_url: http://localhost:3000/d/shop-gateway?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopLatencyBudgetBurn.md
          - exp_labels: {namespace: shops, shop: demo, journey: browse, severity: critical, window: 6h}
            exp_annotations: *slow
          - exp_labels: {namespace: shops, shop: demo, journey: browse, severity: warning, window: 3d}
            exp_annotations: *slow
      - {eval_time: 6h40m, alertname: ShopLatencyBudgetBurn}

  # For half an hour a tenth of the changes of carts fail. Of `quiet` every login does, but there are few.
  - name: ShopJourneyFails
    interval: 1m
    input_series:
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="demo",
          envoy_virtual_cluster="cart", envoy_response_code_class="2"}
        values: 0+90x60
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="demo",
          envoy_virtual_cluster="cart", envoy_response_code_class="5"}
        values: 0+10x30 300x30
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="quiet",
          envoy_virtual_cluster="account", envoy_response_code_class="5"}
        values: 0x20 1+1x7 8x30
    alert_rule_test:
      - {eval_time: 4m, alertname: ShopJourneyFails}
      - eval_time: 30m
        alertname: ShopJourneyFails
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, journey: cart, severity: critical}
            exp_annotations:
              summary: High error rate for cart requests in shops/demo
              description: 10% of customers' cart requests failed in the last five minutes.
              dashboard_url: http://localhost:3000/d/shop-gateway?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopJourneyFails.md
      - {eval_time: 40m, alertname: ShopJourneyFails}

  - name: Requests that belong to no journey fail
    interval: 1m
    input_series:
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="demo",
          envoy_virtual_cluster="other", envoy_response_code_class="2"}
        values: 0+3x60
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="demo",
          envoy_virtual_cluster="other", envoy_response_code_class="5"}
        values: 0+1x30 30x30
      # Pictures do not hide them.
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="demo",
          envoy_virtual_cluster="files", envoy_response_code_class="2"}
        values: 0+3000x60
    alert_rule_test:
      - {eval_time: 10m, alertname: ShopRequestsFail}
      - eval_time: 30m
        alertname: ShopRequestsFail
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: warning}
            exp_annotations:
              summary: High error rate for requests without an SLO in shops/demo
              description: >-
                25% of these requests are failing. Customer cancellations, refunds, merchant edits, pictures or custom
                services may be affected.
              dashboard_url: http://localhost:3000/d/shop-gateway?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopRequestsFail.md
      - {eval_time: 50m, alertname: ShopRequestsFail}

  - name: The rate limit refuses a few requests, then many
    interval: 1m
    input_series:
      - series: envoy_http_downstream_rq_total{namespace="shops", shop="demo", envoy_http_conn_manager_prefix="public"}
        values: 0+1000x60
      - series: envoy_http_local_rate_limit_enforced{namespace="shops", shop="demo"}
        values: 0+100x20 2500+500x19 12000x20
    alert_rule_test:
      - {eval_time: 20m, alertname: ShopRateLimitRefusesMany}
      - eval_time: 40m
        alertname: ShopRateLimitRefusesMany
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: warning}
            exp_annotations:
              summary: The rate limit of shops/demo is rejecting many requests
              description: >-
                50% of requests are rejected with HTTP 429. The limit is either blocking an abusive client or is too low
                for legitimate customers.
              dashboard_url: http://localhost:3000/d/shop-gateway?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopRateLimitRefusesMany.md
      - {eval_time: 55m, alertname: ShopRateLimitRefusesMany}

  - name: Answers are stale during a failover, and later for long
    interval: 1m
    input_series:
      - series: envoy_http_downstream_rq_total{namespace="shops", shop="demo", envoy_http_conn_manager_prefix="public"}
        values: 0+1000x60
      - series: envoy_shop_degraded{namespace="shops", shop="demo", reason="stale"}
        values: 0x4 500x15 600+100x19 2500x20
    alert_rule_test:
      - {eval_time: 8m, alertname: ShopAnswersDegraded}
      - eval_time: 40m
        alertname: ShopAnswersDegraded
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: warning, reason: stale}
            exp_annotations:
              summary: shops/demo is serving degraded responses (stale)
              description: >-
                10% of customers' requests get a degraded response. The ShopDeployment status names the affected
                service.
              dashboard_url: http://localhost:3000/d/shop-gateway?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopAnswersDegraded.md
      - {eval_time: 50m, alertname: ShopAnswersDegraded}

  - name: Requests whose clients leave are slow
    interval: 1m
    input_series:
      - series: envoy_journey_abandoned{namespace="shops", shop="demo", envoy_virtual_cluster="browse"}
        values: 0+60x20
      - series: envoy_journey_abandoned{namespace="shops", shop="demo", envoy_virtual_cluster="other"}
        values: 0+60x20
    promql_expr_test:
      - expr: shop:journey_slow:rate5m / shop:journey_requests:rate5m
        eval_time: 20m
        exp_samples:
          - {labels: '{namespace="shops", shop="demo", journey="browse"}', value: 1}

  # All errors come between two scrapes, so their counter is born with its last value. Nobody reads.
  - name: The first errors of a gateway count, and a budget without requests is unknown
    interval: 1m
    input_series:
      - series: >-
          envoy_vhost_vcluster_upstream_rq_total{namespace="shops", shop="demo",
          envoy_virtual_cluster="checkout"}
        values: 0+10000x30
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="demo",
          envoy_virtual_cluster="checkout", envoy_response_code_class="2"}
        values: 0+10000x30
      - series: >-
          envoy_vhost_vcluster_upstream_rq_xx{namespace="shops", shop="demo",
          envoy_virtual_cluster="checkout", envoy_response_code_class="5"}
        values: _x10 14x20
      - series: >-
          envoy_vhost_vcluster_upstream_rq_total{namespace="shops", shop="demo",
          envoy_virtual_cluster="browse"}
        values: "0x30"
    promql_expr_test:
      - expr: round(shop:error_budget_left:ratio, 0.1)
        eval_time: 30m
        exp_samples:
          - {labels: '{namespace="shops", shop="demo", slo="checkouts"}', value: 0.5}
