# The pods of `order` are deleted, and a quota admits no new ones.
quota few-pods pods=1
k delete pod $(pods order) --timeout 2m
tell QUOTA=few-pods PODS=200 SERVICE=order 'CLUE=exceeded quota: few-pods'
