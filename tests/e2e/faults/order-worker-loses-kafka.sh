# The workers of `order` do not reach Kafka.
pods kafka
block output 9092 $(pods order-work)
log_in
buy
tell WORKER=order-work CLUE=refused
