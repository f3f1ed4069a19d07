rule_files: [../../charts/shop-operator/files/alerts.yaml]
evaluation_interval: 1m

tests:
  # The events of `payments` are published again after RabbitMQ lost its data, and leave within two minutes.
  - name: ShopOutboxNotDraining
    interval: 1m
    input_series:
      - series: shop_outbox_oldest_seconds{namespace="shops", shop="demo", outbox="outbox", tier="postgres/orders/0"}
        values: 0+60x20 0x20
      - series: shop_outbox_oldest_seconds{namespace="shops", shop="demo", outbox="payment_outbox", tier="postgres/payments"}
        values: 0x9 3600x2 0x28
    alert_rule_test:
      - {eval_time: 10m, alertname: ShopOutboxNotDraining}
      - eval_time: 15m
        alertname: ShopOutboxNotDraining
        exp_alerts:
          - exp_labels:
              {namespace: shops, shop: demo, outbox: outbox, tier: postgres/orders/0, severity: warning}
            exp_annotations:
              summary: Events of shops/demo are not being published
              description: >-
                The oldest event in outbox of postgres/orders/0 has been waiting for 15m 0s. Customers' orders or emails
                are delayed.
              dashboard_url: http://localhost:3000/d/shop-messages?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopOutboxNotDraining.md
      - {eval_time: 25m, alertname: ShopOutboxNotDraining}

  # The replay of `outbox` stalls for 80 minutes, during which another worker takes it over. The other one ends in time.
  - name: ShopOutboxNotDraining during a replay
    interval: 1m
    input_series:
      - series: shop_outbox_replay_waiting{namespace="shops", shop="demo", outbox="outbox", tier="postgres/orders/0", pod="a"}
        values: 100000x29 stale
      - series: shop_outbox_replay_waiting{namespace="shops", shop="demo", outbox="outbox", tier="postgres/orders/0", pod="b"}
        values: _x30 100000x49 0x10
      - series: shop_outbox_replay_waiting{namespace="shops", shop="demo", outbox="user_outbox", tier="postgres/users"}
        values: 100000x50 0x40
    alert_rule_test:
      - {eval_time: 60m, alertname: ShopOutboxNotDraining}
      - eval_time: 70m
        alertname: ShopOutboxNotDraining
        exp_alerts:
          - exp_labels:
              {namespace: shops, shop: demo, outbox: outbox, tier: postgres/orders/0, severity: warning}
            exp_annotations:
              summary: Events of shops/demo are not being published
              description: >-
                The oldest event in outbox of postgres/orders/0 has been waiting for 1h 0m 0s. Customers' orders or
                emails are delayed.
              dashboard_url: http://localhost:3000/d/shop-messages?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopOutboxNotDraining.md
      - {eval_time: 85m, alertname: ShopOutboxNotDraining}

  # In `other` dead letters lie still.
  - name: ShopQueueBacklog
    interval: 1m
    input_series:
      - series: rabbitmq_queue_messages_ready{namespace="shops", shop="demo"}
        values: 0+20x30 0x10
      - series: rabbitmq_queue_messages_ready{namespace="shops", shop="other"}
        values: 500x40
    alert_rule_test:
      - {eval_time: 20m, alertname: ShopQueueBacklog}
      - eval_time: 25m
        alertname: ShopQueueBacklog
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: warning}
            exp_annotations:
              summary: The message backlog of shops/demo is growing
              description: >-
                500 messages are waiting for a worker. Customers' orders, emails or recommendations are delayed.
              dashboard_url: http://localhost:3000/d/shop-messages?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopQueueBacklog.md
      - {eval_time: 35m, alertname: ShopQueueBacklog}

  # The second difference is repaired at the first attempt.
  - name: ShopReconciliationViolation
    interval: 1m
    input_series:
      - series: shop_reconciliation_violations{namespace="shops", shop="demo", invariant="paid_once"}
        values: 0x4 2x24 0x10
      - series: shop_reconciliation_violations{namespace="shops", shop="demo", invariant="order_settled"}
        values: 0x4 1x2 0x32
    alert_rule_test:
      - {eval_time: 12m, alertname: ShopReconciliationViolation}
      - eval_time: 20m
        alertname: ShopReconciliationViolation
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, invariant: paid_once, severity: warning}
            exp_annotations:
              summary: Orders, stock and payments of shops/demo are inconsistent
              description: >-
                Reconciliation has not repaired 2 violations of paid_once. Some customers' orders may be incorrect.
              dashboard_url: http://localhost:3000/d/shop-checkout?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopReconciliationViolation.md
      - {eval_time: 35m, alertname: ShopReconciliationViolation}

  # Time begins at 0 here. The worker of `demo` is down for half an hour; the sums of `large` take long; `gone` was deleted.
  - name: ShopReconciliationStale
    interval: 1m
    input_series:
      - series: shop_reconciliation_checked_timestamp_seconds{namespace="shops", shop="demo", invariant="paid_once"}
        values: 0x2 stale _x27 1860+60x20
      - series: shop_component_state{namespace="shops", shop="demo", component="gateway", state="Ready"}
        values: 1x51
      - series: shop_component_state{namespace="shops", shop="large", component="gateway", state="Ready"}
        values: 1x51
      - series: shop_reconciliation_checked_timestamp_seconds{namespace="shops", shop="standby", invariant="paid_once"}
        values: 0x2 stale
      - series: shop_component_state{namespace="shops", shop="standby", component="gateway", state="Suspended"}
        values: 1x51
      - series: shop_component_state{namespace="shops", shop="standby", component="redis", state="Ready"}
        values: 1x51
      - series: shop_reconciliation_checked_timestamp_seconds{namespace="shops", shop="serving", invariant="paid_once"}
        values: 0x2 stale
      - series: shop_component_state{namespace="shops", shop="serving", component="gateway", state="Ready"}
        values: 1x51
      - series: shop_region_phase{namespace="shops", shop="serving", phase="Standby"}
        values: 1x51
      - series: shop_reconciliation_checked_timestamp_seconds{namespace="shops", shop="gone", invariant="paid_once"}
        values: 0x2 stale
      - series: shop_reconciliation_checked_timestamp_seconds{namespace="shops", shop="demo", invariant="stock_level"}
        values: 0+60x51
      - series: shop_reconciliation_checked_timestamp_seconds{namespace="shops", shop="large", invariant="paid_once"}
        values: 0+60x51
      - series: shop_reconciliation_checked_timestamp_seconds{namespace="shops", shop="large", invariant="money"}
        values: "0x51"
    alert_rule_test:
      - {eval_time: 15m, alertname: ShopReconciliationStale}
      - eval_time: 30m
        alertname: ShopReconciliationStale
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: warning}
            exp_annotations:
              summary: Consistency checks of shops/demo have stopped
              description: >-
                Orders, stock and payments were last fully checked 30m 0s ago. Stuck customer orders are not being
                repaired.
              dashboard_url: http://localhost:3000/d/shop-checkout?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopReconciliationStale.md
      - {eval_time: 35m, alertname: ShopReconciliationStale}
