# Customers who all come from one address have one request a minute.
edit '{gateway: {clientAddress: {}}, policies: {rateLimit: {requestsPerMinute: 1}}}'
api=http://$(gateway)/api/v1 token=''
browse() {
    for _ in $(seq 3000); do
        call GET categories &> /dev/null || true
        sleep 0.2
    done
}
serve browse
tell CLUE=requestsPerMinute
