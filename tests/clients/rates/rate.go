// Prints the calls a second of the client or of net/http. bench.py describes the arguments.
package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"ringkv"
)

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

func rate(call func(key string), callers int, duration time.Duration) float64 {
	var calls atomic.Int64
	var running sync.WaitGroup
	start := time.Now()
	for caller := 0; caller < callers; caller++ {
		running.Add(1)
		go func(key string) {
			defer running.Done()
			for more := true; more; more = time.Since(start) < duration {
				call(key)
				calls.Add(1)
			}
		}(fmt.Sprint("key-", caller))
	}
	running.Wait()
	return float64(calls.Load()) / time.Since(start).Seconds()
}

func main() {
	way, method, url := os.Args[1], os.Args[2], os.Getenv("RINGKV_URL")
	callers, duration := must(strconv.Atoi(os.Args[3])), must(time.ParseDuration(os.Args[4]+"s"))
	var value []byte
	if method == "PUT" {
		value = bytes.Repeat([]byte("v"), 100)
	}
	db := must(ringkv.Connect([]string{url}, ringkv.Config{}))
	defer db.Close()
	plain := http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: callers}}
	call := func(key string) {
		switch {
		case way == "plain":
			answer := must(plain.Do(must(http.NewRequest(method, url+"/v1/kv/"+key, bytes.NewReader(value)))))
			defer answer.Body.Close()
			if body := must(io.ReadAll(answer.Body)); answer.StatusCode != http.StatusOK {
				log.Fatalf("the node answered %s", body)
			}
		case method == "PUT":
			must(db.Put(context.Background(), key, value))
		default:
			must(db.Get(context.Background(), key))
		}
	}
	rate(call, callers, duration)
	fmt.Println(rate(call, callers, duration))
}
