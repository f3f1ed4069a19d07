# The clock of a shard's standby jumps by ten minutes, forth or back, and to the right time again in the end: SHARD
shard=${2:?which shard?}
member=$(pod "$shard" replica)
set_clock() { k exec "$member" -- sh -c "printf %+06d $1 1<> /data/.clock"; }
set_clock +0
# The kernel has one clock for all containers. A library gives programs another from their start.
if ! k exec "$member" -- printenv LD_PRELOAD; then
    cc -shared -fPIC -O -o "$KUBECACHEDIR/clock.so" "${0%/*}/clock.c"
    k exec -i "$member" -- sh -c 'cat > /data/.clock.so' < "$KUBECACHEDIR/clock.so"
    defer kubectl delete mutatingadmissionpolicy,mutatingadmissionpolicybinding clock --ignore-not-found
    kubectl apply -f - << END
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: clock}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  matchConditions: [{name: member, expression: "request.namespace == '$NAMESPACE' && request.name == '$member'"}]
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >
          [JSONPatch{op: "add", path: "/spec/containers/0/env/-", value: {"name": "LD_PRELOAD", "value": "/data/.clock.so"}}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: clock}
spec: {policyName: clock}
END
    sleep 2
    k delete pod "$member"
fi
# Patroni writes the sync record some seconds after PostgreSQL has begun to wait. Until then nobody may take over.
is_synchronous() {
    sql "$(pod "$shard" primary)" postgres 'select sync_state from pg_stat_replication' | grep -qx sync &&
        k get endpoints "$SHOP-$shard-sync" -o 'jsonpath={.metadata.annotations.sync_standby}' | grep -qx "$member"
}
eventually is_synchronous
defer set_clock +0
((RANDOM % 2)) && jump=600 || jump=-600
set_clock $jump
echo "the clock of $member is wrong by $jump s"
sql "$member" postgres "select abs(extract(epoch from now()) - $(date +%s)) > 500" | grep -qx t
