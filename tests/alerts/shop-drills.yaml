rule_files: [../../charts/shop-operator/files/alerts.yaml]
evaluation_interval: 1m

tests:
  - name: ShopDrillFailed
    interval: 1m
    input_series:
      - series: shop_drill_passed{namespace="shops", shop="demo", drill="nightly"}
        values: 1x9 0x9 1x9
    alert_rule_test:
      - {eval_time: 5m, alertname: ShopDrillFailed}
      - eval_time: 12m
        alertname: ShopDrillFailed
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, drill: nightly, severity: warning}
            exp_annotations:
              summary: Drill nightly of shops/demo has failed
              description: A real failure of the same kind would affect customers more than the drill allows.
              dashboard_url: http://localhost:3000/d/shop-drills?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDrillFailed.md
      - {eval_time: 22m, alertname: ShopDrillFailed}

  # Due after ten minutes, and it runs after seventy.
  - name: ShopDrillOverdue
    interval: 1m
    input_series:
      - series: shop_drill_due_timestamp_seconds{namespace="shops", shop="demo", drill="nightly"}
        values: 600x69 87000x10
      - series: shop_drill_due_timestamp_seconds{namespace="shops", shop="standby", drill="nightly"}
        values: 600x79
      - series: shop_component_state{namespace="shops", shop="standby", component="gateway", state="Suspended"}
        values: 1x79
      - series: shop_drill_due_timestamp_seconds{namespace="shops", shop="serving", drill="nightly"}
        values: 600x79
      - series: shop_region_phase{namespace="shops", shop="serving", phase="Standby"}
        values: 1x79
    alert_rule_test:
      - {eval_time: 50m, alertname: ShopDrillOverdue}
      - eval_time: 60m
        alertname: ShopDrillOverdue
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, drill: nightly, severity: warning}
            exp_annotations:
              summary: Drill nightly of shops/demo is overdue
              description: >-
                The drill did not run on schedule, so its last result may be out of date. Customers are not affected.
              dashboard_url: http://localhost:3000/d/shop-drills?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDrillOverdue.md
      - {eval_time: 72m, alertname: ShopDrillOverdue}
