// What etcd's own Go client does with streams on one connection. suite.py starts what it needs.
//
//	idle     many watch streams, and what puts of others take beside them
//	mutex    contenders for a clientv3 Mutex, each with puts beside it on its connection
//	stall    a watch whose reader rests, while more is written than any buffer holds
//	gzip     compressed requests, among them one that inflates beyond every limit
//
// Each ends with `ok` or the reason why not, and exit code 0 or 1.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/encoding/gzip"
	"google.golang.org/grpc/status"
)

var (
	address = flag.String("address", "127.0.0.1:2379", "HOST:PORT of a member")
	count   = flag.Int("count", 1000, "idle: watch streams on one connection")
	seconds = flag.Int("seconds", 5, "idle: how long puts are timed; mutex: how long it goes on; stall: how long the reader rests")
	rivals  = flag.Int("contenders", 4, "mutex: sessions that want the lock")
	pid     = flag.Int("pid", 0, "idle: the member's process, to tell its memory")
)

// Only a failure reaches the deadline.
const deadline = 180 * time.Second

func main() {
	if len(os.Args) < 2 {
		fail("idle, mutex, stall or gzip?")
	}
	flag.CommandLine.Parse(os.Args[2:])
	switch os.Args[1] {
	case "idle":
		idle()
	case "mutex":
		mutex()
	case "stall":
		stall()
	case "gzip":
		compressed()
	default:
		fail("idle, mutex, stall or gzip?")
	}
	fmt.Println("ok")
}

func fail(reason string, arguments ...interface{}) {
	fmt.Printf(reason+"\n", arguments...)
	os.Exit(1)
}

func connect(options ...grpc.DialOption) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{*address}, DialTimeout: deadline, DialOptions: options})
	if err != nil {
		fail("no connection: %v", err)
	}
	return client
}

// within gives a call so long.
func within(duration time.Duration, call func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), duration)
	defer cancel()
	return call(ctx)
}

func put(client *clientv3.Client, key, value string) error {
	return within(deadline, func(ctx context.Context) error {
		_, err := client.Put(ctx, key, value)
		return err
	})
}

// resident is the memory of the member in kibibytes.
func resident() int {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", *pid))
	for _, line := range strings.Split(string(text), "\n") {
		if strings.HasPrefix(line, "VmRSS:") {
			var size int
			fmt.Sscanf(line, "VmRSS: %d kB", &size)
			return size
		}
	}
	return 0
}

// puts are made one after the other for some seconds; the p50 and p99 of their times.
func puts(client *clientv3.Client) (time.Duration, time.Duration) {
	var times []time.Duration
	for end := time.Now().Add(time.Duration(*seconds) * time.Second); time.Now().Before(end); {
		began := time.Now()
		if err := put(client, "other", "x"); err != nil {
			fail("a put of another client failed: %v", err)
		}
		times = append(times, time.Since(began))
	}
	sort.Slice(times, func(a, b int) bool { return times[a] < times[b] })
	return times[len(times)/2], times[len(times)*99/100]
}

func idle() {
	watching, other := connect(), connect()
	p50, p99 := puts(other)
	fmt.Printf("puts alone: p50 %v, p99 %v\n", p50, p99)
	before := resident()
	began := time.Now()
	api := pb.NewWatchClient(watching.ActiveConnection())
	open := make([]pb.Watch_WatchClient, *count)
	next := int64(-1)
	var workers sync.WaitGroup
	for worker := 0; worker < 64; worker++ {
		workers.Add(1)
		go func() {
			defer workers.Done()
			for number := atomic.AddInt64(&next, 1); number < int64(*count); number = atomic.AddInt64(&next, 1) {
				stream, err := api.Watch(context.Background())
				if err == nil {
					key := []byte(fmt.Sprintf("watched/%d", number))
					err = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: key}}})
				}
				if err == nil {
					_, err = stream.Recv()
				}
				if err != nil {
					fail("watch stream %d: %v", number, err)
				}
				open[number] = stream
			}
		}()
	}
	workers.Wait()
	fmt.Printf("%d watch streams on one connection after %.1f s\n", *count, time.Since(began).Seconds())
	if *pid != 0 {
		grown := resident() - before
		fmt.Printf("the member grew by %d MiB: %d bytes for each\n", grown>>10, grown*1024 / *count)
	}
	p50, p99 = puts(other)
	fmt.Printf("puts beside them: p50 %v, p99 %v\n", p50, p99)
	// The connection itself still carries calls, and each watcher receives events for its key.
	for number := 0; number < *count; number += 1 + *count/100 {
		if err := put(watching, fmt.Sprintf("watched/%d", number), "x"); err != nil {
			fail("a put on the same connection failed: %v", err)
		}
		if answer, err := open[number].Recv(); err != nil || len(answer.Events) != 1 {
			fail("watcher %d heard %v, %v", number, answer, err)
		}
	}
	began = time.Now()
	watching.Close()
	p50, p99 = puts(other)
	fmt.Printf("puts while they end: p50 %v, p99 %v\n", p50, p99)
}

func mutex() {
	end := time.Now().Add(time.Duration(*seconds) * time.Second)
	var locked, written, failed, inside int64
	note := func(what string, err error) {
		if err != nil && atomic.AddInt64(&failed, 1) <= 10 {
			fmt.Printf("%s: %v\n", what, err)
		}
	}
	var workers sync.WaitGroup
	for rival := 0; rival < *rivals; rival++ {
		// A connection of its own: each acquisition that waits opens a watch stream there and gives it up.
		client := connect()
		session, err := concurrency.NewSession(client, concurrency.WithTTL(int(deadline.Seconds())))
		if err != nil {
			fail("no session: %v", err)
		}
		workers.Add(2)
		go func() {
			defer workers.Done()
			lock := concurrency.NewMutex(session, "lock")
			for time.Now().Before(end) {
				if err := within(deadline, lock.Lock); err != nil {
					note("lock", err)
					continue
				}
				if atomic.AddInt64(&inside, 1) != 1 {
					fail("two hold the lock")
				}
				atomic.AddInt64(&locked, 1)
				atomic.AddInt64(&inside, -1)
				note("unlock", within(deadline, lock.Unlock))
			}
		}()
		go func(key string) {
			defer workers.Done()
			for time.Now().Before(end) {
				note("put", put(client, key, "x"))
				atomic.AddInt64(&written, 1)
			}
		}(fmt.Sprintf("key/%d", rival))
	}
	workers.Wait()
	fmt.Printf("%d times locked by %d contenders beside %d puts in %d s, %d failures\n", locked, *rivals, written, *seconds, failed)
	if failed > 0 {
		fail("calls failed")
	}
}

func stall() {
	// The client's own buffers would take everything: one that does not read is one that opens no windows.
	watching := connect(grpc.WithInitialWindowSize(1<<16), grpc.WithInitialConnWindowSize(1<<24))
	writer := connect()
	stream, err := pb.NewWatchClient(watching.ActiveConnection()).Watch(context.Background())
	if err == nil {
		err = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte("stalled")}}})
	}
	if err == nil {
		_, err = stream.Recv()
	}
	if err != nil {
		fail("no watch: %v", err)
	}
	const changes = 100
	value := strings.Repeat("x", 100_000)
	for change := 0; change < changes; change++ {
		if err := put(writer, "stalled", value); err != nil {
			fail("put: %v", err)
		}
	}
	fmt.Printf("%d MB were written to a watch whose client does not read for %d s\n", changes*len(value)/1_000_000, *seconds)
	time.Sleep(time.Duration(*seconds) * time.Second)
	for heard := int64(0); heard < changes; {
		answer, err := stream.Recv()
		if err != nil {
			fail("after %d changes: %v", heard, err)
		}
		for _, event := range answer.Events {
			heard++
			if event.Kv.Version != heard {
				fail("change %d came where %d was next", event.Kv.Version, heard)
			}
		}
	}
	fmt.Printf("it has told all of them, in order\n")
}

func compressed() {
	client := connect(grpc.WithDefaultCallOptions(grpc.UseCompressor(gzip.Name)))
	if err := put(client, "zipped", strings.Repeat("x", 100_000)); err != nil {
		fail("a compressed put: %v", err)
	}
	answer, err := client.Get(context.Background(), "zipped")
	if err != nil || len(answer.Kvs) != 1 || len(answer.Kvs[0].Value) != 100_000 {
		fail("what was put is not there: %v", err)
	}
	heard := client.Watch(context.Background(), "zipped", clientv3.WithRev(answer.Kvs[0].ModRevision))
	if first := <-heard; first.Err() != nil || len(first.Events) != 1 {
		fail("a compressed watch request: %v", first.Err())
	}
	before := resident()
	err = within(deadline, func(ctx context.Context) error {
		bomb := &pb.PutRequest{Key: []byte("bomb"), Value: make([]byte, 256<<20)}
		_, err := pb.NewKVClient(client.ActiveConnection()).Put(ctx, bomb)
		return err
	})
	if status.Code(err) != codes.ResourceExhausted {
		fail("256 MiB in a small request: %v", err)
	}
	fmt.Printf("%s\n", status.Convert(err).Message())
	if grown := resident() - before; *pid != 0 && grown > 32<<10 {
		fail("it cost %d MiB", grown>>10)
	}
}
