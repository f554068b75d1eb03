package ringkv

import (
	"context"
	"crypto/x509"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"reflect"
	"sync"
	"testing"
	"time"
)

// serve returns a store whose node handles its requests with these handlers, and then acknowledges all others.
// The channel gets each request's operation id.
func serve(t *testing.T, handlers ...http.HandlerFunc) (*Store, chan string) {
	ids, script := make(chan string, 100), make(chan http.HandlerFunc, len(handlers))
	for _, handler := range handlers {
		script <- handler
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ids <- r.Header.Get(idHeader)
		select {
		case handler := <-script:
			handler(w, r)
		default:
			acknowledge(w, r)
		}
	}))
	t.Cleanup(server.Close)
	db, err := Connect([]string{server.URL}, Config{Timeout: time.Minute, TryTimeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return db, ids
}

func acknowledge(w http.ResponseWriter, r *http.Request) {
	w.Header().Set(idHeader, r.Header.Get(idHeader))
	io.WriteString(w, `{"results": ["1"], "revision": 1}`)
}

func hangUp(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

func errorOf[T any](_ T, err error) error { return err }

var writes = map[string]func(*Store) error{
	"put":       func(db *Store) error { return errorOf(db.Put(context.Background(), "k", []byte("v"))) },
	"empty put": func(db *Store) error { return errorOf(db.Put(context.Background(), "k", nil)) },
	"delete":    func(db *Store) error { return errorOf(db.Delete(context.Background(), "k")) },
	"increment": func(db *Store) error { return errorOf(db.Increment(context.Background(), "k", 1)) },
}

func TestAFirstTryIsSentOnceWhenAReusedConnectionBreaks(t *testing.T) {
	for name, write := range writes {
		db, ids := serve(t, acknowledge, hangUp)
		if first, second := write(db), write(db); first != nil || second != nil || len(ids) != 3 {
			t.Fatalf("%s: got %v and %v after %d requests", name, first, second, len(ids))
		}
		<-ids
		if firstTry, repetition := <-ids, <-ids; firstTry != "new "+repetition {
			t.Errorf("%s: %q was followed by %q", name, firstTry, repetition)
		}
	}
}

func TestARedirectOrAForeignSuccessLeavesAWriteUnknown(t *testing.T) {
	for name, write := range writes {
		for _, status := range []int{200, 301, 302, 303, 307, 308} {
			status := status
			db, ids := serve(t, func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Location", "/elsewhere")
				w.WriteHeader(status)
				io.WriteString(w, "{}")
			})
			if err := write(db); !errors.Is(err, ErrUnknownOutcome) || errors.Is(err, ErrFailed) || len(ids) != 1 {
				t.Errorf("%s, status %d: got %v after %d requests", name, status, err, len(ids))
			}
		}
	}
}

func TestACancelledWriteIsUnknownOnlyIfItWasSent(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	db, _ := serve(t, func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	})
	for _, want := range []error{ErrUnknownOutcome, ErrFailed} {
		if _, err := db.Delete(ctx, "k"); !errors.Is(err, want) || !errors.Is(err, context.Canceled) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}

func TestABadOptionIsRefusedBeforeAnythingIsSent(t *testing.T) {
	db, ids := serve(t)
	for _, o := range []Option{{}, TTL(time.Second), OperationID(""), OperationID("new 1.1@1"), Replacing("a\n")} {
		if _, err := db.Delete(context.Background(), "k", o); !errors.Is(err, ErrInvalidArgument) || len(ids) != 0 {
			t.Errorf("%v: got %v after %d requests", o, err, len(ids))
		}
	}
}

func TestATransactionKeepsTheBoundAndConditionOfAnEarlierChange(t *testing.T) {
	tx := Transaction{bucket: "b"}
	tx.Update("k", []Operation{AtLeast(1)}, IfRevision(7))
	tx.Put("k", nil, TTL(time.Microsecond), Bucket("b"))
	want := Update("k", []Operation{AtLeast(1), Set(nil).TTL(time.Millisecond)}, Bucket("b"), IfRevision(7)).document()
	if got := tx.keys[0].change.document(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}

	tx.Delete("k", IfRevision(8))
	tx.Delete("other")
	if _, err := tx.commit(); !errors.Is(err, ErrInvalidArgument) {
		t.Errorf("two different conditions gave %v", err)
	}
}

func refusal(status int, code Code) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("ETag", `"0"`)
		w.WriteHeader(status)
		io.WriteString(w, `{"error": {"code": "`+string(code)+`", "outcome": "failed"}}`)
	}
}

// untrusted returns a node whose certificate no store accepts.
func untrusted(t *testing.T) *endpoint {
	server := httptest.NewUnstartedServer(nil)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	return &endpoint{url: server.URL}
}

func TestOneBadCertificateDoesNotEndTheTriesAtOtherNodes(t *testing.T) {
	busy := refusal(429, ErrOverloaded)
	db, _ := serve(t, busy, busy)
	db.endpoints = append(db.endpoints, untrusted(t))
	if err := writes["put"](db); err != nil {
		t.Error(err)
	}
}

func TestALockDoesNotWaitAtAWrongPathOrWithAWrongCA(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	db, _ := serve(t, refusal(404, "NO_SUCH_ROUTE"))
	if _, err := db.Lock(ctx, "k", Lease(time.Hour)); !errors.Is(err, Code("NO_SUCH_ROUTE")) {
		t.Fatalf("a wrong path gave %v", err)
	}
	db.endpoints[0] = untrusted(t)
	if _, err := db.Lock(ctx, "k", Lease(time.Hour)); !errors.As(err, &x509.UnknownAuthorityError{}) {
		t.Errorf("a wrong CA gave %v", err)
	}
}

func TestCloseReleasesALock(t *testing.T) {
	db, ids := serve(t, refusal(404, ErrNotFound))
	lock, err := db.Lock(context.Background(), "k", Lease(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	db.Close()
	if requests, err := len(ids), lock.Release(); requests != 3 || err != nil {
		t.Errorf("got %v after %d requests, want a get, a put and a delete", err, requests)
	}
}

func TestAKeyMayExpireAfterTheYear9999(t *testing.T) {
	times := map[string]int64{"2028-02-29T00:00:00.001Z": 1835395200001, "33658-09-27T01:46:40.000Z": 1e15}
	for text, ms := range times {
		body := `{"values": [""], "expires_at": "` + text + `"}`
		db, _ := serve(t, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, body) })
		if entry, err := db.Get(context.Background(), "k"); err != nil || entry.ExpiresAt.UnixMilli() != ms {
			t.Errorf("%s: got %v and %v", text, entry.ExpiresAt, err)
		}
	}
}

func TestAScanWithoutValuesFindsItsKeysAndItsCursorSkipsNone(t *testing.T) {
	db, _ := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"entries": [{"key_b64": "YQ=="}, {"key_b64": "Yg=="}], "after": "behind"}`)
	})
	scan := db.Scan("", KeysOnly(), After("before"))
	for _, want := range []string{inQuery("key.YQ=="), "behind"} {
		if !scan.Next(context.Background()) || !scan.Entry().Found() || scan.Cursor() != want {
			t.Errorf("got %v, %q and %v, want the cursor %q", scan.Entry(), scan.Cursor(), scan.Err(), want)
		}
	}
}

func TestACancelledWaitIsNoReasonToLeaveANode(t *testing.T) {
	node := endpoint{silentSince: time.Now().Add(-time.Hour), gaveUpAt: time.Now().Add(time.Hour)}
	if node.noteSilence(time.Now().Add(time.Hour)) || !node.noteSilence(time.Now()) {
		t.Error("only an answer that was due may count")
	}
}

func TestAWatchOutlastsAFailedPollOnlyAfterItsFirstAnswer(t *testing.T) {
	failed := refusal(500, ErrUnavailable) // This status ends a poll at once.
	news := func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, `{"changed": true, "after": "a"}`) }
	db, _ := serve(t, failed, news, failed, news)
	watch := db.Watch("k")
	for i, want := range []bool{false, true, true} {
		if watch.Next(context.Background()) != want {
			t.Errorf("call %d gave %v", i, watch.Err())
		}
	}
}

func TestAnIdleHourIsNoSilence(t *testing.T) {
	now := time.Now()
	node := endpoint{silentSince: now.Add(-time.Hour), gaveUpAt: now.Add(-time.Hour)}
	if node.noteSilence(now); now.Sub(node.silentSince) > idleMax {
		t.Errorf("the silence has lasted %v", now.Sub(node.silentSince))
	}
}

func TestCloseReleasesALockWhoseWriteIsUnderWay(t *testing.T) {
	arrived, closing := make(chan bool), make(chan context.Context, 1)
	db, ids := serve(t, refusal(404, ErrNotFound), func(w http.ResponseWriter, r *http.Request) {
		close(arrived)
		<-(<-closing).Done()
		acknowledge(w, r)
	})
	closing <- db.closing
	go db.Lock(context.Background(), "k", Lease(time.Hour))
	<-arrived
	if db.Close(); len(ids) != 3 {
		t.Errorf("got %d requests, want a get, a put and a delete", len(ids))
	}
}

func TestAScanResumesWithinItsFirstPage(t *testing.T) {
	page := func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("after") == "" {
			io.WriteString(w, `{"entries": [{"key_b64": "YQ=="}, {"key_b64": "Yg=="}]}`)
		}
	}
	db, _ := serve(t, page)
	scan := db.Scan("", After(db.Scan("").Cursor()))
	for _, hasEnded := range []bool{false, true} {
		if !scan.Next(context.Background()) || (scan.Cursor() == "") != hasEnded {
			t.Errorf("got the cursor %q and %v", scan.Cursor(), scan.Err())
		}
	}
}

func TestARetriedFollowStillWaits(t *testing.T) {
	db, _ := serve(t, refusal(429, ErrOverloaded), func(w http.ResponseWriter, r *http.Request) {
		if wait := r.FormValue("wait"); wait != "1ms" {
			t.Errorf("the wait is %q", wait)
		}
		refusal(400, ErrInvalidArgument)(w, r)
	})
	db.Scan("", Follow()).Next(context.Background())
}

func TestChangeExistingHasOneDeadline(t *testing.T) {
	db, _ := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		time.Sleep(100 * time.Millisecond)
		w.WriteHeader(409)
		io.WriteString(w, `{"error": {"code": "CONDITION_FAILED", "outcome": "failed", "reason": "BUCKET_EXISTS"}}`)
	}, func(w http.ResponseWriter, r *http.Request) {
		if got, _ := time.ParseDuration(r.FormValue("timeout")); got > (time.Minute-100*time.Millisecond)*4/5 {
			t.Errorf("the change has the timeout %v", got)
		}
		acknowledge(w, r)
	})
	if err := db.CreateBucket(context.Background(), "b", BucketConfig{R: 1, ChangeExisting: true}); err != nil {
		t.Error(err)
	}
}

func TestAChangeOfABucketAvoidsAConnectionThatTheNodeIsClosing(t *testing.T) {
	var used sync.Map
	oncePerConnection := func(w http.ResponseWriter, r *http.Request) {
		if _, isReused := used.LoadOrStore(r.RemoteAddr, true); isReused {
			hangUp(w, r)
		}
		acknowledge(w, r)
	}
	db, _ := serve(t, oncePerConnection, oncePerConnection, oncePerConnection, oncePerConnection)
	ctx := context.Background()
	for i, err := range []error{writes["put"](db), db.CreateBucket(ctx, "b", BucketConfig{}),
		db.ChangeBucket(ctx, "b", R(1)), db.DropBucket(ctx, "b")} {
		if err != nil {
			t.Errorf("call %d gave %v", i, err)
		}
	}
}
