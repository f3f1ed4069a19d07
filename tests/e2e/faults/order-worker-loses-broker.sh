# The workers of `order` do not reach RabbitMQ.
block output 5671 $(pods order-work)
tell WORKER=order-work CLUE=refused
