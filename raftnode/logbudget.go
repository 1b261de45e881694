package raftnode

import (
	"sort"

	"tidemark/internal/diskbudget"
)

// logBudget lets the budget of the disk shorten the log, whatever retention would keep. The oldest entries go first,
// and only as many as the budget asks for.
type logBudget struct {
	*environment
	logs      Logs
	retention *retention
	needs     *memberNeeds
}

// register registers the log that is kept for members that are away and for later increments. Snapshots and increments
// that are being read register their own holds.
func (b *logBudget) register() (unregister func()) {
	forStandbys := b.registerUpTo(diskbudget.StandbyLog, "old log that standbys and incremental backups may need",
		func() uint64 { return min(b.cuttable(), max(b.needs.neededByVoters(), 1)-1) })
	forVoters := b.registerUpTo(diskbudget.VoterLog, "old log that voters may need", b.cuttable)
	return func() {
		forStandbys()
		forVoters()
	}
}

func (b *logBudget) registerUpTo(rank diskbudget.Rank, name string, limit func() uint64) (unregister func()) {
	return b.cfg.Budget.Register(diskbudget.Hold{
		Rank: rank, Name: name,
		Bytes: func() uint64 { return b.retention.surplus(b.logs.FirstIndex(), limit()) },
		End: func(s diskbudget.Shortage) error {
			b.retention.yield(b.logs.FirstIndex(), limit(), s.Bytes)
			return b.cut()
		},
	})
}

func (b *logBudget) cuttable() uint64 { return cuttable(b.logs, b.machine) }

// release ends a hold of retention, and frees what only it has kept.
func (b *logBudget) release(h *hold) error {
	b.retention.release(h)
	return b.cut()
}

// cut does not wait for the next round of shortenLog, because the budget measures the disk right afterwards.
func (b *logBudget) cut() error {
	upTo := b.retention.deletable(b.cuttable())
	if upTo > b.machine.DurableIndex() && b.cfg.Budget.CanFlush() {
		if err := b.machine.Sync(); err != nil {
			return err
		}
	}
	upTo = min(upTo, b.machine.DurableIndex())
	if first := b.logs.FirstIndex(); first != 0 && first <= upTo {
		return b.logs.Log().DeleteRange(first, upTo)
	}
	return nil
}

// logTrail knows the size of each part of the log, also beyond what retention keeps by its own rules.
type logTrail struct {
	// slack is diskbudget.Budget.Slack. So much of the log always stays. With 0 the trail has no marks.
	slack uint64
	// marks are sorted by index.
	marks []logMark
}

// marksPerSlack is the resolution of a logTrail.
const marksPerSlack = 4

func (t *logTrail) add(m logMark) {
	if n := len(t.marks); t.slack > 0 && (n == 0 || m.bytes-t.marks[n-1].bytes >= t.slack/marksPerSlack) {
		t.marks = append(t.marks, m)
	}
}

// from returns the marks from an index on.
func (t *logTrail) from(index uint64) []logMark {
	return t.marks[sort.Search(len(t.marks), func(i int) bool { return t.marks[i].index >= index }):]
}

// forgetBefore drops the marks of entries that the log no longer has.
func (r *retention) forgetBefore(first uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.trail.marks = r.trail.from(max(first, 1) - 1)
}

// heldBytes returns the size of the entries that a hold keeps.
func (r *retention) heldBytes(h *hold) uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, holds := r.holds[h]; !holds {
		return 0
	}
	if marks := r.trail.from(h.from); len(marks) > 0 {
		return r.bytes - marks[0].bytes
	}
	return 0
}

// yieldable returns the marks of the entries from first to limit that can go: those that nobody is reading, and that
// are older than the slack. The caller holds mu.
func (r *retention) yieldable(first, limit uint64) []logMark {
	for h := range r.holds {
		if !h.answered {
			limit = min(limit, max(h.from, 1)-1)
		}
	}
	marks := r.trail.from(max(max(first, 1)-1, r.yielded))
	return marks[:sort.Search(len(marks), func(i int) bool {
		return marks[i].index > limit || r.bytes-marks[i].bytes < r.trail.slack
	})]
}

// surplus returns the size of the entries from first to limit that yield can give up.
func (r *retention) surplus(first, limit uint64) uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if marks := r.yieldable(first, limit); len(marks) > 0 {
		return marks[len(marks)-1].bytes - marks[0].bytes
	}
	return 0
}

// yield gives up the oldest bytes of that surplus.
func (r *retention) yield(first, limit, bytes uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	marks := r.yieldable(first, limit)
	for _, m := range marks {
		r.yielded = m.index
		if m.bytes-marks[0].bytes >= bytes {
			break
		}
	}
}

// hasYielded reports whether the entry at index was given up for lack of space.
func (r *retention) hasYielded(index uint64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return index <= r.yielded
}
