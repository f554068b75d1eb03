package ringkv

import (
	"context"
	"io"
	"net/http"
	"testing"
)

// The second page comes from a node of release 0.7.0.
func TestACountAddsUpCountedAndListedPages(t *testing.T) {
	answer := func(path, after string, status int, body string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != path || r.URL.Query().Get("after") != after || r.URL.Query().Get("bucket") != "b" {
				t.Errorf("got %s, but expected %s after %q", r.URL, path, after)
			}
			w.WriteHeader(status)
			io.WriteString(w, body)
		}
	}
	db, _ := serve(t,
		answer("/v1/count", "", 200, `{"count": 100, "after": "one"}`),
		answer("/v1/count", "one", 404, `{"error": {"code": "NO_SUCH_ROUTE", "outcome": "failed"}}`),
		answer("/v1/keys", "one", 200, `{"entries": [{"key_b64": "YQ=="}], "after": "two"}`),
		answer("/v1/count", "two", 200, `{"count": 10, "after": null}`))

	if keys, err := db.Count(context.Background(), "", Bucket("b")); keys != 111 || err != nil {
		t.Errorf("got %d and %v", keys, err)
	}
}
