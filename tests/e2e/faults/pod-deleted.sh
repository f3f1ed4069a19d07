# A pod is deleted by force: POD
# shellcheck shell=bash
k delete pod "${2:?which pod?}" --ignore-not-found --force --grace-period 0 --wait=false
