// The driver sends the loads of `tools/demo compare` that neither kvbench nor valkey-benchmark can send.
// Each client makes one operation at a time. The first failure ends the program with exit code 1.
package main

import (
	"flag"
	"fmt"
	"log"
	"math/rand"
	"strings"
	"sync/atomic"
	"time"
)

var (
	workload    = flag.String("workload", "", "etcd-fill, etcd-put, etcd-get, etcd-contended or valkey-contended")
	endpoints   = flag.String("endpoints", "", "HOST:PORT of each etcd member, with commas, or of the Valkey primary")
	clients     = flag.Int("clients", 48, "number of concurrent clients")
	connections = flag.Int("connections", 1, "number of gRPC connections that etcd's clients share")
	leaderOnly  = flag.Bool("leader-only", true, "connect only to etcd's leader, instead of to the members in turn")
	keys        = flag.Int("keys", 100000, "number of keys")
	valueSize   = flag.Int("value-size", 100, "bytes in each value")
	warmUp      = flag.Duration("warm-up", time.Second, "time before the measurement")
	duration    = flag.Duration("duration", 10*time.Second, "length of the measurement")
)

// An operation returns when it has succeeded. Clients are numbered from 0.
type operation func(client int, random *rand.Rand)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// keyName returns the name that `kvbench --groups 1` gives to a key.
func keyName(number int) string { return fmt.Sprintf("bench:0/%013d", number) }

func randomValue(random *rand.Rand) string {
	value := make([]byte, *valueSize)
	random.Read(value)
	return string(value)
}

// measure prints the operations per second. The clients run until the program exits.
func measure(operate operation) {
	var completed int64
	for client := 0; client < *clients; client++ {
		go func(client int) {
			random := rand.New(rand.NewSource(time.Now().UnixNano() + int64(client)))
			for {
				operate(client, random)
				atomic.AddInt64(&completed, 1)
			}
		}(client)
	}
	time.Sleep(*warmUp)
	start, before := time.Now(), atomic.LoadInt64(&completed)
	time.Sleep(*duration)
	fmt.Printf("%.1f\n", float64(atomic.LoadInt64(&completed)-before)/time.Since(start).Seconds())
}

func main() {
	flag.Parse()
	if *endpoints == "" || *clients < 1 || *connections < 1 || *keys < 1 || *valueSize < 1 {
		log.Fatal("-endpoints is required, and all counts must be positive; see -help")
	}
	addresses := strings.Split(*endpoints, ",")
	switch *workload {
	case "etcd-fill":
		connectToEtcd(addresses).fill()
	case "etcd-put":
		measure(connectToEtcd(addresses).put)
	case "etcd-get":
		measure(connectToEtcd(addresses).get)
	case "etcd-contended":
		measure(connectToEtcd(addresses).compareAndSet)
	case "valkey-contended":
		measure(connectToValkey(addresses[0]).compareAndSet)
	default:
		log.Fatalf("there is no workload %q; see -help", *workload)
	}
}
