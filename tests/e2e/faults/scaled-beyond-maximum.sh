# Somebody takes over the scaling of a service, and names fewer pods than it has.
edit '{services: {product: {autoscaling: {external: true, maxReplicas: 1}}}}'
tell CLUE=maxReplicas SERVICE=product PODS=4
