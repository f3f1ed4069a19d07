# Somebody has stopped the operator.
operator=(-n shop-system deployment/shop-operator)
replicas=$(kubectl get "${operator[@]}" -o 'jsonpath={.spec.replicas}')
defer kubectl scale "${operator[@]}" --replicas "$replicas"
kubectl scale "${operator[@]}" --replicas 0
tell NAMESPACE=shop-system CLUE=0/0
