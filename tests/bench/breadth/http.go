package main

import (
	"encoding/base64"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// An httpCaller looks for the expected text in each answer instead of decoding it, so that the node's time shows.
type httpCaller struct {
	load
	client  *http.Client
	address string
}

func httpClient(address string) client {
	connections := &http.Client{Transport: &http.Transport{}, Timeout: time.Minute}
	return func(l load, _ int) calls { return httpCaller{l, connections, address}.calls() }
}

// exchange returns the body and the ETag of a successful answer.
func (h httpCaller) exchange(method, path, query, body, ifMatch string) (string, string) {
	target := "http://" + h.address + "/v1/" + path + "?bucket=" + h.bucket + query
	request := must(http.NewRequest(method, target, strings.NewReader(body)))
	if method == "POST" {
		request.Header.Set("Content-Type", "application/json")
	}
	if ifMatch != "" {
		request.Header.Set("If-Match", ifMatch)
	}
	answer := must(h.client.Do(request))
	defer answer.Body.Close()
	var text strings.Builder
	if method != "HEAD" && answer.ContentLength > 0 {
		text.Grow(int(answer.ContentLength))
	}
	must(io.CopyBuffer(&text, answer.Body, copyBuffer))
	if answer.StatusCode != http.StatusOK {
		log.Fatalf("%s %s: %d %s", method, target, answer.StatusCode, text.String())
	}
	return text.String(), answer.Header.Get("ETag")
}

// There is only one caller.
var copyBuffer = make([]byte, 64<<10)

func (h httpCaller) send(method, path, query, body string) string {
	text, _ := h.exchange(method, path, query, body, "")
	return text
}

// post sends one operation for each key. `fields` follows the key in each.
func (h httpCaller) post(path string, keys []string, fields string) string {
	operations := `{"key":"` + strings.Join(keys, `",`+fields+`},{"key":"`) + `",` + fields + "}"
	return h.send("POST", path, "", `{"ops":[`+operations+"]}")
}

func (h httpCaller) update(key, operation string) bool {
	return strings.Contains(h.send("POST", "update", "", `{"key":"`+key+`","ops":[`+operation+"]}"), `"results":["`)
}

func (h httpCaller) readRows(query string) bool {
	value := base64.StdEncoding.EncodeToString(h.value)
	rows, after := 0, ""
	for {
		page := h.send("GET", "keys", "&values=true"+query+after, "")
		if rows += strings.Count(page, value); rows >= h.batch {
			return rows == h.batch
		}
		cursor := strings.Split(page[strings.LastIndex(page, `"after":`):], `"`)
		if len(cursor) < 4 {
			return false
		}
		after = "&after=" + url.QueryEscape(cursor[3])
	}
}

func (h httpCaller) calls() calls {
	value, limit := string(h.value), "&limit="+strconv.Itoa(h.batch)
	encoded := base64.StdEncoding.EncodeToString(h.value)
	putFields := `"op":"put","value_b64":"` + encoded + `"`
	put := func(n int) bool { return h.send("PUT", "kv/"+h.key(n), "", value) != "" }
	countEntries := func(query string) int {
		return strings.Count(h.send("GET", "kv/"+h.bucket, query, ""), `"`+h.bucket+"/")
	}
	hasEntry := func(n int) bool { return countEntries("&entry="+h.key(n)) == 1 }
	return calls{
		"get":        func(n int) bool { return h.send("GET", "kv/"+h.key(n), "", "") == value },
		"exists":     func(n int) bool { return h.send("HEAD", "kv/"+h.key(n), "", "") == "" },
		"put":        put,
		"put_delete": func(n int) bool { return put(n) && h.send("DELETE", "kv/"+h.key(n), "", "") != "" },
		"get_many": func(n int) bool {
			return strings.Count(h.post("batch", h.batchKeys(n, h.batch), `"op":"get"`), encoded) == h.batch
		},
		"put_many": func(n int) bool {
			return strings.Count(h.post("batch", h.batchKeys(n, h.batch), putFields), `"status":200`) == h.batch
		},
		"scan":       func(int) bool { return h.readRows("") },
		"first_rows": func(int) bool { return h.readRows(limit) },
		"range":      func(n int) bool { return h.readRows(limit + "&prefix=" + h.bucket + "/&from=" + h.rangeStart(n)) },
		"index":      func(int) bool { return h.readRows(limit + "&index=by-kind") },
		"count": func(int) bool {
			return strings.Contains(h.send("GET", "count", "", ""), fmt.Sprintf(`"count":%d}`, h.keys))
		},
		"modify": func(n int) bool {
			found, revision := h.exchange("GET", "kv/"+h.key(n), "", "", "")
			_, next := h.exchange("PUT", "kv/"+h.key(n), "", value, revision)
			return found == value && revision != "" && next != revision
		},
		"atomic": func(n int) bool {
			return strings.Count(h.post("atomic", h.batchKeys(n, 2), putFields), `"revision"`) == 2
		},
		"increment": func(n int) bool { return h.update(h.key(n), `{"op":"incr"}`) },
		"hash_set": func(n int) bool {
			return h.update(h.bucket, fmt.Sprintf(`{"op":"hset","field":"%s","value":"%d"}`, h.key(n), n))
		},
		"hash_get":  hasEntry,
		"hash_read": func(int) bool { return countEntries("") == h.keys },
		"set_add":   func(n int) bool { return h.update(h.bucket, `{"op":"sadd","member":"`+h.key(n)+`"}`) },
		"set_has":   hasEntry,
	}
}
