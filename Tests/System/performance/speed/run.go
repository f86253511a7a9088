package main

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"sort"
	"sync"
	"sync/atomic"
	"time"
)

const (
	putPath   = "/etcdserverpb.KV/Put"
	rangePath = "/etcdserverpb.KV/Range"
	txnPath   = "/etcdserverpb.KV/Txn"
)

// numberedKey has 16 bytes.
func numberedKey(number int) []byte { return []byte(fmt.Sprintf("key/%012d", number)) }

// A worker makes one call after the other. It gets the last response, and returns the next request.
type worker func(response []byte) []byte

func newWorker(index int) (path string, next worker) {
	value := text(2, make([]byte, *valueSize))
	anyKey := func() []byte { return text(1, numberedKey(rand.Intn(*keys))) }
	switch *method {
	case "put":
		return putPath, func([]byte) []byte { return join(anyKey(), value) }
	case "range":
		return rangePath, func([]byte) []byte { return anyKey() }
	case "serializable":
		return rangePath, func([]byte) []byte { return join(anyKey(), number(7, 1)) }
	case "cas":
		// As Kubernetes does it, on a key of its own: the revision of the last write is compared, so every call writes.
		name := []byte(fmt.Sprintf("%08x/%07d", uint32(resources), index))
		return txnPath, func(response []byte) []byte {
			revision, succeeded := uint64(0), response == nil
			each(response, func(field int, _ uint64, bytes []byte) {
				succeeded = succeeded || field == 2
				if field == 1 {
					each(bytes, func(field int, value uint64, _ []byte) {
						if field == 3 {
							revision = value
						}
					})
				}
			})
			if !succeeded {
				must(fmt.Errorf("a comparison failed"))
			}
			return join(text(1, join(number(2, 2), text(3, name), number(6, revision))),
				text(2, text(2, join(text(1, name), value))), text(3, text(1, text(1, name))))
		}
	case "fill":
		// 100 keys with each call.
		return txnPath, func([]byte) (request []byte) {
			first := int(atomic.AddInt64(&filled, 100)) - 100
			for key := first; key < first+100; key++ {
				request = append(request, text(2, text(2, join(text(1, numberedKey(key)), value)))...)
			}
			return request
		}
	case "create":
		return putPath, func([]byte) []byte {
			return join(text(1, numberedKey(int(atomic.AddInt64(&filled, 1)-1))), value)
		}
	case "grant":
		return "/etcdserverpb.Lease/LeaseGrant", func([]byte) []byte { return number(1, 3600) }
	}
	must(fmt.Errorf("no method %s", *method))
	return "", nil
}

var filled int64

// run makes --total calls, or fewer if --seconds have passed, and prints the result as JSON.
//
// The next call begins on the goroutine that has read the last response, and all calls of one read leave in one write. So the load
// takes less of the processors that it shares with the members.
func run() {
	var lock sync.Mutex
	var lags []time.Duration
	refusals := map[string]int{}
	var all sync.WaitGroup
	logIn()
	links := make([]*connection, *connections)
	for i := range links {
		links[i] = connect()
	}
	left, began := int64(*total), time.Now()
	end := began.Add(time.Duration(*seconds) * time.Second)
	for i := 0; i < *connections**streams; i++ {
		c := links[i%*connections]
		path, next := newWorker(i)
		var response []byte
		var sent time.Time
		own := &call{message: func(message []byte) { response = append(response[:0], message...) }}
		begin := func() {
			if sent = time.Now(); atomic.AddInt64(&left, -1) < 0 || sent.After(end) {
				all.Done()
				return
			}
			c.queue(path, next(response), true, own)
		}
		own.ended = func(status, why string) {
			if status == "connection" {
				must(fmt.Errorf("%s", why))
			}
			lock.Lock()
			if status == "0" {
				lags = append(lags, time.Since(sent))
			} else {
				refusals[why]++
			}
			lock.Unlock()
			begin()
		}
		all.Add(1)
		begin()
		c.flush()
	}
	all.Wait()
	printResult(began, lags, refusals)
}

func printResult(began time.Time, lags []time.Duration, refusals map[string]int) {
	took := time.Since(began).Seconds()
	sort.Slice(lags, func(a, b int) bool { return lags[a] < lags[b] })
	result := map[string]any{"count": len(lags), "rate": float64(len(lags)) / took, "refused": refusals}
	for name, share := range map[string]float64{"p50": 0.5, "p99": 0.99, "max": 1} {
		if len(lags) > 0 {
			result[name] = float64(lags[int(share*float64(len(lags)-1))]) / 1e6
		}
	}
	must(json.NewEncoder(os.Stdout).Encode(result))
}
