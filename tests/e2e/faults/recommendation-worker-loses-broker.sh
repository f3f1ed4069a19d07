# The worker of `recommendation` does not reach RabbitMQ, which no synthetic order notices.
block output 5671 $(pods recommendation-work)
tell WORKER=recommendation-work CLUE=recommendation-work
