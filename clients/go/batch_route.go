package ringkv

import (
	"context"
	"net/http"
	"sync/atomic"
)

const (
	partsAtOnce   = 2  // A node runs 16 gets of a request at once, so two requests match batchRequestsMax.
	firstPartKeys = 16 // The first parts are small, because they show whether the route pays for these keys.
	partKeysMax   = 500

	partKeyBytesMax   = 4096     // This bounds the body, and keeps out the keys that are too long for a single get.
	meanValueBytesMax = 16 << 10 // Larger values cost the node less in single gets.
)

// A batchGet is one key of GetMany.
type batchGet struct {
	key    string
	entry  Entry
	isDone bool
}

type wireGet struct {
	Op  string `json:"op"`
	Key []byte `json:"key_b64"`
}

type wireResult struct {
	wireEntry
	Status   int
	Revision *uint64 // Only a consistent bucket has one, also for an absent key.
}

// take ignores a result that may differ from that of a single get. The route doesn't say whether an absence is
// unconfirmed. It never is in a consistent bucket.
func (g *batchGet) take(result wireResult) {
	g.isDone = result.Status == http.StatusOK || result.Status == http.StatusNotFound && result.Revision != nil
	g.entry = result.entry()
	g.entry.Key = g.key
	if result.Revision != nil {
		g.entry.Revision = *result.Revision
	}
}

// getInParts sets the entries that /v1/batch can give, and reports no errors. The caller reads the other keys with
// single gets, which retry, fail over and give each key its own error.
func (s *Store) getInParts(ctx context.Context, gets []batchGet, opts options) {
	if len(gets) < 2 || checkOptions("GetMany", opts, "R Scope") != nil {
		return
	}
	parts := partsOf(gets)
	var stopped atomic.Bool
	inParallel(len(parts), partsAtOnce, func(i int) {
		if !stopped.Load() && !s.getPart(ctx, parts[i], opts) {
			stopped.Store(true)
		}
	})
}

func partsOf(gets []batchGet) (parts [][]*batchGet) {
	share := (len(gets)-partsAtOnce*firstPartKeys)/partsAtOnce + 1
	isFull := func(part []*batchGet) bool {
		return len(part) >= firstPartKeys && (len(parts) <= partsAtOnce || len(part) >= share || len(part) >= partKeysMax)
	}
	for i := range gets {
		if len(gets[i].key) > partKeyBytesMax {
			continue
		}
		if len(parts) == 0 || isFull(parts[len(parts)-1]) {
			parts = append(parts, nil)
		}
		parts[len(parts)-1] = append(parts[len(parts)-1], &gets[i])
	}
	return parts
}

// getPart reports whether to send further parts. After a failure, the single gets need the remaining time.
func (s *Store) getPart(ctx context.Context, part []*batchGet, opts options) bool {
	ops := make([]wireGet, len(part))
	for i, get := range part {
		ops[i] = wireGet{"get", []byte(get.key)}
	}
	got := struct{ Results []wireResult }{make([]wireResult, 0, len(part))}
	r := newRequest(reading, http.MethodPost, "/v1/batch", opts, &got).withJSON(map[string]any{"ops": ops})
	r.hasOneTry = true
	tried := s.current.Load()
	if _, err := s.do(ctx, r); err != nil || len(got.Results) != len(part) {
		return false
	}
	hasFailed := false
	for i, result := range got.Results {
		part[i].take(result)
		switch result.Status {
		case http.StatusTooManyRequests, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
			hasFailed = true
		}
	}
	if hasFailed {
		s.preferNext(tried)
	}
	return !hasFailed && hasPaid(part)
}

// A key costs about an eighth of a single get in the route, so the route must settle that share of the keys.
func hasPaid(part []*batchGet) bool {
	entries, bytes := 0, 0
	for _, get := range part {
		if get.isDone {
			entries++
		}
		for _, value := range get.entry.Values {
			bytes += len(value)
		}
	}
	return 8*entries >= len(part) && bytes <= entries*meanValueBytesMax
}
