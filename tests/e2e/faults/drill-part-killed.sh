# The runners of drills, or the injector, are killed without a word: shop-drill|shop-drill-injector
for victim in $(kubectl get pods -n shop-system -l "app.kubernetes.io/name=${2:?which?}" -o 'jsonpath={.items[*].metadata.uid}'); do
    crash "$victim"
done
