# An edit asks for larger volumes, which a quota refuses.
size=$(gibibytes "$SHOP-catalog-0-0")
quota little-storage requests.storage=1Gi
edit "{postgres: {catalog: {storage: {size: $((size + 1))Gi}}}}"
tell "NAMESPACE=$NAMESPACE" FIELD=/spec/postgres/catalog/storage/size 'CLUE=exceeded quota'
