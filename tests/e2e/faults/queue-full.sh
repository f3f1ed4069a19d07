# A policy lets the queue of `recommendation` hold one message and refuse the others.
rabbitmqctl() { k exec "$(pod rabbitmq)" -- rabbitmqctl -p shop "$@"; }
defer rabbitmqctl clear_policy full
rabbitmqctl set_policy --priority 100 full '^analytics[.]work$' '{"max-length": 1, "overflow": "reject-publish"}'
