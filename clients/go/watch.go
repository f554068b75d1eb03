package ringkv

import (
	"context"
	"net/http"
	"time"
)

// After resumes a watch behind the state that a Watcher.Cursor names.
func After(cursor string) Option { return Option{"After", "after", cursor} }

// A Watcher iterates over the states of a key, in the manner of a [Scanner].
// It needs no closing, and is not safe for concurrent use.
type Watcher struct {
	store  *Store
	key    string
	opts   options
	cursor string
	entry  Entry
	err    error
}

// Watch yields the key's present state, and then newer ones. It may skip states, but never goes back.
func (s *Store) Watch(key string, opts ...Option) *Watcher {
	return &Watcher{store: s, key: key, opts: append(options{}, opts...), cursor: valueOf(opts, "After", "")}
}

// Next waits for the next state. It returns false if ctx ends, if a node refuses the watch, or if no node answers
// for several seconds. Another call then continues at the same place.
func (w *Watcher) Next(ctx context.Context) bool {
	changed := false
	for w.err = checkOptions("Watch", w.opts, "After"); w.err == nil && !changed; {
		changed, w.err = w.poll(ctx, pollWait)
	}
	return changed
}

func (w *Watcher) poll(ctx context.Context, wait time.Duration) (changed bool, err error) {
	var got struct {
		wireEntry
		Changed bool
		After   string
	}
	if w.cursor == "" {
		wait = 0
	}
	r := newRequest(reading, http.MethodGet, "/v1/watch", append(w.opts, After(w.cursor)), &got).withKey(w.key)
	if err := w.store.poll(ctx, r, wait); err != nil {
		return false, err
	}
	if changed = got.Changed || w.cursor == ""; changed {
		w.entry = got.entry()
	}
	w.cursor = got.After
	return changed, nil
}

// Entry returns the state that Next has advanced to.
func (w *Watcher) Entry() Entry { return w.entry }

// Cursor names that state. It never expires, and works at any node.
func (w *Watcher) Cursor() string { return w.cursor }

// Err tells why Next has returned false.
func (w *Watcher) Err() error { return w.err }
