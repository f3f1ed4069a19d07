# Packets between the primary of a shard and others are lost: SHARD in|out|both api|standbys|poolers|pooler...
shard=${2:?which shard?} direction=${3:?which way?} others=()
addresses() { k get pods -l "app.kubernetes.io/instance=$SHOP,$1" -o 'jsonpath={.items[*].status.podIP}'; }
for who in "${4:?from whom?}" "${@:5}"; do
    case $who in
        api) others+=($(kubectl get -n default service kubernetes -o 'jsonpath={.spec.clusterIP}')) ;;
        standbys) others+=($(addresses "app.kubernetes.io/name=$shard,role=replica")) ;;
        poolers) others+=($(addresses "app.kubernetes.io/name=$shard-pooler")) ;;
        pooler) others+=($(addresses "app.kubernetes.io/name=$shard-pooler" | cut -d ' ' -f 1)) ;;
    esac
done
[[ $HOST_ADDRESS == *:* ]] && family=ip6 || family=ip
set=$(IFS=,; echo "{ ${others[*]} }")
incoming="$family saddr $set" outgoing="$family daddr $set"
case $direction in in) outgoing='' ;; out) incoming='' ;; esac
drop "$(uid "$(pod "$shard" primary)")" "$incoming" "$outgoing"
