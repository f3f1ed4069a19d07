# Nobody reaches the service `product` or the object store.
# shellcheck disable=SC2046 # a list of names
block input 8080 $(pods product)
block input 7070 "$(pod storage)"
