package main

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"net"
	"sync/atomic"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// Renews 1,000 leases with HTTP/2 frames that are made in advance, so that the members are the limit.
// `workers` connections, spread over the endpoints, have `count` streams each, with one renewal open in each stream.
func runRenewals(string) {
	client, leases := connect(), make([][]byte, 1000)
	parallel(50, func(i int) {
		for ; i < len(leases); i += 50 {
			message := binary.AppendUvarint([]byte{8}, uint64(must(client.Grant(always, 600)).ID))
			leases[i] = append([]byte{0, 0, 0, 0, byte(len(message))}, message...)
		}
	})
	var done int64
	go parallel(workers, func(i int) { renew(endpoints[i%len(endpoints)], leases, i*count, &done) })
	time.Sleep(span / 5)
	began, before := time.Now(), atomic.LoadInt64(&done)
	time.Sleep(span)
	all := atomic.LoadInt64(&done)
	report(time.Since(began), all-before, all)
}

func renew(endpoint string, leases [][]byte, next int, done *int64) {
	connection := must(net.Dial("tcp", endpoint))
	out, in := bufio.NewWriterSize(connection, 1<<16), bufio.NewReaderSize(connection, 1<<16)
	frames := http2.NewFramer(out, in)
	frames.SetReuseFrames()
	out.WriteString(http2.ClientPreface)
	frames.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: 1 << 30})
	frames.WriteWindowUpdate(0, 1<<30)
	send := func(stream uint32) {
		next++
		check(frames.WriteData(stream, false, leases[next%len(leases)]))
	}
	var head bytes.Buffer
	encoder := hpack.NewEncoder(&head)
	for stream := uint32(1); stream < uint32(2*count); stream += 2 {
		head.Reset()
		for _, field := range [][2]string{{":method", "POST"}, {":scheme", "http"}, {":authority", endpoint},
			{":path", "/etcdserverpb.Lease/LeaseKeepAlive"}, {"content-type", "application/grpc"}, {"te", "trailers"}} {
			encoder.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]})
		}
		frames.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: head.Bytes(), EndHeaders: true})
		send(stream)
	}
	for renewed := []byte{0x18, 0xd8, 0x04}; ; { // the field TTL with 600
		if in.Buffered() == 0 {
			check(out.Flush())
		}
		switch frame := must(frames.ReadFrame()).(type) {
		case *http2.DataFrame:
			if !bytes.HasSuffix(frame.Data(), renewed) {
				check(errors.New("a lease was not renewed"))
			}
			atomic.AddInt64(done, 1)
			send(frame.StreamID)
		case *http2.SettingsFrame:
			if !frame.IsAck() {
				frames.WriteSettingsAck()
			}
		case *http2.PingFrame:
			frames.WritePing(true, frame.Data)
		case *http2.GoAwayFrame, *http2.RSTStreamFrame:
			check(errors.New("the member has ended a stream"))
		}
	}
}
