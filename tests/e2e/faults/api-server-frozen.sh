# The API server answers nobody, not even its controllers.
server=$(grep -ls /shop-control /proc/[0-9]*/cgroup | sed 's/cgroup$/comm/' | xargs grep -lsx kube-apiserver | cut -d/ -f3) || true
defer kill -CONT "${server:?the embedded cluster has no API server}"
kill -STOP "$server"
