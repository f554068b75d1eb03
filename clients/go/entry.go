package ringkv

import (
	"encoding/base64"
	"strconv"
	"strings"
	"time"
)

// An Entry is the state of a key.
type Entry struct {
	Key         string
	Values      [][]byte // An absent key has none. Several values are siblings.
	Type        string   // It is "string", "hash" or "set". A counter is a string of decimal digits.
	Fields      map[string][]byte
	Members     []string
	Context     string    // It is the argument of Replacing. A scan has it only within one group or an index.
	Revision    uint64    // Only a consistent bucket has revisions.
	ExpiresAt   time.Time // It is zero if the key doesn't expire.
	Unconfirmed bool      // A later get may return an older state.
	KeyOnly     bool      // The key exists, but a scan with KeysOnly has left its values out.
	Cursor      string    // The row of an index has one. A scan with After(Cursor) continues behind this row.
}

// Found reports whether the key exists.
func (e Entry) Found() bool { return len(e.Values) > 0 || e.KeyOnly }

// Value returns the only value, or else ErrNotFound or ErrSiblings.
func (e Entry) Value() ([]byte, error) {
	if e.KeyOnly {
		return nil, failure(ErrNotFound, "the scan has left out the value of key %q, because of KeysOnly", e.Key)
	}
	switch len(e.Values) {
	case 0:
		return nil, failure(ErrNotFound, "key %q was not found", e.Key)
	case 1:
		return e.Values[0], nil
	}
	return nil, failure(ErrSiblings, "key %q has %d concurrent values; merge them with Modify", e.Key, len(e.Values))
}

// A Receipt acknowledges a write.
type Receipt struct {
	Revision    uint64
	Context     string
	OperationID string `json:"operation_id"`
}

// A wireText is a string that travels in base64.
type wireText string

func (t *wireText) UnmarshalText(text []byte) error {
	decoded, err := base64.StdEncoding.DecodeString(string(text))
	*t = wireText(decoded)
	return err
}

// A wireTime also takes a year above 9999, which time.Time refuses in JSON.
type wireTime struct{ value time.Time }

func (t *wireTime) UnmarshalText(text []byte) error {
	digits, rest, _ := strings.Cut(string(text), "-")
	year, err := strconv.Atoi(digits)
	if err != nil {
		return err
	}
	inLeapYear, err := time.Parse(time.RFC3339, "2000-"+rest)
	t.value = inLeapYear.AddDate(year-2000, 0, 0)
	return err
}

type wireEntry struct {
	Key         wireText            `json:"key_b64"`
	Fields      map[wireText][]byte `json:"fields_b64"`
	Members     []wireText          `json:"members_b64"`
	ExpiresAt   wireTime            `json:"expires_at"`
	Values      [][]byte
	Type        string
	Context     string
	Revision    uint64
	Unconfirmed bool
	Cursor      string
}

func (w wireEntry) entry() Entry {
	e := Entry{Key: string(w.Key), Values: w.Values, Type: w.Type, Context: w.Context, Revision: w.Revision,
		ExpiresAt: w.ExpiresAt.value, Unconfirmed: w.Unconfirmed, Cursor: w.Cursor}
	if e.Type == "" {
		e.Type = "string"
	}
	if w.Fields != nil {
		e.Fields = make(map[string][]byte, len(w.Fields))
	}
	for name, value := range w.Fields {
		e.Fields[string(name)] = value
	}
	for _, member := range w.Members {
		e.Members = append(e.Members, string(member))
	}
	return e
}

// clone never returns nil, which JSON would encode as null.
func clone(value []byte) []byte { return append([]byte{}, value...) }
