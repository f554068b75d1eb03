package ringkv

import (
	"context"
	"net/http"
)

// An AtomicEntry is the part of an atomic write that concerns one key. Each takes Bucket and IfRevision.
type AtomicEntry struct {
	kind, key string
	value     []byte
	ops       []Operation
	opts      options
}

// Put is an entry that sets a key's value. It also takes TTL.
func Put(key string, value []byte, opts ...Option) AtomicEntry {
	return AtomicEntry{kind: "put", key: key, value: clone(value), opts: opts}
}

// Delete is an entry that removes a key.
func Delete(key string, opts ...Option) AtomicEntry {
	return AtomicEntry{kind: "delete", key: key, opts: opts}
}

// Update is an entry that applies operations to a key.
func Update(key string, ops []Operation, opts ...Option) AtomicEntry {
	return AtomicEntry{kind: "update", key: key, ops: append([]Operation{}, ops...), opts: opts}
}

// Get is an entry that reads a key.
func Get(key string, opts ...Option) AtomicEntry {
	return AtomicEntry{kind: "get", key: key, opts: opts}
}

// Check is an entry that only tests its IfRevision.
func Check(key string, opts ...Option) AtomicEntry {
	return AtomicEntry{kind: "check", key: key, opts: opts}
}

func (e AtomicEntry) checkOptions() error {
	if e.kind == "put" {
		return checkOptions("an atomic put", e.opts, "IfRevision TTL")
	}
	return checkOptions("an atomic "+e.kind, e.opts, "IfRevision")
}

func (e AtomicEntry) condition() (revision uint64, ok bool) {
	revision, ok = valueOf[any](e.opts, "IfRevision", nil).(uint64)
	return revision, ok
}

func (e AtomicEntry) document() map[string]any {
	document := map[string]any{"op": e.kind, "key_b64": []byte(e.key)}
	for _, o := range e.opts {
		if o.name == "IfRevision" {
			document["if_revision"] = o.value
		} else if o.value != "" {
			document[o.parameter] = o.value
		}
	}
	if e.kind == "put" {
		document["value_b64"] = e.value
	} else if e.kind == "update" {
		document["ops"] = wireOperations(e.ops)
	}
	return document
}

// An AtomicResult has the key's revision afterwards. Only a get fills the rest of the entry, and only an update
// has numbers.
type AtomicResult struct {
	Entry
	Numbers []int64
}

// Atomic applies up to 100 entries together or not at all. Their buckets must be consistent, and a key may appear
// only once. The option Bucket is the default for the entries.
//
// There is one result for each entry. But a successful call returns no results if its answer was lost together with
// its node, so check the length.
func (s *Store) Atomic(ctx context.Context, entries []AtomicEntry, opts ...Option) ([]AtomicResult, error) {
	if err := checkOptions("Atomic", opts, "OperationID"); err != nil {
		return nil, err
	}
	kind, documents := reading, make([]any, len(entries))
	for i, e := range entries {
		if err := e.checkOptions(); err != nil {
			return nil, err
		}
		if e.kind != "get" && e.kind != "check" {
			kind = writing
		}
		documents[i] = e.document()
	}
	var got struct {
		Results []struct {
			wireEntry
			Results []wireNumber
		}
	}
	r := newRequest(kind, http.MethodPost, "/v1/atomic", opts, &got).withJSON(map[string]any{"ops": documents})
	if _, err := s.do(ctx, r); err != nil {
		return nil, err
	}
	var results []AtomicResult
	for _, result := range got.Results {
		results = append(results, AtomicResult{result.entry(), numbersOf(result.Results)})
	}
	return results, nil
}
