package ringkv

import (
	"context"
	"sync"
	"sync/atomic"
)

// A batch of puts is a set of concurrent requests. The route /v1/batch takes no operation ids, so its writes could not
// be repeated after a lost answer. A batch of gets tries that route first.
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
	gets := make([]batchGet, len(keys))
	for i, key := range keys {
		gets[i].key = key
	}
	s.getInParts(ctx, gets, opts)
	results := make([]Result[Entry], len(keys))
	var left []int
	for i, get := range gets {
		if get.isDone {
			results[i].Value = get.entry
		} else {
			left = append(left, i)
		}
	}
	inParallel(len(left), batchRequestsMax, func(n int) {
		i := left[n]
		results[i].Value, results[i].Err = s.Get(ctx, keys[i], opts...)
	})
	return results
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
	results := make([]Result[Receipt], len(items))
	inParallel(len(items), batchRequestsMax, func(i int) {
		if err != nil {
			results[i].Err = err
			return
		}
		all := append(append(options{}, opts...), items[i].Options...)
		results[i].Value, results[i].Err = s.Put(ctx, items[i].Key, items[i].Value, all...)
	})
	return results
}

// inParallel calls work with each index below count, and returns when all calls have ended.
func inParallel(count, workersMax int, work func(index int)) {
	var taken atomic.Int64
	var workers sync.WaitGroup
	for n := 0; n < count && n < workersMax; n++ {
		workers.Add(1)
		go func() {
			defer workers.Done()
			for i := taken.Add(1) - 1; i < int64(count); i = taken.Add(1) - 1 {
				work(int(i))
			}
		}()
	}
	workers.Wait()
}
