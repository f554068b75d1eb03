package ringkv

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

// A Conflict is a bucket's rule for concurrent writes.
type Conflict string

const (
	Siblings   Conflict = "siblings"   // All values are kept. This is the default.
	LWW        Conflict = "lww"        // The last writer wins.
	Consistent Conflict = "consistent" // A majority orders the writes. Conditions, atomic writes and locks need this.
)

// Indexes maps each name to one to three fields, as in {"by-age": {"status", "created:number"}}.
type Indexes map[string][]string

// BucketConfig holds the settings of a new bucket. Zero values mean the cluster's defaults.
type BucketConfig struct {
	Conflict  Conflict
	Separator string // One byte, such as "/", makes the bucket ordered.
	Scope     string
	R, W      int
	TTL       time.Duration
	ExistOK   bool // A bucket that exists with this conflict rule and separator is no error. It only gains Indexes.

	ChangeExisting bool     // It is like ExistOK, but the bucket gets the settings that are not zero.
	Indexes        *Indexes // It is a pointer, so that a BucketConfig can be compared with ==.

	// Force reuses a dropped name even if a member may not know of the drop. That member may then acknowledge
	// writes that are lost. Without Force, the Error has the Reason "DROP_UNCONFIRMED".
	Force bool
}

// CreateBucket returns once every member serves the bucket. It needs the role admin if it changes something.
// After an unknown outcome, call it again with ExistOK.
func (s *Store) CreateBucket(ctx context.Context, name string, config BucketConfig) error {
	ctx, cancel := s.withDeadline(ctx)
	defer cancel()
	body := map[string]any{"name": name, "r": config.R, "w": config.W, "ttl": durationText(config.TTL)}
	if config.Conflict != "" {
		body["conflict"] = config.Conflict
	}
	if config.Separator != "" {
		body["separator_b64"] = []byte(config.Separator)
	}
	if config.Scope != "" {
		body["scope"] = config.Scope
	}
	if config.Force {
		body["force"] = true
	}
	var indexes Indexes
	if config.Indexes != nil && len(*config.Indexes) > 0 {
		indexes = *config.Indexes
		body["indexes"] = indexes
	}
	_, err := s.do(ctx, newRequest(administering, http.MethodPost, "/v1/buckets", nil, &struct{}{}).withJSON(body))
	var refusal *Error
	if !config.ExistOK && !config.ChangeExisting || !errors.As(err, &refusal) || refusal.Reason != "BUCKET_EXISTS" {
		return err
	}
	var settings []Option
	for index, fields := range indexes { // The node leaves the ring as it is if the bucket has them all.
		settings = append(settings, AddIndex(index, fields...))
	}
	if config.ChangeExisting {
		settings = append(settings, config.settings()...)
	}
	if len(settings) == 0 {
		return nil
	}
	return s.ChangeBucket(ctx, name, settings...)
}

func (c BucketConfig) settings() (given []Option) {
	for _, o := range []Option{R(c.R), W(c.W), TTL(c.TTL), Scope(c.Scope)} {
		if o != R(0) && o != W(0) && o != TTL(0) && o != Scope("") {
			given = append(given, o)
		}
	}
	return given
}

// MaxBytes limits the size of a bucket, for ChangeBucket. 0 removes the limit.
func MaxBytes(limit uint64) Option {
	if limit == 0 {
		return Option{"MaxBytes", "max_size", "none"}
	}
	return Option{"MaxBytes", "max_size", strconv.FormatUint(limit, 10)}
}

// ChangeBucket changes the settings that it is given: R, W, TTL, Scope, MaxBytes, AddIndex and DropIndex.
// Here TTL(0) removes the ttl. It needs the role admin.
func (s *Store) ChangeBucket(ctx context.Context, name string, settings ...Option) error {
	body, indexes := map[string]any{}, Indexes{}
	for _, o := range settings {
		if o.name == "Bucket" || !o.isAmong("R W TTL Scope MaxBytes AddIndex DropIndex") {
			return invalid("ChangeBucket does not take the option %q", o.name)
		}
		if change, isIndex := o.value.(*indexChange); isIndex {
			indexes[change.name] = change.fields
			body["indexes"] = indexes
		} else {
			body[o.parameter] = o.value
		}
	}
	_, err := s.do(ctx, bucketRequest(http.MethodPatch, name).withJSON(body))
	return err
}

// DropBucket removes a bucket with all its keys. It needs the role admin.
func (s *Store) DropBucket(ctx context.Context, name string) error {
	_, err := s.do(ctx, bucketRequest(http.MethodDelete, name))
	return err
}

func bucketRequest(method, name string) *request {
	return newRequest(administering, method, "/v1/buckets/"+url.PathEscape(name), nil, &struct{}{})
}
