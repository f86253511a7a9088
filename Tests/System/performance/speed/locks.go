package main

import (
	"fmt"
	"sync/atomic"
	"time"
)

// locks has every worker take and release a lock, again and again: its own, or the same as all others.
func locks() {
	var workers int64
	left := int64(*total)
	began := time.Now()
	inTurns(*connections, *connections, func() {
		c := connect()
		inTurns(*streams, *streams, func() {
			worker := atomic.AddInt64(&workers, 1)
			name := fmt.Sprint("lock", began.UnixNano())
			if !*one {
				name = fmt.Sprint(name, "/", worker)
			}
			lease := uint64(began.UnixNano()) + uint64(worker)
			c.must("/etcdserverpb.Lease/LeaseGrant", join(number(1, 600), number(2, lease)))
			for atomic.AddInt64(&left, -1) >= 0 {
				if *etcd {
					c.lockOfEtcd(name, lease)
				} else {
					c.takeLock(name, lease)
				}
			}
		})
	})
	fmt.Printf("locked and unlocked/s %.0f\n", float64(*total)/time.Since(began).Seconds())
}

func (c *connection) must(method string, request []byte) []byte {
	answer, status, why := c.unary(method, request)
	if status != "0" {
		must(fmt.Errorf("%s: %s %s", method, status, why))
	}
	return answer
}

func (c *connection) takeLock(name string, lease uint64) {
	var place, held uint64
	each(c.must("/holdfast.v1.Locks/Take", join(text(1, []byte(name)), number(2, lease), number(9, 1000))), func(field int, value uint64, _ []byte) {
		switch field {
		case 2:
			place = value
		case 3:
			held = value
		}
	})
	request := join(text(1, []byte(name)), number(2, place))
	if held == 0 {
		c.must("/holdfast.v1.Locks/Wait", request)
	}
	c.must("/holdfast.v1.Locks/Release", request)
}

func (c *connection) lockOfEtcd(name string, lease uint64) {
	var key []byte
	each(c.must("/v3lockpb.Lock/Lock", join(text(1, []byte(name)), number(2, lease))), func(field int, _ uint64, bytes []byte) {
		if field == 2 {
			key = append(key, bytes...)
		}
	})
	c.must("/v3lockpb.Lock/Unlock", text(1, key))
}
