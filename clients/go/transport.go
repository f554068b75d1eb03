package ringkv

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"
)

const (
	bootHeader    = "Ringkv-Boot"
	contextHeader = "Ringkv-Context"
	idHeader      = "Ringkv-Operation-Id"
)

// newTransport returns a transport that never sends a write twice. net/http has three ways to do that:
//
//   - http.Client follows redirects, so the store calls RoundTrip directly.
//   - HTTP/2 resends any request after some stream errors, so it is turned off.
//   - HTTP/1 resends a request when a reused connection breaks. For PUT, POST and DELETE, it does so only if it has
//     written no byte, or if there is an Idempotency-Key header. The store never sets that header.
//
// The transport also ignores HTTP_PROXY, because that proxy might retry.
func newTransport(security *tls.Config, tryTimeout time.Duration) *http.Transport {
	return &http.Transport{
		DialContext:         (&net.Dialer{Timeout: tryTimeout}).DialContext,
		TLSClientConfig:     security,
		TLSHandshakeTimeout: tryTimeout,
		TLSNextProto:        map[string]func(string, *tls.Conn) http.RoundTripper{},
		DisableCompression:  true,
		MaxIdleConnsPerHost: 256,
		IdleConnTimeout:     30 * time.Second, // By default, a node closes an idle connection after 60 seconds.
	}
}

// An answer is the result of one try.
type answer struct {
	status  int // It is 0 unless a complete response has arrived.
	header  http.Header
	err     *Error
	sent    bool // The request may have left this process.
	refused bool // A node has said that this try wrote nothing.
}

func (a answer) isWrongBoot() bool { return a.refused && a.err.Code == "WRONG_BOOT" }

// isTemporary reports whether another try may succeed.
func (a answer) isTemporary() bool {
	switch a.status {
	case 0, http.StatusRequestTimeout, http.StatusTooManyRequests, http.StatusServiceUnavailable:
		return true
	}
	return a.status >= 500 && !a.refused
}

func isUntrusted(err error) bool {
	return errors.As(err, &x509.UnknownAuthorityError{}) || errors.As(err, &x509.HostnameError{}) ||
		errors.As(err, &x509.CertificateInvalidError{}) || errors.As(err, &tls.RecordHeaderError{})
}

// transportFor keeps a request that can't be repeated away from the idle connections, which the node may be closing.
func (s *Store) transportFor(r *request) *http.Transport {
	if r.kind == administering {
		return s.singleUse
	}
	return s.transport
}

// readBody allocates once if the response announces a length within the limit.
func readBody(response *http.Response) ([]byte, error) {
	const announcedBytesMax = 32 << 20
	if response.ContentLength < 0 || response.ContentLength > announcedBytesMax {
		return io.ReadAll(response.Body)
	}
	body := make([]byte, response.ContentLength)
	_, err := io.ReadFull(response.Body, body)
	return body, err
}

// exchange sends the request once. It decodes a successful response into r.result.
func (s *Store) exchange(ctx context.Context, url string, r *request, id string) answer {
	var connected atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		// The transport asks for a second connection only if no byte of a write went to the first.
		GetConn: func(string) { connected.Store(false) },
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) },
	})
	broken := func(err error) answer {
		return answer{sent: connected.Load(), err: failure(ErrUnavailable, "%s: %v", url, err).because(err)}
	}
	out, err := http.NewRequestWithContext(ctx, r.method, url+r.path+"?"+r.query.Encode(), bytes.NewReader(r.body))
	if err != nil {
		return broken(err)
	}
	out.Header = r.header.Clone()
	if id != "" {
		out.Header.Set(idHeader, id)
	}
	if s.config.Token != "" {
		out.Header.Set("Authorization", "Bearer "+s.config.Token)
	}
	response, err := s.transportFor(r).RoundTrip(out)
	if err != nil {
		return broken(err)
	}
	defer response.Body.Close()
	body, err := readBody(response)
	if err != nil {
		return broken(err)
	}

	a := answer{status: response.StatusCode, header: response.Header, sent: true}
	isSuccess := a.status/100 == 2 && (r.kind != writing || a.header.Get(idHeader) != "")
	if isSuccess && json.Unmarshal(body, r.result) == nil {
		return a
	}
	document := struct{ Error Error }{Error{Index: -1}}
	if json.Unmarshal(body, &document) != nil || document.Error.Code == "" || document.Error.Outcome == "" {
		a.err = failure(ErrUnavailable, "%s answered %s, which did not come from a ringkv node", url, response.Status)
		return a
	}
	a.err, a.refused = &document.Error, document.Error.Outcome == Failed
	if !a.refused { // The caller knows whether the request could write at all.
		a.err.Code, a.err.Outcome = ErrUnavailable, Failed
	}
	return a
}
