rule_files: [../../charts/shop-operator/files/alerts.yaml]
# A whole day takes seconds to evaluate by the minute.
evaluation_interval: 20m

tests:
  # One message is given up; those of `payment.work` are only tried again. In `other`, RabbitMQ itself gives up three.
  - name: ShopDeadLetters
    interval: 5m
    input_series:
      - series: shop_queue_dead_letters_total{namespace="shops", shop="demo", queue="email.work"}
        values: 0x5 1x300
      - series: shop_queue_dead_letters_total{namespace="shops", shop="demo", queue="payment.work"}
        values: "0x306"
      - series: shop_queue_retries_total{namespace="shops", shop="demo", queue="payment.work"}
        values: 0+1x306
      - series: rabbitmq_global_messages_dead_lettered_delivery_limit_total{namespace="shops", shop="other", pod="other-rabbitmq-0"}
        values: 0x5 3x300
    alert_rule_test:
      - {eval_time: 20m, alertname: ShopDeadLetters}
      - eval_time: 1h
        alertname: ShopDeadLetters
        exp_alerts:
          - exp_labels: {namespace: shops, shop: demo, queue: email.work, severity: warning}
            exp_annotations:
              summary: shops/demo has dead-lettered messages from email.work
              description: >-
                Messages dead-lettered in the last 24 hours: about 1. Some customers may be missing an order
                confirmation or an email.
              dashboard_url: http://localhost:3000/d/shop-messages?var-namespace=shops&var-shop=demo
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDeadLetters.md
          - exp_labels: {namespace: shops, shop: other, severity: warning}
            exp_annotations:
              summary: shops/other has dead-lettered messages
              description: >-
                Messages dead-lettered in the last 24 hours: about 3. Some customers may be missing an order
                confirmation or an email.
              dashboard_url: http://localhost:3000/d/shop-messages?var-namespace=shops&var-shop=other
              runbook_url: https://github.com/shop-operator/shop-operator/blob/main/runbooks/ShopDeadLetters.md
      - {eval_time: 25h, alertname: ShopDeadLetters}
