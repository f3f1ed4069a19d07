# The shop is handed to an installation of the operator that does not exist.
tell "INSTALLATION=$(k get shop "$SHOP" -o 'jsonpath={.status.managedBy}')" CLUE=gone/shop-operator
edit '{managedBy: gone/shop-operator}'
