# The pods of `product` stay ready, but reach neither database nor cache.
block output 5432,6432,6379 $(pods product)
tell SERVICE=product CLUE=postgres/catalog
