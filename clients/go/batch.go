package ringkv

import (
	"context"
	"sync"
	"sync/atomic"
)

// A batch is a set of concurrent requests. The route /v1/batch takes no operation ids, so its writes could not be
// repeated after a lost answer.
const batchRequestsMax = 32

// A Result is what one key of a batch has got. Check each Err.
type Result[T any] struct {
	Value T
	Err   error
}

// An Item is one put of a batch.
type Item struct {
	Key     string
	Value   []byte
	Options []Option // They are added to those of the call, and may be any that Put takes.
}

// GetMany reads keys concurrently, and returns a result for each, in order. The deadline covers the whole batch.
func (s *Store) GetMany(ctx context.Context, keys []string, opts ...Option) []Result[Entry] {
	ctx, cancel := s.withDeadline(ctx)
	defer cancel()
	return runBatch(keys, func(key string) (Entry, error) { return s.Get(ctx, key, opts...) })
}

// PutMany writes different keys in the manner of GetMany. It is not atomic, so each put has its own outcome.
func (s *Store) PutMany(ctx context.Context, items []Item, opts ...Option) []Result[Receipt] {
	ctx, cancel := s.withDeadline(ctx)
	defer cancel()
	err, seen := checkOptions("PutMany", opts, quorumOptions+" TTL"), map[string]bool{}
	for _, item := range items {
		if seen[item.Key] {
			err = invalid("the batch has the key %q twice", item.Key)
		}
		seen[item.Key] = true
	}
	return runBatch(items, func(item Item) (Receipt, error) {
		if err != nil {
			return Receipt{}, err
		}
		return s.Put(ctx, item.Key, item.Value, append(append(options{}, opts...), item.Options...)...)
	})
}

func runBatch[I, T any](items []I, call func(I) (T, error)) []Result[T] {
	results := make([]Result[T], len(items))
	var taken atomic.Int64
	var workers sync.WaitGroup
	for n := 0; n < len(items) && n < batchRequestsMax; n++ {
		workers.Add(1)
		go func() {
			defer workers.Done()
			for i := taken.Add(1) - 1; i < int64(len(items)); i = taken.Add(1) - 1 {
				results[i].Value, results[i].Err = call(items[i])
			}
		}()
	}
	workers.Wait()
	return results
}
