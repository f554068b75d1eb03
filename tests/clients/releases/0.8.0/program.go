// A program for the module of release 0.8.0. If it breaks, mend the module, and leave this file as it is.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"ringkv"
)

// An application keeps the function in such a variable to fake it, so its signature must stay exactly as it is.
var connect func(string, []string, ringkv.Config) (*ringkv.Store, error) = ringkv.ConnectWithCredentials

var ctx, shop = context.Background(), ringkv.Bucket("shop")

type status int

const (
	open status = iota
	paid
)

func (s status) MarshalText() ([]byte, error) {
	return []byte([]string{open: "open", paid: "paid"}[s]), nil
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](result T, err error) T {
	check(err)
	return result
}

func expect[T comparable](got, want T) {
	if got != want {
		panic(fmt.Sprintf("got %v, want %v", got, want))
	}
}

func writeOrders(db *ringkv.Store) {
	check(db.CreateBucket(ctx, "shop", ringkv.BucketConfig{Indexes: &ringkv.Indexes{"by-status": {"status"}}}))
	must(db.Put(ctx, "k1", []byte(`{"status": "open"}`), shop))
	must(db.Put(ctx, "k2", []byte(`{"status": "paid"}`), shop))
}

func scanByEnum(db *ringkv.Store) {
	scan := db.Scan("", shop, ringkv.Index("by-status", paid))
	expect(scan.Next(ctx), true)
	expect(scan.Entry().Key, "k2")
	expect(scan.Next(ctx), false)
	check(scan.Err())
}

func countAndReadEntries(db *ringkv.Store) {
	expect(must(db.Count(ctx, "k", shop)), 2)
	_, err := db.Get(ctx, "k1", shop, ringkv.Entries("status"))
	expect(errors.Is(err, ringkv.ErrWrongType), true)
}

func main() {
	file, config := os.Getenv("RINGKV_CREDENTIALS"), ringkv.Config{Timeout: time.Minute}
	_, err := connect("", nil, config)
	expect(errors.Is(err, ringkv.ErrInvalidArgument), true)

	writer := must(connect(file, nil, config))
	writeOrders(writer)
	check(writer.Close())

	reader := must(connect(file, []string{os.Getenv("RINGKV_URL")}, config))
	scanByEnum(reader)
	countAndReadEntries(reader)
	check(reader.Close())
	fmt.Println("done")
}
