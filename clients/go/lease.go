package ringkv

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"
)

// A lease takes, renews and gives back the key of a lock. Its values and its timing must match
// client/api/lock/lease.cc, so that holders in all languages exclude each other. One goroutine uses it at a time.
type lease struct {
	store                 *Store
	name, holderID, owner string
	bucket                Option
	length                time.Duration

	token     uint64
	revision  uint64    // It is 0 unless the last write was acknowledged.
	writtenAt time.Time // The last acknowledged write was sent at this time.
	mayOwnKey bool
	unsettled bool // A write had an unknown outcome, so it may be applied even after a get has missed it.

	pending chan error // If the caller gave up during a write, that write owns the fields above until it reports here.
}

// until also asks the wall clock, because the monotonic clock stops while the machine is suspended.
func until(t time.Time) time.Duration { return shorter(time.Until(t), time.Until(t.Round(0))) }

func isPermanent(err error) bool {
	return isAny(err, ErrInvalidArgument, ErrTooLarge, ErrForbidden, ErrUnauthenticated, ErrClosed, "NO_SUCH_ROUTE")
}

// heldUntil leaves the last quarter of the lease as a margin for the nodes' clocks and the holder's reaction.
func (l *lease) heldUntil() time.Time { return l.writtenAt.Add(l.length * 3 / 4) }

// take reports a definite failure only if none of its writes holds the key or can still get it.
func (l *lease) take(ctx context.Context, waitEnd time.Time) error {
	err := l.keepTrying(ctx, waitEnd)
	if err == nil || l.pending == nil && !l.mayOwnKey && !l.unsettled {
		return err
	}
	end := l.store.releases.begin()
	go func() {
		defer end()
		l.abandon()
	}()
	return l.blocked("it was not acquired", err).because(ctx.Err())
}

func (l *lease) keepTrying(ctx context.Context, waitEnd time.Time) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-l.store.closing.Done():
			cancel()
		case <-ctx.Done():
		}
	}()
	for {
		err := l.tryToTake(ctx, waitEnd)
		switch overdue := time.Since(waitEnd); {
		case err == nil:
			return nil
		case l.store.closing.Err() != nil:
			return failure(ErrClosed, "the store is closed")
		case ctx.Err() != nil:
			return l.store.interruption(ctx)
		case isPermanent(err), overdue >= l.store.config.Timeout, !l.mayOwnKey && (isUntrusted(err) || overdue >= 0):
			return err
		}
		l.pauseAfter(ctx, err)
	}
}

// abandon ignores errors, because the caller has been told that the lock may be blocked.
func (l *lease) abandon() {
	if l.pending != nil {
		<-l.pending
	}
	patience := shorter(l.store.config.Timeout, l.length)
	l.giveBack(context.Background(), patience)
	if l.unsettled {
		sleep(l.store.closing, patience)
		l.mayOwnKey = true
		l.giveBack(context.Background(), 0)
	}
}

// claim lets its write go on if ctx ends. A release could overtake a write whose answer nobody awaits.
func (l *lease) claim(ctx context.Context, ifRevision uint64) error {
	if ctx.Err() == nil {
		written := make(chan error, 1)
		go func() { written <- l.write(context.Background(), l.holderID+" "+l.owner, ifRevision) }()
		select {
		case err := <-written:
			return err
		case <-ctx.Done():
			l.pending = written
		}
	}
	return ctx.Err()
}

func (l *lease) tryToTake(ctx context.Context, waitEnd time.Time) error {
	state, err := l.read(ctx)
	for watch := l.store.Watch(l.name, l.bucket); err == nil && state.Found() && !l.isMine(state); state = watch.entry {
		l.mayOwnKey = false
		if state.ExpiresAt.IsZero() {
			return invalid("lock %q: its key never expires, so it is not a lock; "+
				"delete the key, or give the lock another name or bucket", l.name)
		}
		left := time.Until(waitEnd)
		if left <= 0 {
			return l.notHeld("it is held by %.512q", state.Values[0])
		}
		_, err = watch.poll(ctx, shorter(left, pollWait))
	}
	if err != nil {
		return err
	}
	if l.store.closing.Err() != nil { // Close may not be waiting for this acquisition.
		return failure(ErrClosed, "the store is closed")
	}
	if err := l.claim(ctx, state.Revision); errors.Is(err, ErrConditionFailed) {
		return l.notHeld("another holder has just taken it")
	} else if err != nil {
		return err
	}
	// A holder that was paused must not begin with a lease that is nearly over.
	if until(l.writtenAt.Add(l.length/2)) < 0 {
		return failure(ErrUnavailable, "lock %q: the answer to its write came after half of the lease", l.name)
	}
	l.token = l.revision
	return nil
}

func (l *lease) renew(ctx context.Context) error {
	sleep(ctx, until(l.writtenAt.Add(l.length/4)))
	ctx, cancel := context.WithTimeout(ctx, until(l.heldUntil()))
	defer cancel()
	err := errors.New("this process was paused or too slow")
	for ctx.Err() == nil {
		if err = l.tryToRenew(ctx); err == nil || !l.mayOwnKey {
			return err
		}
		if isPermanent(err) {
			return l.notHeld("the lease can't be renewed (%v)", err)
		}
		l.pauseAfter(ctx, err)
	}
	return l.notHeld("the lease of %v was not renewed in time (%v)", l.length, err)
}

func (l *lease) tryToRenew(ctx context.Context) error {
	renewed := fmt.Sprintf("%s token=%d %s", l.holderID, l.token, l.owner)
	if l.revision != 0 {
		return l.write(ctx, renewed, l.revision)
	}
	state, err := l.read(ctx)
	if err != nil {
		return err
	}
	// The id alone is no proof. A delayed try of the acquisition may have been applied after another holder's turn.
	if state.Found() && (state.Revision == l.token || string(state.Values[0]) == renewed) {
		return l.write(ctx, renewed, state.Revision)
	}
	l.mayOwnKey = false
	return l.notHeld("its key has expired, was deleted, or has another holder")
}

func (l *lease) giveBack(ctx context.Context, patience time.Duration) error {
	for deadline := time.Now().Add(patience); l.mayOwnKey; {
		err := l.tryToGiveBack(ctx)
		// A false condition usually means that an interrupted renewal was applied.
		if err == nil || errors.Is(err, ErrConditionFailed) && time.Since(deadline) < l.store.config.Timeout {
			continue
		}
		if isPermanent(err) || ctx.Err() != nil || time.Since(deadline) >= 0 {
			return l.blocked("its release was not confirmed", err).because(ctx.Err())
		}
		l.pauseAfter(ctx, err)
	}
	return nil
}

func (l *lease) tryToGiveBack(ctx context.Context) error {
	if l.revision == 0 {
		state, err := l.read(ctx)
		if err != nil {
			return err
		}
		if l.mayOwnKey = l.isMine(state); !l.mayOwnKey {
			return nil
		}
		l.revision = state.Revision
	}
	ctx, cancel := l.forRequest(ctx)
	defer cancel()
	_, err := l.store.Delete(ctx, l.name, l.bucket, IfRevision(l.revision))
	l.revision, l.mayOwnKey = 0, err != nil
	return err
}

func (l *lease) read(ctx context.Context) (Entry, error) {
	ctx, cancel := l.forRequest(ctx)
	defer cancel()
	read, err := l.store.get(ctx, l.name, options{l.bucket})
	state, isConsistent := read.Entry, read.isConsistent
	if err == nil && !isConsistent {
		err = invalid("lock %q: its bucket is not consistent, so it can't hold locks", l.name)
	}
	return state, err
}

func (l *lease) write(ctx context.Context, value string, ifRevision uint64) error {
	ctx, cancel := l.forRequest(ctx)
	defer cancel()
	sentAt := time.Now()
	receipt, err := l.store.Put(ctx, l.name, []byte(value), l.bucket, TTL(l.length), IfRevision(ifRevision))
	l.revision, l.mayOwnKey = 0, l.mayOwnKey || !errors.Is(err, ErrFailed)
	l.unsettled = l.unsettled || errors.Is(err, ErrUnknownOutcome)
	if err != nil {
		return err
	}
	if receipt.Revision == 0 {
		return failure(ErrUnknownOutcome, "lock %q: the write's receipt has no revision", l.name)
	}
	l.revision, l.writtenAt = receipt.Revision, sentAt
	return nil
}

// forRequest keeps the requests of a renewal short, so that several fit into its half of the lease.
func (l *lease) forRequest(ctx context.Context) (context.Context, context.CancelFunc) {
	share := l.length / 10
	if l.token == 0 {
		share = l.length / 4
	}
	return context.WithTimeout(ctx, shorter(l.store.config.Timeout, longer(share, 500*time.Millisecond)))
}

func (l *lease) pauseAfter(ctx context.Context, err error) {
	if !errors.Is(err, ErrConditionFailed) {
		sleep(ctx, shorter(l.length/40, 250*time.Millisecond))
	}
}

func (l *lease) isMine(state Entry) bool {
	return state.Found() && bytes.HasPrefix(state.Values[0], []byte(l.holderID))
}

func (l *lease) notHeld(format string, args ...any) error {
	return failure(ErrConditionFailed, "lock %q: %s", l.name, fmt.Sprintf(format, args...))
}

func (l *lease) blocked(what string, err error) *Error {
	return failure(ErrUnknownOutcome, "lock %q: %s, and it may be blocked for %v (%v)", l.name, what, l.length, err)
}
