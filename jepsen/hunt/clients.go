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
		hasty(o)
		o.Partial, o.Workloads = true, []string{"stream", "read"}
	},
}}
