# A drill is scheduled for a part that has only one pod, so a guard refuses it every time.
defer k delete failoverdrill hopeless --ignore-not-found
k apply -f - <<END
{apiVersion: shop-operator.io/v1alpha1, kind: FailoverDrill, metadata: {name: hopeless}, spec: {shop: $SHOP,
 schedule: '* * * * *', target: {action: podKill, component: recommendation}}}
END
tell 'CLUE=has no other pod'
