// Makes puts with etcd's own client, and prints its allocations for each. See `client` in report.py.
//
//	clientv3 HOST:PORT TASKS PUTS
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"

	"go.etcd.io/etcd/clientv3"
)

func main() {
	tasks, _ := strconv.Atoi(os.Args[2])
	puts, _ := strconv.Atoi(os.Args[3])
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{os.Args[1]}})
	if err != nil {
		log.Fatal(err)
	}
	value := strings.Repeat("v", 64)
	var before, after runtime.MemStats
	var running sync.WaitGroup
	runtime.ReadMemStats(&before)
	for task := 0; task < tasks; task++ {
		running.Add(1)
		go func(key string) {
			defer running.Done()
			for put := 0; put < puts/tasks; put++ {
				if _, err := client.Put(context.Background(), key, value); err != nil {
					log.Fatal(err)
				}
			}
		}(fmt.Sprintf("%016d", task))
	}
	running.Wait()
	runtime.ReadMemStats(&after)
	fmt.Println(float64(after.Mallocs-before.Mallocs) / float64(puts))
}
