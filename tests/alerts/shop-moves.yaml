rule_files: [../../charts/shop-operator/files/alerts.yaml]
evaluation_interval: 1m

tests:
  - name: ShopMoveStuck
    interval: 1m
    input_series:
      - series: shop_move_stuck{namespace="shops", shop="demo", database="orders"}
        values: 1x29 0x19
    alert_rule_test:
      - {eval_time: 10m, alertname: ShopMoveStuck}
      - eval_time: 25m
        alertname: ShopMoveStuck
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, database: orders, severity: warning}
            exp_annotations:
              summary: The move of database orders of shops/demo is stuck
              description: >-
                Customers are not affected, but the source and target servers are both running, and schema migrations
                are on hold.
              dashboard_url: http://localhost:3000/d/shop-shards?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopMoveStuck.md
      - {eval_time: 40m, alertname: ShopMoveStuck}
