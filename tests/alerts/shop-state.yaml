rule_files: [../../charts/shop-operator/files/alerts.yaml]
evaluation_interval: 1m

tests:
  # `other` is corrected within minutes. The operator restarts in the 14th minute.
  - name: ShopSpecRefused
    interval: 1m
    input_series:
      - series: shop_condition{namespace="shops", shop="demo", condition="Valid"}
        values: 1x4 0x8 stale 0x4 1x10
      - series: shop_condition{namespace="shops", shop="other", condition="Valid"}
        values: 1x4 0x3 1x21
    alert_rule_test:
      - {eval_time: 9m, alertname: ShopSpecRefused}
      - eval_time: 15m
        alertname: ShopSpecRefused
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: warning}
            exp_annotations:
              summary: The spec of shops/demo was rejected
              description: >-
                The latest change to the ShopDeployment was not applied. The shop serves customers with the last
                accepted spec.
              dashboard_url: http://localhost:3000/d/shop-operator?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopSpecRefused.md
      - {eval_time: 24m, alertname: ShopSpecRefused}

  # `refused` has an alert of its own.
  - name: ShopStalled
    interval: 1m
    input_series:
      - series: shop_condition{namespace="shops", shop="demo", condition="Stalled"}
        values: 0x4 1x24 0x10
      - series: shop_condition{namespace="shops", shop="demo", condition="Valid"}
        values: 1x39
      - series: shop_condition{namespace="shops", shop="refused", condition="Stalled"}
        values: 1x39
      - series: shop_condition{namespace="shops", shop="refused", condition="Valid"}
        values: "0x39"
    alert_rule_test:
      - {eval_time: 19m, alertname: ShopStalled}
      - eval_time: 25m
        alertname: ShopStalled
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: warning}
            exp_annotations:
              summary: shops/demo is stalled and requires manual action
              description: >-
                Pods cannot start, or the operator cannot apply the spec. Customers are usually not affected yet.
              dashboard_url: http://localhost:3000/d/shop-operator?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopStalled.md
      - {eval_time: 34m, alertname: ShopStalled}

  # The worker goes from one state to another and stays degraded. `new` starts for the first time.
  - name: ShopDegraded
    interval: 1m
    input_series:
      - series: shop_condition{namespace="shops", shop="demo", condition="Degraded"}
        values: 1x49 0x20
      - series: shop_component_state{namespace="shops", shop="demo", component="service", part="order", state="Degraded"}
        values: 1x19 stale
      - series: shop_component_state{namespace="shops", shop="demo", component="service", part="order", state="Unavailable"}
        values: _x20 1x29 stale
      - series: shop_component_state{namespace="shops", shop="demo", component="service", part="order", state="Ready"}
        values: _x50 1x20
      - series: shop_component_state{namespace="shops", shop="demo", component="redis", state="Ready"}
        values: 1x70
      - series: shop_condition{namespace="shops", shop="new", condition="Degraded"}
        values: "0x70"
      - series: shop_component_state{namespace="shops", shop="new", component="redis", state="Progressing"}
        values: 1x70
    alert_rule_test:
      - {eval_time: 25m, alertname: ShopDegraded}
      - eval_time: 40m
        alertname: ShopDegraded
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, component: service, part: order, severity: warning}
            exp_annotations:
              summary: service/order of shops/demo is degraded
              description: The component has not been fully healthy for 30 minutes. Customers may not be affected yet.
              dashboard_url: http://localhost:3000/d/shop-overview?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDegraded.md
      - {eval_time: 55m, alertname: ShopDegraded}

  # `single` has one instance of everything by choice; `suspended` has none at the moment.
  - name: ShopNotRedundant
    interval: 1m
    input_series:
      - series: shop_condition{namespace="shops", shop="demo", condition="Redundant"}
        values: 1x9 0x49 1x10
      - series: shop_condition{namespace="shops", shop="single", condition="Redundant"}
        values: "0x70"
      - series: shop_condition{namespace="shops", shop="suspended", condition="Redundant"}
        values: 1x9 0x60
      - series: shop_component_state{namespace="shops", shop="suspended", component="redis", state="Suspended"}
        values: 1x70
      - series: shop_condition{namespace="shops", shop="evacuated", condition="Redundant"}
        values: 1x9 0x60
      - series: shop_region_phase{namespace="shops", shop="evacuated", phase="Standby"}
        values: 1x70
    alert_rule_test:
      - {eval_time: 35m, alertname: ShopNotRedundant}
      - eval_time: 50m
        alertname: ShopNotRedundant
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: warning}
            exp_annotations:
              summary: shops/demo is no longer redundant
              description: >-
                Customers can still place orders, but losing one more node or volume can cause an outage or data loss.
              dashboard_url: http://localhost:3000/d/shop-shards?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopNotRedundant.md
      - {eval_time: 65m, alertname: ShopNotRedundant}

  # Only a region that cannot take orders pages. `suspended` has stopped its link on purpose.
  - name: ShopRegionUnprotected
    interval: 1m
    input_series:
      - series: shop_region_peer_reachable{namespace="shops", shop="standby"}
        values: 1x9 0x9 1x30
      - series: shop_region_phase{namespace="shops", shop="standby", phase="Standby"}
        values: 1x50
      - series: shop_region_peer_reachable{namespace="shops", shop="active"}
        values: 1x9 0x19 1x20
      - series: shop_region_phase{namespace="shops", shop="active", phase="Active"}
        values: 1x50
      - series: shop_component_state{namespace="shops", shop="active", component="region-link", state="Degraded"}
        values: _x10 1x19 stale
      - series: shop_region_peer_reachable{namespace="shops", shop="suspended"}
        values: "0x50"
      - series: shop_region_phase{namespace="shops", shop="suspended", phase="Standby"}
        values: 1x50
      - series: shop_component_state{namespace="shops", shop="suspended", component="region-link", state="Suspended"}
        values: 1x50
    alert_rule_test:
      - {eval_time: 11m, alertname: ShopRegionUnprotected}
      - eval_time: 14m
        alertname: ShopRegionUnprotected
        exp_alerts:
          - exp_labels: {namespace: shops, shop: standby, severity: critical}
            exp_annotations:
              summary: The active region of shops/standby does not answer
              description: This region cannot take the orders of customers. If the other region is lost, the shop is closed until you fail over.
              dashboard_url: http://localhost:3000/d/shop-regions?var-namespace=shops&var-shop=standby
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopRegionUnprotected.md
      - eval_time: 28m
        alertname: ShopRegionUnprotected
        exp_alerts:
          - exp_labels: {namespace: shops, shop: active, severity: warning}
            exp_annotations:
              summary: shops/active is not protected against the loss of its region
              description: Customers may not be affected yet, but losing the active region now could lose acknowledged orders.
              dashboard_url: http://localhost:3000/d/shop-regions?var-namespace=shops&var-shop=active
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopRegionUnprotected.md
      - {eval_time: 45m, alertname: ShopRegionUnprotected}

  - name: ShopCapacityShort
    interval: 1m
    input_series:
      - series: shop_condition{namespace="shops", shop="demo", condition="CapacitySufficient"}
        values: 1x9 0x29 1x10
    alert_rule_test:
      - {eval_time: 20m, alertname: ShopCapacityShort}
      - eval_time: 30m
        alertname: ShopCapacityShort
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, severity: warning}
            exp_annotations:
              summary: A component of shops/demo is running out of capacity
              description: >-
                Customers may not be affected yet. The CapacitySufficient condition names the component, the expected
                date and the cause.
              dashboard_url: http://localhost:3000/d/shop-sizing?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopCapacityShort.md
      - {eval_time: 45m, alertname: ShopCapacityShort}

  # A pod of `other` is restarted twice.
  - name: ShopContainerRestarts
    interval: 1m
    input_series:
      - series: shop_container_restarts_total{namespace="shops", shop="demo", part="logs", pod="demo-logs-0", container="store"}
        values: 0x69 1x14 2x14 3x100
      - series: shop_container_restarts_total{namespace="shops", shop="other", part="logs", pod="other-logs-0", container="store"}
        values: 0x69 1x14 2x115
    alert_rule_test:
      - {eval_time: 99m, alertname: ShopContainerRestarts}
      - eval_time: 110m
        alertname: ShopContainerRestarts
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, part: logs, pod: demo-logs-0, container: store, severity: warning}
            exp_annotations:
              summary: Pod demo-logs-0 of shops/demo keeps crashing
              description: >-
                Container store restarted 3 times in the last hour. Each restart can fail some customer requests.
              dashboard_url: http://localhost:3000/d/shop-capacity?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopContainerRestarts.md
      - {eval_time: 135m, alertname: ShopContainerRestarts}
