package housekeeping

import (
	"context"
	"time"

	"tidemark/housekeeping/jobs"
	"tidemark/internal/query"
)

const (
	// moveCost is the work for a move, as a multiple of that for its plan: the leader compresses and verifies the run,
	// and each node applies the command and compacts. A clock would also count the time that the bucket takes.
	moveCost = 8
	// At the DefaultShare, an append pays for one entry and for one plan, since it has its timeline looked at. Most
	// appends share their plan with others, and so a backlog shrinks.
	planCredit   = 0.25
	appendCredit = 1 + planCredit
	// maxCredit is a few runs. It makes up for a short delay, but the appends between two rounds start no burst.
	maxCredit = 4000
	// Each request has the node count as busy for busyFor longer, up to jobs.MaxRest from now. So a gap between two
	// bursts does not pass for an idle node, and a few requests at night hold up little.
	busyFor = 5 * time.Millisecond
)

// movePace says how long the mover rests while clients ask for anything. It rests for the share of all jobs, or
// until appends have paid for its work. By time alone it would do the less, the more is appended.
type movePace struct {
	options *Options
	// worked is the work since the last rest.
	worked time.Duration
	// credit is how many more entries the appends have paid for.
	credit float64
	// asked and appended are the last values of the counters in options.
	asked, appended uint64
	busyUntil       time.Time
}

// planned counts a plan that took so long, and its move.
func (p *movePace) planned(plan *query.RunPlan, took time.Duration) {
	p.worked += took
	p.credit -= planCredit
	if plan.Content == nil {
		return
	}
	p.worked += moveCost * took
	if plan.Small != nil { // it is thawed, and the next plan has its entries again
		p.credit += float64(plan.Small.Entries())
	} else {
		p.credit -= float64(plan.Run.Entries())
	}
}

func (p *movePace) rest(ctx context.Context) {
	if p.worked < jobs.Slice/10 {
		return
	}
	if p.busy() && !p.paid() {
		jobs.Spend(ctx, p.worked, p.paid)
	}
	p.worked = 0
	p.credit = max(0, p.credit)
}

// busy reports whether clients have asked for something since the last call, or for much shortly before.
func (p *movePace) busy() bool {
	asked := p.options.Asked()
	requests := min(asked-p.asked, uint64(jobs.MaxRest/busyFor))
	left := min(jobs.MaxRest, max(0, time.Until(p.busyUntil))+time.Duration(requests)*busyFor)
	p.asked = asked
	p.busyUntil = time.Now().Add(left)
	return left > 0
}

// paid adds the newest appends to the credit, and reports whether that covers the work.
func (p *movePace) paid() bool {
	appended := p.options.Appended()
	earned := float64(appended-p.appended) * appendCredit * float64(p.options.Share) / DefaultShare
	p.appended = appended
	p.credit = min(maxCredit, p.credit+earned)
	return p.credit >= 0
}
