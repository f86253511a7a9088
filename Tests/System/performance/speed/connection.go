package main

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// connection speaks just enough of gRPC to load a server with little processor time of its own: etcd's client takes more than
// the servers that are to be measured.
type connection struct {
	socket  net.Conn
	lock    sync.Mutex // Guards what is below, until `calls`.
	output  *bufio.Writer
	framer  *http2.Framer
	block   bytes.Buffer
	encoder *hpack.Encoder
	next    uint32
	calls   map[uint32]*call

	authority string
	token     string
}

// call receives its responses on its connection's own goroutine.
type call struct {
	stream  uint32
	message func([]byte)
	ended   func(status, text string)
	partial []byte
	untaken uint32
}

const window = 1 << 30
const frameBytesMax = 16384

// Read is that of the socket, after a flush of queued calls.
func (c *connection) Read(bytes []byte) (int, error) {
	if c.lock.TryLock() {
		_ = c.output.Flush()
		c.lock.Unlock()
	} else {
		// The owner of the lock may wait for a member that first wants its responses read.
		go c.flush()
	}
	return c.socket.Read(bytes)
}

var dialled uint32

func dial(address, token string) (*connection, error) {
	// Members limit the connections of one address.
	from := net.IPv4(127, 0, 0, byte(1+atomic.AddUint32(&dialled, 1)/2500))
	dialer, buffer := net.Dialer{}, 1<<16
	if *connections > 2500 {
		dialer, buffer = net.Dialer{LocalAddr: &net.TCPAddr{IP: from}}, 1<<11
	}
	socket, err := dialer.Dial("tcp", address)
	if err != nil {
		return nil, err
	}
	if *caFile != "" {
		roots := x509.NewCertPool()
		certificate, err := os.ReadFile(*caFile)
		must(err)
		roots.AppendCertsFromPEM(certificate)
		socket = tls.Client(socket, &tls.Config{RootCAs: roots, ServerName: "localhost", NextProtos: []string{"h2"}})
	}
	c := &connection{socket: socket, output: bufio.NewWriterSize(socket, buffer), next: 1, calls: map[uint32]*call{}, authority: address, token: token}
	c.framer = http2.NewFramer(c.output, bufio.NewReaderSize(c, buffer*4))
	c.framer.SetReuseFrames()
	c.encoder = hpack.NewEncoder(&c.block)
	if _, err = c.output.WriteString(http2.ClientPreface); err != nil {
		return nil, err
	}
	if err = c.framer.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: window}); err != nil {
		return nil, err
	}
	if err = c.framer.WriteWindowUpdate(0, window); err != nil {
		return nil, err
	}
	if err = c.output.Flush(); err != nil {
		return nil, err
	}
	go c.read()
	return c, nil
}

// open begins a call with a first message; a unary one also ends its side.
func (c *connection) open(method string, first []byte, isUnary bool, own *call) {
	c.queue(method, first, isUnary, own)
	c.flush()
}

func (c *connection) flush() { c.control(func() error { return nil }) }

// queue is like open, but the call leaves only with the next flush, or before the next read from the socket.
func (c *connection) queue(method string, first []byte, isUnary bool, own *call) {
	c.lock.Lock()
	defer c.lock.Unlock()
	own.stream = c.next
	c.next += 2
	c.calls[own.stream] = own
	c.block.Reset()
	for _, field := range [][2]string{
		{":method", "POST"}, {":scheme", "http"}, {":path", method}, {":authority", c.authority},
		{"content-type", "application/grpc"}, {"te", "trailers"}, {"token", c.token},
	} {
		if field[1] != "" {
			_ = c.encoder.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]})
		}
	}
	_ = c.framer.WriteHeaders(http2.HeadersFrameParam{StreamID: own.stream, BlockFragment: c.block.Bytes(), EndHeaders: true})
	data := framed(first)
	for ; len(data) > frameBytesMax; data = data[frameBytesMax:] {
		_ = c.framer.WriteData(own.stream, false, data[:frameBytesMax])
	}
	_ = c.framer.WriteData(own.stream, isUnary, data)
}

// send gives a stream more messages, in one write.
func (c *connection) send(own *call, messages ...[]byte) {
	c.lock.Lock()
	defer c.lock.Unlock()
	for _, message := range messages {
		_ = c.framer.WriteData(own.stream, false, framed(message))
	}
	_ = c.output.Flush()
}

func framed(message []byte) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...)
}

func (c *connection) read() {
	var untaken uint32
	fields := map[string]string{}
	decoder := hpack.NewDecoder(4096, func(field hpack.HeaderField) { fields[field.Name] = field.Value })
	for {
		frame, err := c.framer.ReadFrame()
		if err != nil {
			c.end(err)
			return
		}
		switch frame := frame.(type) {
		case *http2.SettingsFrame:
			if !frame.IsAck() {
				c.control(func() error { return c.framer.WriteSettingsAck() })
			}
		case *http2.PingFrame:
			if !frame.IsAck() {
				data := frame.Data
				c.control(func() error { return c.framer.WritePing(true, data) })
			}
		case *http2.DataFrame:
			length := uint32(len(frame.Data()))
			if untaken += length; untaken > window/2 {
				taken := untaken
				c.control(func() error { return c.framer.WriteWindowUpdate(0, taken) })
				untaken = 0
			}
			if own := c.call(frame.StreamID); own != nil {
				if own.untaken += length; own.untaken > window/2 {
					taken := own.untaken
					c.control(func() error { return c.framer.WriteWindowUpdate(frame.StreamID, taken) })
					own.untaken = 0
				}
				own.take(frame.Data())
			}
		case *http2.HeadersFrame:
			for name := range fields {
				delete(fields, name)
			}
			_, _ = decoder.Write(frame.HeaderBlockFragment())
			_ = decoder.Close()
			if frame.StreamEnded() {
				c.finish(frame.StreamID, fields["grpc-status"], fields["grpc-message"])
			}
		case *http2.RSTStreamFrame:
			c.finish(frame.StreamID, "reset", frame.ErrCode.String())
		case *http2.GoAwayFrame:
			c.end(fmt.Errorf("goaway: %v %s", frame.ErrCode, frame.DebugData()))
			return
		}
	}
}

func (c *connection) control(write func() error) {
	c.lock.Lock()
	defer c.lock.Unlock()
	_ = write()
	_ = c.output.Flush()
}

func (c *connection) call(stream uint32) *call {
	c.lock.Lock()
	defer c.lock.Unlock()
	return c.calls[stream]
}

func (c *connection) finish(stream uint32, status, text string) {
	c.lock.Lock()
	own := c.calls[stream]
	delete(c.calls, stream)
	c.lock.Unlock()
	if own != nil && own.ended != nil {
		own.ended(status, text)
	}
}

func (c *connection) end(err error) {
	if err == io.EOF {
		err = fmt.Errorf("the server closed the connection")
	}
	c.lock.Lock()
	left := c.calls
	c.calls = map[uint32]*call{}
	c.lock.Unlock()
	for _, own := range left {
		if own.ended != nil {
			own.ended("connection", err.Error())
		}
	}
}

// take cuts the messages out of a stream's bytes.
func (own *call) take(data []byte) {
	if len(own.partial) > 0 {
		data = append(own.partial, data...)
	}
	for len(data) >= 5 {
		length := int(binary.BigEndian.Uint32(data[1:])) + 5
		if len(data) < length {
			break
		}
		own.message(data[5:length])
		data = data[length:]
	}
	own.partial = append(own.partial[:0:0], data...)
}
