// A program for the module of release 0.4.0. If it breaks, mend the module, and leave this file as it is.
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
	Get(context.Context, string, ...ringkv.Option) (ringkv.Entry, error)
	Put(context.Context, string, []byte, ...ringkv.Option) (ringkv.Receipt, error)
	Delete(context.Context, string, ...ringkv.Option) (ringkv.Receipt, error)
	Update(context.Context, string, []ringkv.Operation, ...ringkv.Option) (ringkv.UpdateResult, error)
	Increment(context.Context, string, int64, ...ringkv.Option) (int64, error)
	Atomic(context.Context, []ringkv.AtomicEntry, ...ringkv.Option) ([]ringkv.AtomicResult, error)
	Transact(context.Context, func(*ringkv.Transaction) error, ...ringkv.Option) error
	Scan(string, ...ringkv.Option) *ringkv.Scanner
	Watch(string, ...ringkv.Option) *ringkv.Watcher
	Mirror(context.Context, string, ...ringkv.Option) (*ringkv.Mirror, error)
	Lock(context.Context, string, ...ringkv.Option) (*ringkv.Lock, error)
	CreateBucket(context.Context, string, ringkv.BucketConfig) error
	Close() error
}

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

func useKeys(db store) {
	receipt := must(db.Put(ctx, "a/1", []byte("one"), shop, ringkv.IfRevision(0), ringkv.TTL(time.Hour)))
	expect(must(db.Get(ctx, "a/1", shop)).Revision, receipt.Revision)
	_, err := db.Put(ctx, "a/1", nil, shop, ringkv.IfRevision(0))
	var refusal *ringkv.Error
	expect(errors.As(err, &refusal) && errors.Is(err, ringkv.ErrFailed), true)
	expect(refusal.Code, ringkv.ErrConditionFailed)
	expect(must(db.Update(ctx, "a/2", []ringkv.Operation{ringkv.Increment(2), ringkv.AtLeast(0)}, shop)).Numbers[0], 2)
	check(db.Transact(ctx, func(tx *ringkv.Transaction) error {
		tx.Put("b/1", must(must(tx.Get("a/1")).Value()))
		return nil
	}, shop))
	must(db.Delete(ctx, "b/1", shop))
}

func useFeedsAndLocks(db store) {
	scan := db.Scan("a/", shop, ringkv.Reverse(), ringkv.PageSize(1))
	expect(scan.Next(ctx), true)
	expect(scan.Entry().Key, "a/2")
	watch := db.Watch("a/1", shop)
	expect(watch.Next(ctx), true)
	expect(string(must(watch.Entry().Value())), "one")
	check(must(db.Mirror(ctx, "a/", shop)).Close())
	check(must(db.Lock(ctx, "locks/1", shop, ringkv.Lease(time.Minute))).Release())
}

func useLongKeys(db store) {
	key, bucket := strings.Repeat("k", 65_535), ringkv.Bucket("long")
	check(db.CreateBucket(ctx, "long", ringkv.BucketConfig{Conflict: ringkv.Consistent}))
	must(db.Atomic(ctx, []ringkv.AtomicEntry{ringkv.Put(key, []byte("1"))}, bucket))
	expect(must(db.Increment(ctx, key, 1, bucket)), 2)
}

func main() {
	var connect func([]string, ringkv.Config) (*ringkv.Store, error) = ringkv.Connect
	var db store = must(connect([]string{os.Getenv("RINGKV_URL")}, ringkv.Config{Timeout: time.Minute}))
	config := ringkv.BucketConfig{Conflict: ringkv.Consistent, Separator: "/", ExistOK: true}
	expect(config == ringkv.BucketConfig{}, false)
	check(db.CreateBucket(ctx, "shop", config))
	useKeys(db)
	useFeedsAndLocks(db)
	useLongKeys(db)
	check(db.Close())
	fmt.Println("done")
}
