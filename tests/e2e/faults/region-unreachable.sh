# The shop gains a standby region whose address does not exist.
# shellcheck shell=bash
secret=$SHOP-rehearsed-link folder=$(mktemp -d)
defer rm -r "$folder"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 1 -subj /CN=east \
    -keyout "$folder/tls.key" -out "$folder/tls.crt"
cp "$folder/tls.crt" "$folder/ca.crt"
defer k delete secret "$secret"
k create secret generic "$secret" --from-file "$folder"
defer k annotate shop "$SHOP" shop-operator.io/region-
k annotate shop "$SHOP" shop-operator.io/region=east
# A shop with two regions cannot keep its pictures in its own object store.
edit "{storage: {pictureBucket: null}, multiRegion: {preferredRegion: east, replication: Asynchronous,
    regions: [{name: east, address: east.$NAMESPACE.svc.cluster.local}, {name: west, address: west.$NAMESPACE.svc.cluster.local}],
    link: {secretRef: {name: $secret}, serviceType: ClusterIP}}}"
tell 'CLUE=region west cannot be reached'
