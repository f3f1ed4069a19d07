# Twelve more shops, all suspended, are in a namespace whose admission webhook never answers.
serve python3 -c 'import signal, socket, sys
family, *_, address = socket.getaddrinfo(sys.argv[1], 9443)[0]
server = socket.create_server(address, family=family)
signal.pause()' "$HOST_ADDRESS"
defer kubectl delete namespace crowded --ignore-not-found --timeout 5m
kubectl create namespace crowded
defer kubectl delete validatingwebhookconfiguration hanging-policy --ignore-not-found
kubectl create -f - <<YAML
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: hanging-policy}
webhooks:
  - name: hanging-policy.example.com
    clientConfig: {url: "https://$(authority "$HOST_ADDRESS" 9443)"}
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: crowded}}
    rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps, secrets]}]
    admissionReviewVersions: [v1]
    sideEffects: None
YAML
for number in {1..12}; do
    cat <<YAML
---
apiVersion: shop-operator.io/v1alpha1
kind: ShopDeployment
metadata: {name: shop$number, namespace: crowded}
spec: {audience: {dailyActiveUsers: 10k}, suspend: true, deletionProtection: false}
YAML
done | kubectl create -f -
tell WEBHOOK=hanging-policy CLUE=hanging-policy.example.com
