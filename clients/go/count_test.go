package ringkv

import (
	"context"
	"io"
	"net/http"
	"testing"
)

func TestACountAddsUpItsPages(t *testing.T) {
	answer := func(after, body string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/v1/count" || r.URL.Query().Get("after") != after || r.URL.Query().Get("bucket") != "b" {
				t.Errorf("got %s, but expected a count after %q", r.URL, after)
			}
			io.WriteString(w, body)
		}
	}
	db, _ := serve(t,
		answer("", `{"count": 100, "after": "one"}`),
		answer("one", `{"count": 1, "after": "two"}`),
		answer("two", `{"count": 10, "after": null}`))

	if keys, err := db.Count(context.Background(), "", Bucket("b")); keys != 111 || err != nil {
		t.Errorf("got %d and %v", keys, err)
	}
}
