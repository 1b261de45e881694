package fsm

import (
	"strings"

	"tidemark"
	"tidemark/internal/api/coder"
	"tidemark/internal/auth/access"
	"tidemark/internal/erasure"
)

// rule18ForgottenErasures bounds one TendUsers.
const rule18ForgottenErasures = 1000

// EraseUser starts the job that erases a user. If that runs, it gets another pass after the present one. The leader
// does the job with ordinary commands. It needs LevelUserErasure. Its result is an ErasureResult.
type EraseUser struct {
	User tidemark.Principal
	// Author, if it names a principal, must still have the verb erase-user on the user when the command is applied.
	Author Author
	// WallTime, unless it is 0, first revokes the user's credentials, as a ChangeAccess with this WallTime does. It
	// needs LevelViews.
	WallTime tidemark.Time
}

// RecordErasure records how far the job of a user has come. It changes nothing unless the job runs and has the
// version. A job with exact counts keeps its own. It needs LevelUserErasure. Its result is an ErasureResult.
type RecordErasure struct {
	User     tidemark.Principal
	Version  uint64
	Progress erasure.Progress
	Outage   string
}

// ErasureResult is the outcome of an EraseUser or a RecordErasure.
type ErasureResult struct {
	// Job is the one after the command.
	Job erasure.Job
	// Revoked says that the command has revoked the user's credentials. An EraseUser starts its job even if the
	// cluster has no room for the record of that.
	Revoked bool
	// Err is nil, or wraps tidemark.ErrInvalid, ErrPermissionDenied, ErrLastAdmin or ErrUpgradeIncomplete; then nothing
	// changed.
	Err error
}

func (ErasureResult) refused(reason error) any { return ErasureResult{Err: reason} }

// TendUsers does a bounded step of the leader's work on users. It needs LevelUserErasure. Its result is a NoopResult.
type TendUsers struct {
	// ForgetBefore deletes the jobs that have ended before this time. If it is 0, the command adds the next part of
	// the older data to the index of users.
	ForgetBefore tidemark.Time
}

// Encode returns the command for AppendEntry.
func (e EraseUser) Encode() []byte { return encode(&command{kind: kindEraseUser, eraseUser: &e}) }

// Encode returns the command for AppendEntry.
func (r RecordErasure) Encode() []byte {
	return encode(&command{kind: kindRecordErasure, recordErasure: &r})
}

// Encode returns the command for AppendEntry.
func (u TendUsers) Encode() []byte { return encode(&command{kind: kindTendUsers, tendUsers: &u}) }

func (e *EraseUser) fields(c *coder.Coder) {
	coder.Text(c, 1, &e.User)
	coder.Text(c, 2, &e.Author.Principal)
	coder.Number(c, 3, &e.Author.Issued)
	coder.Hash(c, 4, e.Author.Key[:])
	coder.Number(c, 5, &e.WallTime)
}

func (r *RecordErasure) fields(c *coder.Coder) {
	p := &r.Progress
	coder.Text(c, 1, &r.User)
	coder.Number(c, 2, &r.Version)
	coder.Number(c, 3, &p.Phase)
	coder.Text(c, 4, &p.Token)
	coder.Number(c, 5, &p.Participations)
	coder.Number(c, 6, &p.Messages)
	coder.Number(c, 7, &p.Cursors)
	coder.Number(c, 8, &p.Recipients)
	coder.Number(c, 9, &p.Inboxes)
	coder.Number(c, 10, &p.Searched)
	coder.Number(c, 11, &p.Total)
	coder.Text(c, 12, &p.Damage)
	coder.Text(c, 13, &r.Outage)
}

// eraseUser applies one EraseUser.
func (t *transition) eraseUser(c *EraseUser) (ErasureResult, error) {
	if err := t.checkEraseUser(c); err != nil {
		return ErasureResult{}, err
	}
	revoked, err := t.revokeErased(c)
	if err != nil {
		return ErasureResult{}, err
	}
	job, err := t.batch.Erasure(c.User)
	if err != nil {
		return ErasureResult{}, err
	}
	if job == nil || job.Phase == erasure.Done {
		job = &erasure.Job{User: c.User, Actor: c.Author.Principal, Version: t.index, Started: t.time}
		job.Exact = t.batch.Level() >= LevelExactErasures
	} else {
		job.Again = true
	}
	if err := t.batch.Blocks().Erase(c.User); err != nil {
		return ErasureResult{}, err
	}
	job.Outage = "" // the caller must not take an old error for the outcome of this attempt
	return ErasureResult{Job: *job, Revoked: revoked}, t.batch.PutErasure(c.User, job)
}

// revokeErased revokes the user's credentials if the command asks for that, and the author may add an access record.
func (t *transition) revokeErased(c *EraseUser) (revoked bool, err error) {
	rules := t.batch.Access()
	switch {
	case c.WallTime == 0, !c.hasRoom(rules):
		return false, nil
	case rules.HasAdmin("") && !rules.HasAdmin(c.User):
		return false, refusef("%w: an erasure revokes the user's credentials; make another principal an admin first",
			tidemark.ErrLastAdmin)
	}
	t.batch.PutAccess(revokePrincipal(rules, c.User, max(t.time, c.WallTime)).record)
	return true, nil
}

// hasRoom reports whether the revocation stays within the limits that ChangeAccess has for the same author.
func (e *EraseUser) hasRoom(rules *access.Rules) bool {
	limit := rule10AccessRecords
	if e.Author.Principal != "" && !rules.IsAdmin(e.Author.Principal) {
		limit = rule18SignOutRecords
	}
	return rules.Len() < limit || rules.NotBefore(e.User) != 0
}

// recordRevoked records the revocation of an erasure as any other, because gateways end sessions by that record.
func (t *transition) recordRevoked(a Act, user tidemark.Principal) error {
	change := tidemark.AccessChange{Action: tidemark.RevokePrincipal, Principal: user}
	a.ID += "-revoke"
	a.Action = change.Action.String()
	a.Detail = change.String()
	return t.record(&a, Done)
}

func (t *transition) checkEraseUser(c *EraseUser) error {
	switch err := checkName(string(c.User), rule9NameBytes, whole, "user"); {
	case err != nil:
		return err
	case strings.ContainsAny(string(c.User), "#/"):
		return invalid("user", `must have no "#" and no "/"`)
	case t.batch.Level() < LevelUserErasure:
		return refusef("%w: erasures need feature level %d", tidemark.ErrUpgradeIncomplete, LevelUserErasure)
	case c.Author.Principal == "":
		return nil
	}
	return c.Author.mayActOn(t.batch.Access(), tidemark.VerbEraseUser, c.User)
}

// recordErasure applies one RecordErasure.
func (t *transition) recordErasure(c *RecordErasure) (ErasureResult, error) {
	job, err := t.batch.Erasure(c.User)
	switch {
	case err != nil:
		return ErasureResult{}, err
	case job == nil || job.Phase == erasure.Done || job.Version != c.Version:
		return ErasureResult{}, invalid("version", "is not that of a running job")
	case c.Progress.Phase > erasure.Done:
		return ErasureResult{}, invalid("phase", "is %d, which is unknown", c.Progress.Phase)
	}
	job.Version = t.index
	progress := c.Progress
	if job.Exact {
		progress.TakeCounts(&job.Progress)
	}
	job.Progress = progress
	job.Outage = c.Outage
	if job.Phase == erasure.Done && job.Again {
		job.Again = false
		job.Rewind()
	}
	if job.Phase == erasure.Done {
		if err := t.batch.Blocks().Erase(c.User); err != nil { // a device may have added some meanwhile
			return ErasureResult{}, err
		}
		t.batch.ForgetRemovals(c.User)
		job.Ended = max(t.time, job.Started)
		job.User = ""
		job.Actor = ""
		job.Outage = ""
	}
	return ErasureResult{Job: *job}, t.batch.PutErasure(c.User, job)
}

// tendUsers applies one TendUsers.
func (t *transition) tendUsers(c *TendUsers) (NoopResult, error) {
	if c.ForgetBefore != 0 {
		return NoopResult{}, t.batch.ForgetErasures(c.ForgetBefore, rule18ForgottenErasures)
	}
	writes, err := t.batch.BackfillUserIndex()
	t.delivered += writes
	return NoopResult{}, err
}

// convertUsers is called when the cluster is raised from one feature level to another.
func (t *transition) convertUsers(before, after uint32) error {
	if before < LevelUserErasure && after >= LevelUserErasure {
		return t.batch.BeginUserIndex()
	}
	if before >= LevelUserErasure && before < LevelMoves && after >= LevelMoves {
		t.batch.PurgeNames() // an earlier snapshot may have left the name of an erased user
	}
	return nil
}
