# A file leaves 70 MiB of a RabbitMQ node's volume free.
keep_spec
node=$(pod rabbitmq)
size=$(gibibytes "$node")
fill "$node" /var/lib/rabbitmq 70
tell "SIZE=$((size + size / 4 + 1))Gi" 'CLUE=disk space'
