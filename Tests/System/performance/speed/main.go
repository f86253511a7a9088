// Loads one member of a cluster, Holdfast's or etcd's, and prints one line of what came of it.
//
//	load watch --watchers N --connections C --puts P [--ahead A | --every 50ms]   one key with many watchers
//	load call --method put|publish|advance|claim|grant|login|lock --connections C --streams M --total N [--seconds T]
//	load run --method put|range|serializable|cas|create|fill|grant --connections C --streams M --total N --seconds T [--keys K] [--value-bytes B]
//	load zookeeper --method put|serializable|lock …                              the same for ZooKeeper
//	load locks --connections C --streams M --total N [--one] [--etcd]             takes and releases locks: one each, or one for all
//	load partitions --total N --members M --watchers W                            members join a group while routers watch its table
//	load hold --watchers N [--stalled]                                            watches other keys until it is ended
//	load record --listen HOST:PORT                                                passes on the calls of other clients, and prints them
//
// All take --address HOST:PORT.
package main

import (
	"flag"
	"fmt"
	"os"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

var (
	address     = flag.String("address", "127.0.0.1:2379", "")
	listen      = flag.String("listen", "", "")
	keys        = flag.Int("keys", 1, "calls choose among so many")
	valueSize   = flag.Int("value-bytes", valueBytes, "")
	watchers    = flag.Int("watchers", 1000, "")
	connections = flag.Int("connections", 10, "")
	puts        = flag.Int("puts", 1000, "")
	ahead       = flag.Int("ahead", 8, "puts that are on their way at once")
	every       = flag.Duration("every", 0, "a put each so often, and how late watchers hear of it")
	streams     = flag.Int("streams", 1, "")
	seconds     = flag.Int("seconds", 5, "")
	method      = flag.String("method", "put", "")
	total       = flag.Int("total", 10000, "")
	stalled     = flag.Bool("stalled", false, "one watcher more, of the key that is put, whose client does not read")
	login       = flag.String("login", "", "NAME:PASSWORD, for --method login and for servers that ask who calls")
	caFile      = flag.String("cacert", "", "connect with TLS, and trust this CA")
	kept        = flag.Int("kept", 10000, "messages that the topic keeps, for --method publish")
	members     = flag.Int("members", 100, "")
	rounds      = flag.Int("rounds", 5, "members that join a group in balance")
	one         = flag.Bool("one", false, "")
	etcd        = flag.Bool("etcd", false, "locks of etcd's API")
	token       = ""
	resources   = time.Now().UnixNano()
)

const valueBytes = 64

func must(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "load:", err)
		os.Exit(1)
	}
}

func connect() *connection {
	c, err := dial(*address, token)
	must(err)
	return c
}

func main() {
	command := ""
	if len(os.Args) > 1 {
		command = os.Args[1]
		must(flag.CommandLine.Parse(os.Args[2:]))
	}
	switch command {
	case "watch":
		fanOut()
	case "call":
		calls()
	case "locks":
		locks()
	case "partitions":
		partitions()
	case "record":
		record()
	case "run":
		run()
	case "zookeeper":
		zookeeper()
	case "hold":
		hold()
	default:
		fmt.Fprintln(os.Stderr, "load watch|call|run|zookeeper|locks|partitions|hold|record; see main.go")
		os.Exit(2)
	}
}

// unary makes a call and waits for its response.
func (c *connection) unary(method string, request []byte) (answer []byte, status, why string) {
	done := make(chan struct{})
	c.open(method, request, true, &call{
		message: func(message []byte) { answer = append([]byte(nil), message...) },
		ended:   func(s, w string) { status, why = s, w; close(done) },
	})
	<-done
	return answer, status, why
}

// subscribe makes watchers on one stream, and hands on how many events each response has.
func subscribe(c *connection, count int, request func(int) []byte, told func(events int)) {
	var made sync.WaitGroup
	made.Add(count)
	// Further ones may exceed the window that etcd gives a stream.
	ahead := make(chan struct{}, 1000)
	refusals := 0
	own := &call{ended: func(status, why string) {
		fmt.Fprintln(os.Stderr, "load: a watch stream ended:", status, why)
		os.Exit(1)
	}}
	own.message = func(message []byte) {
		events, isCreated, reason := 0, false, ""
		each(message, func(field int, _ uint64, bytes []byte) {
			switch field {
			case 3:
				isCreated = true
			case 6:
				reason = string(bytes)
			case 11:
				events++
			}
		})
		if reason != "" {
			if refusals++; refusals == 1 {
				fmt.Println("refused:", reason)
			}
		}
		if isCreated {
			made.Done()
			<-ahead
		} else if events > 0 {
			told(events)
		}
	}
	ahead <- struct{}{}
	c.open("/etcdserverpb.Watch/Watch", request(0), false, own)
	for first := 1; first < count; first += 100 {
		var more [][]byte
		for i := first; i < first+100 && i < count; i++ {
			ahead <- struct{}{}
			more = append(more, request(i))
		}
		c.send(own, more...)
	}
	made.Wait()
	if refusals > 0 {
		fmt.Println("refused in all:", refusals)
	}
}

func fanOut() {
	const key = "told"
	var heard, since int64
	var all sync.WaitGroup
	var lock sync.Mutex
	var lags []time.Duration
	expected := int64(*watchers) * int64(*puts)
	finished := make(chan struct{})
	told := func(events int) {
		if *every > 0 {
			lag := time.Duration(time.Now().UnixNano() - atomic.LoadInt64(&since))
			lock.Lock()
			lags = append(lags, lag)
			lock.Unlock()
		}
		if atomic.AddInt64(&heard, int64(events)) == expected {
			close(finished)
		}
	}
	for i := 0; i < *connections; i++ {
		all.Add(1)
		share := (*watchers + i) / *connections
		go func() {
			defer all.Done()
			if share > 0 {
				subscribe(connect(), share, func(int) []byte { return watch(key) }, told)
			}
		}()
	}
	all.Wait()
	writer := connect()
	began := time.Now()
	value := make([]byte, valueBytes)
	if *every > 0 {
		for i := 0; i < *puts; i++ {
			atomic.StoreInt64(&since, time.Now().UnixNano())
			writer.unary("/etcdserverpb.KV/Put", put(key, value))
			time.Sleep(*every - time.Duration(time.Now().UnixNano()-atomic.LoadInt64(&since)))
		}
	} else {
		inTurns(*ahead, *puts, func() { writer.unary("/etcdserverpb.KV/Put", put(key, value)) })
	}
	select {
	case <-finished:
	case <-time.After(30 * time.Second):
		must(fmt.Errorf("watchers heard of %d events and not %d", atomic.LoadInt64(&heard), expected))
	}
	fmt.Printf("events/s %.0f", float64(expected)/time.Since(began).Seconds())
	tell(lags)
}

// inTurns calls the body `count` times, from so many goroutines.
func inTurns(workers, count int, body func()) {
	left := int64(count)
	var all sync.WaitGroup
	for i := 0; i < workers; i++ {
		all.Add(1)
		go func() {
			defer all.Done()
			for atomic.AddInt64(&left, -1) >= 0 {
				body()
			}
		}()
	}
	all.Wait()
}

func tell(lags []time.Duration) {
	if len(lags) > 0 {
		sort.Slice(lags, func(a, b int) bool { return lags[a] < lags[b] })
		at := func(share float64) float64 { return float64(lags[int(share*float64(len(lags)-1))]) / 1e6 }
		fmt.Printf("  p50 %.2f p99 %.2f max %.2f ms", at(0.5), at(0.99), at(1))
	}
	fmt.Println()
}

const authenticate = "/etcdserverpb.Auth/Authenticate"

// logIn gets the token for later connections, if --login is given.
func logIn() (credentials []byte) {
	name, password, _ := strings.Cut(*login, ":")
	credentials = join(text(1, []byte(name)), text(2, []byte(password)))
	if *login != "" && *method != "login" {
		answer, _, _ := connect().unary(authenticate, credentials)
		each(answer, func(field int, _ uint64, bytes []byte) {
			if field == 2 {
				token = string(bytes)
			}
		})
	}
	return credentials
}

func calls() {
	credentials := logIn()
	path, request := "/etcdserverpb.KV/Put", put("other", make([]byte, valueBytes))
	// A name that no call before has used.
	start, made := time.Now(), int64(0)
	fresh := func() string { return fmt.Sprintf("%d-%d", start.UnixNano(), atomic.AddInt64(&made, 1)) }
	next := func() []byte { return request }
	switch *method {
	case "publish":
		connect().unary("/holdfast.v1.Topics/Configure", join(text(1, []byte("load")), number(2, uint64(*kept))))
		path, request = "/holdfast.v1.Topics/Publish", join(text(1, []byte("load")), text(2, make([]byte, valueBytes)))
	case "range":
		connect().unary(path, request)
		path, request = "/etcdserverpb.KV/Range", text(1, []byte("other"))
	case "advance":
		path = "/holdfast.v1.Fences/Advance"
	case "claim":
		connect().unary("/holdfast.v1.Unique/Define", text(1, text(1, []byte("speed"))))
		path = "/holdfast.v1.Unique/Change"
		next = func() []byte {
			return text(1, join(text(2, []byte("speed")), text(3, []byte(fresh())), text(4, []byte("owner"))))
		}
	case "grant":
		path, request = "/etcdserverpb.Lease/LeaseGrant", number(1, uint64(*seconds))
	case "lock":
		path, request = "/v3lockpb.Lock/Lock", text(1, []byte("lock"))
	case "login":
		path, request = authenticate, credentials
	}
	var lock sync.Mutex
	var lags []time.Duration
	refusals := map[string]int{}
	var all sync.WaitGroup
	began := time.Now()
	for i := 0; i < *connections; i++ {
		all.Add(1)
		c := connect()
		go func() {
			defer all.Done()
			inTurns(*streams, *total / *connections, func() {
				began := time.Now()
				request := next()
				if *method == "advance" {
					// Of a resource of its own, so that each is a decision that changes something.
					resource := fmt.Sprint("load", atomic.AddInt64(&resources, 1))
					request = join(text(1, []byte(resource)), number(2, 1))
				}
				_, status, why := c.unary(path, request)
				lag := time.Since(began)
				lock.Lock()
				defer lock.Unlock()
				if status == "0" {
					lags = append(lags, lag)
				} else {
					refusals[status+" "+why]++
				}
			})
		}()
	}
	all.Wait()
	fmt.Printf("%s/s %.0f", *method, float64(len(lags))/time.Since(began).Seconds())
	tell(lags)
	for why, count := range refusals {
		fmt.Println("refused:", count, why)
	}
}

// hold watches keys that are never written, and with --stalled also the one that `call` does, without reading.
func hold() {
	if *stalled {
		c := connect()
		subscribe(c, 1, func(int) []byte { return watch("other") }, func(int) { time.Sleep(time.Hour) })
	}
	for i := 0; i < *connections && *watchers > 0; i++ {
		first := i * *watchers / *connections
		count := (i+1)**watchers / *connections - first
		if count > 0 {
			subscribe(connect(), count, func(i int) []byte { return watch(fmt.Sprint("idle", first+i)) }, func(int) {})
		}
	}
	fmt.Println("holds")
	time.Sleep(time.Hour)
}
