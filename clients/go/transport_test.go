package ringkv

import (
	"bytes"
	"io"
	"net/http"
	"testing"
)

func responseOf(body []byte, announced int64) *http.Response {
	return &http.Response{Body: io.NopCloser(bytes.NewReader(body)), ContentLength: announced}
}

func TestABodyOfAKnownLengthIsAllocatedOnce(t *testing.T) {
	body := make([]byte, 1<<20)
	// The response itself takes up to three allocations.
	if count := testing.AllocsPerRun(10, func() { readBody(responseOf(body, 1<<20)) }); count > 4 {
		t.Errorf("got %v allocations", count)
	}
}

func TestAnUnknownOrHugeLengthReservesNoMemory(t *testing.T) {
	for _, announced := range []int64{-1, 1 << 60} {
		if body, err := readBody(responseOf([]byte("{}"), announced)); err != nil || string(body) != "{}" {
			t.Errorf("length %d: got %q and %v", announced, body, err)
		}
	}
}
