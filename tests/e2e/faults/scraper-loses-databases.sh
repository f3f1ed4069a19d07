# The store of metrics does not reach Patroni.
block output 8008 $(pods metrics)
tell 'CLUE=connection refused'
