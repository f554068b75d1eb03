package ringkv

import (
	"context"
	"errors"
	"math"
	"time"
)

// The function of Modify may return these in place of an error. Modify itself never returns them.
var (
	KeepKey   = errors.New("ringkv: keep the key as it is")
	DeleteKey = errors.New("ringkv: delete the key")
)

// Attempts limits how often Modify or Transact runs its function. By default, only the deadline does.
func Attempts(n int) Option { return Option{"Attempts", "", n} }

// Modify reads a key, and replaces exactly the values that it has read with the result of fn.
// If fn returns an error, nothing is written. The time that fn takes counts towards the deadline.
// Without a TTL of the call or the bucket, the new value keeps the latest expiry of the values that were read.
//
// In a consistent bucket, fn runs again if the key has changed meanwhile. It never does after an unknown outcome.
// In a bucket with siblings, fn runs again after a concurrent update. A concurrent put stays as a sibling, so fn must
// merge its values.
func (s *Store) Modify(ctx context.Context, key string, fn func(values [][]byte) ([]byte, error),
	opts ...Option) (Receipt, error) {
	if err := checkOptions("Modify", opts, quorumOptions+" R TTL Attempts"); err != nil {
		return Receipt{}, err
	}
	var receipt Receipt
	given := options(opts)
	err := s.whileStale(ctx, opts, func(ctx context.Context) (bool, error) {
		read, err := s.get(ctx, key, given.only("R Scope"))
		if err != nil {
			return false, err
		}
		if read.Type != "string" {
			return false, invalid("key %q holds a %s, so change it with Update instead of Modify", key, read.Type)
		}
		value, err := fn(read.Values)
		switch seen := Replacing(read.Context); {
		case err == nil:
			receipt, err = s.put(ctx, key, value, append(given.only(quorumOptions+" TTL"), seen), read.lastExpiry)
		case err == DeleteKey && read.Found():
			receipt, err = s.Delete(ctx, key, append(given.only(quorumOptions), seen)...)
		case err == DeleteKey || err == KeepKey:
			receipt, err = Receipt{Revision: read.Revision, Context: read.Context}, nil
		default:
			return false, err
		}
		return errors.Is(err, ErrConditionFailed), err
	})
	return receipt, err
}

// whileStale repeats an attempt that has lost against another writer. The pause grows with the time that an attempt
// takes. It shrinks as the deadline nears, so that a caller who has waited long tries more often than the others.
func (s *Store) whileStale(ctx context.Context, opts options, attempt func(context.Context) (bool, error)) error {
	attempts := valueOf(opts, "Attempts", math.MaxInt)
	if attempts < 1 {
		return invalid("Attempts must be at least 1")
	}
	ctx, cancel := s.withDeadline(ctx)
	defer cancel()
	reserve := shorter(tryTimeMin, timeLeft(ctx)/2)
	for number, factor := 1, 1; ; number++ {
		began := time.Now()
		isStale, err := attempt(ctx)
		took, left := longer(time.Since(began), time.Millisecond), timeLeft(ctx)
		if !isStale || number == attempts || left <= longer(2*took, reserve) {
			return err
		}
		if factor < 64 {
			factor *= 2
		}
		sleep(ctx, randomUpTo(shorter(took*time.Duration(factor), shorter(200*time.Millisecond, left/16))))
	}
}
