package ringkv

import (
	"context"
	"errors"
	"net/http"
)

// KeyBytesMax is the longest key that Store.Put takes. No delete could fit a longer key into the 32 KiB of an HTTP
// request's head. The URL, the token, the bucket and the options share that space.
// Updates and atomic writes carry their keys in the body, and take longer ones.
const KeyBytesMax = 24_470

func checkWritable(key string) *Error {
	if len(key) <= KeyBytesMax {
		return nil
	}
	return failure(ErrTooLarge, "a put takes keys of at most %d bytes, and this one has %d; use Update or Atomic",
		KeyBytesMax, len(key))
}

// Entries makes a get return only those of these fields of a hash or members of a set that exist.
// It takes 1 to 1,000 names. A key of another type gives ErrWrongType.
func Entries(names ...string) Option {
	if len(names) == 0 {
		return Option{"Entries", "", invalid("Entries needs at least one name")}
	}
	encoded := make([]string, len(names))
	for i, name := range names {
		encoded[i] = inQuery(name)
	}
	return Option{"Entries", "", &encoded} // A slice would make options incomparable.
}

// Get reads a key. An absent key is no error: its entry has no values.
func (s *Store) Get(ctx context.Context, key string, opts ...Option) (Entry, error) {
	if err := checkOptions("Get", opts, "R Scope Entries"); err != nil {
		return Entry{}, err
	}
	read, err := s.get(ctx, key, opts)
	return read.Entry, err
}

// A keyState is an Entry with the facts that only the headers of a get carry.
type keyState struct {
	Entry
	isConsistent bool
	lastExpiry   string // It is empty if one of the values never expires.
}

func (s *Store) get(ctx context.Context, key string, opts options) (keyState, error) {
	got := wireEntry{Key: wireText(key)}
	r := newRequest(reading, http.MethodGet, "/v1/kv", opts, &got).withKey(key)
	r.query.Set("format", "json")
	header, err := s.do(ctx, r)
	if errors.Is(err, ErrNotFound) {
		got.Context, got.Unconfirmed = header.Get(contextHeader), header.Get("Ringkv-Unconfirmed") == "true"
		err = nil
	}
	isConsistent := got.Revision != 0 || header.Get("ETag") != ""
	return keyState{got.entry(), isConsistent, header.Get("Ringkv-Last-Expires-At")}, err
}

// Put sets a key's value. Without Replacing or IfRevision, it replaces whatever it finds.
func (s *Store) Put(ctx context.Context, key string, value []byte, opts ...Option) (Receipt, error) {
	if err := checkOptions("Put", opts, writeOptions+" Replacing TTL"); err != nil {
		return Receipt{}, err
	}
	return s.put(ctx, key, value, opts, "")
}

// put makes the value expire at defaultExpiry, if that is set and neither the options nor the bucket have a ttl.
func (s *Store) put(ctx context.Context, key string, value []byte, opts options,
	defaultExpiry string) (Receipt, error) {
	if err := checkWritable(key); err != nil {
		return Receipt{}, err
	}
	var receipt Receipt
	r := newRequest(writing, http.MethodPut, "/v1/kv", opts, &receipt).withKey(key)
	if defaultExpiry != "" {
		r.header.Set("Ringkv-Default-Expires-At", defaultExpiry)
	}
	r.body = clone(value) // The transport may still read the body after the call has returned.
	_, err := s.do(ctx, r)
	return receipt, err
}

// Delete removes a key. It also succeeds if the key is absent.
func (s *Store) Delete(ctx context.Context, key string, opts ...Option) (Receipt, error) {
	if err := checkOptions("Delete", opts, writeOptions+" Replacing"); err != nil {
		return Receipt{}, err
	}
	var receipt Receipt
	_, err := s.do(ctx, newRequest(writing, http.MethodDelete, "/v1/kv", opts, &receipt).withKey(key))
	return receipt, err
}
