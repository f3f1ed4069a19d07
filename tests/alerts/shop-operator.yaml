rule_files: [../../charts/shop-operator/files/alerts.yaml]
evaluation_interval: 1m

tests:
  # Nobody scrapes the pods of `demo`; `new` has no database yet, and those of `rented` are external.
  - name: ShopMetricsMissing
    interval: 1m
    input_series:
      - series: shop_component_state{namespace="shops", shop="demo", component="postgres", part="orders", state="Ready"}
        values: 1x40
      - series: patroni_postgres_running{namespace="shops", shop="demo", part="orders-0", pod="demo-orders-0-0"}
        values: 1x4 _x25 1x10
      - series: shop_component_state{namespace="shops", shop="new", component="postgres", part="orders", state="Progressing"}
        values: 1x40
      - series: shop_component_state{namespace="shops", shop="rented", component="postgres", part="orders", state="Ready"}
        values: 1x40
      - series: shop_backup_state{namespace="shops", shop="rented", reason="ExternalDatabases"}
        values: 1x40
      # Later only its gateway is locked out.
      - series: up{namespace="shops", shop="demo", part="gateway"}
        values: 1x40 0x30
    alert_rule_test:
      - {eval_time: 15m, alertname: ShopMetricsMissing}
      - eval_time: 28m
        alertname: ShopMetricsMissing
        exp_alerts: &not-scraped
          - exp_labels: {namespace: shops, shop: demo, severity: warning}
            exp_annotations:
              summary: Pods of shops/demo are not being scraped
              description: Some alerts for this shop cannot fire. Customers are not affected.
              dashboard_url: http://localhost:3000/d/shop-capacity?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopMetricsMissing.md
      - {eval_time: 35m, alertname: ShopMetricsMissing}
      - {eval_time: 65m, alertname: ShopMetricsMissing, exp_alerts: *not-scraped}

  # It runs, but does not lead. Before, another pod took over within two minutes.
  - name: ShopOperatorDown, without a leader
    interval: 1m
    input_series:
      - series: shop_operator_leader{namespace="shop-system", pod="shop-operator-1"}
        values: 1x4 0x30
      - series: shop_operator_leader{namespace="shop-system", pod="shop-operator-2"}
        values: 0x6 1x4 0x9 1x12
    alert_rule_test:
      - {eval_time: 7m, alertname: ShopOperatorDown}
      - {eval_time: 15m, alertname: ShopOperatorDown}
      - eval_time: 20m
        alertname: ShopOperatorDown
        exp_alerts:
          - exp_labels: {namespace: shop-system, severity: critical}
            exp_annotations:
              summary: No shop-operator is active in shop-system
              description: >-
                Shops keep running, but the operator does not repair them, and ShopNotReady cannot fire if customers are
                unable to place orders.
              dashboard_url: http://localhost:3000/d/shop-operator
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopOperatorDown.md
      - {eval_time: 25m, alertname: ShopOperatorDown}

  - name: ShopOperatorDown, without a pod
    interval: 1m
    input_series:
      - series: shop_operator_leader{namespace="shop-system", pod="shop-operator-1"}
        values: 1x4 stale
      - series: shop_operator_leader{namespace="shop-system", pod="shop-operator-2"}
        values: _x20 1x10
    alert_rule_test:
      - {eval_time: 7m, alertname: ShopOperatorDown}
      - eval_time: 15m
        alertname: ShopOperatorDown
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No shop-operator is active
              description: >-
                Shops keep running, but the operator does not repair them, and ShopNotReady cannot fire if customers are
                unable to place orders.
              dashboard_url: http://localhost:3000/d/shop-operator
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopOperatorDown.md
      - {eval_time: 25m, alertname: ShopOperatorDown}

  # A switchover fails for a while and then succeeds.
  - name: ShopOperatorTaskFails
    interval: 1m
    input_series:
      - series: shop_operator_tasks_total{namespace="shops", shop="demo", task="grow_volume", outcome="failed"}
        values: 0+2x50 100x20
      - series: shop_operator_tasks_total{namespace="shops", shop="demo", task="switchover", outcome="failed"}
        values: 0+2x10 20x60
    alert_rule_test:
      - {eval_time: 25m, alertname: ShopOperatorTaskFails}
      - eval_time: 45m
        alertname: ShopOperatorTaskFails
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, task: grow_volume, severity: warning}
            exp_annotations:
              summary: Operator task grow_volume for shops/demo keeps failing
              description: The operator cannot complete a change or repair. Customers are usually not affected.
              dashboard_url: http://localhost:3000/d/shop-operator?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopOperatorTaskFails.md
      - {eval_time: 60m, alertname: ShopOperatorTaskFails}

  # A pod that stands by has a queue as well, and nobody who works on it.
  - name: ShopOperatorOverloaded
    interval: 1m
    input_series:
      - series: shop_operator_leader{namespace="shop-system", pod="shop-operator-1"}
        values: 1x40
      - series: shop_operator_queue_depth{namespace="shop-system", pod="shop-operator-1"}
        values: 0x4 7x24 0x10
      - series: shop_operator_leader{namespace="other", pod="shop-operator-1"}
        values: 1x40
      - series: shop_operator_queue_depth{namespace="other", pod="shop-operator-1"}
        values: "0x40"
      - series: shop_operator_leader{namespace="other", pod="shop-operator-2"}
        values: "0x40"
      - series: shop_operator_queue_depth{namespace="other", pod="shop-operator-2"}
        values: 7x40
    alert_rule_test:
      - {eval_time: 15m, alertname: ShopOperatorOverloaded}
      - eval_time: 25m
        alertname: ShopOperatorOverloaded
        exp_alerts:
          - exp_labels: {namespace: shop-system, severity: warning}
            exp_annotations:
              summary: The shop-operator in shop-system is overloaded
              description: 7 shops are waiting to be reconciled. Customers are affected only if a repair is delayed.
              dashboard_url: http://localhost:3000/d/shop-operator
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopOperatorOverloaded.md
      - {eval_time: 35m, alertname: ShopOperatorOverloaded}

  # `managed` is left to an installation that works.
  - name: ShopManagedElsewhere
    interval: 1m
    input_series:
      - series: shop_managed_elsewhere{namespace="shops", shop="demo"}
        values: 1x29 stale
      - series: shop_condition{namespace="shops", shop="demo", condition="Valid"}
        values: _x30 1x10
      - series: shop_managed_elsewhere{namespace="shops", shop="managed"}
        values: 1x40
      - series: shop_condition{namespace="shops", shop="managed", condition="Valid"}
        values: 1x40
    alert_rule_test:
      - {eval_time: 10m, alertname: ShopManagedElsewhere}
      - eval_time: 20m
        alertname: ShopManagedElsewhere
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: warning}
            exp_annotations:
              summary: No running shop-operator manages shops/demo
              description: >-
                The shop belongs to an operator installation that reports no metrics. The shop still serves customers,
                but no operator repairs it.
              dashboard_url: http://localhost:3000/d/shop-operator?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopManagedElsewhere.md
      - {eval_time: 35m, alertname: ShopManagedElsewhere}
