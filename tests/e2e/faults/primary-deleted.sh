# The primary of a shard hands over to its standby.
k delete pod "$(pod orders-1 primary)" --wait=false
