rule_files: [../../charts/shop-operator/files/alerts.yaml]
evaluation_interval: 1m

tests:
  # Two causes follow each other, each for ten minutes.
  - name: ShopNotRecoverable
    interval: 1m
    input_series:
      - series: shop_backup_state{namespace="shops", shop="demo", reason="StoreUnreachable"}
        values: 1x9 stale
      - series: shop_backup_state{namespace="shops", shop="demo", reason="PointTooOld"}
        values: _x10 1x9 stale
      - series: shop_backup_state{namespace="shops", shop="demo", reason="PointArchived"}
        values: _x20 1x20
      - series: shop_backup_state{namespace="shops", shop="trial", reason="StoreInCluster"}
        values: 1x40
    alert_rule_test:
      - {eval_time: 14m, alertname: ShopNotRecoverable}
      - eval_time: 17m
        alertname: ShopNotRecoverable
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: warning}
            exp_annotations:
              summary: Backups of shops/demo are failing
              description: Customers are not affected, but recent data may not be recoverable from a backup.
              dashboard_url: http://localhost:3000/d/shop-backups?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopNotRecoverable.md
      - {eval_time: 30m, alertname: ShopNotRecoverable}
