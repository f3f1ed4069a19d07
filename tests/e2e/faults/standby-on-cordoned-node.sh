# A standby is deleted while the node with its volume is cordoned.
standby=$(pod payments-0 replica)
node=$(k get pod "$standby" -o 'jsonpath={.spec.nodeName}')
defer kubectl uncordon "$node"
kubectl cordon "$node"
k delete pod "$standby" --timeout 2m
tell "NODE=$node" CLUE=SchedulingDisabled
