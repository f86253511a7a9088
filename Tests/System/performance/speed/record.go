package main

import (
	"fmt"
	"io"
	"net"
	"strings"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// record passes connections on to a member, and prints a line for each request.
func record() {
	listener, err := net.Listen("tcp", *listen)
	must(err)
	for {
		client, err := listener.Accept()
		must(err)
		server, err := net.Dial("tcp", *address)
		must(err)
		go func() { _, _ = io.Copy(client, server); client.Close() }()
		go func() { printRequests(io.TeeReader(client, server)); server.Close() }()
	}
}

func printRequests(input io.Reader) {
	if _, err := io.CopyN(io.Discard, input, int64(len(http2.ClientPreface))); err != nil {
		return
	}
	framer := http2.NewFramer(nil, input)
	framer.ReadMetaHeaders = hpack.NewDecoder(4096, nil)
	calls := map[uint32]*call{}
	for {
		frame, err := framer.ReadFrame()
		if err != nil {
			return
		}
		switch frame := frame.(type) {
		case *http2.MetaHeadersFrame:
			path := frame.PseudoValue("path")
			method := path[strings.LastIndex(path, "/")+1:]
			calls[frame.StreamID] = &call{message: func(message []byte) { fmt.Println(describe(method, message)) }}
		case *http2.DataFrame:
			calls[frame.StreamID].take(frame.Data())
			if frame.StreamEnded() {
				delete(calls, frame.StreamID)
			}
		}
	}
}

// The fields that are shown, and the kinds of those that are messages themselves.
var shown = map[string]map[int]string{
	"Range":      {1: "key", 2: "end", 3: "limit", 4: "revision", 8: "keys_only", 9: "count_only"},
	"Put":        {1: "key", 2: "bytes", 3: "lease"},
	"Delete":     {1: "key"},
	"Txn":        {1: "If", 2: "Then", 3: "Else"},
	"If":         {2: "target", 4: "version", 6: "mod_revision"},
	"Then":       {1: "Range", 2: "Put", 3: "Delete"},
	"Else":       {1: "Range", 2: "Put", 3: "Delete"},
	"LeaseGrant": {1: "ttl"},
	"Watch":      {1: "Create", 3: "Progress"},
	"Create":     {1: "key", 4: "progress_notify", 6: "prev_kv"},
	"Progress":   {},
}

func describe(kind string, message []byte) string {
	var parts []string
	each(message, func(field int, value uint64, bytes []byte) {
		name := shown[kind][field]
		switch {
		case shown[name] != nil:
			parts = append(parts, describe(name, bytes))
		case name == "key" || name == "end":
			parts = append(parts, fmt.Sprintf("%s=%q", name, bytes))
		case name != "":
			parts = append(parts, fmt.Sprint(name, "=", value))
		}
	})
	return kind + "(" + strings.Join(parts, " ") + ")"
}
