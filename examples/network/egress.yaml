# The outgoing connections of the shop "demo", for a namespace that denies them by default. The project's tests do not
# enforce egress rules, so check this policy in your cluster. See docs/shared-clusters.md.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: demo-egress
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/instance: demo}
  policyTypes: [Egress]
  egress:
    # The shop's own pods. Their ingress policies decide who may connect.
    - to:
        - podSelector:
            matchLabels: {app.kubernetes.io/instance: demo}
    # DNS. OpenShift serves it on port 5353.
    - ports: [{protocol: UDP, port: 53}, {protocol: TCP, port: 53}, {protocol: UDP, port: 5353}, {protocol: TCP, port: 5353}]
    # The API server, for Patroni, the gateway and monitoring. Use the addresses and the port that this command prints:
    # kubectl get endpointslice kubernetes -n default
    # Cilium ignores such a rule for the API server, and needs a CiliumNetworkPolicy for the entity kube-apiserver.
    - to: [{ipBlock: {cidr: 192.0.2.0/28}}]
      ports: [{port: 443}, {port: 6443}]
    # The object store, the payment provider, webhooks, the identity provider and the mail server.
    - to: [{ipBlock: {cidr: 0.0.0.0/0, except: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, 169.254.0.0/16]}}]
      ports: [{port: 443}, {port: 465}, {port: 587}]
    # The operator's metrics, for the embedded monitoring stack.
    - to: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop-system}}}]
      ports: [{port: 8080}]
