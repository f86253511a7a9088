package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"
)

type object = map[string]any

var web = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 256, DisableCompression: true}}

func open(member int, path string, request object) (io.ReadCloser, error) {
	response, err := web.Post("http://"+endpoints[member]+path, "application/json", bytes.NewReader(must(json.Marshal(request))))
	if err != nil {
		return nil, err
	}
	if response.StatusCode != 200 {
		defer response.Body.Close()
		return nil, fmt.Errorf("%s: %s", path, must(io.ReadAll(response.Body)))
	}
	return response.Body, nil
}

func post(path string, request object) []byte {
	body := must(open(0, path, request))
	defer body.Close()
	return must(io.ReadAll(body))
}

func call(path string, request object) (response object) {
	check(json.Unmarshal(post(path, request), &response))
	return
}

// Large responses are not parsed, so the figures are those of the members.
func runJSON(operation string) {
	key := []byte(name)
	end := append(append([]byte{}, key[:len(key)-1]...), key[len(key)-1]+1)
	put := func(value string) { post("/v3/kv/put", object{"key": key, "value": []byte(value)}) }
	switch operation {
	case "put":
		each(func(int64) { put(small) })
	case "put-large":
		each(func(int64) { put(large) })
	case "get", "get-large":
		put(map[string]string{"get": small, "get-large": large}[operation])
		each(func(int64) { post("/v3/kv/range", object{"key": key}) })
	case "prefix":
		rounds(func() {
			expect(bytes.Count(post("/v3/kv/range", object{"key": key, "range_end": end}), []byte(`"key"`)))
		})
	case "lock", "lock-etcd":
		repeat(func() func(int64) {
			lease := call("/v3/lease/grant", object{"TTL": 60})["ID"]
			return func(int64) {
				if operation == "lock-etcd" {
					post("/v3/lock/unlock", object{"key": call("/v3/lock/lock", object{"name": key, "lease": lease})["key"]})
					return
				}
				entry := call("/holdfast/v1/locks/acquire", object{"name": name, "lease": lease})
				if entry["held"] != true {
					post("/holdfast/v1/locks/wait", object{"name": name, "token": entry["token"]})
				}
				post("/holdfast/v1/locks/release", object{"name": name, "token": entry["token"]})
			}
		})
	case "watch-replay":
		began, seen := time.Now(), 0
		first := call("/v3/kv/range", object{"key": []byte(name + "0000000000")})["kvs"].([]any)[0].(object)["create_revision"]
		body := must(open(0, "/v3/watch", object{"create_request": object{"key": key, "range_end": end, "start_revision": first}}))
		// Each event has two opening braces, and each response a few more.
		for buffer := make([]byte, 1<<16); seen < 2*count; {
			seen += bytes.Count(buffer[:must(body.Read(buffer))], []byte("{"))
		}
		report(time.Since(began), 1, 1)
	case "steady":
		web.Timeout = time.Second
		for i, member := 0, 0; i < 3000; i++ {
			if body, err := open(member, "/v3/kv/put", object{"key": key, "value": []byte(small)}); err == nil {
				io.Copy(io.Discard, body)
				body.Close()
				fmt.Println("ok 0")
			} else {
				member = (member + 1) % len(endpoints)
			}
			time.Sleep(20 * time.Millisecond)
		}
	}
}
