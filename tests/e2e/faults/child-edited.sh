# Somebody edits an object of the shop by hand.
k patch deployment "$SHOP-recommendation" -p 'spec: {replicas: 5}'
