// The driver sends the loads of `tools/demo breadth` through the Go module, as plain HTTP or as Redis commands.
// README.md has the protocol. Usage: driver go|http|redis|kvrocks ADDRESS
package main

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"math/rand"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

const stride = 1_000_003

type load struct {
	verb, bucket         string
	keys, batch, callers int
	seconds              float64
	value                []byte
}

// A call gets the number of a key, and reports whether its answer was right.
type calls map[string]func(n int) bool

// A client returns the calls of one caller.
type client func(l load, caller int) calls

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

func succeeds[T any](result T, err error) bool {
	must(result, err)
	return true
}

func (l load) isFill() bool { return l.seconds == 0 }

func (l load) key(n int) string { return fmt.Sprintf("%s/%010d", l.bucket, n%l.keys) }

func (l load) rangeStart(n int) string { return l.key(n % (l.keys - l.batch)) }

func (l load) batchKeys(first, count int) []string {
	step := stride
	if l.isFill() {
		step = 1
	}
	keys := make([]string, count)
	for place := range keys {
		keys[place] = l.key(first + place*step)
	}
	return keys
}

// repeat returns the number of calls that it has made.
func (l load) repeat(call func(n int) bool, start time.Time) int {
	for made := 1; ; made++ {
		n := int(rand.Int31())
		if l.isFill() {
			n = (made - 1) * l.batch
		}
		if !call(n) {
			log.Fatalf("a wrong answer to %s", l.verb)
		}
		hasKeysLeft := l.isFill() && made*l.batch < l.keys
		if !hasKeysLeft && time.Since(start).Seconds() >= l.seconds {
			return made
		}
	}
}

func measure(l load, callsOf client) {
	callers := make([]func(n int) bool, l.callers)
	for caller := range callers {
		callers[caller] = callsOf(l, caller)[l.verb]
	}
	var made atomic.Int64
	var running sync.WaitGroup
	start := time.Now()
	for _, call := range callers {
		running.Add(1)
		go func(call func(n int) bool) {
			defer running.Done()
			made.Add(int64(l.repeat(call, start)))
		}(call)
	}
	running.Wait()
	fmt.Println(made.Load(), time.Since(start).Seconds())
}

func clientOf(kind, address string) client {
	if kind == "go" {
		return moduleClient(address)
	}
	// These loads measure the server, so the driver takes as little of the machine as it can.
	runtime.GOMAXPROCS(1)
	if kind == "http" {
		return httpClient(address)
	}
	return redisClient(address, kind == "redis")
}

func main() {
	rand.Seed(time.Now().UnixNano())
	callsOf, input := clientOf(os.Args[1], os.Args[2]), bufio.NewReader(os.Stdin)
	for {
		var l load
		read, err := fmt.Fscanln(input, &l.verb, &l.bucket, &l.keys, &l.batch, &l.callers, &l.seconds, &l.value)
		if err == io.EOF {
			return
		}
		must(read, err)
		measure(l, callsOf)
	}
}
