# `reconciliation` answers no more while 1,500 requests come: first it takes no connections, then it stands still.
# In between it takes connections but no data, so that one request outlasts the timeout of its route.
log_in
address=$(gateway) victims=$(for pod in $(pods reconciliation); do uid "$pod"; echo; done)
hang() {
    for uid in $victims; do
        firewall "$uid" "table inet fault { chain input { type filter hook input priority 0; tcp dport 8080 $* drop; }; }"
    done
}
heal() { for uid in $victims; do firewall "$uid" 'add table inet fault; delete table inet fault'; done; }
ask() {
    python3 -c 'import resource, socket, sys
resource.setrlimit(resource.RLIMIT_NOFILE, (2048, 2048))
host, _, port = sys.argv[1].rpartition(":")
clients = [socket.create_connection((host.strip("[]"), port), 30) for _ in range(int(sys.argv[2]))]
for client in clients: client.sendall(f"GET /api/v1/reconciliation HTTP/1.1\r\nhost: shop\r\nauthorization: Bearer {sys.argv[3]}\r\n\r\n".encode())
for client in clients: client.recv(1)' "$address" "$1" "$token"
}
defer heal
hang
ask 1500
heal
hang 'tcp flags & psh == psh'
ask 1
heal
for uid in $victims; do
    defer signal CONT "$uid"
    signal STOP "$uid"
done
ask 1500
for uid in $victims; do signal CONT "$uid"; done
