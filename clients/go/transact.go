package ringkv

import (
	"context"
	"errors"
)

const atomicEntriesMax = 100

// A Transaction collects the reads and changes of one run of the function of Transact. Its methods take the options
// of atomic entries. It is not safe for concurrent use, and must not be used after the function has returned.
type Transaction struct {
	ctx     context.Context
	store   *Store
	bucket  string
	keys    []*usedKey
	mistake error // The first change that is refused sets this.
}

type usedKey struct {
	bucket string
	change AtomicEntry // It is a check until the key is changed.
	read   *Entry
}

// Transact runs fn, and applies its changes in one atomic write, provided that no key has changed since fn read it.
// Otherwise fn runs again, until the deadline. It never runs again after an unknown outcome.
//
// fn can see values that never existed together, so it should have no other effects. Its error is returned only
// after its reads have been confirmed, and nothing is written then. A panic is passed on at once.
func (s *Store) Transact(ctx context.Context, fn func(*Transaction) error, opts ...Option) error {
	if err := checkOptions("Transact", opts, "Attempts"); err != nil {
		return err
	}
	return s.whileStale(ctx, opts, func(ctx context.Context) (isStale bool, err error) {
		t := &Transaction{ctx: ctx, store: s, bucket: valueOf(opts, "Bucket", "")}
		if err = fn(t); err == nil {
			isStale, err = t.commit()
			if err == nil || isStale || isAny(err, ErrUnavailable, ErrOverloaded) {
				return isStale, err
			}
		}
		if errors.Is(err, ErrUnknownOutcome) {
			return false, err
		}
		if isStale, unconfirmed := t.checkReads(); unconfirmed != nil {
			return isStale, unconfirmed
		}
		return false, err
	})
}

// Get reads a key once, and sees the transaction's own puts and deletes. It refuses a key that was updated.
func (t *Transaction) Get(key string, opts ...Option) (Entry, error) {
	if err := checkOptions("Transaction.Get", opts, ""); err != nil {
		return Entry{}, err
	}
	used, err := t.use(key, opts)
	switch {
	case err != nil:
		return Entry{}, err
	case used.change.kind == "put":
		return Entry{Key: key, Type: "string", Values: [][]byte{clone(used.change.value)}}, nil
	case used.change.kind == "delete":
		return Entry{Key: key, Type: "string"}, nil
	case used.change.kind == "update":
		return Entry{}, invalid("key %q: a transaction can't get a key after updating it; get the key first", key)
	case used.read != nil:
		return *used.read, nil
	}
	read, err := t.store.Get(t.ctx, key, Bucket(used.bucket))
	if err != nil {
		t.keys = t.keys[:len(t.keys)-1] // use has just added the key.
		return Entry{}, err
	}
	used.read = &read
	return read, nil
}

// Put sets a key's value at the commit.
func (t *Transaction) Put(key string, value []byte, opts ...Option) {
	t.mistake = t.add(Put(key, value, opts...))
}

// Delete removes a key at the commit.
func (t *Transaction) Delete(key string, opts ...Option) { t.mistake = t.add(Delete(key, opts...)) }

// Update applies operations to a key at the commit.
func (t *Transaction) Update(key string, ops []Operation, opts ...Option) {
	t.mistake = t.add(Update(key, ops, opts...))
}

func (t *Transaction) use(key string, opts options) (*usedKey, error) {
	if t.mistake != nil {
		return nil, t.mistake
	}
	bucket := valueOf(opts, "Bucket", "")
	if bucket == "" {
		bucket = t.bucket
	}
	for _, used := range t.keys {
		if used.change.key == key && used.bucket == bucket {
			return used, nil
		}
	}
	if len(t.keys) == atomicEntriesMax {
		return nil, failure(ErrTooLarge, "key %q: a transaction uses at most %d keys", key, atomicEntriesMax)
	}
	used := &usedKey{bucket: bucket, change: Check(key, Bucket(bucket))}
	t.keys = append(t.keys, used)
	return used, nil
}

// add merges a change with the key's earlier one. An update is never dropped, because it may have a bound.
func (t *Transaction) add(later AtomicEntry) error {
	used, err := t.use(later.key, later.opts)
	if err != nil {
		return err
	}
	if err := later.checkOptions(); err != nil {
		return err
	}
	earlier := used.change
	later.opts = append(later.opts.only("IfRevision TTL"), Bucket(used.bucket))
	if revision, ok := earlier.condition(); ok {
		if valueOf(later.opts, "IfRevision", revision) != revision {
			return invalid("key %q: its changes in one transaction must agree on IfRevision", later.key)
		}
		later.opts = append(later.opts, IfRevision(revision))
	}
	if earlier.kind != "check" && (earlier.kind == "update" || later.kind == "update") {
		later = Update(later.key, append(earlier.operations(), later.operations()...), later.opts.only("IfRevision")...)
	}
	used.change = later
	return nil
}

func (e AtomicEntry) operations() []Operation {
	switch ttl := valueOf(e.opts, "TTL", ""); {
	case e.kind == "update":
		return e.ops
	case e.kind == "delete":
		return []Operation{Remove()}
	case ttl != "":
		return []Operation{Set(e.value).with("ttl", ttl)}
	}
	return []Operation{Set(e.value)}
}

func (t *Transaction) commit() (isStale bool, err error) {
	if t.mistake != nil {
		return false, t.mistake
	}
	var read, unread []AtomicEntry
	for _, used := range t.keys {
		change := used.change
		if used.read == nil {
			unread = append(unread, change)
			continue
		}
		seen := used.read.Revision
		if wanted, ok := change.condition(); ok && wanted != seen {
			refusal := failure(ErrConditionFailed, "key %q has revision %d, not %d", change.key, seen, wanted)
			refusal.Index, refusal.Revision = len(read), seen
			return false, refusal
		}
		change.opts = append(change.opts, IfRevision(seen))
		read = append(read, change)
	}
	return t.send(read, unread)
}

func (t *Transaction) checkReads() (isStale bool, err error) {
	var checks []AtomicEntry
	for _, used := range t.keys {
		if used.read != nil {
			checks = append(checks, Check(used.change.key, Bucket(used.bucket), IfRevision(used.read.Revision)))
		}
	}
	return t.send(checks, nil)
}

// send puts the keys that were read first, so that the error's index tells whether one of them has changed.
func (t *Transaction) send(read, unread []AtomicEntry) (isStale bool, err error) {
	if len(read)+len(unread) == 0 {
		return false, nil
	}
	_, err = t.store.Atomic(t.ctx, append(read, unread...))
	var e *Error
	isStale = errors.As(err, &e) && e.Is(ErrConditionFailed) && !e.Is(ErrOutOfBounds) &&
		e.Index >= 0 && e.Index < len(read)
	return isStale, err
}
