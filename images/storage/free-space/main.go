// free-space FOLDER ADDRESS tells, in Prometheus' text format, how much room is left on a volume. versitygw, Valkey and
// Alertmanager do not, and only rights on the nodes would let the collector ask the kubelet.
package main

import (
	"fmt"
	"log"
	"net/http"
	"os"
	"syscall"
	"time"
)

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: free-space FOLDER ADDRESS")
	}
	http.HandleFunc("GET /metrics", func(answer http.ResponseWriter, _ *http.Request) {
		var volume syscall.Statfs_t
		if err := syscall.Statfs(os.Args[1], &volume); err != nil {
			http.Error(answer, err.Error(), http.StatusInternalServerError)
			return
		}
		fmt.Fprintln(answer, "free_space_bytes", volume.Bavail*uint64(volume.Frsize))
	})
	server := http.Server{Addr: os.Args[2], ReadTimeout: 10 * time.Second}
	log.Fatal(server.ListenAndServe())
}
