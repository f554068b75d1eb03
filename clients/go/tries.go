package ringkv

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"
)

// The tries of one request visit the URLs in turn, whichever URL other requests prefer meanwhile.
type tries struct {
	store   *Store
	request *request

	at        int32 // The next try goes to the endpoint with this index.
	backoff   time.Duration
	untrusted int // So many tries in a row have met a bad certificate.
}

func (t *tries) run(ctx context.Context) answer {
	for r := t.request; ctx.Err() == nil; {
		node := t.store.endpoints[t.at]
		if r.wait > 0 && (t.backoff > 0 || node.isSilent()) {
			// Only a prompt answer shows that the node works. With no wait at all, it would not check a followed range.
			r.setWait(shorter(r.wait, time.Millisecond))
		}
		wasUnknown, due := r.unknown, time.Now().Add(r.wait)
		a := t.store.tryAt(ctx, node, r)
		if a.err == nil || a.refused && !a.isTemporary() {
			node.endSilence()
			return a
		}
		if !isAtFault(ctx, node, due) {
			break
		}
		// The first repetition goes to the node that knows most about the write.
		if next := t.store.preferNext(t.at); r.unknown == wasUnknown {
			t.at = next
		}
		if r.hasOneTry || !t.mayRetry(a) {
			return a
		}
		if !t.pause(ctx, a) {
			a.err.cause = context.DeadlineExceeded
			return a
		}
	}
	return answer{err: t.store.interruption(ctx)}
}

// isAtFault judges the node after a failed try, which the caller may have ended too early for any node.
func isAtFault(ctx context.Context, node *endpoint, due time.Time) bool {
	if ctx.Err() == nil || ctx.Err() == context.DeadlineExceeded && time.Now().After(due) {
		return true
	}
	return node.noteSilence(due)
}

// preferNext makes later calls begin behind the node that has failed, and returns that index.
func (s *Store) preferNext(failed int32) int32 {
	s.endpoints[failed].endSilence()
	next := (failed + 1) % int32(len(s.endpoints))
	s.current.CompareAndSwap(failed, next)
	return next
}

// mayRetry reports whether another try is safe, and may succeed.
func (t *tries) mayRetry(a answer) bool {
	if isUntrusted(a.err) {
		t.untrusted++
	} else if a.sent { // The CA suits this node, so it is not at fault.
		t.untrusted = 0
	}
	isSafe := !t.request.unknown || t.request.id != ""
	return isSafe && a.isTemporary() && t.untrusted < len(t.store.endpoints)
}

// pause returns false if the deadline leaves no time for another try.
func (t *tries) pause(ctx context.Context, a answer) bool {
	t.backoff = shorter(longer(2*t.backoff, 10*time.Millisecond), 500*time.Millisecond)
	sleep(ctx, pauseAfter(a, t.backoff))
	return ctx.Err() == context.Canceled || timeLeft(ctx) >= tryTimeMin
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
		if r.kind == administering {
			return s.send(ctx, node, r, "")
		}
		r.id = fmt.Sprintf("%016x.%d@%s", s.clientID, s.sequence.Add(1), boot)
		return s.send(ctx, node, r, "new "+r.id)
	}
	a := begin(node.bootForID())
	if a.isWrongBoot() {
		a = begin(anyBoot)
	}
	r.unknown = a.err != nil && a.sent && !a.refused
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
