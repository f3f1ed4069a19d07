# A drill asks for what no shop can do.
defer k delete failoverdrill strict --ignore-not-found
k apply -f - <<END
{apiVersion: shop-operator.io/v1alpha1, kind: FailoverDrill, metadata: {name: strict}, spec: {shop: $SHOP,
 target: {action: podKill, component: gateway, duration: 5s}, hypothesis: {recoveryTime: 100ms}, guards: {errorBudgetLeft: 0}}}
END
run() { kubectl shop drill run strict -n "$NAMESPACE" --yes; }
eventually run
tell 'CLUE=(bound 0.1 s)'
