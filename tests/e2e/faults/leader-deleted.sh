# The operator gets a second pod, which takes over.
leader=$(kubectl get pods -n shop-system -l app.kubernetes.io/name=shop-operator -o name | sed -n 1p)
operators=$(kubectl get -n shop-system deployment/shop-operator -o 'jsonpath={.spec.replicas}')
defer start_operator
kubectl scale -n shop-system deployment/shop-operator --replicas 2
# Until it was scraped as a follower.
sleep 60
kubectl delete -n shop-system "$leader"
