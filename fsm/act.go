package fsm

import (
	"fmt"

	"tidemark"
)

// Act appends an administrative act to tidemark.AuditTrail. If the act is a command, the two are
// applied together, so no crash leaves one without the other. It needs LevelAccess. Its result is
// that of the command or, without one, an ActResult.
//
// The message has Who as its sender, Action as its type, "Detail: outcome" as its payload, and the
// attributes from, how, node and outcome.
type Act struct {
	// ID makes a retry of an act without a command harmless.
	ID tidemark.MessageID
	// Who is the principal, How the kind of its credential, From its address, and Node the node that
	// carried the act out.
	Who, How, From, Node string
	// Action is a stable name, such as key.create, and Detail says what it was about.
	Action, Detail string
	// Outcome is that of an act without a command. That of a command is Done or Refused.
	Outcome string
	// Command is an encoded ChangeAccess, SetPolicy, Trim, DeleteTimeline, Import, EraseUser or RecordErasure, or nil.
	// From LevelLifetimes on it may be an UpdateTimeline. From LevelExactErasures on, a RecordErasure is recorded only
	// if it ends its job, and the job gives the Detail. From LevelModeration on it may be a Revise, which is
	// recorded only if it changes the message. No retry then adds a second record.
	Command []byte
}

// The outcomes of commands. They go into digests, so they cannot be the texts of errors, which differ
// between versions.
const (
	Done    = "done"
	Refused = "refused"
)

// ActResult is the outcome of an Act without a command, and of one that breaks a rule. Err is nil,
// or wraps tidemark.ErrInvalid or ErrMessageIDConflict; then nothing changed.
type ActResult struct{ Err error }

// act applies one Act.
func (t *transition) act(a *Act) (any, error) {
	if len(a.Command) == 0 {
		_, err := t.append(a.message(a.Outcome))
		return answer(ActResult{}, err)
	}
	if err := checkAppend(a.message(Refused), t.names(), whole); err != nil {
		return answer(ActResult{}, err)
	}
	var c command
	if err := decodeCommand(a.Command, &c); err != nil {
		return nil, err
	}
	if c.kind == kindAct {
		return nil, fmt.Errorf("%w: act has another act as its command", tidemark.ErrCorrupt)
	}
	result, err := t.apply(&c)
	if err != nil {
		return nil, err
	}
	if done, err := t.beforeRecord(a, &c, result); done || err != nil {
		return result, err
	}
	if isUnrecorded(result) {
		return result, nil
	}
	outcome, err := outcomeOf(result)
	if err == nil {
		err = t.record(a, outcome)
	}
	return result, err
}

// record appends an act whose command has been applied. It is too late for a refusal, so the command stands even if
// the id of the act is taken.
func (t *transition) record(a *Act, outcome string) error {
	if _, err := t.append(a.message(outcome)); reasonOf(err) == nil {
		return err
	}
	return nil
}

// isUnrecorded reports whether a result is that of a revision which has changed nothing.
func isUnrecorded(result any) bool {
	revised, ok := result.(ReviseResult)
	return ok && (revised.Duplicate || revised.Err != nil)
}

func outcomeOf(result any) (string, error) {
	var reason error
	switch r := result.(type) {
	case ChangeAccessResult:
		reason = r.Err
	case SetPolicyResult:
		reason = r.Err
	case TrimResult:
		reason = r.Err
	case DeleteTimelineResult:
		reason = r.Err
	case UpdateTimelineResult:
		reason = r.Err
	case ReviseResult:
		reason = r.Err
	case ImportResult:
		reason = r.Err
	default:
		return featureOutcome(result)
	}
	return outcomeFor(reason), nil
}

func outcomeFor(reason error) string {
	if reason != nil {
		return Refused
	}
	return Done
}

func (a *Act) message(outcome string) *Append {
	return &Append{Draft: tidemark.Draft{
		Timeline: tidemark.AuditTrail, ID: a.ID, Sender: a.Who, Type: a.Action, ClientTime: tidemark.NoTime,
		Payload: []byte(a.Detail + ": " + outcome),
		Attributes: tidemark.Attributes{
			{Key: "from", Value: a.From}, {Key: "how", Value: a.How}, {Key: "node", Value: a.Node},
			{Key: "outcome", Value: outcome},
		},
	}}
}

// recordRestore notes in the audit trail, if there is one, that the cluster was restored from a backup.
// A restore works on the files of stopped nodes, so it has no principal.
func (t *transition) recordRestore() error {
	if t.batch.Level() < LevelAccess {
		return nil
	}
	if _, exists, err := t.batch.Head(tidemark.AuditTrail); err != nil || !exists {
		return err
	}
	parent, id := t.applied.Parent, t.applied.History.Cluster
	restore := Act{
		ID: tidemark.MessageID(fmt.Sprintf("restore-%x", id[:])), Who: "_cluster", How: "files", Action: "restore",
		Detail: fmt.Sprintf("cluster %x from index %d of cluster %x", id[:], parent.Index, parent.History.Cluster[:]),
	}
	return t.record(&restore, Done)
}
