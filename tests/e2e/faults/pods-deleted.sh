# All pods with these labels are deleted by force, at once.
k delete pods -l "app.kubernetes.io/instance=$SHOP,${2:?which labels?}" --force --grace-period 0 --wait=false
