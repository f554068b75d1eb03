package ringkv

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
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
	hasOneTry    bool // The caller has another way to get the result.

	wait    time.Duration // A long poll may be held for this long.
	id      string
	unknown bool // A try may have been applied. From then on, only a success settles the write.
}

// withJSON takes a document of structs, maps, slices, strings and integers, whose encoding can't fail.
func (r *request) withJSON(document map[string]any) *request {
	r.body, _ = json.Marshal(document)
	r.header.Set("Content-Type", "application/json")
	return r
}

func (r *request) setWait(wait time.Duration) {
	r.wait = wait
	r.query.Set("wait", durationText(wait))
}

// do runs a request to its end, and returns the headers of the last answer.
func (s *Store) do(ctx context.Context, r *request) (http.Header, error) {
	ctx, cancel := s.withDeadline(ctx)
	defer cancel()
	ctx, done := s.untilClosed(ctx)
	defer done()
	a := (&tries{store: s, request: r, at: s.current.Load()}).run(ctx)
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
	if left := timeLeft(ctx); left > 5*tryTimeMin {
		wait = shorter(wait, left/2)
	}
	r.setWait(wait)
	_, err := s.do(ctx, r)
	return err
}

// outlast pauses and returns nil if the error of a poll may pass by itself, and the caller still waits.
func (s *Store) outlast(ctx context.Context, err error) error {
	if !isAny(err, ErrUnavailable, ErrOverloaded) {
		return err
	}
	if sleep(ctx, 250*time.Millisecond); ctx.Err() != nil {
		return s.interruption(ctx)
	}
	return nil
}
