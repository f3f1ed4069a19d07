# A RabbitMQ node has more memory in use than it may.
node=$(pod rabbitmq)
limit() { k exec "$node" -- rabbitmqctl set_vm_memory_high_watermark absolute "$1"; }
bytes=$(k exec "$node" -- rabbitmqctl eval 'vm_memory_monitor:get_memory_limit().')
defer limit "$bytes"
limit 1000000
