rule_files: [../../charts/shop-operator/files/alerts.yaml]
evaluation_interval: 1m

tests:
  # The operator restarts in the middle of it.
  - name: ShopNotReady
    interval: 1m
    input_series:
      - series: shop_condition{namespace="shops", shop="demo", condition="Ready"}
        values: 1x4 0x3 stale _ 0x4 1x10
      - series: shop_synthetic_orders_total{namespace="shops", shop="demo", outcome="failed"}
        values: 0x4 1+1x10 11x10
      - series: shop_synthetic_order_failure{namespace="shops", shop="demo", tier="postgres/orders/1"}
        values: 0x4 1x10 0x10
      - series: shop_component_state{namespace="shops", shop="demo", component="postgres", part="orders", state="Unavailable"}
        values: _x5 1x10 stale
      - series: shop_synthetic_order_failure{namespace="shops", shop="suspended", tier="gateway"}
        values: 1x25
      # It starts: no synthetic order is placed yet.
      - series: shop_condition{namespace="shops", shop="new", condition="Ready"}
        values: "0x25"
      # It was suspended while orders failed.
      - series: shop_condition{namespace="shops", shop="suspended", condition="Ready"}
        values: "0x25"
      - series: shop_synthetic_orders_total{namespace="shops", shop="suspended", outcome="failed"}
        values: 0+1x25
      - series: shop_component_state{namespace="shops", shop="suspended", component="gateway", state="Suspended"}
        values: 1x25
    alert_rule_test:
      - {eval_time: 6m, alertname: ShopNotReady}
      - eval_time: 10m
        alertname: ShopNotReady
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: critical}
            exp_annotations:
              summary: Customers of shops/demo cannot place orders
              description: >-
                Synthetic orders are failing at postgres/orders/1. Customer orders are probably failing too, on at least one shard.
                postgres/orders is Unavailable.
              dashboard_url: http://localhost:3000/d/shop-overview?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopNotReady.md
      - {eval_time: 20m, alertname: ShopNotReady}

  # The operator of `other` has just started, and knows after two minutes.
  - name: ShopReadyUnknown
    interval: 1m
    input_series:
      - series: shop_component_state{namespace="shops", shop="demo", component="gateway", state="Ready"}
        values: 1x25
      - series: shop_condition{namespace="shops", shop="demo", condition="Ready"}
        values: 1x4 stale _x10 1x10
      - series: shop_component_state{namespace="shops", shop="other", component="gateway", state="Ready"}
        values: 1x25
      - series: shop_condition{namespace="shops", shop="other", condition="Ready"}
        values: 1x4 stale _x1 1x18
    alert_rule_test:
      - {eval_time: 8m, alertname: ShopReadyUnknown}
      - eval_time: 13m
        alertname: ShopReadyUnknown
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: critical}
            exp_annotations:
              summary: Availability of shops/demo is unknown
              description: >-
                The operator has no recent synthetic order result, so it cannot determine whether customers can place
                orders.
              dashboard_url: http://localhost:3000/d/shop-overview?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopReadyUnknown.md
      - {eval_time: 20m, alertname: ShopReadyUnknown}

  # `busy` has as many failures, but most calls succeed; in `quiet` one payment is repeated.
  - name: ShopPaymentProviderFails
    interval: 1m
    input_series:
      - series: shop_payment_calls_total{namespace="shops", shop="demo", operation="authorize", answer="unknown"}
        values: 0+9x30 270x30
      - series: shop_payment_calls_total{namespace="shops", shop="demo", operation="authorize", answer="done"}
        values: 0+1x60
      - series: shop_payment_calls_total{namespace="shops", shop="busy", operation="authorize", answer="unknown"}
        values: 0+9x60
      - series: shop_payment_calls_total{namespace="shops", shop="busy", operation="authorize", answer="done"}
        values: 0+90x60
      - series: shop_payment_calls_total{namespace="shops", shop="quiet", operation="authorize", answer="unknown"}
        values: 0+2x60
    alert_rule_test:
      - {eval_time: 5m, alertname: ShopPaymentProviderFails}
      - eval_time: 30m
        alertname: ShopPaymentProviderFails
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: critical}
            exp_annotations:
              summary: The payment provider of shops/demo is not responding
              description: 90% of calls to the provider are failing. Customers' orders are waiting for payment.
              dashboard_url: http://localhost:3000/d/shop-checkout?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPaymentProviderFails.md
      - {eval_time: 45m, alertname: ShopPaymentProviderFails}

  # Two workers count the same orders of `quiet`; those of `busy` are young.
  - name: ShopOrdersStuck
    interval: 1m
    input_series:
      - {series: 'shop_orders_placed{namespace="shops", shop="demo", shard="0", age="under_5m"}', values: 6x30 0x30}
      - {series: 'shop_orders_placed{namespace="shops", shop="demo", shard="1", age="over_15m"}', values: 6x30 0x30}
      - {series: 'shop_orders_placed{namespace="shops", shop="quiet", shard="0", age="under_5m", pod="a"}', values: 6x60}
      - {series: 'shop_orders_placed{namespace="shops", shop="quiet", shard="0", age="under_5m", pod="b"}', values: 6x60}
      - {series: 'shop_orders_placed{namespace="shops", shop="busy", shard="0", age="under_1m"}', values: 90x60}
    alert_rule_test:
      - {eval_time: 4m, alertname: ShopOrdersStuck}
      - eval_time: 30m
        alertname: ShopOrdersStuck
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: critical}
            exp_annotations:
              summary: Orders in shops/demo are stuck
              description: 12 customer orders have been waiting for confirmation for more than a minute.
              dashboard_url: http://localhost:3000/d/shop-checkout?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopOrdersStuck.md
      - {eval_time: 35m, alertname: ShopOrdersStuck}

  # `busy` has as many declined cards among many good ones; in `quiet` one customer keeps trying.
  - name: ShopPaymentsDeclined
    interval: 1m
    input_series:
      - series: shop_payment_calls_total{namespace="shops", shop="demo", operation="authorize", answer="declined"}
        values: 0+9x30 270x30
      - series: shop_payment_calls_total{namespace="shops", shop="demo", operation="authorize", answer="done"}
        values: 0+1x60
      - series: shop_payment_calls_total{namespace="shops", shop="busy", operation="authorize", answer="declined"}
        values: 0+9x60
      - series: shop_payment_calls_total{namespace="shops", shop="busy", operation="authorize", answer="done"}
        values: 0+90x60
      - series: shop_payment_calls_total{namespace="shops", shop="quiet", operation="authorize", answer="declined"}
        values: 0+1x60
    alert_rule_test:
      - {eval_time: 3m, alertname: ShopPaymentsDeclined}
      - eval_time: 30m
        alertname: ShopPaymentsDeclined
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: critical}
            exp_annotations:
              summary: The payment provider of shops/demo is declining most payments
              description: 90% of payments are declined. The affected customers' orders are cancelled.
              dashboard_url: http://localhost:3000/d/shop-checkout?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPaymentsDeclined.md
      - {eval_time: 45m, alertname: ShopPaymentsDeclined}

  # The server of `demo` is back after an hour; that of `busy` defers some mails; that of `quiet` defers a single one.
  - name: ShopMailsNotSent
    interval: 1m
    input_series:
      - series: shop_mails_total{namespace="shops", shop="demo", outcome="retried"}
        values: 0+6x60 360x60
      - series: shop_mails_total{namespace="shops", shop="demo", outcome="sent"}
        values: 0x60 1+1x60
      - series: shop_mails_total{namespace="shops", shop="busy", outcome="retried"}
        values: 0+6x120
      - series: shop_mails_total{namespace="shops", shop="busy", outcome="sent"}
        values: 0+1x120
      - series: shop_mails_total{namespace="shops", shop="quiet", outcome="retried"}
        values: 1x1 2x2 3x4 4x8 5x100
    alert_rule_test:
      - {eval_time: 5m, alertname: ShopMailsNotSent}
      - eval_time: 45m
        alertname: ShopMailsNotSent
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: warning}
            exp_annotations:
              summary: shops/demo cannot send email
              description: >-
                Delivery attempts are failing, and no email was sent in the last 30 minutes. Customers are not receiving
                order confirmations.
              dashboard_url: http://localhost:3000/d/shop-services?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopMailsNotSent.md
      - {eval_time: 65m, alertname: ShopMailsNotSent}
