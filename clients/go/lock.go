package ringkv

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"
)

// Lease is how long others wait if a lock's holder dies. The holder survives an outage of half as long.
// It lies between 1 second and 1 hour, and the default is 20 seconds.
func Lease(length time.Duration) Option { return Option{"Lease", "", length} }

// Wait limits the wait for a lock, and 0 tries once. If the lock is still taken, the error is ErrConditionFailed.
func Wait(limit time.Duration) Option { return Option{"Wait", "", limit} }

// Owner tells people who holds a lock, in at most 256 bytes. The default names the process and its host.
func Owner(text string) Option { return Option{"Owner", "", text} }

// A Lock is one acquisition of a lock, whose lease a goroutine renews. It is safe for concurrent use.
// It is lost when three quarters of the lease have passed since it sent its last successful write.
type Lock struct {
	lease *lease
	ctx   context.Context
	stop  context.CancelFunc
	ended chan struct{}

	release  sync.Once
	released error

	mu        sync.Mutex
	heldUntil time.Time
	loss      error
}

// Lock takes a lock, which is a key in a consistent bucket. It waits, through outages too, until ctx or the option
// Wait ends. ctx has no effect after that. After ErrUnknownOutcome, the lock is not held. The store then
// releases it in the background, and Close waits for that. If that fails, the lock is blocked for one lease.
func (s *Store) Lock(ctx context.Context, name string, opts ...Option) (*Lock, error) {
	const forever = 100 * 365 * 24 * time.Hour
	host, _ := os.Hostname() // The name is only for people.
	key := &lease{
		store:    s,
		name:     name,
		holderID: fmt.Sprintf("%016x%016x", randomBits(), randomBits()),
		owner:    valueOf(opts, "Owner", fmt.Sprintf("pid %d on %.127s", os.Getpid(), host)),
		bucket:   Bucket(valueOf(opts, "Bucket", "")),
		length:   valueOf(opts, "Lease", 20*time.Second),
	}
	wait := valueOf(opts, "Wait", forever)
	switch err := checkOptions("Lock", opts, "Lease Wait Owner"); {
	case err != nil:
		return nil, err
	case key.length < time.Second || key.length > time.Hour:
		return nil, invalid("a lock's lease must be between 1s and 1h, not %v", key.length)
	case len(key.owner) > 256:
		return nil, invalid("a lock's owner must have at most 256 bytes")
	case wait < 0:
		return nil, invalid("the wait for a lock must not be negative")
	}
	defer s.acquisitions.begin()()
	if err := key.take(ctx, time.Now().Add(wait)); err != nil {
		return nil, err
	}
	l := &Lock{lease: key, ended: make(chan struct{}), heldUntil: key.heldUntil()}
	l.ctx, l.stop = s.untilClosed(context.Background())
	s.locks.Store(l, nil)
	go l.keep()
	return l, nil
}

// Token returns the fencing token, which is higher than that of every earlier holder. A holder can be paused just
// after it has checked the lock, so whatever the lock protects should refuse tokens below the highest it has seen.
func (l *Lock) Token() uint64 { return l.lease.token }

// Context returns a context for the protected work. It is cancelled when the lock is lost or released.
func (l *Lock) Context() context.Context { return l.ctx }

// Held reads the clock, so it is right just after a pause too. A lost lock is never held again.
func (l *Lock) Held() bool { return l.Err() == nil }

// Err is nil while the lock is held. Afterwards it is an ErrConditionFailed that says why.
func (l *Lock) Err() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.judge(nil)
}

// Release stops renewing, and deletes the key if it is still this holder's. Call it for a lost lock too.
// After an error, others may have to wait until the lease expires. Later calls return the same result.
//
// It takes no context, because it must also work once the holder's context has ended. It tries for Config.Timeout.
func (l *Lock) Release() error {
	l.release.Do(func() {
		defer l.lease.store.releases.begin()()
		var patience time.Duration
		if l.Held() {
			patience = l.lease.store.config.Timeout
		}
		l.stop()
		<-l.ended
		l.released = l.lease.giveBack(context.Background(), patience)
	})
	return l.released
}

// judge records the first reason why the lock is no longer held. The caller holds l.mu.
func (l *Lock) judge(renewal error) error {
	switch {
	case l.loss != nil:
	case l.ctx.Err() != nil:
		l.loss = l.lease.notHeld("it was released, or its store was closed")
	case renewal != nil:
		l.loss = renewal
	case until(l.heldUntil) <= 0:
		l.loss = l.lease.notHeld("the lease was not renewed in time")
	default:
		return nil
	}
	l.stop()
	return l.loss
}

func (l *Lock) keep() {
	defer close(l.ended)
	defer l.lease.store.locks.Delete(l)
	for l.ctx.Err() == nil {
		err := l.lease.renew(l.ctx)
		l.mu.Lock()
		if l.judge(err) == nil {
			l.heldUntil = l.lease.heldUntil()
		}
		l.mu.Unlock()
	}
}
