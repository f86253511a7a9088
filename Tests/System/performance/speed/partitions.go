package main

import (
	"fmt"
	"sort"
	"sync/atomic"
	"time"
)

const partitionsPath, partitionGroup = "/holdfast.v1.Partitions/", "load"

// partitions has members join a group of partitions that is in balance, and prints how long that takes and when routers learn of it, beside a put.
func partitions() {
	c := connect()
	group := text(1, []byte(partitionGroup))
	c.must(partitionsPath+"Configure", join(group, text(2, number(1, uint64(*total)))))
	grant := func() uint64 {
		lease := uint64(time.Now().UnixNano())
		c.must("/etcdserverpb.Lease/LeaseGrant", join(number(1, 600), number(2, lease)))
		return lease
	}
	enter := func(name int, lease uint64) {
		c.must(partitionsPath+"Join", join(group, text(2, text(1, []byte(fmt.Sprint("member", name)))), number(3, lease)))
	}
	for name := 0; name < *members; name++ {
		enter(name, grant())
	}
	settle(c, group)

	var prefix []byte
	each(c.must(partitionsPath+"Table", group), func(field int, _ uint64, bytes []byte) {
		if field == 2 {
			prefix = append(prefix, bytes...)
		}
	})
	var heard int64
	all := make(chan time.Time, 1)
	told := func(int) {
		if atomic.AddInt64(&heard, 1) == int64(*watchers) {
			all <- time.Now()
		}
	}
	table := string(prefix) + "table/"
	for i := 0; i < *connections; i++ {
		subscribe(connect(), *watchers / *connections, func(int) []byte { return watchPrefix(table) }, told)
		subscribe(connect(), *watchers / *connections, func(int) []byte { return watch("told") }, told)
	}
	// Until all have received what happened at one revision, when nothing else is on its way.
	measure := func(body func()) (answered, everywhere time.Duration) {
		time.Sleep(200 * time.Millisecond)
		atomic.StoreInt64(&heard, 0)
		began := time.Now()
		body()
		answered = time.Since(began)
		return answered, (<-all).Sub(began)
	}
	var joins, routes, puts []time.Duration
	moved := 0
	for name := *members; name < *members+*rounds; name++ {
		lease := grant()
		join, route := measure(func() { enter(name, lease) })
		joins, routes = append(joins, join), append(routes, route)
		// What is received meanwhile is not measured.
		atomic.StoreInt64(&heard, int64(*watchers))
		moved += settle(c, group)
		_, told := measure(func() { c.must("/etcdserverpb.KV/Put", put("told", make([]byte, valueBytes))) })
		puts = append(puts, told)
	}
	fmt.Printf("partitions %d members %d moved by a join %d  join p50 %.1f ms  routers hear of it %.1f ms, of a put %.1f ms\n",
		*total, *members, moved / *rounds, median(joins), median(routes), median(puts))
}

func median(times []time.Duration) float64 {
	sort.Slice(times, func(a, b int) bool { return times[a] < times[b] })
	return float64(times[len(times)/2]) / 1e6
}

// settle has members release what they are asked for until nothing is, and returns how much that was.
func settle(c *connection, group []byte) (released int) {
	for {
		recalled := map[uint64][][2]uint64{}
		each(c.must(partitionsPath+"Table", group), func(field int, _ uint64, block []byte) {
			if field != 6 {
				return
			}
			lists, first := map[int][]uint64{}, uint64(0)
			each(block, func(field int, value uint64, bytes []byte) {
				if field == 1 {
					first = value
				} else if bytes != nil {
					lists[field] = numbers(bytes)
				}
			})
			for i, is := range lists[6] {
				if is != 0 {
					owner := lists[3][i]
					recalled[owner] = append(recalled[owner], [2]uint64{first + uint64(i), lists[4][i]})
				}
			}
		})
		if len(recalled) == 0 {
			return released
		}
		for member, parts := range recalled {
			released += len(parts)
			for len(parts) > 0 {
				request := join(group, number(2, member))
				// As many as go into one frame.
				for some := 0; some < 1000 && len(parts) > 0; some++ {
					request = join(request, number(3, parts[0][0]), number(4, parts[0][1]))
					parts = parts[1:]
				}
				c.must(partitionsPath+"Release", request)
			}
		}
	}
}
