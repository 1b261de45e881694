package archived

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"tidemark/jepsen/checker"
	"tidemark/jepsen/history"
)

// The names of the anomalies.
const (
	// Lost is a run whose object the bucket never had whole, or has deleted.
	Lost = "archive-lost"
	// Unverified is a run whose object nobody has read before.
	Unverified = "archive-unverified"
	// Early is an object that was deleted before the grace after its run was over.
	Early = "archive-early"
	// Orphan is an object that no run has, and that stays.
	Orphan = "archive-orphan"
	// Redacted is a redacted text that stays in an object.
	Redacted = "archive-redacted"
	// Damaged is a node's claim that an object is lost or damaged. The bucket loses nothing that it has served.
	Damaged = "archive-damaged"
	// Stall is an append that the bucket has held up.
	Stall = "archive-stall"
	// Idle is a run that has given a rule nothing to judge.
	Idle = "nothing-done"
)

// Outage names the fault in which the bucket hangs while all nodes are well.
const Outage = "bucket-outage"

const (
	// clockSlack is how far the cluster clock may be from this machine's.
	clockSlack = 250 * time.Millisecond
	// maxAnomalies is how many anomalies of one name are described.
	maxAnomalies = 20
)

// judge holds what Check works on.
type judge struct {
	*Record
	h *history.History
	// runs are those of each timeline.
	runs   map[string][]*Run
	found  []checker.Anomaly
	named  map[string]int
	counts Counts
}

// Check judges a record beside the history of its run.
func Check(r *Record, h *history.History) ([]checker.Anomaly, Counts) {
	j := &judge{Record: r, h: h, runs: map[string][]*Run{}, named: map[string]int{}}
	for _, name := range slices.Sorted(maps.Keys(r.Objects)) {
		if o := r.Objects[name]; o.Run != nil {
			j.runs[o.Run.Timeline] = append(j.runs[o.Run.Timeline], o.Run)
			j.judgeRun(name, o)
		}
	}
	j.judgeEnd()
	j.judgeTexts()
	for _, chat := range r.Chats {
		j.judgeChat(&chat)
	}
	j.judgeErrors()
	j.judgeOutages()
	j.count()
	if missing := j.counts.missing(); missing != "" {
		j.add(Idle, nil, "the archive has had no %s: %s", missing, j.counts)
	}
	return j.found, j.counts
}

func (j *judge) add(name string, op *history.Operation, format string, args ...any) {
	if j.named[name]++; j.named[name] > maxAnomalies {
		return
	}
	a := checker.Anomaly{Checker: name, Summary: fmt.Sprintf(format, args...)}
	if op != nil {
		a.Timeline, a.Operations = op.Timeline, []int64{op.ID}
	}
	j.found = append(j.found, a)
}

// judgeRun judges an object that a run has had. A backup needs it for the grace after its own time.
func (j *judge) judgeRun(name string, o *Object) {
	run := o.Run
	what := fmt.Sprintf("entries %d to %d of %q are in %s", run.First, run.Last, run.Timeline, name)
	switch kept := o.Deleted.Sub(run.Until).Round(time.Millisecond); {
	case o.Stored.IsZero():
		j.add(Lost, nil, "%s, which the bucket has never stored", what)
	case !o.Intact:
		j.add(Lost, nil, "%s, which the bucket has stored damaged", what)
	case o.Served.IsZero() || o.Served.After(run.From.Add(clockSlack)):
		j.add(Unverified, nil, "%s, which nobody had read back", what)
	case o.Deleted.IsZero():
	case kept < -clockSlack:
		j.add(Lost, nil, "%s, which was deleted %v before a backup that has the run", what, -kept)
	case kept < j.Grace-clockSlack:
		j.add(Early, nil, "%s, which was deleted %v after a backup that has the run; the grace is %v",
			what, kept, j.Grace)
	}
}

func (j *judge) judgeEnd() {
	waited := j.End.Waited.Round(time.Second)
	for _, name := range j.End.surplus() {
		j.add(Orphan, nil, "no run has %s, and it is in the bucket %v after the load", name, waited)
	}
	if !slices.ContainsFunc(j.End.Listed, isMarker) {
		j.add(Lost, nil, "the bucket has no marker of its owner %v after the load", waited)
	}
	for _, v := range j.Verified {
		for _, problem := range v.Problems {
			j.add(Damaged, nil, "the verification on node %s says: %s", v.Node, problem)
		}
		if v.Runs == 0 || v.Gets < v.Runs {
			j.add(Idle, nil, "node %s has verified %d runs with %d objects from the bucket", v.Node, v.Runs, v.Gets)
		}
	}
}

// place is that of a message.
type place struct {
	timeline string
	seq      uint64
}

// redactedTexts returns the acknowledged redaction of each text that it has removed: the message's, and its edits'.
func (j *judge) redactedTexts() map[string]*history.Operation {
	redactions := map[place]*history.Operation{}
	places := map[string]place{}
	for i := range j.h.Operations {
		op := &j.h.Operations[i]
		if op.Kind != history.KindRevised {
			continue
		}
		// Whoever revises a message has read it before, also one whose append has an unknown outcome.
		for _, m := range op.Messages {
			places[m.MessageID] = place{op.Timeline, m.SeqID}
		}
		if r := op.Revise; r != nil && r.Redact && op.Outcome == history.OK {
			redactions[place{op.Timeline, r.Target}] = op
		}
	}
	for i := range j.h.Operations { // afterwards, since a page shows the id of an edit at the place of its entry
		if op := &j.h.Operations[i]; op.Revise != nil {
			places[op.Revise.MessageID] = place{op.Timeline, op.Revise.Target}
		}
	}
	texts := map[string]*history.Operation{}
	for id, at := range places {
		if op := redactions[at]; op != nil {
			texts[id] = op
		}
	}
	return texts
}

func (j *judge) judgeTexts() {
	redacted := j.redactedTexts()
	for _, name := range j.End.Listed {
		if j.Objects[name] == nil {
			continue
		}
		for _, id := range j.Objects[name].Texts {
			if op := redacted[id]; op != nil {
				j.add(Redacted, op, "message %d of %q is redacted, and %s still has the text of %s",
					op.Revise.Target, op.Timeline, name, id)
			}
		}
	}
	for _, o := range j.Objects {
		for _, id := range o.Texts {
			if redacted[id] != nil {
				j.counts.RedactedTexts++
				delete(redacted, id)
			}
		}
	}
}

// judgeErrors finds claims of damage, and new messages that needed the archive. Of those it judges only single calls:
// in a stream or a batch, a message may wait behind the retry of an archived one.
func (j *judge) judgeErrors() {
	attempts := map[string][]*history.Operation{}
	var refused []*history.Operation
	for i := range j.h.Operations {
		op := &j.h.Operations[i]
		damaged := op.Error == history.ArchiveDamaged
		for _, item := range op.Items {
			attempts[item.MessageID] = append(attempts[item.MessageID], op)
			damaged = damaged || item.Error == history.ArchiveDamaged
		}
		if damaged {
			j.add(Damaged, op, "operation %d (%s) has failed with %s", op.ID, op.Kind, history.ArchiveDamaged)
		}
		if op.Error == history.ArchiveUnavailable {
			j.counts.Unavailable++
			if op.Via == history.ViaUnary {
				refused = append(refused, op)
			}
		}
	}
	for _, op := range refused {
		id := op.Items[0].MessageID
		earlier := func(other *history.Operation) bool { return other != op && other.Invoked <= op.Completed }
		if !slices.ContainsFunc(attempts[id], earlier) {
			j.add(Stall, op, "the first append of message %q has failed with %s", id, op.Error)
		}
	}
}

// judgeOutages finds a silence while only the bucket is faulty.
func (j *judge) judgeOutages() {
	for _, f := range j.h.Faults {
		if f.Name != Outage {
			continue
		}
		times := []time.Duration{f.From, f.To}
		for i := range j.h.Operations {
			op := &j.h.Operations[i]
			during := f.From < op.Completed && op.Completed < f.To
			if during && op.Kind == history.KindAppend && op.Outcome == history.OK {
				times = append(times, op.Completed)
				j.counts.InOutage++
			}
		}
		slices.Sort(times)
		for i, at := range times[1:] {
			if silence := at - times[i]; silence > checker.DefaultSilence {
				j.add(Stall, nil, "no append was acknowledged for %v from %v on, while only the bucket hung",
					silence.Round(time.Millisecond), times[i].Round(time.Millisecond))
			}
		}
	}
}
