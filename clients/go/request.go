package ringkv

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

// pollWait is short because a frozen node looks like one that has no news.
const pollWait = 5 * time.Second

type requestKind int

const (
	reading       requestKind = iota // It may be sent any number of times.
	writing                          // It may be repeated under its operation id.
	administering                    // It has no id, and can't be repeated.
)

// A request holds the state of one call across its tries.
type request struct {
	kind         requestKind
	method, path string
	query        url.Values
	header       http.Header
	body         []byte
	result       any

	wait    time.Duration // A long poll may be held for this long.
	id      string
	unknown bool // A try may have been applied. From then on, only a success settles the write.
}

// withJSON takes a document of maps, slices, strings and integers, whose encoding can't fail.
func (r *request) withJSON(document map[string]any) *request {
	r.body, _ = json.Marshal(document)
	r.header.Set("Content-Type", "application/json")
	return r
}

// do runs a request to its end, and returns the headers of the last answer.
func (s *Store) do(ctx context.Context, r *request) (http.Header, error) {
	ctx, cancel := s.withDeadline(ctx)
	defer cancel()
	ctx, done := s.untilClosed(ctx)
	defer done()
	a := s.failOver(ctx, r)
	if a.err == nil {
		return a.header, nil
	}
	if r.unknown {
		a.err = failure(ErrUnknownOutcome, "the write may have been applied (%s)", a.err.Message).because(a.err.cause)
		a.err.OperationID = r.id
	}
	return a.header, a.err
}

// poll runs a request that waits for a change. It allows the time to get past a frozen node.
func (s *Store) poll(ctx context.Context, r *request, wait time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, wait+s.config.TryTimeout+s.config.Timeout)
	defer cancel()
	r.wait = wait
	if left := timeLeft(ctx); left > 5*tryTimeMin {
		r.wait = shorter(wait, left/2)
	}
	r.query.Set("wait", durationText(r.wait))
	_, err := s.do(ctx, r)
	return err
}

func (s *Store) failOver(ctx context.Context, r *request) answer {
	at, untrusted := s.current.Load(), 0
	for backoff := 10 * time.Millisecond; ctx.Err() == nil; backoff = shorter(2*backoff, 500*time.Millisecond) {
		wasUnknown, began := r.unknown, time.Now()
		a := s.tryAt(ctx, s.endpoints[at], r)
		if a.err == nil || a.refused && !a.isTemporary() {
			return a
		}
		// The node is not at fault if the caller gave up before an answer was due.
		overdue := time.Since(began) - r.wait
		if ctx.Err() != nil && overdue < 0 || ctx.Err() == context.Canceled && overdue < time.Second {
			break
		}
		next := (at + 1) % int32(len(s.endpoints))
		s.current.CompareAndSwap(at, next)
		if r.unknown == wasUnknown { // The first repetition goes to the node that knows most about the write.
			at = next
		}
		if isUntrusted(a.err) {
			untrusted++
		} else if a.sent { // The CA suits this node, so it is not at fault.
			untrusted = 0
		}
		if !a.isTemporary() || r.unknown && r.id == "" || untrusted == len(s.endpoints) {
			return a
		}
		sleep(ctx, pauseAfter(a, backoff))
		if ctx.Err() != context.Canceled && timeLeft(ctx) < tryTimeMin {
			a.err.cause = context.DeadlineExceeded
			return a
		}
		if r.wait > 0 {
			r.wait = 0
			r.query.Set("wait", "0s")
		}
	}
	return answer{err: s.interruption(ctx)}
}

func pauseAfter(a answer, backoff time.Duration) time.Duration {
	seconds, err := strconv.ParseUint(a.header.Get("Retry-After"), 10, 16)
	if err == nil && a.status == http.StatusTooManyRequests {
		backoff = longer(backoff, time.Duration(seconds)*time.Second)
	}
	return backoff + randomUpTo(backoff/2)
}

// tryAt makes one try, and notes in the request whether it may have been applied.
func (s *Store) tryAt(ctx context.Context, node *endpoint, r *request) answer {
	if r.kind == reading || r.unknown {
		return s.send(ctx, node, r, r.id)
	}
	begin := func(boot string) answer {
		r.id = ""
		if boot == "" || r.kind == administering {
			return s.send(ctx, node, r, "")
		}
		r.id = fmt.Sprintf("%016x.%d@%s", s.clientID, s.sequence.Add(1), boot)
		return s.send(ctx, node, r, "new "+r.id)
	}
	a := begin(node.bootForID())
	if a.isWrongBoot() {
		a = begin(anyBoot)
	}
	if a.isOldNodesRefusal() && r.id != "" {
		a = begin("")
	}
	r.unknown = a.err != nil && a.sent && !a.refused
	if r.unknown && r.id == "" {
		r.id = a.err.OperationID
	}
	return a
}

// send leaves time for another try. The node gets a still shorter timeout, so that its own error arrives in time.
func (s *Store) send(ctx context.Context, node *endpoint, r *request, id string) answer {
	limit := longer(timeLeft(ctx)-r.wait, tryTimeMin)
	if r.kind != administering {
		limit = shorter(longer(limit-limit/3, tryTimeMin), s.config.TryTimeout)
	}
	r.query.Set("timeout", durationText(limit-limit/5))
	ctx, cancel := context.WithTimeout(ctx, r.wait+limit)
	defer cancel()
	a := s.exchange(ctx, node.url, r, id)
	node.learn(a)
	return a
}
