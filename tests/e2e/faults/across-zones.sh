# The shop must survive the loss of a zone.
# shellcheck shell=bash
edit '{failureDomain: Zone}'
k wait shop "$SHOP" --for 'jsonpath={.status.conditions[?(@.type=="Redundant")].reason}=SpreadOverZones' --timeout 10m
k wait shop "$SHOP" --for condition=Reconciling=False --timeout 10m
