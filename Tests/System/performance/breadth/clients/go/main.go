// The sides of etcd's Go client and of the JSON API, and the programs that fill a store.
//
//	go go|json|raw ENDPOINTS OPERATION NAME COUNT WORKERS SECONDS
//
// turns.py describes the arguments and the output.
package main

import (
	"bufio"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

var (
	endpoints      []string
	name           string
	count, workers int
	span           time.Duration
	small          = strings.Repeat("x", 64)
	large          = strings.Repeat("x", 1_000_000)
	input          = bufio.NewReader(os.Stdin)
)

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func report(took time.Duration, done, all int64) {
	fmt.Printf("{\"ms\": %g, \"ops\": %d}\n", took.Seconds()*1000/float64(done), all)
	os.Exit(0)
}

func parallel(n int, work func(int)) {
	var group sync.WaitGroup
	for i := 0; i < n; i++ {
		group.Add(1)
		go func(i int) { defer group.Done(); work(i) }(i)
	}
	group.Wait()
}

// Repeats a step in each worker: first to warm up, then for the time or the count.
func repeat(prepare func() func(int64)) {
	steps := make([]func(int64), workers)
	parallel(workers, func(i int) { steps[i] = prepare() })
	var begun int64
	phase := func(span time.Duration, limit int) {
		end := time.Now().Add(span)
		parallel(workers, func(i int) {
			for done := 0; done == 0 || (time.Now().Before(end) && (count == 0 || done < limit)); done++ {
				steps[i](atomic.AddInt64(&begun, 1))
			}
		})
	}
	phase(span/5, 1)
	warm, began := begun, time.Now()
	phase(span, count)
	report(time.Since(began), begun-warm, begun)
}

func each(step func(int64)) { repeat(func() func(int64) { return step }) }

// Without a warm-up, and at least once.
func rounds(step func()) {
	began, done := time.Now(), int64(0)
	for ; done == 0 || time.Since(began) < span; done++ {
		step()
	}
	report(time.Since(began), done, done)
}

func expect(found int) {
	if found != count {
		check(fmt.Errorf("found %d of %d", found, count))
	}
}

func main() {
	a := os.Args
	endpoints, name = strings.Split(a[2], ","), a[4]
	count, workers = must(strconv.Atoi(a[5])), must(strconv.Atoi(a[6]))
	span = must(time.ParseDuration(a[7] + "s"))
	map[string]func(string){"go": runClient, "json": runJSON, "raw": runRenewals}[a[1]](a[3])
	check(fmt.Errorf("unknown operation %s", a[3]))
}
