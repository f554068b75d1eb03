package ringkv

import (
	"context"
	"net/http"
	"strconv"
	"time"
)

// An Operation is one step of an update, and results in a number. Unless its function says otherwise, the number is
// 1 if the step has set, added or removed something, and 0 if not.
type Operation struct{ fields map[string]any }

func op(name string) Operation { return Operation{map[string]any{"op": name}} }

func (o Operation) with(name string, value any) Operation {
	fields := map[string]any{}
	for k, v := range o.fields {
		fields[k] = v
	}
	fields[name] = value
	return Operation{fields}
}

// Set replaces the key's value with a string.
func Set(value []byte) Operation { return op("set").with("value_b64", clone(value)) }

// Append extends a string. The number is its new length.
func Append(value []byte) Operation { return op("append").with("value_b64", clone(value)) }

// Remove deletes the key.
func Remove() Operation { return op("delete") }

// Increment adds to a counter. The number is its new value.
func Increment(amount int64) Operation { return op("incr").with("by", amount) }

// AtLeast fails the write with ErrOutOfBounds if the counter is lower. The number is the counter's value.
// The bucket must be consistent.
func AtLeast(bound int64) Operation { return op("at_least").with("bound", bound) }

// AtMost is like AtLeast, but fails the write if the counter is higher.
func AtMost(bound int64) Operation { return op("at_most").with("bound", bound) }

// HashSet sets a field of a hash. The number is 1 if the field is new.
func HashSet(field string, value []byte) Operation {
	return op("hset").Field(field).with("value_b64", clone(value))
}

// HashDelete removes a field from a hash.
func HashDelete(field string) Operation { return op("hdel").Field(field) }

// HashIncrement adds to a field of a hash. The number is its new value.
func HashIncrement(field string, amount int64) Operation { return Increment(amount).Field(field) }

// SetAdd adds a member to a set.
func SetAdd(member string) Operation { return op("sadd").with("member_b64", []byte(member)) }

// SetRemove removes a member from a set.
func SetRemove(member string) Operation { return op("srem").with("member_b64", []byte(member)) }

// Expire makes the key expire after this time.
func Expire(ttl time.Duration) Operation { return op("expire").TTL(ttl) }

// Persist removes the key's expiry.
func Persist() Operation { return op("persist") }

// Field applies AtLeast or AtMost to a field of a hash.
func (o Operation) Field(name string) Operation { return o.with("field_b64", []byte(name)) }

// TTL makes the value of Set expire.
func (o Operation) TTL(ttl time.Duration) Operation { return o.with("ttl", durationText(ttl)) }

// IfAbsent skips Set, HashSet or Expire if the key, field or expiry exists. It is exact only in a consistent bucket.
func (o Operation) IfAbsent() Operation { return o.with("if_absent", true) }

// IfPresent skips Set or Expire unless the key or expiry exists. It is exact only in a consistent bucket.
func (o Operation) IfPresent() Operation { return o.with("if_present", true) }

// An UpdateResult has one number for each operation.
type UpdateResult struct {
	Receipt
	Numbers []int64
	Written bool // It is false if the operations changed nothing.
}

// Update applies operations to one key, in order and in one step. If one of them fails, nothing is written.
func (s *Store) Update(ctx context.Context, key string, ops []Operation, opts ...Option) (UpdateResult, error) {
	if err := checkOptions("Update", opts, writeOptions); err != nil {
		return UpdateResult{}, err
	}
	var got struct {
		UpdateResult
		Results []wireNumber
	}
	body := map[string]any{"key_b64": []byte(key), "ops": wireOperations(ops)}
	_, err := s.do(ctx, newRequest(writing, http.MethodPost, "/v1/update", opts, &got).withJSON(body))
	got.Numbers = numbersOf(got.Results)
	if err == nil && len(got.Numbers) != len(ops) {
		err = failure(ErrUnknownOutcome, "key %q: %d operations got %d results", key, len(ops), len(got.Numbers))
	}
	return got.UpdateResult, err
}

// Increment adds to a counter, and returns its new value. An absent key counts as 0.
func (s *Store) Increment(ctx context.Context, key string, amount int64, opts ...Option) (int64, error) {
	result, err := s.Update(ctx, key, []Operation{Increment(amount)}, opts...)
	if err != nil {
		return 0, err
	}
	return result.Numbers[0], nil
}

func wireOperations(ops []Operation) []any {
	documents := make([]any, len(ops))
	for i, o := range ops {
		documents[i] = o.fields
	}
	return documents
}

// A wireNumber is an integer that travels as a string.
type wireNumber struct{ value int64 }

func (n *wireNumber) UnmarshalText(text []byte) (err error) {
	n.value, err = strconv.ParseInt(string(text), 10, 64)
	return err
}

func numbersOf(results []wireNumber) (numbers []int64) {
	for _, n := range results {
		numbers = append(numbers, n.value)
	}
	return numbers
}
