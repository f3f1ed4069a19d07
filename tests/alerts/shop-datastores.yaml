rule_files: [../../charts/shop-operator/files/alerts.yaml]
evaluation_interval: 1m
group_eval_order: [shop-recording, shop-datastores]

tests:
  # The primary of `orders-0` crashes, and its standby takes over late; that of `orders-1` takes over within a minute. The
  # primary of `catalog-0` is well, but nobody can scrape it. That of `payments-0` is lost with its node.
  - name: ShopDatabaseWithoutPrimary
    interval: 1m
    input_series:
      - series: patroni_primary{namespace="shops", shop="demo", part="orders-0", pod="demo-orders-0-0"}
        values: 1x14 0x10
      - series: patroni_postgres_running{namespace="shops", shop="demo", part="orders-0", pod="demo-orders-0-0"}
        values: 1x4 0x20
      - series: patroni_primary{namespace="shops", shop="demo", part="orders-0", pod="demo-orders-0-1"}
        values: 0x14 1x10
      - series: patroni_postgres_running{namespace="shops", shop="demo", part="orders-0", pod="demo-orders-0-1"}
        values: 1x25
      - series: patroni_primary{namespace="shops", shop="demo", part="orders-1", pod="demo-orders-1-0"}
        values: 1x8 0x16
      - series: patroni_postgres_running{namespace="shops", shop="demo", part="orders-1", pod="demo-orders-1-0"}
        values: 1x25
      - series: patroni_primary{namespace="shops", shop="demo", part="orders-1", pod="demo-orders-1-1"}
        values: 0x9 1x15
      - series: patroni_postgres_running{namespace="shops", shop="demo", part="orders-1", pod="demo-orders-1-1"}
        values: 1x25
      - series: patroni_primary{namespace="shops", shop="demo", part="catalog-0", pod="demo-catalog-0-1"}
        values: "0x25"
      - series: patroni_postgres_running{namespace="shops", shop="demo", part="catalog-0", pod="demo-catalog-0-1"}
        values: 1x25
      - series: patroni_cluster_unlocked{namespace="shops", shop="demo", part="catalog-0", pod="demo-catalog-0-1"}
        values: "0x25"
      - series: patroni_primary{namespace="shops", shop="demo", part="payments-0", pod="demo-payments-0-1"}
        values: 0x14 1x10
      - series: patroni_postgres_running{namespace="shops", shop="demo", part="payments-0", pod="demo-payments-0-1"}
        values: 1x25
      - series: patroni_cluster_unlocked{namespace="shops", shop="demo", part="payments-0", pod="demo-payments-0-1"}
        values: 0x4 1x9 0x10
    alert_rule_test:
      - {eval_time: 6m, alertname: ShopDatabaseWithoutPrimary}
      - eval_time: 10m
        alertname: ShopDatabaseWithoutPrimary
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, part: orders-0, severity: critical}
            exp_annotations:
              summary: Database orders-0 of shops/demo has no primary
              description: The database does not accept writes. Customers whose data it holds cannot place orders.
              dashboard_url: http://localhost:3000/d/shop-shards?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDatabaseWithoutPrimary.md
          - exp_labels: {namespace: shops, shop: demo, part: payments-0, severity: critical}
            exp_annotations:
              summary: Database payments-0 of shops/demo has no primary
              description: The database does not accept writes. Customers whose data it holds cannot place orders.
              dashboard_url: http://localhost:3000/d/shop-shards?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDatabaseWithoutPrimary.md
      - {eval_time: 22m, alertname: ShopDatabaseWithoutPrimary}

  # The nodes of `drained` are being upgraded.
  - name: ShopPrimaryFlapping
    interval: 1m
    input_series:
      - series: shop_primary_changes_total{namespace="shops", shop="demo", database="orders-0"}
        values: 0x69 1x9 2x9 3x90
      - series: shop_primary_changes_total{namespace="shops", shop="demo", database="catalog-0"}
        values: 0x59 1x120
      - series: shop_operator_tasks_total{namespace="shops", shop="demo", task="switchover", outcome="succeeded"}
        values: 0x59 1x120
      - series: shop_primary_changes_total{namespace="shops", shop="drained", database="orders-0"}
        values: 0x69 1x9 2x9 3x90
      - series: shop_operator_tasks_total{namespace="shops", shop="drained", task="switchover", outcome="succeeded"}
        values: 0x69 1x9 2x9 3x90
    alert_rule_test:
      - {eval_time: 85m, alertname: ShopPrimaryFlapping}
      - eval_time: 95m
        alertname: ShopPrimaryFlapping
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, database: orders-0, severity: warning}
            exp_annotations:
              summary: Database orders-0 of shops/demo keeps failing over
              description: >-
                The primary changed at least three times in the last hour. Each failover delays customer requests, and
                the next one may take 25 s.
              dashboard_url: http://localhost:3000/d/shop-shards?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPrimaryFlapping.md
      - {eval_time: 140m, alertname: ShopPrimaryFlapping}

  # A lone instance is not probed.
  - name: ShopSentinelsMissing
    interval: 1m
    input_series:
      - series: pg_sentinels{namespace="shops", shop="demo", part="orders-0", pod="demo-orders-0-1", beside="pooler"}
        values: 2x4 0x10 1x19 2x10
      - series: pgbouncer_up{namespace="shops", shop="demo", part="orders-0-pooler", pod="a"}
        values: 1x50
      - series: pgbouncer_up{namespace="shops", shop="demo", part="orders-0-pooler", pod="b"}
        values: 1x50
      - series: pgbouncer_up{namespace="shops", shop="demo", part="orders-0-pooler", pod="on-a-lost-node"}
        values: 0x50
      - series: pg_sentinels{namespace="shops", shop="demo", part="orders-0", pod="demo-orders-0-1", beside="member"}
        values: 1x50
      - series: patroni_sync_standby{namespace="shops", shop="demo", part="orders-0", pod="demo-orders-0-1"}
        values: 1x50
      - series: pg_sentinels{namespace="shops", shop="demo", part="catalog-0", pod="demo-catalog-0-0", beside="pooler"}
        values: 0x50
      - series: patroni_sync_standby{namespace="shops", shop="demo", part="catalog-0", pod="demo-catalog-0-0"}
        values: 0x50
    alert_rule_test:
      - {eval_time: 15m, alertname: ShopSentinelsMissing}
      - eval_time: 30m
        alertname: ShopSentinelsMissing
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, part: orders-0, pod: demo-orders-0-1, severity: warning}
            exp_annotations:
              summary: Standby demo-orders-0-1 of shops/demo has lost contact with some sentinels
              description: A failover to this standby may take 25 s instead of 3 s. Customers are not affected yet.
              dashboard_url: http://localhost:3000/d/shop-shards?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopSentinelsMissing.md
      - {eval_time: 40m, alertname: ShopSentinelsMissing}

  - name: ShopReplicationLag
    interval: 1m
    input_series:
      - series: shop_replication_lag_bytes{namespace="shops", shop="demo", member="demo-orders-0-1"}
        values: 0x4 33554432x30 0x10
      # Far less than a primary keeps.
      - series: shop_replication_lag_bytes{namespace="shops", shop="demo", member="demo-catalog-0-1"}
        values: 1048576x50
    alert_rule_test:
      - {eval_time: 15m, alertname: ShopReplicationLag}
      - eval_time: 30m
        alertname: ShopReplicationLag
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, member: demo-orders-0-1, severity: warning}
            exp_annotations:
              summary: Standby demo-orders-0-1 of shops/demo has high replication lag
              description: >-
                The standby is 32MiB behind its primary and cannot be promoted. Customers are not affected yet.
              dashboard_url: http://localhost:3000/d/shop-shards?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopReplicationLag.md
      - {eval_time: 40m, alertname: ShopReplicationLag}

  # `demo-rabbitmq-0` is nearly full until it grows. `demo-orders-0-0` will be full within three days, until old data
  # are deleted. `demo-catalog-0-0` has as much free and stays as it is. `data-other-rabbitmq-0` is no shop's. The standby
  # `demo-payments-0-1` is cloned between 2 h 30 min and 2 h 40 min. Only the kubelet tells of RabbitMQ's volumes.
  - name: ShopVolumeFillsUp
    interval: 1m
    input_series:
      - series: shop_component_state{namespace="shops", shop="demo", component="rabbitmq", state="Ready"}
        values: 1x600
      - series: kubelet_volume_stats_available_bytes{namespace="shops", persistentvolumeclaim="data-demo-rabbitmq-0"}
        values: 80000x60 1080000x540
      - series: kubelet_volume_stats_capacity_bytes{namespace="shops", persistentvolumeclaim="data-demo-rabbitmq-0"}
        values: 1000000x60 2000000x540
      - series: shop_volume_free_bytes{namespace="shops", shop="demo", persistentvolumeclaim="data-demo-orders-0-0"}
        values: 406000-100x60 800000x540
      - series: shop_volume_size_bytes{namespace="shops", shop="demo", persistentvolumeclaim="data-demo-orders-0-0"}
        values: 1000000x600
      - series: shop_volume_free_bytes{namespace="shops", shop="demo", persistentvolumeclaim="data-demo-catalog-0-0"}
        values: 400000x600
      - series: shop_volume_size_bytes{namespace="shops", shop="demo", persistentvolumeclaim="data-demo-catalog-0-0"}
        values: 1000000x600
      - series: shop_volume_free_bytes{namespace="shops", shop="demo", persistentvolumeclaim="data-demo-payments-0-1"}
        values: 1000000x150 945000-55000x9 450000x440
      - series: shop_volume_size_bytes{namespace="shops", shop="demo", persistentvolumeclaim="data-demo-payments-0-1"}
        values: 1000000x600
      - series: kubelet_volume_stats_available_bytes{namespace="shops", persistentvolumeclaim="data-other-rabbitmq-0"}
        values: 80000x600
      - series: kubelet_volume_stats_capacity_bytes{namespace="shops", persistentvolumeclaim="data-other-rabbitmq-0"}
        values: 1000000x600
    alert_rule_test:
      - {eval_time: 3m, alertname: ShopVolumeFillsUp}
      - eval_time: 60m
        alertname: ShopVolumeFillsUp
        exp_alerts:
          - exp_labels: &rabbitmq
              {namespace: shops, shop: demo, persistentvolumeclaim: data-demo-rabbitmq-0, severity: critical}
            exp_annotations: &nearly-full
              summary: A volume of shops/demo is filling up
              description: >-
                data-demo-rabbitmq-0 has 8% free. Customers cannot place orders if a database or RabbitMQ runs out of
                space.
              dashboard_url: http://localhost:3000/d/shop-capacity?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopVolumeFillsUp.md
          - exp_labels: {namespace: shops, shop: demo, persistentvolumeclaim: data-demo-rabbitmq-0, severity: warning}
            exp_annotations: *nearly-full
          - exp_labels: {namespace: shops, shop: demo, persistentvolumeclaim: data-demo-orders-0-0, severity: warning}
            exp_annotations:
              summary: A volume of shops/demo is filling up
              description: >-
                data-demo-orders-0-0 has 40% free. Customers cannot place orders if a database or RabbitMQ runs out of
                space.
              dashboard_url: http://localhost:3000/d/shop-capacity?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopVolumeFillsUp.md
      - {eval_time: 70m, alertname: ShopVolumeFillsUp}
      - {eval_time: 4h, alertname: ShopVolumeFillsUp}

  - name: A volume stays full when its server has died of it, until its pod is gone
    interval: 1m
    input_series:
      - series: shop_volume_free_bytes{namespace="shops", shop="demo", persistentvolumeclaim="data-demo-orders-0-1"}
        values: 10x5 stale
      - series: shop_volume_size_bytes{namespace="shops", shop="demo", persistentvolumeclaim="data-demo-orders-0-1"}
        values: 1000x40 stale
    promql_expr_test:
      - {expr: "sum(shop:volume_free:ratio)", eval_time: 30m, exp_samples: [{labels: "{}", value: 0.01}]}
      - {expr: "sum(shop:volume_free:ratio)", eval_time: 50m, exp_samples: []}

  # One of two nodes is short of memory; that of `other` was for a moment.
  - name: ShopPublishersBlocked
    interval: 1m
    input_series:
      - series: rabbitmq_alarms_memory_used_watermark{namespace="shops", shop="demo", pod="demo-rabbitmq-0"}
        values: 0x4 1x14 0x10
      - series: rabbitmq_alarms_free_disk_space_watermark{namespace="shops", shop="demo", pod="demo-rabbitmq-0"}
        values: "0x30"
      - series: rabbitmq_alarms_memory_used_watermark{namespace="shops", shop="demo", pod="demo-rabbitmq-1"}
        values: "0x30"
      - series: rabbitmq_alarms_free_disk_space_watermark{namespace="shops", shop="demo", pod="demo-rabbitmq-1"}
        values: "0x30"
      - series: rabbitmq_alarms_memory_used_watermark{namespace="shops", shop="other", pod="other-rabbitmq-0"}
        values: 0x8 1 0x20
      - series: rabbitmq_alarms_free_disk_space_watermark{namespace="shops", shop="other", pod="other-rabbitmq-0"}
        values: "0x30"
    alert_rule_test:
      - {eval_time: 6m, alertname: ShopPublishersBlocked}
      - eval_time: 15m
        alertname: ShopPublishersBlocked
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: critical}
            exp_annotations:
              summary: RabbitMQ of shops/demo is blocking publishers
              description: >-
                A RabbitMQ node is low on disk space or memory. Customers can place orders, but no order is confirmed.
              dashboard_url: http://localhost:3000/d/shop-messages?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPublishersBlocked.md
      - {eval_time: 27m, alertname: ShopPublishersBlocked}

  # The catalogue has a short peak.
  - name: ShopPoolerSaturated
    interval: 1m
    input_series:
      - series: pgbouncer_pools_client_waiting_connections{namespace="shops", shop="demo", part="orders-0-pooler"}
        values: 0x4 7x19 0x10
      - series: pgbouncer_pools_client_waiting_connections{namespace="shops", shop="demo", part="catalog-0-pooler"}
        values: 0x15 30x5 0x13
    alert_rule_test:
      - {eval_time: 12m, alertname: ShopPoolerSaturated}
      - eval_time: 20m
        alertname: ShopPoolerSaturated
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, part: orders-0-pooler, severity: warning}
            exp_annotations:
              summary: Connection pool orders-0-pooler of shops/demo is exhausted
              description: >-
                7 clients are waiting for a connection. Customers whose data this database holds get slow responses or
                errors.
              dashboard_url: http://localhost:3000/d/shop-databases?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPoolerSaturated.md
      - {eval_time: 30m, alertname: ShopPoolerSaturated}

  # A migration of the catalogue takes ten minutes.
  - name: ShopLongTransaction
    interval: 1m
    input_series:
      - series: pg_stat_activity_max_tx_duration_seconds{namespace="shops", shop="demo", pod="demo-orders-0-0"}
        values: 0+60x25 0x10
      - series: pg_stat_activity_max_tx_duration_seconds{namespace="shops", shop="demo", pod="demo-catalog-0-0"}
        values: 0x9 0+60x10 0x15
    alert_rule_test:
      - {eval_time: 12m, alertname: ShopLongTransaction}
      - eval_time: 20m
        alertname: ShopLongTransaction
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, pod: demo-orders-0-0, severity: warning}
            exp_annotations:
              summary: Long-running transaction in demo-orders-0-0 of shops/demo
              description: >-
                A transaction has been open for 20m 0s. It causes table bloat, and its locks can block customer
                requests.
              dashboard_url: http://localhost:3000/d/shop-databases?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopLongTransaction.md
      - {eval_time: 30m, alertname: ShopLongTransaction}

  # In shard 0 a month begins.
  - name: ShopPartitionsRunOut
    interval: 1m
    input_series:
      - series: shop_orders_months_ahead{namespace="shops", shop="demo", shard="0"}
        values: 3x4 2x50
      - series: shop_orders_months_ahead{namespace="shops", shop="demo", shard="1"}
        values: 2x4 1x24 3x25
    alert_rule_test:
      - {eval_time: 19m, alertname: ShopPartitionsRunOut}
      - eval_time: 25m
        alertname: ShopPartitionsRunOut
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, shard: "1", severity: warning}
            exp_annotations:
              summary: Shard 1 of shops/demo is running out of order partitions
              description: >-
                Monthly partitions left after the current month: 1. When they run out, customers on this shard cannot
                place orders.
              dashboard_url: http://localhost:3000/d/shop-shards?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopPartitionsRunOut.md
      - {eval_time: 31m, alertname: ShopPartitionsRunOut}
