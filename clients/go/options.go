package ringkv

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"
)

// An Option adjusts a call. A call refuses an option that it would ignore. Of two equal options, the later counts.
type Option struct {
	name      string
	parameter string // It is empty unless the value travels in the query.
	value     any    // It is an error if the option's arguments were wrong.
}

// Bucket names the bucket, for any call or atomic entry. Without it, a call uses the default bucket.
func Bucket(name string) Option { return Option{"Bucket", "bucket", name} }

// IfRevision makes a write or an atomic entry depend on the key's revision. An absent key has the revision 0.
// The bucket must be consistent.
func IfRevision(revision uint64) Option { return Option{"IfRevision", "", revision} }

// Replacing makes a put or delete replace exactly the values that this Entry.Context or Receipt.Context has seen.
// An empty context replaces nothing.
func Replacing(context string) Option {
	if context == "" {
		context = "none"
	}
	return Option{"Replacing", "", context}
}

// TTL makes the value of a put or Modify expire. It must be positive, and the default is the bucket's ttl.
// To store a permanent value in a bucket with a ttl, call Update with Set(value).TTL(0).
func TTL(ttl time.Duration) Option { return Option{"TTL", "ttl", durationText(ttl)} }

// OperationID repeats the write that an Error names, so that it is applied at most once.
// The other arguments and the token must be the same as before.
func OperationID(id string) Option { return Option{"OperationID", "", id} }

// R is the number of replicas that must answer a get.
func R(replicas int) Option { return Option{"R", "r", replicas} }

// W is the number of replicas that must acknowledge the write of a single key.
func W(replicas int) Option { return Option{"W", "w", replicas} }

// Primary keeps fallback nodes from counting towards W.
func Primary() Option { return Option{"Primary", "primary", true} }

// Durability is "synced" or "buffered", for the write of a single key.
func Durability(level string) Option { return Option{"Durability", "durability", level} }

// Scope is "global" or "local". It chooses the sites whose replicas count.
func Scope(scope string) Option { return Option{"Scope", "scope", scope} }

const (
	quorumOptions = "W Primary Durability Scope"
	writeOptions  = quorumOptions + " IfRevision OperationID"
)

var (
	headerWord = regexp.MustCompile(`^[!-~]*$`)
	idForm     = regexp.MustCompile(`^[0-9a-f]{1,16}\.[0-9]{1,20}@[0-9a-f]{1,16}$`)
)

type options []Option

func (o Option) isAmong(names string) bool {
	return o.name == "Bucket" || o.name != "" && strings.Contains(" "+names+" ", " "+o.name+" ")
}

// checkOptions accepts Bucket and the options in names, which are separated by blanks.
func checkOptions(call string, opts options, names string) error {
	for _, o := range opts {
		switch refusal, _ := o.value.(error); {
		case !o.isAmong(names):
			return invalid("%s does not take the option %q", call, o.name)
		case refusal != nil:
			return refusal
		case o.name == "OperationID" && !idForm.MatchString(o.value.(string)):
			return invalid("%q is not an operation id", o.value)
		case o.name == "Replacing" && !headerWord.MatchString(o.value.(string)):
			return invalid("%q is not the context of an entry or a receipt", o.value)
		}
	}
	return nil
}

// only returns a new list with Bucket and the named options.
func (opts options) only(names string) (kept options) {
	for _, o := range opts {
		if o.isAmong(names) {
			kept = append(kept, o)
		}
	}
	return kept
}

func (opts options) has(name string) bool {
	for _, o := range opts {
		if o.name == name {
			return true
		}
	}
	return false
}

// valueOf returns the value of the named option, or else the fallback.
func valueOf[T any](opts options, name string, fallback T) T {
	for i := len(opts) - 1; i >= 0; i-- {
		if opts[i].name == name {
			return opts[i].value.(T)
		}
	}
	return fallback
}

func newRequest(kind requestKind, method, path string, opts options, result any) *request {
	r := &request{kind: kind, method: method, path: path, query: url.Values{}, header: http.Header{}, result: result}
	for _, o := range opts {
		switch text := fmt.Sprint(o.value); {
		case o.name == "IfRevision":
			r.header.Set("If-Match", `"`+text+`"`)
		case o.name == "Replacing":
			r.header.Set(contextHeader, text)
		case o.name == "OperationID":
			r.id, r.unknown = text, true
		case o.name == "Index":
			r.query.Set("index", o.value.(indexQuery).name)
			r.query.Set("equal", o.value.(indexQuery).equal)
		case o.name == "Entries":
			r.query["entry_b64"] = *o.value.(*[]string)
		case text == "":
			r.query.Del(o.parameter)
		case o.parameter != "":
			r.query.Set(o.parameter, text)
		}
	}
	return r
}

func (r *request) withKey(key string) *request {
	r.query.Set("key_b64", inQuery(key))
	return r
}

func inQuery(key string) string { return base64.RawURLEncoding.EncodeToString([]byte(key)) }
