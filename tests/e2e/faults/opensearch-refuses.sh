# OpenSearch refuses its clients, while a customer goes on searching.
block input 9200 $(pods opensearch)
search() { for _ in {1..1500}; do curl -so /dev/null --noproxy '*' --max-time 5 "$1$RANDOM" || true; sleep 0.5; done; }
serve search "http://$(gateway)/api/v1/products?q=lamp+"
tell "POD=$(pod opensearch)" CLUE=PostgreSQL
