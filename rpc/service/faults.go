package service

import (
	"errors"

	"tidemark"
)

// faults reports what no call should meet: damaged data and panics. Both fields may be nil.
type faults struct {
	onCorrupt func(error)
	asError   func(method string, fault any) error
}

func (f *faults) checkCorrupt(err error) {
	if f.onCorrupt != nil && errors.Is(err, tidemark.ErrCorrupt) {
		f.onCorrupt(err)
	}
}

// recovered is for a deferred call in a goroutine that serves a call: it hands the error of a
// panic on.
func (f *faults) recovered(method string, end func(error)) {
	if f.asError == nil {
		return
	}
	if fault := recover(); fault != nil {
		end(f.asError(method, fault))
	}
}
