package raftlog

import (
	"context"
	"sync/atomic"
)

// Company is commands that different goroutines are about to propose, and that should share an entry of the log.
type Company struct{ missing atomic.Int32 }

type companyKey struct{}

// WithCompany returns the context for n calls that each propose a command. The first waits a moment for the others.
func WithCompany(ctx context.Context, n int) context.Context {
	if n < 2 {
		return ctx
	}
	c := &Company{}
	c.missing.Store(int32(n))
	return context.WithValue(ctx, companyKey{}, c)
}

// CompanyOf returns nil for a command that comes alone.
func CompanyOf(ctx context.Context) *Company {
	c, _ := ctx.Value(companyKey{}).(*Company)
	return c
}

// Arrive counts a command, and reports whether others are still missing.
func (c *Company) Arrive() bool { return c.missing.Add(-1) > 0 }
