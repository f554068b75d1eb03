package ringkv

import (
	"context"
	"net/http"
	"time"
)

// After resumes a watch at a Watcher.Cursor, or a scan at a Scanner.Cursor.
func After(cursor string) Option { return Option{"After", "after", cursor} }

// A Watcher iterates over the states of a key, in the manner of a [Scanner].
// It needs no closing, and is not safe for concurrent use.
type Watcher struct {
	store    *Store
	key      string
	opts     options
	cursor   string
	entry    Entry
	err      error
	answered bool
}

// Watch yields the key's present state, and then newer ones. It may skip states, but never goes back.
func (s *Store) Watch(key string, opts ...Option) *Watcher {
	return &Watcher{store: s, key: key, opts: append(options{}, opts...), cursor: valueOf(opts, "After", "")}
}

// Next waits for the next state. After a node's first answer, the watch outlasts any outage. Next then returns false
// only if ctx ends, the store is closed, or a node refuses the watch. Another call continues at the same place.
func (w *Watcher) Next(ctx context.Context) bool {
	changed := false
	for w.err = checkOptions("Watch", w.opts, "After"); w.err == nil && !changed; {
		if changed, w.err = w.poll(ctx, pollWait); w.answered {
			w.err = w.store.outlast(ctx, w.err)
		}
	}
	return changed
}

func (w *Watcher) poll(ctx context.Context, wait time.Duration) (changed bool, err error) {
	var got struct {
		wireEntry
		Changed bool
		After   string
	}
	if !w.answered {
		wait = 0
	}
	r := newRequest(reading, http.MethodGet, "/v1/watch", append(w.opts, After(w.cursor)), &got).withKey(w.key)
	if err := w.store.poll(ctx, r, wait); err != nil {
		return false, err
	}
	if changed = got.Changed || w.cursor == ""; changed {
		w.entry = got.entry()
	}
	w.cursor, w.answered = got.After, true
	return changed, nil
}

// Entry returns the state that Next has advanced to.
func (w *Watcher) Entry() Entry { return w.entry }

// Cursor names that state. It never expires, and works at any node.
func (w *Watcher) Cursor() string { return w.cursor }

// Err tells why Next has returned false.
func (w *Watcher) Err() error { return w.err }
