# A parameter is changed that PostgreSQL reads only when it starts. It stays marked until then, also when taken back.
defer k rollout restart "statefulset/$SHOP-payments-0"
edit '{postgres: {payments: {parameters: {track_activity_query_size: 2kB}}}}'
