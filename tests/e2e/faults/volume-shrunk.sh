# An edit asks for smaller volumes of the broker.
edit '{rabbitmq: {storage: {size: 500Mi}}}'
tell FIELD=/spec/rabbitmq/storage/size CLUE=rabbitmq.storage.size
