// The driver lets the harness call the Go module. ../README.md describes its protocol.
package main

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"ringkv"
)

type object = map[string]any

// A blob travels in hex.
type blob string

func (b *blob) UnmarshalText(text []byte) error {
	decoded, err := hex.DecodeString(string(text))
	*b = blob(decoded)
	return err
}

// A request is a line of the input, an operation, or an entry of an atomic write.
type request struct {
	ID, Request                             int
	Call, Op, Name, Conflict, Action, Token string
	Handle                                  any
	Addresses                               []string
	Key, Value, Prefix, Member              blob
	Field, Start, Until                     *blob
	Keys, Names                             []blob
	Bucket, Context, After, Owner, Scope    *string
	Operations, Entries, Items              []request
	Attempts, Limit, R                      *int
	Reverse                                 bool
	Index                                   *string
	Equal                                   []any
	Indexes                                 []request
	Fields                                  []string

	Amount      *int64   `json:",string"`
	IfRevision  *uint64  `json:"if_revision,string"`
	OperationID *string  `json:"operation_id"`
	Credentials *string  `json:"credentials_file"`
	CAFile      string   `json:"ca_file"`
	OrderedBy   string   `json:"ordered_by"`
	KeysOnly    bool     `json:"keys_only"`
	Change      bool     `json:"change_existing"`
	Force       bool     `json:"force"`
	ExistOK     bool     `json:"exist_ok"`
	PageSize    *int     `json:"page_size"`
	LeaveAfter  int      `json:"leave_after"`
	Timeout     *int     `json:"timeout_ms"`
	TTL         *int     `json:"ttl_ms"`
	Lease       *int     `json:"lease_ms"`
	Wait        *int     `json:"wait_ms"`
	MaxBytes    *uint64  `json:"max_bytes"`
	Cancel      *float64 `json:"cancel_ms"`
	StartValue  *any     `json:"start_value"`
	UntilValue  *any     `json:"until_value"`
}

var (
	db               *ringkv.Store
	handles, cancels sync.Map
	runs             atomic.Int64
	errThrown        = errors.New("the function's own error")
)

func ms(n int) time.Duration                  { return time.Duration(n) * time.Millisecond }
func toHex[T string | []byte](value T) string { return hex.EncodeToString([]byte(value)) }
func decimal(n int64) string                  { return fmt.Sprint(n) }

func each[T, U any](items []T, convert func(T) U) []U {
	converted := []U{}
	for _, item := range items {
		converted = append(converted, convert(item))
	}
	return converted
}

func add[T any](opts []ringkv.Option, value *T, option func(T) ringkv.Option) []ringkv.Option {
	if value == nil {
		return opts
	}
	return append(opts, option(*value))
}

func indexValue(value any) any {
	wrapped, isInteger := value.(object)
	if !isInteger {
		return value
	}
	if signed, err := strconv.ParseInt(wrapped["integer"].(string), 10, 64); err == nil {
		return signed
	}
	unsigned, _ := strconv.ParseUint(wrapped["integer"].(string), 10, 64)
	return unsigned
}

func (r request) indexChange() ringkv.Option {
	if r.Fields == nil {
		return ringkv.DropIndex(r.Name)
	}
	return ringkv.AddIndex(r.Name, r.Fields...)
}

func (r request) options() []ringkv.Option {
	opts := add(nil, r.Bucket, ringkv.Bucket)
	opts = add(opts, r.Context, ringkv.Replacing)
	opts = add(opts, r.IfRevision, ringkv.IfRevision)
	opts = add(opts, r.OperationID, ringkv.OperationID)
	opts = add(opts, r.R, ringkv.R)
	opts = add(opts, r.Scope, ringkv.Scope)
	opts = add(opts, r.Attempts, ringkv.Attempts)
	opts = add(opts, r.PageSize, ringkv.PageSize)
	opts = add(opts, r.Limit, ringkv.Limit)
	opts = add(opts, r.MaxBytes, ringkv.MaxBytes)
	opts = add(opts, r.After, ringkv.After)
	opts = add(opts, r.Owner, ringkv.Owner)
	opts = add(opts, (*string)(r.Start), ringkv.Start)
	opts = add(opts, (*string)(r.Until), ringkv.Until)
	opts = add(opts, r.TTL, func(n int) ringkv.Option { return ringkv.TTL(ms(n)) })
	opts = add(opts, r.Lease, func(n int) ringkv.Option { return ringkv.Lease(ms(n)) })
	opts = add(opts, r.Wait, func(n int) ringkv.Option { return ringkv.Wait(ms(n)) })
	opts = add(opts, r.Index, func(name string) ringkv.Option { return ringkv.Index(name, each(r.Equal, indexValue)...) })
	opts = add(opts, r.StartValue, func(value any) ringkv.Option { return ringkv.StartValue(indexValue(value)) })
	opts = add(opts, r.UntilValue, func(value any) ringkv.Option { return ringkv.UntilValue(indexValue(value)) })
	if r.Names != nil {
		opts = append(opts, ringkv.Entries(each(r.Names, func(name blob) string { return string(name) })...))
	}
	if r.Reverse {
		opts = append(opts, ringkv.Reverse())
	}
	if r.KeysOnly {
		opts = append(opts, ringkv.KeysOnly())
	}
	return opts
}

func or[T any](value *T, fallback T) T {
	if value == nil {
		return fallback
	}
	return *value
}

func (r request) operation() ringkv.Operation {
	field, value, amount := string(or(r.Field, "")), []byte(r.Value), or(r.Amount, 1)
	op := map[string]ringkv.Operation{
		"set":            ringkv.Set(value),
		"append":         ringkv.Append(value),
		"delete":         ringkv.Remove(),
		"increment":      ringkv.Increment(amount),
		"hash_set":       ringkv.HashSet(field, value),
		"hash_delete":    ringkv.HashDelete(field),
		"hash_increment": ringkv.HashIncrement(field, amount),
		"set_add":        ringkv.SetAdd(string(r.Member)),
		"set_remove":     ringkv.SetRemove(string(r.Member)),
		"expire":         ringkv.Expire(ms(or(r.TTL, 0))),
		"persist":        ringkv.Persist(),
		"at_least":       ringkv.AtLeast(amount),
		"at_most":        ringkv.AtMost(amount),
	}[r.Op]
	if r.Field != nil && (r.Op == "at_least" || r.Op == "at_most") {
		return op.Field(field)
	}
	if r.TTL != nil && r.Op == "set" {
		return op.TTL(ms(*r.TTL))
	}
	return op
}

func (r request) atomicEntry() ringkv.AtomicEntry {
	key, opts := string(r.Key), r.options()
	return map[string]ringkv.AtomicEntry{
		"put":    ringkv.Put(key, []byte(r.Value), opts...),
		"delete": ringkv.Delete(key, opts...),
		"update": ringkv.Update(key, each(r.Operations, request.operation), opts...),
		"get":    ringkv.Get(key, opts...),
		"check":  ringkv.Check(key, opts...),
	}[r.Op]
}

func (r request) modify(values [][]byte) ([]byte, error) {
	runs.Add(1)
	endings := map[string]error{"delete": ringkv.DeleteKey, "keep": ringkv.KeepKey, "throw": errThrown}
	return append(bytes.Join(values, nil), r.Value...), endings[r.Action]
}

func (r request) transact(tx *ringkv.Transaction) error {
	runs.Add(1)
	for _, key := range r.Keys {
		read, err := tx.Get(string(key))
		if err != nil {
			return err
		}
		if r.Action == "delete" {
			tx.Delete(string(key))
		} else if r.Action != "keep" {
			tx.Put(string(key), append(bytes.Join(read.Values, nil), r.Value...))
		}
	}
	if r.Action == "throw" {
		return errThrown
	}
	return nil
}

func entry(e ringkv.Entry) object {
	fields := object{}
	for name, value := range e.Fields {
		fields[toHex(name)] = toHex(value)
	}
	out := object{"key": toHex(e.Key), "values": each(e.Values, toHex[[]byte]), "revision": fmt.Sprint(e.Revision),
		"context": e.Context, "type": e.Type, "fields": fields, "members": each(e.Members, toHex[string]), "cursor": e.Cursor}
	out["unconfirmed"] = e.Unconfirmed
	if !e.ExpiresAt.IsZero() {
		out["expires_at_ms"] = e.ExpiresAt.UnixMilli()
	}
	return out
}

func atomicResult(r ringkv.AtomicResult) object {
	out := entry(r.Entry)
	out["numbers"] = each(r.Numbers, decimal)
	return out
}

func receipt(r ringkv.Receipt, err error) (any, error) {
	return object{"revision": fmt.Sprint(r.Revision), "operation_id": r.OperationID}, err
}

func batch[T any](results []ringkv.Result[T], convert func(T, error) (any, error)) []any {
	return each(results, func(r ringkv.Result[T]) any {
		out, err := convert(r.Value, r.Err)
		if err != nil {
			return object{"error": failure(err)}
		}
		return out
	})
}

func (r request) item() ringkv.Item { return ringkv.Item{Key: string(r.Key), Value: []byte(r.Value)} }

func got(e ringkv.Entry, err error) (any, error) { return entry(e), err }

func failure(err error) object {
	var e *ringkv.Error
	if !errors.As(err, &e) {
		return object{"code": "FOREIGN", "message": err.Error()}
	}
	out := object{"code": e.Code, "outcome": e.Outcome, "message": e.Message, "revision": fmt.Sprint(e.Revision)}
	for name, value := range (object{"operation_id": e.OperationID, "reason": e.Reason, "index": e.Index}) {
		if value != "" && value != -1 {
			out[name] = value
		}
	}
	return out
}

// tasks leaves out the goroutines of connections, which the store keeps for later calls.
func tasks() int {
	stacks := make([]byte, 16<<20)
	stacks = stacks[:runtime.Stack(stacks, true)]
	connections := bytes.Count(stacks, []byte("created by net/http.(*Transport).dialConn"))
	return 1 + bytes.Count(stacks, []byte("\n\n")) - connections
}

func (r request) connect() (err error) {
	config := ringkv.Config{Token: r.Token, Timeout: ms(or(r.Timeout, 0))}
	if r.Credentials != nil {
		db, err = ringkv.ConnectWithCredentials(*r.Credentials, r.Addresses, config)
		return err
	}
	if r.CAFile != "" {
		if config.CA, err = os.ReadFile(r.CAFile); err != nil {
			return err
		}
	}
	db, err = ringkv.Connect(r.Addresses, config)
	return err
}

func (r request) run(ctx context.Context) (any, error) {
	// The timeout of a lock or a feed is meant for its single requests, not for its wait.
	if r.Timeout != nil && r.Call != "lock" && r.Call != "next" && r.Call != "changes" {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, ms(*r.Timeout))
		defer cancel()
	}
	if r.Cancel != nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Duration(*r.Cancel*float64(time.Millisecond)))
		defer cancel()
	}
	return r.call(ctx)
}

func (r request) call(ctx context.Context) (any, error) {
	switch key, opts := string(r.Key), r.options(); r.Call {
	case "connect":
		return nil, r.connect()
	case "close":
		return nil, db.Close()
	case "create_bucket":
		config := ringkv.BucketConfig{Conflict: ringkv.Conflict(r.Conflict), Separator: r.OrderedBy,
			TTL: ms(or(r.TTL, 0)), ChangeExisting: r.Change, ExistOK: r.ExistOK, Force: r.Force,
			Indexes: &ringkv.Indexes{}}
		for _, index := range r.Indexes {
			(*config.Indexes)[index.Name] = index.Fields
		}
		return nil, db.CreateBucket(ctx, r.Name, config)
	case "update_bucket":
		return nil, db.ChangeBucket(ctx, r.Name, append(opts, each(r.Indexes, request.indexChange)...)...)
	case "drop_bucket":
		return nil, db.DropBucket(ctx, r.Name)
	case "get":
		return got(db.Get(ctx, key, opts...))
	case "count":
		return db.Count(ctx, string(r.Prefix), opts...)
	case "get_many":
		return batch(db.GetMany(ctx, each(r.Keys, func(key blob) string { return string(key) }), opts...), got), nil
	case "put_many":
		return batch(db.PutMany(ctx, each(r.Items, request.item), opts...), receipt), nil
	case "put":
		return receipt(db.Put(ctx, key, []byte(r.Value), opts...))
	case "delete":
		return receipt(db.Delete(ctx, key, opts...))
	case "increment":
		count, err := db.Increment(ctx, key, or(r.Amount, 1), opts...)
		return decimal(count), err
	case "update":
		result, err := db.Update(ctx, key, each(r.Operations, request.operation), opts...)
		return each(result.Numbers, decimal), err
	case "modify":
		return receipt(db.Modify(ctx, key, r.modify, opts...))
	case "atomic":
		results, err := db.Atomic(ctx, each(r.Entries, request.atomicEntry), opts...)
		return each(results, atomicResult), err
	case "transact":
		return nil, db.Transact(ctx, r.transact, opts...)
	case "scan", "scan_part":
		scan, entries := db.Scan(string(r.Prefix), opts...), []object{}
		for scan.Next(ctx) {
			entries = append(entries, entry(scan.Entry()))
			if len(entries) == r.LeaveAfter {
				break
			}
		}
		if r.Call == "scan_part" {
			return object{"entries": entries, "cursor": scan.Cursor()}, scan.Err()
		}
		return entries, scan.Err()
	case "runs":
		return runs.Load(), nil
	case "tasks":
		return tasks(), nil
	case "cancel":
		if cancel, ok := cancels.Load(r.Request); ok {
			cancel.(context.CancelFunc)()
		}
		return nil, nil
	}
	return r.runWithHandle(ctx)
}

func (r request) runWithHandle(ctx context.Context) (any, error) {
	switch handle, _ := handles.Load(r.Handle); r.Call {
	case "watch":
		handles.Store(r.Handle, db.Watch(string(r.Key), r.options()...))
		return nil, nil
	case "follow":
		handles.Store(r.Handle, db.Scan(string(r.Prefix), append(r.options(), ringkv.Follow())...))
		return nil, nil
	case "next":
		if scan, ok := handle.(*ringkv.Scanner); ok {
			scan.Next(ctx)
			return entry(scan.Entry()), scan.Err()
		}
		watch := handle.(*ringkv.Watcher)
		watch.Next(ctx)
		out := entry(watch.Entry())
		out["cursor"] = watch.Cursor()
		return out, watch.Err()
	case "mirror":
		mirror, err := db.Mirror(ctx, string(r.Prefix), r.options()...)
		handles.Store(r.Handle, mirror)
		return nil, err
	case "entries":
		return each(handle.(*ringkv.Mirror).Entries(), entry), nil
	case "changes":
		keys, err := handle.(*ringkv.Mirror).Changes(ctx)
		return each(keys, toHex[string]), err
	case "lock":
		lock, err := db.Lock(ctx, r.Name, r.options()...)
		if err != nil {
			return nil, err
		}
		handles.Store(r.Handle, lock)
		return fmt.Sprint(lock.Token()), nil
	case "held":
		return handle.(*ringkv.Lock).Held(), nil
	case "release":
		if lock, ok := handle.(*ringkv.Lock); ok {
			return nil, lock.Release()
		}
		return nil, handle.(*ringkv.Mirror).Close()
	}
	return nil, fmt.Errorf("there is no call %q", r.Call)
}

func main() {
	var running sync.WaitGroup
	input, output := json.NewDecoder(os.Stdin), log.New(os.Stdout, "", 0)
	for {
		var r request
		if err := input.Decode(&r); err == io.EOF {
			break
		} else if err != nil {
			log.Fatal(err)
		}
		ctx, cancel := context.WithCancel(context.Background())
		cancels.Store(r.ID, cancel)
		running.Add(1)
		go func() {
			defer running.Done()
			defer cancels.Delete(r.ID)
			result, err := r.run(ctx)
			answer := object{"id": r.ID, "result": result}
			if err != nil {
				answer = object{"id": r.ID, "error": failure(err)}
			}
			line, err := json.Marshal(answer)
			if err != nil {
				log.Fatal(err)
			}
			output.Printf("%s", line)
		}()
	}
	running.Wait()
}
