package workload

import (
	"bytes"
	"context"
	"fmt"
	"sync"
	"time"

	"tidemark/client"
	"tidemark/jepsen/backup"
	"tidemark/jepsen/history"
)

// rarely is how many pauses an operation on all data is followed by: it costs as much as many
// others.
const rarely = 40

// backupPatience is how much longer than other operations a backup may take.
const backupPatience = 4

// backups reads whole backups from nodes, now and then two from the same one, and checks each
// that ended without an error.
func backups(ctx context.Context, t *Thread) {
	for more := t.pause(ctx); more; more = t.pauses(ctx, rarely) {
		t.enterAny(func(door *Door) bool { return door.Node != "" })
		t.nowAndThenTwice(func(process *history.Process) {
			bounded, cancel := context.WithTimeout(ctx, backupPatience*t.Patience)
			defer cancel()
			_ = Backup(bounded, process, t.door.SDK, t.door.Node, history.KindBackup, &t.Tally)
		})
	}
}

// nowAndThenTwice does what a node does once at a time, and sometimes twice at the same time,
// so that one of both is refused.
func (t *Thread) nowAndThenTwice(do func(*history.Process)) {
	var other sync.WaitGroup
	if t.chance(0.3) {
		other.Go(func() { do(t.Recorder.NewProcess(t.door.Name)) })
	}
	do(t.process)
	other.Wait()
}

// pauses is pause n times, after an expensive operation.
func (t *Thread) pauses(ctx context.Context, n int) bool {
	for range n {
		if !t.pause(ctx) {
			return false
		}
	}
	return true
}

// Backup reads a backup through a client that asks one node alone, and records what it holds.
// What ends without an error is taken for complete: if it is not, that is its damage.
func Backup(
	ctx context.Context, process *history.Process, sdk *client.Client, node string, kind history.Kind, tally *Tally,
) error {
	op := process.Begin(history.Operation{Node: node, Kind: kind})
	var stream bytes.Buffer
	size, err := sdk.Cluster().Backup(ctx, &stream)
	if op.Outcome, op.Error = ReadOutcome(err); err == nil {
		op.Backup = &history.Backup{Bytes: size}
		parsed, damage := backup.Parse(stream.Bytes())
		if damage != nil {
			op.Backup.Damage = damage.Error()
		} else {
			op.Backup.Index = parsed.Index
			for _, t := range parsed.Timelines {
				op.Backup.Timelines = append(op.Backup.Timelines, history.BackupTimeline(t))
			}
		}
	}
	process.End(op)
	tally.count(op)
	return err
}

// auditPatience is how much longer than other operations an audit may take.
const auditPatience = 6

// audits compares all nodes while they are written to, also two clients at the same time.
func audits(ctx context.Context, t *Thread) {
	for more := t.pause(ctx); more; more = t.pauses(ctx, rarely) {
		t.enterAny(anyDoor)
		t.nowAndThenTwice(func(process *history.Process) {
			_ = Audit(ctx, process, t.door.SDK, t.door.Node, history.KindAudit, auditPatience*t.Patience, &t.Tally)
		})
	}
}

// Audit compares all nodes within a time, and records what came of it.
func Audit(
	ctx context.Context, process *history.Process, sdk *client.Client, node string, kind history.Kind,
	within time.Duration, tally *Tally,
) error {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	op := process.Begin(history.Operation{Node: node, Kind: kind, Audit: &history.Audit{Within: within}})
	audited, err := sdk.Cluster().Audit(ctx, nil)
	if op.Outcome, op.Error = ReadOutcome(err); err == nil {
		op.Audit.Index, op.Audit.Records, op.Audit.Nodes = audited.Index, audited.Records, audited.Nodes
		if d := audited.Difference; d != nil {
			op.Audit.Difference = fmt.Sprintf("behind %s: %q", d.After, d.Records)
		}
	}
	process.End(op)
	tally.count(op)
	return err
}
