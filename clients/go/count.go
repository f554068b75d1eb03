package ringkv

import (
	"context"
	"net/http"
)

// Count returns the number of keys with a prefix. The nodes know the number for a whole bucket, and scan for a
// prefix. If the context has no deadline, Config.Timeout applies to each page of that scan.
func (s *Store) Count(ctx context.Context, prefix string, opts ...Option) (int64, error) {
	if err := checkOptions("Count", opts, "Scope"); err != nil {
		return 0, err
	}
	var keys int64
	for after := ""; ; {
		all := append(options{{parameter: "prefix_b64", value: inQuery(prefix)}, After(after)}, opts...)
		page, err := s.countPage(ctx, all)
		if err != nil {
			return 0, err
		}
		keys += page.Count
		if after = page.After; after == "" {
			return keys, nil
		}
	}
}

type countPage struct {
	Count int64
	After string
}

func (s *Store) countPage(ctx context.Context, opts options) (countPage, error) {
	var counted countPage
	r := newRequest(reading, http.MethodGet, "/v1/count", opts, &counted)
	r.query.Set("paged", "true")
	_, err := s.do(ctx, r)
	return counted, err
}
