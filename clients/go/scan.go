package ringkv

import (
	"context"
	"net/http"
)

// Start limits the scan of a group to this whole key and higher ones.
func Start(key string) Option { return Option{"Start", "from_b64", inQuery(key)} }

// Until limits the scan of a group to the keys below this whole key.
func Until(key string) Option { return Option{"Until", "until_b64", inQuery(key)} }

// Reverse begins the scan of a group at its highest key.
func Reverse() Option { return Option{"Reverse", "reverse", true} }

// KeysOnly leaves the values out of a scan.
func KeysOnly() Option { return Option{"KeysOnly", "values", false} }

// PageSize is the most keys that a scan fetches at once. The default is 1,000.
func PageSize(keys int) Option { return Option{"PageSize", "limit", keys} }

// A Scanner iterates over keys. It needs no closing, and is not safe for concurrent use.
//
//	scan := db.Scan("orders/")
//	for scan.Next(ctx) {
//		fmt.Println(scan.Entry().Key)
//	}
//	return scan.Err()
type Scanner struct {
	store *Store
	opts  options
	page  []wireEntry
	after string
	done  bool
	entry Entry
	err   error
}

// Scan lists the keys with a prefix. They come in byte order if the prefix names a group of an ordered bucket.
// Any other scan walks the whole bucket in hash order.
func (s *Store) Scan(prefix string, opts ...Option) *Scanner {
	err := checkOptions("Scan", opts, "Start Until Reverse KeysOnly PageSize Scope")
	defaults := options{{parameter: "prefix_b64", value: inQuery(prefix)}, {parameter: "values", value: true}}
	return &Scanner{store: s, opts: append(defaults, opts...), done: err != nil, err: err}
}

// Next advances to the next key. It returns false at the end or after an error.
// After an error, another call continues at the same place.
func (s *Scanner) Next(ctx context.Context) bool {
	for len(s.page) == 0 {
		if s.done {
			return false
		}
		var got struct {
			Entries []wireEntry
			After   string
		}
		r := newRequest(reading, http.MethodGet, "/v1/keys", append(s.opts, After(s.after)), &got)
		if _, s.err = s.store.do(ctx, r); s.err != nil {
			return false
		}
		s.page, s.after, s.done = got.Entries, got.After, got.After == ""
	}
	s.entry, s.page = s.page[0].entry(), s.page[1:]
	return true
}

// Entry returns the key that Next has advanced to.
func (s *Scanner) Entry() Entry { return s.entry }

// Err tells why Next has returned false. It is nil at the end of the scan.
func (s *Scanner) Err() error { return s.err }
