// A program for the module of release 0.5.0. If it breaks, mend the module, and leave this file as it is.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"ringkv"
)

// An application declares such an interface to fake the store, so each signature must stay exactly as it is.
type store interface {
	GetMany(context.Context, []string, ...ringkv.Option) []ringkv.Result[ringkv.Entry]
	PutMany(context.Context, []ringkv.Item, ...ringkv.Option) []ringkv.Result[ringkv.Receipt]
	Scan(string, ...ringkv.Option) *ringkv.Scanner
	CreateBucket(context.Context, string, ringkv.BucketConfig) error
	ChangeBucket(context.Context, string, ...ringkv.Option) error
	DropBucket(context.Context, string) error
	Close() error
}

type price int

var ctx, shop = context.Background(), ringkv.Bucket("shop")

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

func useBatches(db store) {
	var items []ringkv.Item
	for n := 1; n <= 3; n++ {
		items = append(items, ringkv.Item{Key: fmt.Sprint("k", n), Value: fmt.Appendf(nil, `{"price": %d}`, n)})
	}
	for _, result := range db.PutMany(ctx, items, shop) {
		check(result.Err)
	}
	expect(db.GetMany(ctx, []string{"k1"}, shop)[0].Value.Found(), true)
	tooLong := []ringkv.Item{{Key: strings.Repeat("k", ringkv.KeyBytesMax+1)}}
	expect(errors.Is(db.PutMany(ctx, tooLong, shop)[0].Err, ringkv.ErrTooLarge), true)
}

func useCursors(db store) {
	index, start := ringkv.Index("by-price"), ringkv.StartValue(price(2))
	first := db.Scan("", shop, index, start, ringkv.Limit(1))
	expect(first.Next(ctx), true)
	expect(first.Entry().Key, "k2")
	rest := db.Scan("", shop, index, start, ringkv.After(first.Cursor()), ringkv.KeysOnly())
	expect(rest.Next(ctx) && rest.Entry().KeyOnly, true)
	expect(rest.Entry().Key, "k3")
	absent := db.Scan("", shop, ringkv.Index("absent"))
	expect(!absent.Next(ctx) && errors.Is(absent.Err(), ringkv.ErrNoSuchIndex), true)
}

func main() {
	var db store = must(ringkv.Connect([]string{os.Getenv("RINGKV_URL")}, ringkv.Config{Timeout: time.Minute}))
	indexes := &ringkv.Indexes{"by-price": {"price:number"}}
	check(db.CreateBucket(ctx, "shop", ringkv.BucketConfig{Indexes: indexes, ChangeExisting: true}))
	useBatches(db)
	useCursors(db)
	check(db.ChangeBucket(ctx, "shop", ringkv.MaxBytes(0), ringkv.DropIndex("by-price")))
	check(db.DropBucket(ctx, "shop"))
	check(db.Close())
	fmt.Println("done")
}
