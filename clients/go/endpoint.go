package ringkv

import (
	"net/url"
	"strings"
	"sync"
	"time"
)

// Any node takes a first try whose id names anyBoot, but no node applies its repetition.
const anyBoot = "ffffffffffffffff"

// silenceMax is how long a store stays with a node whose callers all give up before it answers.
const silenceMax = time.Second

// idleMax is the most that a pause between tries adds to a silence.
const idleMax = silenceMax / 4

// An endpoint is a URL, with what its answers have shown about the node behind it.
type endpoint struct {
	url string

	mu           sync.Mutex
	boot         string
	anyBootUntil time.Time // The URL may lead to several nodes.
	silentSince  time.Time // Callers have given up on all tries that have ended since then. It is zero after an answer.
	gaveUpAt     time.Time // The last of these tries ended then.
}

func newEndpoint(address string, needsTLS bool) (*endpoint, error) {
	parsed, err := url.Parse(address)
	switch {
	case strings.ContainsAny(address, "@?#"):
		return nil, invalid("a node's URL must have no user, query or fragment")
	case err != nil || parsed.Hostname() == "" || parsed.Scheme != "http" && parsed.Scheme != "https":
		return nil, invalid("%q is not a URL of the form http://HOST:PORT or https://HOST:PORT", address)
	case needsTLS && parsed.Scheme != "https":
		return nil, invalid("a token or a CA needs https, but the URL is %q", address)
	}
	return &endpoint{url: strings.TrimRight(address, "/")}, nil
}

// bootForID returns the last part of a new operation id.
func (e *endpoint) bootForID() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.boot == "" || time.Now().Before(e.anyBootUntil) {
		return anyBoot
	}
	return e.boot
}

func (e *endpoint) learn(a answer) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if boot := a.header.Get(bootHeader); boot != "" || !a.sent {
		e.boot = boot
	}
	if a.isWrongBoot() {
		e.anyBootUntil = time.Now().Add(time.Minute)
	}
}

// noteSilence records that a caller gave up on an answer, and reports whether the node has been silent for too long.
// A long poll that was not yet due proves nothing, but it begins a silence, so that the next one doesn't wait.
func (e *endpoint) noteSilence(due time.Time) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	overdue := time.Since(due)
	if since := time.Now().Add(-longer(overdue, 0)); e.silentSince.IsZero() || since.Before(e.silentSince) {
		e.silentSince = since
	} else if idle := since.Sub(e.gaveUpAt); idle > idleMax {
		e.silentSince = e.silentSince.Add(idle - idleMax)
	}
	e.gaveUpAt = time.Now()
	return overdue >= 0 && time.Since(e.silentSince) >= silenceMax
}

func (e *endpoint) isSilent() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return !e.silentSince.IsZero()
}

func (e *endpoint) endSilence() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.silentSince = time.Time{}
}
