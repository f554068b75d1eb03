package main

import (
	"bytes"
	"time"

	"github.com/gomodule/redigo/redis"
)

const rateLimiter = `local n = redis.call("INCR", KEYS[1]) if n == 1 then redis.call("EXPIRE", KEYS[1], 600) end return n`

// Each caller keeps its connection. Kvrocks has no buckets, but the keys of different buckets differ.
func redisClient(address string, hasBuckets bool) client {
	connections := map[int]redis.Conn{}
	return func(l load, caller int) calls {
		if connections[caller] == nil {
			connections[caller] = must(redis.Dial("tcp", address, redis.DialReadTimeout(time.Minute)))
		}
		if hasBuckets {
			must(connections[caller].Do("SELECT", l.bucket))
		}
		return redisCalls(connections[caller], l)
	}
}

func isOK(reply any) bool { return reply == "OK" }

func isPositive(reply any) bool { return must(redis.Int(reply, nil)) > 0 }

func redisCalls(connection redis.Conn, l load) calls {
	isValue := func(reply any) bool { return bytes.Equal(must(redis.Bytes(reply, nil)), l.value) }
	do := func(command string, arguments ...any) any { return must(connection.Do(command, arguments...)) }
	// The key comes before the other arguments.
	pipeline := func(isRight func(any) bool, command string, others ...any) func(int) bool {
		arguments := append([]any{nil}, others...)
		return func(n int) bool {
			for _, key := range l.batchKeys(n, l.batch) {
				arguments[0] = key
				must(key, connection.Send(command, arguments...))
			}
			return allAre(isRight, do(""), l.batch)
		}
	}
	setMany := func(keys []string) bool {
		arguments := make([]any, 0, 2*len(keys))
		for _, key := range keys {
			arguments = append(arguments, key, l.value)
		}
		return isOK(do("MSET", arguments...))
	}
	return calls{
		"create":       func(int) bool { return true },
		"get":          pipeline(isValue, "GET"),
		"exists":       pipeline(isPositive, "EXISTS"),
		"put":          pipeline(isOK, "SET", l.value),
		"put_expiring": pipeline(isOK, "SET", l.value, "EX", "3600"),
		"increment":    pipeline(isPositive, "INCR"),
		"put_delete":   func(n int) bool { return isOK(do("SET", l.key(n), l.value)) && isPositive(do("DEL", l.key(n))) },
		"get_many": func(n int) bool {
			return allAre(isValue, do("MGET", redis.Args{}.AddFlat(l.batchKeys(n, l.batch))...), l.batch)
		},
		"put_many":  func(n int) bool { return setMany(l.batchKeys(n, l.batch)) },
		"atomic":    func(n int) bool { return setMany(l.batchKeys(n, 2)) },
		"count":     func(int) bool { return do("DBSIZE") == int64(l.keys) },
		"script":    func(n int) bool { return isPositive(do("EVAL", rateLimiter, 1, l.key(n))) },
		"key_page":  func(int) bool { return scanKeys(connection, l.batch) },
		"hash_set":  func(n int) bool { return must(redis.Int(do("HSET", l.bucket, l.key(n), n), nil)) <= 1 },
		"hash_get":  func(n int) bool { return do("HGET", l.bucket, l.key(n)) != nil },
		"hash_read": func(int) bool { return len(do("HGETALL", l.bucket).([]any)) == 2*l.keys },
		"set_add":   func(n int) bool { return must(redis.Int(do("SADD", l.bucket, l.key(n)), nil)) <= 1 },
		"set_has":   func(n int) bool { return isPositive(do("SISMEMBER", l.bucket, l.key(n))) },
	}
}

// scanKeys asks again after a short page, because COUNT is only a hint.
func scanKeys(connection redis.Conn, wanted int) bool {
	for cursor := "0"; ; {
		page := must(redis.Values(connection.Do("SCAN", cursor, "COUNT", wanted)))
		cursor = must(redis.String(page[0], nil))
		wanted -= len(must(redis.Values(page[1], nil)))
		if wanted <= 0 || cursor == "0" {
			return wanted <= 0
		}
	}
}

func allAre(isRight func(any) bool, array any, count int) bool {
	replies := must(redis.Values(array, nil))
	for _, reply := range replies {
		if !isRight(reply) {
			return false
		}
	}
	return len(replies) == count
}
