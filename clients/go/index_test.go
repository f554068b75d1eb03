package ringkv

import (
	"context"
	"errors"
	"io"
	"math"
	"net/http"
	"testing"
)

func TestValuesHaveTheSpellingOfJSON(t *testing.T) {
	got := Index("i", LWW, int8(-1), uint64(math.MaxUint64), float32(0.1), 1e21, false).value
	if want := (indexQuery{"i", `["lww","-1","18446744073709551615","0.1","1e+21","false"]`}); got != want {
		t.Errorf("got %v", got)
	}
}

func TestAWrongScanOfAnIndexSendsNothing(t *testing.T) {
	db, requests := serve(t)
	for i, opts := range [][]Option{{Index("")}, {Index("i", nil)}, {Index("i", "\xff")}, {Index("i", []any{"a"})},
		{Index("i"), StartValue(math.NaN())}, {Index("i"), Follow()}, {UntilValue(1)}, {AddIndex("i", "a")}} {
		scan := db.Scan("", opts...)
		if scan.Next(context.Background()) || !errors.Is(scan.Err(), ErrInvalidArgument) || len(requests) > 0 {
			t.Errorf("case %d: got %v after %d requests", i, scan.Err(), len(requests))
		}
	}
}

func TestTheCursorOfAnIndexIsExactWithinAPage(t *testing.T) {
	db, _ := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"entries": [{"key_b64": "", "cursor": "a"}, {"key_b64": "", "cursor": "b"}], "after": "c"}`)
	})
	scan := db.Scan("", Index("i"))
	for _, want := range []string{"a", "c"} {
		if !scan.Next(context.Background()) || scan.Cursor() != want {
			t.Errorf("got the cursor %q and the error %v, want %q", scan.Cursor(), scan.Err(), want)
		}
	}
}

func TestTheReasonsOfIndexesHaveErrors(t *testing.T) {
	absent, building := &Error{Reason: "NO_SUCH_INDEX"}, &Error{Reason: "INDEX_BUILDING"}
	if !errors.Is(absent, ErrNoSuchIndex) || !errors.Is(building, ErrIndexBuilding) ||
		errors.Is(absent, ErrIndexBuilding) || errors.Is(building, ErrNoSuchIndex) {
		t.Error("a reason matches the wrong error")
	}
}

// Programs for release 0.4.0 may compare configurations, or use them as the keys of a map.
func TestABucketConfigIsComparable(t *testing.T) {
	indexed := BucketConfig{Indexes: &Indexes{"by-age": {"status", "created:number"}}}
	if known := map[BucketConfig]bool{indexed: true}; !known[indexed] || indexed == (BucketConfig{}) {
		t.Error("a configuration with indexes must equal only itself")
	}
}
