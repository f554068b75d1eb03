package ringkv

import (
	"context"
	"net/http"
	"reflect"
	"sort"
	"sync"
	"time"
)

const unreportedKeysKept = 20_000

// A Mirror is a copy of a group's keys, which a goroutine keeps current. It is safe for concurrent use.
// Reads use no network, and show the last keys after an error or Close.
// All readers share the slices and maps of its entries, so don't change them.
type Mirror struct {
	store  *Store
	prefix string
	opts   options
	after  string
	stop   context.CancelFunc
	ended  chan struct{}
	news   chan struct{} // It holds a signal if unreported may have keys.

	mu         sync.RWMutex
	rows       map[string]mirrorRow
	unreported map[string]bool // The value is true if the key was absent at the last report.
	completeAt time.Time
	err        error
}

type mirrorRow struct {
	Entry
	slice int
}

type groupChanges struct {
	Changes []struct {
		wireEntry
		Slice int
	}
	Replaced []int
	After    string
	More     bool
}

// Mirror copies the keys with a prefix, which must contain the separator of an ordered bucket.
// It returns once the copy is complete. ctx limits only that, and the mirror then runs until it is closed.
func (s *Store) Mirror(ctx context.Context, prefix string, opts ...Option) (*Mirror, error) {
	err := checkOptions("Mirror", opts, "")
	m := &Mirror{store: s, prefix: prefix, opts: append(options{}, opts...), rows: map[string]mirrorRow{},
		unreported: map[string]bool{}, ended: make(chan struct{}), news: make(chan struct{}, 1)}
	ctx, cancel := s.withDeadline(ctx)
	defer cancel()
	for complete := false; err == nil && !complete; {
		complete, err = m.fetch(ctx, 0)
	}
	if err != nil {
		return nil, err
	}
	m.takeUnreported()
	ctx, m.stop = s.untilClosed(context.Background())
	go m.follow(ctx)
	return m, nil
}

// Get returns the entry of a whole key.
func (m *Mirror) Get(key string) (entry Entry, found bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	row, found := m.rows[key]
	return row.Entry, found
}

// Entries returns the present entries in key order.
func (m *Mirror) Entries() []Entry {
	m.mu.RLock()
	entries := make([]Entry, 0, len(m.rows))
	for _, row := range m.rows {
		entries = append(entries, row.Entry)
	}
	m.mu.RUnlock()
	sort.Slice(entries, func(i, j int) bool { return entries[i].Key < entries[j].Key })
	return entries
}

// Changes waits for the keys that have changed or gone since the last call, or since the opening.
// It outlasts an outage, and fails only if ctx ends or the mirror is closed.
func (m *Mirror) Changes(ctx context.Context) ([]string, error) {
	for {
		if keys := m.takeUnreported(); len(keys) > 0 {
			sort.Strings(keys)
			return keys, nil
		}
		select {
		case <-m.news:
		case <-m.ended:
			return nil, m.Err()
		case <-ctx.Done():
			return nil, m.store.interruption(ctx)
		}
	}
}

// Age is the time since the last complete answer. It reaches about 5 seconds while no key changes.
func (m *Mirror) Age() time.Duration {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return time.Since(m.completeAt)
}

// Err tells why the last request has failed, or that the mirror is closed. An open mirror keeps trying.
// An outage can take 15 seconds to show.
func (m *Mirror) Err() error {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.err
}

// Close ends the updates and the calls of Changes. It returns nil.
func (m *Mirror) Close() error {
	m.stop()
	<-m.ended
	return nil
}

func (m *Mirror) takeUnreported() (keys []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for key := range m.unreported {
		keys = append(keys, key)
	}
	m.unreported = map[string]bool{}
	return keys
}

func (m *Mirror) follow(ctx context.Context) {
	for wait := pollWait; ctx.Err() == nil; {
		complete, err := m.fetch(ctx, wait)
		wait = 0 // A retry doesn't wait for a change, so the error ends as soon as its cause does.
		if complete {
			wait = pollWait
		} else if err != nil {
			sleep(ctx, time.Second)
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.err, m.unreported = failure(ErrClosed, "the mirror is closed"), nil
	close(m.ended)
}

func (m *Mirror) fetch(ctx context.Context, wait time.Duration) (complete bool, err error) {
	var got groupChanges
	body := map[string]any{"prefix_b64": []byte(m.prefix), "after": m.after}
	err = m.store.poll(ctx, newRequest(reading, http.MethodPost, "/v1/watch-group", m.opts, &got).withJSON(body), wait)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.err = err; err != nil {
		return false, err
	}
	m.apply(got)
	m.after = got.After
	if !got.More {
		m.completeAt = time.Now()
	}
	return !got.More, nil
}

func (m *Mirror) apply(got groupChanges) {
	listed, replaced := map[string]bool{}, map[int]bool{}
	for _, change := range got.Changes {
		listed[string(change.Key)] = true
		m.set(mirrorRow{change.entry(), change.Slice})
	}
	if len(got.Replaced) == 0 {
		return
	}
	for _, slice := range got.Replaced {
		replaced[slice] = true
	}
	for key, row := range m.rows {
		if replaced[row.slice] && !listed[key] {
			m.set(mirrorRow{Entry: Entry{Key: key}})
		}
	}
}

func (m *Mirror) set(row mirrorRow) {
	old, existed := m.rows[row.Key]
	if row.Found() {
		m.rows[row.Key] = row
	} else {
		delete(m.rows, row.Key)
	}
	old.Context = row.Context // Two reads of an unchanged key can have different contexts.
	if !existed && !row.Found() || reflect.DeepEqual(old, row) {
		return
	}
	// A reader may have seen a key that has come and gone, so it is reported as long as there is room.
	if isNew, noted := m.unreported[row.Key]; !noted {
		m.unreported[row.Key] = !existed
	} else if isNew && !row.Found() && len(m.unreported) > unreportedKeysKept {
		delete(m.unreported, row.Key)
	}
	select {
	case m.news <- struct{}{}:
	default:
	}
}
