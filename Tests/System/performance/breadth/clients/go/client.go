package main

import (
	"context"
	"fmt"
	"math/rand"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	v3 "go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
	recipe "go.etcd.io/etcd/contrib/recipes"
)

var always = context.Background()

func connect() *v3.Client { return must(v3.New(v3.Config{Endpoints: endpoints})) }

func missing(key string) v3.Cmp { return v3.Compare(v3.Version(key), "=", 0) }

// Writes `count` keys in transactions of 100.
func fill(client *v3.Client, format string) {
	const size = 100
	began, next := time.Now(), int64(0)
	parallel(workers, func(int) {
		for {
			end := int(atomic.AddInt64(&next, size))
			var puts []v3.Op
			for i := end - size; i < end && i < count; i++ {
				puts = append(puts, v3.OpPut(name+fmt.Sprintf(format, i), small))
			}
			if puts == nil {
				return
			}
			must(client.Txn(always).If(missing(name)).Then(puts...).Commit())
		}
	})
	report(time.Since(began), 1, 1)
}

func runClient(operation string) {
	client := connect()
	if operation != "steady" {
		must(client.Get(always, "connected"))
	}
	switch operation {
	case "fill":
		fill(client, "%010d")
	case "fill-queue":
		fill(client, "/t18%030x")
	case "put":
		each(func(int64) { must(client.Put(always, name, small)) })
	case "put-ttl":
		each(func(int64) { must(client.Put(always, name, small, v3.WithLease(must(client.Grant(always, 600)).ID))) })
	case "put-once":
		each(func(number int64) {
			id := fmt.Sprint(name, "/", number)
			must(client.Txn(always).If(missing(id)).Then(v3.OpPut(id, ""), v3.OpPut(name, small)).Commit())
		})
	case "put-large":
		each(func(int64) { must(client.Put(always, name, large)) })
	case "get", "get-large":
		must(client.Put(always, name, map[string]string{"get": small, "get-large": large}[operation]))
		each(func(int64) { must(client.Get(always, name)) })
	case "lock", "lock-session", "section":
		// A program that uses this client keeps its session.
		repeat(func() func(int64) {
			own := connect()
			mutex := concurrency.NewMutex(must(concurrency.NewSession(own)), name)
			return func(int64) {
				check(mutex.Lock(always))
				if operation == "section" {
					must(own.Get(always, name+".data"))
					must(own.Txn(always).If(mutex.IsOwner()).Then(v3.OpPut(name+".data", small)).Commit())
				}
				check(mutex.Unlock(always))
			}
		})
	case "counter":
		repeat(func() func(int64) {
			own := connect()
			return func(int64) {
				for found := must(own.Get(always, name)).Kvs; ; {
					value, revision := 0, int64(0)
					if len(found) > 0 {
						value, revision = must(strconv.Atoi(string(found[0].Value))), found[0].ModRevision
					}
					result := must(own.Txn(always).If(v3.Compare(v3.ModRevision(name), "=", revision)).
						Then(v3.OpPut(name, strconv.Itoa(value+1))).Else(v3.OpGet(name)).Commit())
					if result.Succeeded {
						return
					}
					found = result.Responses[0].GetResponseRange().Kvs
				}
			}
		})
	case "transfer":
		repeat(func() func(int64) {
			own := connect()
			return func(int64) {
				from := rand.Intn(4)
				amounts := map[int]int{from: -1, (from + 1 + rand.Intn(3)) % 4: 1}
				must(concurrency.NewSTM(own, func(scope concurrency.STM) error {
					for account, amount := range amounts {
						key := fmt.Sprint(name, "/", account)
						balance, _ := strconv.Atoi(scope.Get(key))
						scope.Put(key, strconv.Itoa(balance+amount))
					}
					return nil
				}))
			}
		})
	case "claim":
		each(func(number int64) {
			key := fmt.Sprint(name, "/", number)
			must(client.Txn(always).If(missing(key)).Then(v3.OpPut(key, "owner")).Commit())
		})
	case "claim-all":
		each(func(number int64) {
			key := fmt.Sprint(name, "/", number)
			must(client.Txn(always).If(missing(key+"a"), missing(key+"b")).
				Then(v3.OpPut(key+"a", "owner"), v3.OpPut(key+"b", "owner"), v3.OpPut(key, small)).Commit())
		})
	case "prefix":
		rounds(func() { expect(len(must(client.Get(always, name, v3.WithPrefix())).Kvs)) })
	case "watch-latency":
		events := client.Watch(always, name, v3.WithCreatedNotify())
		<-events
		rounds(func() { must(client.Put(always, name, small)); <-events })
	case "watch-replay":
		began, seen := time.Now(), 0
		first := must(client.Get(always, name+"0000000000")).Kvs[0].CreateRevision
		for batch := range client.Watch(always, name, v3.WithPrefix(), v3.WithRev(first)) {
			if seen += len(batch.Events); seen >= count {
				report(time.Since(began), 1, 1)
			}
		}
	case "queue-put":
		queue := recipe.NewQueue(client, name)
		each(func(int64) { check(queue.Enqueue(small)) })
	case "queue-work":
		count = (count + workers - 1) / workers
		repeat(func() func(int64) {
			queue := recipe.NewQueue(connect(), name)
			return func(int64) { must(queue.Dequeue()) }
		})
	case "candidate":
		election := concurrency.NewElection(must(concurrency.NewSession(client, concurrency.WithTTL(int(span.Seconds())))), name)
		fmt.Println("ready")
		check(election.Campaign(always, "x"))
		fmt.Println("lead")
		input.ReadString('\n')
		check(election.Resign(always))
		input.ReadString('\n')
		os.Exit(0)
	case "steady":
		for i := 0; i < 3000; i++ {
			limited, cancel := context.WithTimeout(always, time.Second)
			if _, err := client.Put(limited, name, small); err == nil {
				fmt.Println("ok 0")
			}
			cancel()
			time.Sleep(20 * time.Millisecond)
		}
	}
}
