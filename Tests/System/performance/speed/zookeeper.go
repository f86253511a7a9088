package main

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// Numbers of ZooKeeper's wire protocol.
const (
	zooCreate, zooDelete, zooGet, zooSet, zooChildren, zooClose = 1, 2, 4, 5, 8, -11
	zooEphemeralSequential                                      = 3
	zooNoNode, zooNodeExists                                    = -101, -110
	zooNotification                                             = -1
)

// zooSession is used by one goroutine. Requests leave before the next read from the socket.
type zooSession struct {
	socket        net.Conn
	input         *bufio.Reader
	output, reply []byte
}

func zooInt(value int) []byte { return binary.BigEndian.AppendUint32(nil, uint32(value)) }

func zooText(value string) []byte { return append(zooInt(len(value)), value...) }

func zooIntAt(bytes []byte) int { return int(int32(binary.BigEndian.Uint32(bytes))) }

func zooConnect() *zooSession {
	socket, err := net.Dial("tcp", *address)
	must(err)
	s := &zooSession{socket: socket}
	s.input = bufio.NewReaderSize(s, 1<<16)
	// Version, last transaction, timeout, session and password.
	s.output = zooText(string(join(make([]byte, 12), zooInt(40_000), make([]byte, 8), zooInt(16), make([]byte, 17))))
	s.packet()
	return s
}

func (s *zooSession) Read(bytes []byte) (int, error) {
	if len(s.output) > 0 {
		_, err := s.socket.Write(s.output)
		must(err)
		s.output = s.output[:0]
	}
	return s.socket.Read(bytes)
}

func (s *zooSession) read(count int) []byte {
	s.reply = append(s.reply[:0], make([]byte, count)...)
	_, err := io.ReadFull(s.input, s.reply)
	must(err)
	return s.reply
}

func (s *zooSession) packet() []byte { return s.read(zooIntAt(s.read(4))) }

func (s *zooSession) queue(operation int, fields ...[]byte) {
	start := len(s.output)
	s.output = binary.BigEndian.AppendUint32(append(s.output, 0, 0, 0, 0, 0, 0, 0, 1), uint32(operation))
	for _, field := range fields {
		s.output = append(s.output, field...)
	}
	binary.BigEndian.PutUint32(s.output[start:], uint32(len(s.output)-start-4))
}

// response returns nil for the one error that is allowed.
func (s *zooSession) response(allowed int) []byte {
	reply := s.packet()
	code := zooIntAt(reply[12:])
	if code == 0 {
		return reply[16:]
	}
	if code != allowed {
		must(fmt.Errorf("ZooKeeper's error %d", code))
	}
	return nil
}

func (s *zooSession) queueCreate(path string, bytes, flags int) {
	everyone := join(zooInt(1), zooInt(31), zooText("world"), zooText("anyone"))
	s.queue(zooCreate, zooText(path), zooInt(bytes), make([]byte, bytes), everyone, zooInt(flags))
}

func (s *zooSession) close() {
	s.queue(zooClose)
	// The server may close the connection without a response.
	_, _ = s.input.ReadByte()
}

// lockAndUnlock is ZooKeeper's recipe: a waiter watches the node before its own, and then lists the nodes again.
func (s *zooSession) lockAndUnlock() {
	s.queueCreate("/lock/", 0, zooEphemeralSequential)
	own := string(s.response(0)[4+len("/lock/"):])
	for {
		s.queue(zooChildren, zooText("/lock"), []byte{0})
		before := ""
		for rest := s.response(0)[4:]; len(rest) > 0; rest = rest[4+len(own):] {
			if name := rest[4 : 4+len(own)]; string(name) < own && string(name) > before {
				before = string(name)
			}
		}
		if before == "" {
			break
		}
		s.queue(zooGet, zooText("/lock/"+before), []byte{1})
		if s.response(zooNoNode) != nil && zooIntAt(s.packet()) != zooNotification {
			must(fmt.Errorf("a response without a request"))
		}
	}
	s.queue(zooDelete, zooText("/lock/"+own), zooInt(-1))
	s.response(0)
}

// zookeeper is `run` for ZooKeeper, with the methods put, serializable and lock.
func zookeeper() {
	path := func(key int) string { return fmt.Sprintf("/key%012d", key) }
	first := zooConnect()
	first.queueCreate("/lock", 0, 0)
	for key := 0; key < *keys; key++ {
		first.queueCreate(path(key), *valueSize, 0)
	}
	for key := 0; key <= *keys; key++ {
		first.response(zooNodeExists)
	}
	first.close()
	sessions := make(chan *zooSession, *connections)
	for i := 0; i < *connections; i++ {
		sessions <- zooConnect()
	}
	var lock sync.Mutex
	var lags []time.Duration
	value := join(zooInt(*valueSize), make([]byte, *valueSize), zooInt(-1))
	left, began := int64(*total), time.Now()
	end := began.Add(time.Duration(*seconds) * time.Second)
	inTurns(*connections, *connections, func() {
		s := <-sessions
		defer s.close()
		for sent := []time.Time{}; ; sent = sent[1:] {
			for now := time.Now(); len(sent) < *streams && now.Before(end) && atomic.AddInt64(&left, -1) >= 0; {
				sent = append(sent, now)
				switch *method {
				case "put":
					s.queue(zooSet, zooText(path(rand.Intn(*keys))), value)
				case "serializable":
					s.queue(zooGet, zooText(path(rand.Intn(*keys))), []byte{0})
				}
			}
			if len(sent) == 0 {
				return
			}
			if *method == "lock" {
				s.lockAndUnlock()
			} else {
				s.response(0)
			}
			lock.Lock()
			lags = append(lags, time.Since(sent[0]))
			lock.Unlock()
		}
	})
	printResult(began, lags, nil)
}
