package ringkv

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"strconv"
	"time"
)

// tryTimeMin is the least time for which another try is begun. A shorter try would often turn a definite failure
// into an unknown outcome.
const tryTimeMin = 100 * time.Millisecond

func shorter(a, b time.Duration) time.Duration {
	if a < b {
		return a
	}
	return b
}

func longer(a, b time.Duration) time.Duration {
	if a > b {
		return a
	}
	return b
}

func timeLeft(ctx context.Context) time.Duration {
	deadline, _ := ctx.Deadline()
	return time.Until(deadline)
}

// durationText rounds away from zero, because a ttl of 0 would mean never.
func durationText(d time.Duration) string {
	ms := d.Milliseconds()
	if rest := d % time.Millisecond; rest > 0 {
		ms++
	} else if rest < 0 {
		ms--
	}
	return strconv.FormatInt(ms, 10) + "ms"
}

// sleep returns early if the context ends.
func sleep(ctx context.Context, d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}

// randomBits avoids math/rand, which gives every process the same numbers before Go 1.20.
func randomBits() uint64 {
	var bits [8]byte
	if _, err := rand.Read(bits[:]); err != nil {
		panic("ringkv: the system has no source of random numbers: " + err.Error())
	}
	return binary.BigEndian.Uint64(bits[:])
}

func randomUpTo(d time.Duration) time.Duration { return time.Duration(randomBits() % uint64(d+1)) }
