package main

import (
	"bytes"
	"context"
	"errors"
	"strconv"

	"ringkv"
)

func moduleClient(address string) client {
	db := must(ringkv.Connect([]string{"http://" + address}, ringkv.Config{}))
	return func(l load, _ int) calls { return moduleCalls(db, l) }
}

func moduleCalls(db *ringkv.Store, l load) calls {
	ctx, bucket := context.Background(), ringkv.Bucket(l.bucket)
	hasValue := func(entry ringkv.Entry) bool { return bytes.Equal(must(entry.Value()), l.value) }
	put := func(n int) bool { return succeeds(db.Put(ctx, l.key(n), l.value, bucket)) }
	getEntry := func(n int) ringkv.Entry { return must(db.Get(ctx, l.bucket, bucket, ringkv.Entries(l.key(n)))) }
	update := func(operation ringkv.Operation) bool {
		return succeeds(db.Update(ctx, l.bucket, []ringkv.Operation{operation}, bucket))
	}
	readRows := func(prefix string, options ...ringkv.Option) bool {
		scan, rows := db.Scan(prefix, append(options, bucket)...), 0
		for rows < l.batch && scan.Next(ctx) && hasValue(scan.Entry()) {
			rows++
		}
		return must(rows, scan.Err()) == l.batch
	}
	rewrite := func(values [][]byte) ([]byte, error) {
		if len(values) != 1 || !bytes.Equal(values[0], l.value) {
			return nil, errors.New("modify has read a wrong value")
		}
		return l.value, nil
	}
	return calls{
		"get":        func(n int) bool { return hasValue(must(db.Get(ctx, l.key(n), bucket))) },
		"put":        put,
		"put_delete": func(n int) bool { return put(n) && succeeds(db.Delete(ctx, l.key(n), bucket)) },
		"get_many": func(n int) bool {
			results := db.GetMany(ctx, l.batchKeys(n, l.batch), bucket)
			for _, result := range results {
				if !hasValue(must(result.Value, result.Err)) {
					return false
				}
			}
			return len(results) == l.batch
		},
		"put_many": func(n int) bool {
			items := make([]ringkv.Item, 0, l.batch)
			for _, key := range l.batchKeys(n, l.batch) {
				items = append(items, ringkv.Item{Key: key, Value: l.value})
			}
			results := db.PutMany(ctx, items, bucket)
			for _, result := range results {
				must(result.Value, result.Err)
			}
			return len(results) == l.batch
		},
		"scan":       func(int) bool { return readRows("") },
		"first_rows": func(int) bool { return readRows("") },
		"range": func(n int) bool {
			return readRows(l.bucket+"/", ringkv.Start(l.rangeStart(n)), ringkv.Limit(l.batch))
		},
		"index":  func(int) bool { return readRows("", ringkv.Index("by-kind"), ringkv.Limit(l.batch)) },
		"count":  func(int) bool { return must(db.Count(ctx, "", bucket)) == int64(l.keys) },
		"modify": func(n int) bool { return succeeds(db.Modify(ctx, l.key(n), rewrite, bucket)) },
		"atomic": func(n int) bool {
			keys := l.batchKeys(n, 2)
			entries := []ringkv.AtomicEntry{ringkv.Put(keys[0], l.value, bucket), ringkv.Put(keys[1], l.value, bucket)}
			return succeeds(db.Atomic(ctx, entries))
		},
		"increment": func(n int) bool { return must(db.Increment(ctx, l.key(n), 1, bucket)) > 0 },
		"hash_set":  func(n int) bool { return update(ringkv.HashSet(l.key(n), []byte(strconv.Itoa(n)))) },
		"hash_get":  func(n int) bool { return len(getEntry(n).Fields) == 1 },
		"hash_read": func(int) bool { return len(must(db.Get(ctx, l.bucket, bucket)).Fields) == l.keys },
		"set_add":   func(n int) bool { return update(ringkv.SetAdd(l.key(n))) },
		"set_has":   func(n int) bool { return len(getEntry(n).Members) == 1 },
	}
}
