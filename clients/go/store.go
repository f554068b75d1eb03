// Package ringkv is a client for the HTTP port of a ringkv cluster.
//
// A [Store] fails over between nodes, and backs off while they are overloaded. If the answer to a write is lost,
// the store repeats the write under its operation id, so that it is applied at most once.
//
// A call keeps trying until its context's deadline. If there is none, Config.Timeout applies.
// An [Error] tells whether a write has failed or may have been applied. Keys may hold any bytes.
package ringkv

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// Config holds the settings of a store. Its zero value suits a cluster without TLS.
type Config struct {
	// Token needs https URLs, so that it never travels in the clear.
	Token string
	// CA is the output of "kvctl tls ca". The default is the system's certificates.
	CA []byte
	// Timeout limits a call whose context has no deadline. The default is 5 seconds.
	Timeout time.Duration
	// TryTimeout limits one request to one node. The default is 4 seconds. Raise it for large values on a slow link.
	// A try also gets at most two thirds of the time that its call has left.
	TryTimeout time.Duration
}

// A Store is a client of one cluster. It is safe for concurrent use.
type Store struct {
	config    Config
	transport *http.Transport
	singleUse *http.Transport // It opens a connection for each request.
	endpoints []*endpoint
	clientID  uint64

	current                atomic.Int32 // Calls begin at the endpoint with this index.
	sequence               atomic.Uint64
	locks                  sync.Map // Each key is a *Lock that is being renewed.
	acquisitions, releases tasks
	closing                context.Context
	beginClosing           context.CancelFunc

	mu    sync.Mutex
	calls map[context.Context]context.CancelFunc // It is nil once the store is closed.
}

// Connect returns a store for the nodes or proxies at these URLs. It checks its arguments, but sends nothing.
// The store begins with the first URL, and stays with a URL until that fails.
// A proxy must not retry requests by itself.
func Connect(urls []string, config Config) (*Store, error) {
	switch {
	case len(urls) == 0:
		return nil, invalid("Connect needs at least one URL")
	case config.Timeout < 0 || config.TryTimeout < 0:
		return nil, invalid("a timeout must not be negative")
	case !headerWord.MatchString(config.Token):
		return nil, invalid("the token has a blank, a line break or another character that no token has")
	}
	if config.Timeout == 0 {
		config.Timeout = 5 * time.Second
	}
	if config.TryTimeout == 0 {
		config.TryTimeout = 4 * time.Second
	}
	security := &tls.Config{}
	if config.CA != nil {
		security.RootCAs = x509.NewCertPool()
		if !security.RootCAs.AppendCertsFromPEM(config.CA) {
			return nil, invalid("the CA holds no certificate in PEM format")
		}
	}
	s := &Store{
		config:    config,
		transport: newTransport(security, config.TryTimeout),
		singleUse: newTransport(security, config.TryTimeout),
		clientID:  randomBits(),
		calls:     map[context.Context]context.CancelFunc{},
	}
	s.singleUse.DisableKeepAlives = true
	s.closing, s.beginClosing = context.WithCancel(context.Background())
	for _, address := range urls {
		node, err := newEndpoint(address, config.Token != "" || config.CA != nil)
		if err != nil {
			return nil, err
		}
		s.endpoints = append(s.endpoints, node)
	}
	return s, nil
}

// Close releases the locks that are held, ends all calls, watches and mirrors, and returns nil.
func (s *Store) Close() error {
	s.beginClosing()
	s.acquisitions.wait() // Each leaves a lock, a release or nothing behind. Later ones write nothing.
	var releases sync.WaitGroup
	s.locks.Range(func(lock, _ any) bool {
		releases.Add(1)
		go func() {
			defer releases.Done()
			lock.(*Lock).Release() // The holder's own call of Release gets the error.
		}()
		return true
	})
	releases.Wait()
	s.releases.wait()

	s.mu.Lock()
	calls := s.calls
	s.calls = nil
	s.mu.Unlock()
	for _, cancel := range calls {
		cancel()
	}
	s.transport.CloseIdleConnections()
	return nil
}

// untilClosed returns a context that Close cancels.
func (s *Store) untilClosed(parent context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(parent)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.calls == nil {
		cancel()
	} else {
		s.calls[ctx] = cancel
	}
	return ctx, func() {
		cancel()
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.calls, ctx)
	}
}

func (s *Store) withDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, ok := ctx.Deadline(); ok {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, s.config.Timeout)
}

// interruption says why a context has ended.
func (s *Store) interruption(ctx context.Context) *Error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.calls == nil:
		return failure(ErrClosed, "the store is closed")
	case ctx.Err() == context.Canceled:
		return failure(ErrCancelled, "the call was cancelled").because(ctx.Err())
	}
	return failure(ErrUnavailable, "the call's deadline has passed").because(ctx.Err())
}

// tasks is like a sync.WaitGroup, but a task may begin during a wait, which may then miss it.
type tasks struct{ running sync.Map }

func (t *tasks) begin() (end func()) {
	ended := make(chan struct{})
	t.running.Store(ended, nil)
	return func() {
		close(ended)
		t.running.Delete(ended)
	}
}

func (t *tasks) wait() {
	t.running.Range(func(ended, _ any) bool {
		<-ended.(chan struct{})
		return true
	})
}
