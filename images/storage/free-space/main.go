// free-space FOLDER ADDRESS tells, in Prometheus' text format, how much room is left on a volume. versitygw, Valkey and
// Alertmanager do not, and only rights on the nodes would let the collector ask the kubelet.
//
// With a FILE as well, it sends SIGHUP to versitygw when it starts and whenever that file changes.
package main

import (
	"fmt"
	"log"
	"net/http"
	"os"
	"strconv"
	"syscall"
	"time"
)

func main() {
	if len(os.Args) != 3 && len(os.Args) != 4 {
		log.Fatal("usage: free-space FOLDER ADDRESS [FILE]")
	}
	if len(os.Args) == 4 {
		go hangUpOnChange(os.Args[3])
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

func hangUpOnChange(file string) {
	told := ""
	for range time.Tick(10 * time.Second) {
		if found, err := os.ReadFile(file); err == nil && string(found) != told && hangUp() {
			told = string(found)
		}
	}
}

func hangUp() (isTold bool) {
	processes, _ := os.ReadDir("/proc")
	for _, process := range processes {
		name, _ := os.ReadFile("/proc/" + process.Name() + "/comm")
		if pid, err := strconv.Atoi(process.Name()); err == nil && string(name) == "versitygw\n" {
			isTold = syscall.Kill(pid, syscall.SIGHUP) == nil
		}
	}
	return isTold
}
