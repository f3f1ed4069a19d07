# A parameter is changed that PostgreSQL reads only when it starts.
edit '{postgres: {payments: {parameters: {track_activity_query_size: 2kB}}}}'
