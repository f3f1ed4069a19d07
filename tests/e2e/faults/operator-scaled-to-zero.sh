# Somebody has stopped the operator.
stop_operator
tell NAMESPACE=shop-system CLUE=0/0
