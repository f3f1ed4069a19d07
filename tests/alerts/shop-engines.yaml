rule_files: [../../charts/shop-operator/files/alerts.yaml]
evaluation_interval: 1m

tests:
  - name: ShopStreamBehind
    interval: 1m
    input_series:
      - series: shop_stream_oldest_seconds{namespace="shops", shop="demo", outbox="outbox"}
        values: 0+60x29 0x19
      - series: shop_stream_lag_seconds{namespace="shops", shop="demo", consumer="search"}
        values: 0+60x29 0x19
    alert_rule_test:
      - {eval_time: 10m, alertname: ShopStreamBehind}
      - eval_time: 25m
        alertname: ShopStreamBehind
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, outbox: outbox, severity: warning}
            exp_annotations:
              summary: The event stream of shops/demo is lagging
              description: >-
                Customers can place orders, but subscribers and the search index receive events late, and outbox tables
                may grow.
              dashboard_url: http://localhost:3000/d/shop-stream?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopStreamBehind.md
          - exp_labels: {namespace: shops, shop: demo, consumer: search, severity: warning}
            exp_annotations:
              summary: The event stream of shops/demo is lagging
              description: >-
                Customers can place orders, but subscribers and the search index receive events late, and outbox tables
                may grow.
              dashboard_url: http://localhost:3000/d/shop-stream?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopStreamBehind.md
      - {eval_time: 40m, alertname: ShopStreamBehind}
  - name: ShopEventsSetAside
    interval: 1m
    input_series:
      - series: shop_stream_set_aside{namespace="shops", shop="demo", consumer="search"}
        values: 0x14 1x14 0x19
    alert_rule_test:
      - {eval_time: 10m, alertname: ShopEventsSetAside}
      - eval_time: 25m
        alertname: ShopEventsSetAside
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, consumer: search, severity: warning}
            exp_annotations:
              summary: A stream consumer of shops/demo has set events aside
              description: >-
                The consumer could not process some events and has continued with later ones. Customers are not
                affected.
              dashboard_url: http://localhost:3000/d/shop-stream?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopEventsSetAside.md
      - {eval_time: 40m, alertname: ShopEventsSetAside}
  - name: ShopSearchFallsBack
    interval: 1m
    input_series:
      - series: shop_searches_total{namespace="shops", shop="demo", answer="postgres"}
        values: 0+60x29 1740x19
      - series: shop_searches_total{namespace="shops", shop="demo", answer="engine"}
        values: 0+6x49
    alert_rule_test:
      - {eval_time: 10m, alertname: ShopSearchFallsBack}
      - eval_time: 25m
        alertname: ShopSearchFallsBack
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: warning}
            exp_annotations:
              summary: Search in shops/demo has fallen back to PostgreSQL
              description: Customers can still search, but without synonyms and with less relevant ranking.
              dashboard_url: http://localhost:3000/d/shop-search?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopSearchFallsBack.md
      - {eval_time: 40m, alertname: ShopSearchFallsBack}
