# Specs that cannot be: what is wrong, the change to the smallest shop that makes it so, words the answer has to contain.
- what: no shard
  change: {postgres: {orders: {shards: 0}}}
  answer: ["spec.postgres.orders.shards", "1"]
- what: too many shards
  change: {postgres: {orders: {shards: 2000}}}
  answer: ["spec.postgres.orders.shards", "256"]
- what: a negative shard
  change: {postgres: {orders: {shards: -1}}}
  answer: ["spec.postgres.orders.shards"]
- what: shards in words
  change: {postgres: {orders: {shards: "two"}}}
  answer: ["spec.postgres.orders.shards", "integer"]
- what: too many standbys
  change: {postgres: {catalog: {replicas: 99}}}
  answer: ["spec.postgres.catalog.replicas"]
- what: too many standbys of payments
  change: {postgres: {payments: {replicas: 99}}}
  answer: ["spec.postgres.payments.replicas"]
- what: storage that is no quantity
  change: {postgres: {orders: {storage: {size: "a lot"}}}}
  answer: ["spec.postgres.orders.storage.size"]
- what: synchronous without a standby
  change: {postgres: {orders: {replicas: 0, synchronous: true}}}
  answer: ["spec.postgres.orders", "synchronous"]
- what: a parameter the operator owns
  change: {postgres: {orders: {parameters: {synchronous_standby_names: "*"}}}}
  answer: ["spec.postgres.orders.parameters"]
- what: two redis shards
  change: {redis: {shards: 2}}
  answer: ["spec.redis.shards", "3"]
- what: no redis shard
  change: {redis: {shards: 0}}
  answer: ["spec.redis.shards"]
- what: redis memory that is no quantity
  change: {redis: {maxMemory: "much"}}
  answer: ["spec.redis.maxMemory"]
- what: too many redis replicas
  change: {redis: {shards: 3, replicas: 99}}
  answer: ["spec.redis.replicas"]
- what: an even number of rabbits
  change: {rabbitmq: {nodes: 2}}
  answer: ["spec.rabbitmq.nodes"]
- what: no rabbit
  change: {rabbitmq: {nodes: 0}}
  answer: ["spec.rabbitmq.nodes"]
- what: too many rabbits
  change: {rabbitmq: {nodes: 9}}
  answer: ["spec.rabbitmq.nodes"]
- what: no gateway
  change: {gateway: {replicas: 0}}
  answer: ["spec.gateway.replicas"]
- what: an unknown service type
  change: {gateway: {serviceType: "Tunnel"}}
  answer: ["spec.gateway.serviceType", "Tunnel"]
- what: a node port out of range
  change: {gateway: {serviceType: "NodePort", nodePort: 80}}
  answer: ["spec.gateway.nodePort", "30000"]
- what: a node port without its type
  change: {gateway: {nodePort: 30999}}
  answer: ["spec.gateway", "nodePort"]
- what: a host name that is none
  change: {gateway: {hostname: "not a host"}}
  answer: ["spec.gateway.hostname"]
- what: aliases of nothing
  change: {gateway: {aliases: [www.example.com]}}
  answer: ["spec.gateway.aliases", "hostname"]
- what: a traffic policy without node ports
  change: {gateway: {externalTrafficPolicy: Local}}
  answer: ["spec.gateway.externalTrafficPolicy", "LoadBalancer"]
- what: an origin with a path
  change: {gateway: {cors: {allowOrigins: ["https://www.example.com/"]}}}
  answer: ["spec.gateway.cors.allowOrigins"]
- what: cookies for every web page
  change: {gateway: {cors: {allowOrigins: ["*"], allowCredentials: true}}}
  answer: ["spec.gateway.cors.allowCredentials", "named origins"]
- what: a proxy that is no network
  change: {gateway: {clientAddress: {trustedProxies: ["10.0.0.1"]}}}
  answer: ["spec.gateway.clientAddress.trustedProxies", "cidr"]
- what: trust in everybody
  change: {gateway: {clientAddress: {trustedProxies: ["0.0.0.0/0"]}}}
  answer: ["spec.gateway.clientAddress.trustedProxies", "all addresses"]
- what: bodies that fill the gateway's memory
  change: {gateway: {limits: {maxRequestBody: 1Gi}}}
  answer: ["spec.gateway.limits.maxRequestBody", "16Mi"]
- what: no time for a request
  change: {gateway: {limits: {requestReceivedTimeout: 0s}}}
  answer: ["spec.gateway.limits.requestReceivedTimeout", "1s"]
- what: one rate limit for all who come through a node
  change: {policies: {rateLimit: {}}}
  answer: ["spec.policies.rateLimit", "clientAddress"]
- what: staff without any way to log in
  change: {staff: {passwordLogin: false}}
  answer: ["spec.staff.passwordLogin", "spec.staffLogin"]
- what: evidence that is kept for more than ten years
  change: {erasure: {evidenceDays: 3651}}
  answer: ["spec.erasure.evidenceDays", "3650"]
- what: a policy for a misspelt service
  change: {policies: {services: {orders: {timeout: 1s}}}}
  answer: ["spec.policies.services", "must name a built-in service"]
- what: a try that outlasts its request
  change: {policies: {services: {order: {timeout: 1s, retry: {perTryTimeout: 2s}}}}}
  answer: ["spec.policies.services", "retry.perTryTimeout", "shorter than timeout"]
- what: a custom service without an image
  change: {services: {mine: {port: 8080}}}
  answer: ["spec.services", "image"]
- what: a custom service without a port
  change: {services: {mine: {image: "a/b:1"}}}
  answer: ["spec.services", "port"]
- what: a service name that is none
  change: {services: {Not_A_Name: {image: "a/b:1", port: 8080}}}
  answer: ["spec.services", "Not_A_Name"]
- what: a reserved variable
  change: {services: {user: {env: {SHOP_LISTEN: "x"}}}}
  answer: ["spec.services", "SHOP_"]
- what: an autoscaler upside down
  change: {services: {user: {replicas: null, autoscaling: {minReplicas: 5, maxReplicas: 2}}}}
  answer: ["spec.services", "maxReplicas"]
- what: replicas and an autoscaler
  change: {services: {user: {replicas: 2, autoscaling: {minReplicas: 1, maxReplicas: 2}}}}
  answer: ["spec.services", "replicas", "autoscaling"]
- what: an autoscaler of one's own without a bound
  change: {services: {user: {worker: {autoscaling: {external: true}}}}}
  answer: ["spec.services", "maxReplicas", "connection budget"]
- what: more customers than people
  change: {audience: {dailyActiveUsers: 999999999G}}
  answer: ["spec.audience.dailyActiveUsers", "at most 1G"]
- what: a route that is no path
  change: {services: {mine: {image: "a/b:1", port: 8080, route: "shop"}}}
  answer: ["spec.services", "route"]
- what: a port of root's
  change: {services: {mine: {image: "a/b:1", port: 80}}}
  answer: ["spec.services", "port", "1024"]
- what: a port for a built-in service
  change: {services: {user: {port: 9090}}}
  answer: ["spec.services", "port"]
- what: a replica of a single redis
  change: {redis: {shards: 1, replicas: 1}}
  answer: ["spec.redis.replicas"]
- what: redis data beyond its memory
  change: {redis: {maxMemory: "100Gi"}}
  answer: ["spec.redis.maxMemory", "memory limit"]
- what: requests beyond limits
  change: {gateway: {resources: {requests: {memory: "2Gi"}, limits: {memory: "1Gi"}}}}
  answer: ["spec.gateway.resources.requests.memory", "limits.memory"]
- what: port 0
  change: {services: {mine: {image: "a/b:1", port: 0}}}
  answer: ["spec.services", "port"]
- what: an audience in words
  change: {audience: {dailyActiveUsers: "many"}}
  answer: ["spec.audience.dailyActiveUsers"]
- what: an audience of nobody
  change: {audience: {dailyActiveUsers: 0}}
  answer: ["spec.audience.dailyActiveUsers", "1"]
- what: resources that are no quantity
  change: {gateway: {resources: {limits: {memory: "big"}}}}
  answer: ["spec.gateway.resources"]
- what: a negative audience
  change: {audience: {ordersPerDay: -5}}
  answer: ["spec.audience.ordersPerDay"]
- what: a cpu limit below its request
  change: {redis: {resources: {requests: {cpu: "2"}, limits: {cpu: "1"}}}}
  answer: ["spec.redis.resources.requests.cpu", "limits.cpu"]
- what: an own route among the internal ones
  change: {services: {mine: {image: "a/b:1", port: 8080, route: "/internal/v1/reservations"}}}
  answer: ["spec.services", "/internal"]
- what: a route for a built-in worker's service
  change: {services: {payment: {route: "/pay"}}}
  answer: ["spec.services", "route"]
- what: a mail server without a sender
  change: {email: {host: "smtp.example.com"}}
  answer: ["spec.email.from"]
- what: a sender that is no address
  change: {email: {host: "smtp.example.com", from: "nobody"}}
  answer: ["spec.email.from"]
- what: a mail server on port 0
  change: {email: {host: "smtp.example.com", from: "a@b.example", port: 0}}
  answer: ["spec.email.port", "65535"]
- what: an unknown way to encrypt mail
  change: {email: {host: "smtp.example.com", from: "a@b.example", tls: "ssl"}}
  answer: ["spec.email.tls", "ssl"]
- what: a mail password in clear text
  change: {email: {host: "smtp.example.com", from: "a@b.example", tls: "none", secretRef: {name: "mail"}}}
  answer: ["spec.email", "clear text"]
- what: a custom service in the name of a part
  change: {services: {redis: {image: "a/b:1", port: 8080}}}
  answer: ["spec.services", "redis"]
- what: a parameter the operator owns in another spelling
  change: {postgres: {orders: {parameters: {Synchronous_Commit: "off"}}}}
  answer: ["spec.postgres.orders.parameters", "lower-case"]
- what: connections kept back from the shop
  change: {postgres: {payments: {parameters: {superuser_reserved_connections: "90"}}}}
  answer: ["spec.postgres.payments.parameters"]
- what: a label by which the operator finds its pods
  change: {pods: {labels: {app.kubernetes.io/name: "mine"}}}
  answer: ["spec.pods.labels", "app.kubernetes.io"]
- what: a toleration of no taint
  change: {gateway: {pods: {tolerations: [{key: "dedicated", effect: "Never"}]}}}
  answer: ["spec.gateway.pods.tolerations", "NoSchedule"]
- what: a misspelt parameter
  change: {postgres: {orders: {parameters: {wrok_mem: "16MB"}}}}
  answer: ["spec.postgres.orders.parameters", "did you mean work_mem?"]
- what: a parameter out of range
  change: {postgres: {orders: {parameters: {work_mem: "1kB"}}}}
  answer: ["spec.postgres.orders.parameters.work_mem", "64kB"]
- what: a maintenance window in no time zone
  change: {maintenanceWindows: [{start: "02:00", duration: "3h", timeZone: "Europe/Berln"}]}
  answer: ["spec.maintenanceWindows[0].timeZone", "Europe/Berlin"]
- what: a maintenance window on no day
  change: {maintenanceWindows: [{days: ["Someday"], start: "02:00", duration: "3h"}]}
  answer: ["spec.maintenanceWindows[0].days", "Someday"]
- what: a detection time below a round trip
  change: {policies: {failover: {detectionTime: 1ms}}}
  answer: ["spec.policies.failover.detectionTime", "round trip"]
- what: stale orders
  change: {policies: {services: {order: {degrade: {mode: Omit}}}}}
  answer: ["spec.policies.services", "as they are"]
- what: stale answers without a cache
  change: {policies: {services: {product: {cache: false, degrade: {mode: StaleCache}}}}}
  answer: ["spec.policies.services", "need cache: true"]
- what: a default answer that is never given
  change: {policies: {services: {recommendation: {degrade: {mode: Fail, body: "[]"}}}}}
  answer: ["degrade.body", "only for the mode Default"]
- what: a latency target beyond the timeout
  change: {policies: {services: {order: {timeout: 1s, admissionControl: {latencyTarget: 2s}}}}}
  answer: ["admissionControl.latencyTarget", "shorter than timeout"]
- what: too many shards of the stock
  change: {postgres: {inventory: {shards: 33}}}
  answer: ["spec.postgres.inventory.shards", "32"]
- what: a stock database beside external databases
  change:
    postgres:
      inventory: {}
      external:
        catalog: {endpoint: "db.example.com:5432", secretRef: {name: catalog}}
        orders: {endpoints: ["db.example.com:5432"], secretRef: {name: orders}}
        payments: {endpoint: "db.example.com:5432", secretRef: {name: payments}}
  answer: ["spec.postgres.inventory", "cannot be combined with spec.postgres.external"]
- what: too many shards of the content
  change: {postgres: {content: {shards: 33}}}
  answer: ["spec.postgres.content.shards", "32"]
- what: a content database beside external databases
  change:
    postgres:
      content: {}
      external:
        catalog: {endpoint: "db.example.com:5432", secretRef: {name: catalog}}
        orders: {endpoints: ["db.example.com:5432"], secretRef: {name: orders}}
        payments: {endpoint: "db.example.com:5432", secretRef: {name: payments}}
  answer: ["spec.postgres.content", "cannot be combined with spec.postgres.external"]
- what: an analytics database beside external databases
  change:
    postgres:
      analytics: {}
      external:
        catalog: {endpoint: "db.example.com:5432", secretRef: {name: catalog}}
        orders: {endpoints: ["db.example.com:5432"], secretRef: {name: orders}}
        payments: {endpoint: "db.example.com:5432", secretRef: {name: payments}}
  answer: ["spec.postgres.analytics", "cannot be combined with spec.postgres.external"]
