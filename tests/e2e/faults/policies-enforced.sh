# The cluster's network begins to enforce NetworkPolicies. That must harm nobody.
ready=$KUBECACHEDIR/enforced
defer wait
HOST_ADDRESS=$HOST_ADDRESS serve python3 -B "${0%/*}/../network/policies.py" enforce "$ready"
eventually test -e "$ready"
