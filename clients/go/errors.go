package ringkv

import (
	"errors"
	"fmt"
)

// A Code is a kind of [Error]. Test for one with [errors.Is]. Later releases may add codes.
type Code string

// After any code but ErrUnknownOutcome, the call has written nothing.
const (
	ErrUnknownOutcome  Code = "UNKNOWN_OUTCOME"
	ErrConditionFailed Code = "CONDITION_FAILED"
	ErrUnavailable     Code = "UNAVAILABLE"
	ErrOverloaded      Code = "OVERLOADED"
	ErrInvalidArgument Code = "INVALID_ARGUMENT"
	ErrUnauthenticated Code = "UNAUTHENTICATED"
	ErrForbidden       Code = "FORBIDDEN"
	ErrWrongType       Code = "WRONG_TYPE"
	ErrSiblings        Code = "SIBLINGS"
	ErrTooManySiblings Code = "TOO_MANY_SIBLINGS"
	ErrNotFound        Code = "NOT_FOUND"
	ErrTooLarge        Code = "TOO_LARGE"
	ErrOutOfSpace      Code = "OUT_OF_SPACE"
	ErrCorruption      Code = "CORRUPTION"
	ErrCancelled       Code = "CANCELLED"
	ErrClosed          Code = "CLOSED"
)

func (c Code) Error() string { return "ringkv: " + string(c) }

var (
	// ErrFailed matches every Error whose outcome is Failed.
	ErrFailed = errors.New("ringkv: nothing was written")
	// ErrOutOfBounds matches the ErrConditionFailed of a false AtLeast or AtMost.
	ErrOutOfBounds = errors.New("ringkv: a bound is false")
	// ErrNoSuchIndex matches the ErrInvalidArgument of a scan whose bucket lacks the index.
	ErrNoSuchIndex = errors.New("ringkv: there is no such index")
	// ErrIndexBuilding matches the ErrUnavailable of a scan whose index too few members have built yet.
	ErrIndexBuilding = errors.New("ringkv: the index is being built")
)

// An Outcome tells whether a call that returned an error may have written something.
type Outcome string

const (
	Failed  Outcome = "failed"  // Nothing is written, now or later.
	Unknown Outcome = "unknown" // The write may be applied, now or later.
)

// Error is the type of the errors that this package returns.
//
// If the call was cancelled or ran out of time, the error also matches context.Canceled or
// context.DeadlineExceeded. Such a write may still be applied, so test for ErrUnknownOutcome first.
type Error struct {
	Code    Code
	Outcome Outcome
	Message string
	Reason  string // Some codes have one, such as NO_SUCH_BUCKET or BUCKET_FULL.
	// OperationID names a write of unknown outcome, for the option of the same name.
	OperationID string `json:"operation_id"`
	Revision    uint64 // After a false condition, it is the key's revision.
	Index       int    // It names the entry that has failed an atomic write, and is -1 otherwise.

	cause error
}

func (e *Error) Error() string { return e.Code.Error() + ": " + e.Message }

// Unwrap returns the error of the context or the network, if there is one.
func (e *Error) Unwrap() error { return e.cause }

// Is matches the error's code, ErrFailed, and the errors that stand for a reason.
func (e *Error) Is(target error) bool {
	return target == e.Code || target == ErrFailed && e.Outcome == Failed ||
		target == ErrOutOfBounds && e.Reason == "OUT_OF_BOUNDS" || target == ErrNoSuchIndex && e.Reason == "NO_SUCH_INDEX" ||
		target == ErrIndexBuilding && e.Reason == "INDEX_BUILDING"
}

func (e *Error) because(cause error) *Error {
	e.cause = cause
	return e
}

func failure(code Code, format string, args ...any) *Error {
	e := &Error{Code: code, Outcome: Failed, Message: fmt.Sprintf(format, args...), Index: -1}
	if code == ErrUnknownOutcome {
		e.Outcome = Unknown
	}
	return e
}

func invalid(format string, args ...any) error { return failure(ErrInvalidArgument, format, args...) }

func isAny(err error, codes ...Code) bool {
	for _, code := range codes {
		if errors.Is(err, code) {
			return true
		}
	}
	return false
}
