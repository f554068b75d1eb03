package main

import (
	"log"
	"math/rand"

	"github.com/gomodule/redigo/redis"
)

// Each client has its own connection.
type valkeyConnections []redis.Conn

func connectToValkey(address string) valkeyConnections {
	valkey := make(valkeyConnections, *clients)
	for i := range valkey {
		var err error
		valkey[i], err = redis.Dial("tcp", address)
		check(err)
	}
	return valkey
}

// SET with GET returns the previous value, so a retry needs no read of its own. Only the winner waits for a replica.
func (valkey valkeyConnections) compareAndSet(client int, random *rand.Rand) {
	connection, key, value := valkey[client], keyName(0), randomValue(random)
	expected, err := redis.String(connection.Do("GET", key))
	check(err)
	for {
		found, err := redis.String(connection.Do("SET", key, value, "IFEQ", expected, "GET"))
		check(err)
		if found == expected {
			break
		}
		expected = found
	}
	copies, err := redis.Ints(connection.Do("WAITAOF", 1, 1, 0))
	check(err)
	if copies[0] < 1 || copies[1] < 1 {
		log.Fatalf("WAITAOF confirmed %d copies on the primary and %d on replicas", copies[0], copies[1])
	}
}
