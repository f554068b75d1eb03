package ringkv

import (
	"context"
	"encoding/base64"
	"math"
	"net/http"
	"time"
)

// Start limits the scan of a group to this whole key and higher ones.
func Start(key string) Option { return Option{"Start", "from_b64", inQuery(key)} }

// Until limits the scan of a group to the keys below this whole key.
func Until(key string) Option { return Option{"Until", "until_b64", inQuery(key)} }

// Reverse begins the scan of a group or of an index at its end.
func Reverse() Option { return Option{"Reverse", "reverse", true} }

// KeysOnly leaves the values out of a scan.
func KeysOnly() Option { return Option{"KeysOnly", "values", false} }

// PageSize is the most keys that a scan fetches at once. The default is 100 for the first page and 1,000 for
// the later ones. All pages of an index have 100 by default.
func PageSize(keys int) Option { return Option{"PageSize", "limit", keys} }

// Limit ends a scan after so many keys.
func Limit(keys int) Option { return Option{"Limit", "", keys} }

// Follow makes the scan of a group wait for keys above the last one. It outlasts an outage as a watch does.
// To resume it, give Start the last key with a zero byte appended.
func Follow() Option { return Option{"Follow", "", true} }

// firstPageSize is small, because many callers leave a scan after a few keys.
const firstPageSize = 100

// startCursor lies before the first page. It is never sent to a node.
const startCursor = "(start)"

// cursorKeyBytesMax is the longest key for which cursorBehind leaves room in a URL.
const cursorKeyBytesMax = 8 << 10

// cursorBehind returns the cursor with which a scan continues behind a key. It doesn't work for an index.
func cursorBehind(key string) string {
	return inQuery("key." + base64.StdEncoding.EncodeToString([]byte(key)))
}

// A Scanner iterates over keys. It needs no closing, and is not safe for concurrent use.
//
//	scan := db.Scan("orders/")
//	for scan.Next(ctx) {
//		fmt.Println(scan.Entry().Key)
//	}
//	return scan.Err()
type Scanner struct {
	store   *Store
	opts    options
	refusal error // The options are wrong.

	page          []wireEntry
	before, after string // These cursors lie on both sides of the page.
	passedKey     string // The scan can resume behind this key of the page.
	left          int    // The limit allows so many further keys.
	answered      bool
	done          bool
	entry         Entry
	err           error
}

// Scan lists the keys with a prefix. They come in byte order if the prefix names a group of an ordered bucket.
// Any other scan walks the whole bucket in hash order, unless it has the option Index.
func (s *Store) Scan(prefix string, opts ...Option) *Scanner {
	defaults := options{{parameter: "prefix_b64", value: inQuery(prefix)}, {parameter: "values", value: true}}
	all := append(defaults, opts...)
	for i, o := range all {
		if o == After(startCursor) {
			all[i] = After("")
		}
	}
	refusal := checkScan(opts)
	return &Scanner{store: s, opts: all, refusal: refusal, err: refusal,
		after: valueOf(all, "After", ""), left: valueOf(opts, "Limit", math.MaxInt)}
}

func checkScan(opts options) error {
	const shared = "Start Until KeysOnly PageSize Scope Limit"
	switch {
	case valueOf(opts, "Limit", 1) < 1:
		return invalid("Limit must be at least 1")
	case valueOf(opts, "Follow", false):
		return checkOptions("Scan with Follow", opts, shared+" Follow")
	case opts.has("Index"):
		return checkOptions("Scan with Index", opts, shared+" Reverse After Index StartValue UntilValue")
	}
	return checkOptions("Scan", opts, shared+" Reverse After")
}

// Next advances to the next key. It returns false at the end or after an error.
// After an error, another call continues at the same place.
func (s *Scanner) Next(ctx context.Context) bool {
	for s.err = s.refusal; len(s.page) == 0; s.err = s.fetch(ctx) {
		if s.err != nil || s.done || s.left <= 0 {
			return false
		}
	}
	s.entry, s.page = s.page[0].entry(), s.page[1:]
	s.entry.KeyOnly = !valueOf(s.opts, "KeysOnly", true) // The option holds the parameter "values".
	if s.entry.Cursor != "" {
		s.before = s.entry.Cursor
	} else if len(s.entry.Key) <= cursorKeyBytesMax {
		s.passedKey = s.entry.Key
	}
	s.left--
	return true
}

type scanPage struct {
	Entries []wireEntry
	After   string
}

// fetch lets the last page end at the limit, so that the node reads no key in vain.
func (s *Scanner) fetch(ctx context.Context) error {
	opts := append(s.opts, After(s.after))
	if !s.answered && !opts.has("PageSize") {
		opts = append(opts, PageSize(firstPageSize))
	}
	if s.left < valueOf(opts, "PageSize", 1000) {
		opts = append(opts, PageSize(s.left))
	}
	if valueOf(opts, "Follow", false) {
		return s.follow(ctx, opts)
	}
	var got scanPage
	if _, err := s.store.do(ctx, newRequest(reading, http.MethodGet, "/v1/keys", opts, &got)); err != nil {
		return err
	}
	s.page, s.before, s.after, s.done = got.Entries, s.after, got.After, got.After == ""
	s.passedKey, s.answered = "", true
	return nil
}

func (s *Scanner) follow(ctx context.Context, opts options) error {
	if s.entry.Found() {
		opts = append(opts, Start(s.entry.Key+"\x00"))
	}
	wait := pollWait
	if !s.answered {
		wait = time.Millisecond // Any wait makes the node check that the range can be followed.
	}
	var got scanPage
	err := s.store.poll(ctx, newRequest(reading, http.MethodGet, "/v1/keys", opts, &got), wait)
	if err == nil {
		s.page, s.answered = got.Entries, true
	} else if s.answered {
		return s.store.outlast(ctx, err)
	}
	return err
}

// Cursor is the argument of After for a later scan of the same range. That scan continues behind the last key
// that Next has advanced to. The cursor is empty only if the range has ended. Follow has no cursor.
//
// Within a page, the cursor doesn't move past a key of more than 8 KiB, so the later scan may repeat such keys.
func (s *Scanner) Cursor() string {
	if len(s.page) > 0 && s.passedKey != "" {
		return cursorBehind(s.passedKey)
	}
	cursor, hasEnded := s.after, s.done
	if len(s.page) > 0 {
		cursor, hasEnded = s.before, false
	}
	if cursor == "" && !hasEnded {
		return startCursor
	}
	return cursor
}

// Entry returns the key that Next has advanced to.
func (s *Scanner) Entry() Entry { return s.entry }

// Err tells why Next has returned false. It is nil at the end of the scan.
func (s *Scanner) Err() error { return s.err }
