# The workers of `order` do not reach RabbitMQ.
block output 5672 $(pods order-work)
tell WORKER=order-work CLUE=refused
