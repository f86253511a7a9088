// Makes every kind of call with etcd's own client until it is killed, and prints the lines of sick_history.py.
//
//	sick_client HOST:PORT,… TTL
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

// The client has no timeout of its own.
const timeout = 2 * time.Second

// Each has a client, so that their renewals do not share a stream.
const holders = 3

func now() string { return fmt.Sprintf("%.6f", float64(time.Now().UnixNano())/1e9) }

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func repeat(kind string, interval time.Duration, call func(ctx context.Context, began string) error) {
	for range time.Tick(interval) {
		began := now()
		fmt.Println("began", kind, began)
		ctx, cancel := context.WithTimeout(clientv3.WithRequireLeader(context.Background()), timeout)
		if err := call(ctx, began); err != nil {
			fmt.Println("failed", kind, began, now(), err)
		} else {
			fmt.Println("done", kind, began, now())
		}
		cancel()
	}
}

// A member without a leader ends the watch. It then goes on at the next revision, as in Kubernetes.
func watch(client *clientv3.Client, next int64) {
	for range time.Tick(100 * time.Millisecond) {
		ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(context.Background()))
		for response := range client.Watch(ctx, "go", clientv3.WithRev(next)) {
			for _, event := range response.Events {
				fmt.Println("event", "write", string(event.Kv.Value), now())
				next = event.Kv.ModRevision + 1
			}
		}
		cancel()
	}
}

func main() {
	configuration := clientv3.Config{Endpoints: strings.Split(os.Args[1], ",")}
	for number := 0; number < holders; number++ {
		ttl := concurrency.WithTTL(must(strconv.Atoi(os.Args[2])))
		session := must(concurrency.NewSession(must(clientv3.New(configuration)), ttl))
		must(0, concurrency.NewMutex(session, fmt.Sprint("held/go", number)).Lock(context.Background()))
		go func() {
			<-session.Done()
			fmt.Println("lost", "lock", now())
		}()
	}
	client := must(clientv3.New(configuration))
	go watch(client, must(client.Get(context.Background(), "go")).Header.Revision+1)
	go repeat("read", 200*time.Millisecond, func(ctx context.Context, _ string) error {
		_, err := client.Get(ctx, "go")
		return err
	})
	go repeat("backup", 2*time.Second, func(ctx context.Context, _ string) error {
		backup, err := client.Snapshot(ctx)
		if err == nil {
			defer backup.Close()
			_, err = io.Copy(io.Discard, backup)
		}
		return err
	})
	repeat("write", 50*time.Millisecond, func(ctx context.Context, began string) error {
		_, err := client.Put(ctx, "go", began)
		return err
	})
}
