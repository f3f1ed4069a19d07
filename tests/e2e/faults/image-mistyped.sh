# An edit names an image of `reconciliation` that nobody pushed.
image=$(k get deployment "$SHOP-reconciliation" -o 'jsonpath={.spec.template.spec.containers[0].image}')
edit "{services: {reconciliation: {image: '$image-mistyped'}}}"
tell FIELD=/spec/services/reconciliation/image CLUE=-mistyped
