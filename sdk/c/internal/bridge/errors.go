package bridge

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"tidemark"
	"tidemark/device"
	"tidemark/device/boltstore"
)

// failure is an error as the app gets it.
type failure struct {
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

func (f *failure) Error() string { return f.Message }

var (
	errNotOpen  = &failure{"NOT_OPEN", "the client has no device; call open first"}
	errReopened = &failure{"REOPENED", "another client has opened the same path"}
	errOverflow = &failure{"OVERFLOW", "events came faster than the app received them"}
	errBusy     = &failure{"BUSY", fmt.Sprintf(
		"at most %d requests with %d bytes can be under way; receive their results first", maxPending, maxPendingBytes)}
)

// reasons is in the order of precedence.
var reasons = []struct {
	err    error
	reason string
}{
	{tidemark.ErrInvalid, "INVALID_ARGUMENT"},
	{device.ErrClosed, "CLOSED"},
	{device.ErrSuspended, "SUSPENDED"},
	{device.ErrReadOnly, "READ_ONLY"},
	{device.ErrStopped, "STOPPED"},
	{device.ErrOffline, "OFFLINE"},
	{device.ErrCorrupt, "CORRUPT"},
	{device.ErrNewer, "NEWER"},
	{device.ErrOtherAccount, "OTHER_ACCOUNT"},
	{boltstore.ErrLocked, "LOCKED"},
	{errors.ErrUnsupported, "UNSUPPORTED"},
	{context.Canceled, "CANCELLED"},
	{context.DeadlineExceeded, "DEADLINE_EXCEEDED"},
}

// problem is an error that a gateway has sent, such as a device.Goodbye.
type problem interface {
	error
	GetTitle() string
}

func failureOf(err error) *failure { return &failure{reasonOf(err), err.Error()} }

func reasonOf(err error) string {
	for _, known := range reasons {
		if errors.Is(err, known.err) {
			return known.reason
		}
	}
	if sent, ok := errors.AsType[problem](err); ok {
		return sent.GetTitle()
	}
	if own, ok := errors.AsType[*failure](err); ok {
		return own.Reason
	}
	if _, ok := errors.AsType[*fs.PathError](err); ok {
		return "STORE"
	}
	return "FAILED"
}
