//go:build linux

package hunt

import (
	"time"

	"tidemark/internal/planted"
	"tidemark/jepsen/run"
)

// OfClients are the searches for bugs of the Go SDK. The clients run in the harness, so the harness itself must be
// built and started with the bug.
var OfClients = []Search{{
	// A client that cannot reach the next leader stays with the former one.
	Bug: planted.EarlierQuestion, Mix: []string{"refuse-leader"}, Checkers: []string{"stale-read"},
	Duration: 15 * time.Second,
	Adjust: func(o *run.Options) {
		o.Partial, o.Workloads = true, []string{"unary", "read"}
		o.Hot, o.Cold = 2, 0
		o.Calm, o.Hold = 1500*time.Millisecond, 1500*time.Millisecond
		o.Patience = 200 * time.Millisecond // or all threads soon wait for a round of the former leader
	},
}}
