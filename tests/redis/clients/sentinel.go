// Usage: sentinel PORT… This is the driver of failover_test.py for go-redis.
//
// Debian has version 5, whose Sentinel mode has neither TLS nor a client name.
package main

import (
	"bufio"
	"fmt"
	"os"

	redis "gopkg.in/redis.v5"
)

func main() {
	options := redis.FailoverOptions{MasterName: "ringkv", DB: 3}
	for _, port := range os.Args[1:] {
		options.SentinelAddrs = append(options.SentinelAddrs, "127.0.0.1:"+port)
	}
	client := redis.NewFailoverClient(&options)
	for keys := bufio.NewScanner(os.Stdin); keys.Scan(); {
		if count, err := client.Incr(keys.Text()).Result(); err != nil {
			fmt.Printf("%q\n", err)
		} else {
			fmt.Println(count)
		}
	}
}
