package ringkv

import (
	"context"
	"errors"
	"net/http"
	"time"
)

// A Conflict is a bucket's rule for concurrent writes.
type Conflict string

const (
	Siblings   Conflict = "siblings"   // All values are kept. This is the default.
	LWW        Conflict = "lww"        // The last writer wins.
	Consistent Conflict = "consistent" // A majority orders the writes. Conditions, atomic writes and locks need this.
)

// BucketConfig holds the settings of a new bucket. Zero values mean the cluster's defaults.
type BucketConfig struct {
	Conflict  Conflict
	Separator string // One byte, such as "/", makes the bucket ordered.
	Scope     string
	R, W      int
	TTL       time.Duration
	ExistOK   bool // A bucket that exists with this conflict rule and separator is no error.
}

// CreateBucket returns once every member serves the bucket. It needs the role admin.
// After an unknown outcome, call it again with ExistOK.
func (s *Store) CreateBucket(ctx context.Context, name string, config BucketConfig) error {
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
	_, err := s.do(ctx, newRequest(administering, http.MethodPost, "/v1/buckets", nil, &struct{}{}).withJSON(body))
	var refusal *Error
	if config.ExistOK && errors.As(err, &refusal) && refusal.Reason == "BUCKET_EXISTS" {
		return nil
	}
	return err
}
