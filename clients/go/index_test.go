package ringkv

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"math"
	"net/http"
	"testing"
	"time"
)

func TestValuesHaveTheSpellingOfJSON(t *testing.T) {
	got := Index("i", LWW, int8(-1), uint64(math.MaxUint64), float32(0.1), 1e21, false).value
	if want := (indexQuery{"i", `["lww","-1","18446744073709551615","0.1","1e+21","false"]`}); got != want {
		t.Errorf("got %v", got)
	}
}

type status int

func (s status) MarshalText() ([]byte, error) {
	if s != 1 {
		return nil, errors.New("no such status")
	}
	return []byte("<open>"), nil
}

type level string

func (*level) MarshalJSON() ([]byte, error) { return []byte(" 2.50 "), nil }
func (*level) MarshalText() ([]byte, error) { return []byte("ignored"), nil }

func TestAValueThatMarshalsItselfHasThatSpelling(t *testing.T) {
	high := level("high")
	for value, want := range map[any]string{status(1): "<open>", &high: "2.50", high: "high",
		time.Unix(0, 0).UTC(): "1970-01-01T00:00:00Z"} {
		if Index("i", value) != Index("i", want) || StartValue(value) != StartValue(want) {
			t.Errorf("got %v, want %q", Index("i", value).value, want)
		}
	}
}

func TestAValueMustMarshalAsAScalar(t *testing.T) {
	for _, value := range []any{status(2), (*level)(nil), json.RawMessage("{}"), json.RawMessage("[1]")} {
		if text, err := spelling("Index", value); !errors.Is(err, ErrInvalidArgument) {
			t.Errorf("%#v: got %q and %v", value, text, err)
		}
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

// Programs may compare configurations, or use them as the keys of a map.
func TestABucketConfigIsComparable(t *testing.T) {
	indexed := BucketConfig{Indexes: &Indexes{"by-age": {"status", "created:number"}}}
	if known := map[BucketConfig]bool{indexed: true}; !known[indexed] || indexed == (BucketConfig{}) {
		t.Error("a configuration with indexes must equal only itself")
	}
}
