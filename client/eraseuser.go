package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"tidemark"
	"tidemark/internal/failstop/pause"
	pb "tidemark/rpc/tidemarkv1"
)

// UserErased counts what [Client.EraseUser] has done so far.
type UserErased struct {
	// Participations, Cursors and Recipients were removed, Messages redacted, and Inboxes deleted.
	Participations, Messages, Cursors, Recipients, Inboxes int64
	// Searched of Total timelines were searched for the user's messages.
	Searched, Total uint64
}

// UserErasure is a job of the cluster that erases a user.
type UserErasure struct {
	UserErased
	// Ended is zero while the job runs.
	Started, Ended time.Time
	// Err wraps [tidemark.ErrArchiveDamaged] if the job has ended without the messages in a damaged object of the
	// archive, and [tidemark.ErrArchiveUnavailable] while it waits for the archive. Any other error says why the last
	// attempt of a running job has failed. The cluster tries again every few seconds.
	Err error
}

// The pause between two questions of EraseUser about its job grows from the first of these to the second.
const minErasurePoll, maxErasurePoll = 5 * time.Millisecond, 250 * time.Millisecond

// erasurePatience is how long EraseUser waits for a job whose attempts fail without progress.
const erasurePatience = 20 * time.Second

// EraseUser removes a user from all conversations, redacts every message that it has sent, removes its dialogs,
// mutes, cursors and its place in recipient sets, and deletes its inboxes. It needs the verb erase-user on the user.
// It first revokes the credentials that the user has now.
//
// It calls [Client.StartUserErasure], and waits for the job, which continues if ctx ends. After an error, call it
// again: what is done is not done twice. progress may be nil; it is called repeatedly unless the job fails. The text
// leaves the files by the cluster's deadline for erasing.
//
// A mute whose message was trimmed goes only with the timeline settings/USER. EraseUser deletes trimmed settings
// unless they have attributes, or messages of others that are no mutes. In that case, delete them yourself.
//
// If some messages are in a damaged object of the archive, it erases all else, and then returns
// [tidemark.ErrArchiveDamaged] with the object's name.
func (c *Client) EraseUser(
	ctx context.Context, user tidemark.Principal, progress func(UserErased),
) (done UserErased, err error) {
	if err := user.ValidateUser("user"); err != nil {
		return done, err
	}
	if progress == nil {
		progress = func(UserErased) {}
	}
	job, err := c.StartUserErasure(ctx, user)
	if err != nil {
		return done, err
	}
	done, err = c.awaitErasure(ctx, user, job, progress)
	progress(done)
	if err != nil {
		err = fmt.Errorf("EraseUser: %w", err)
	}
	return done, err
}

// awaitErasure returns when the job has ended, waits for the archive, or keeps failing.
func (c *Client) awaitErasure(
	ctx context.Context, user tidemark.Principal, job UserErasure, progress func(UserErased),
) (UserErased, error) {
	progress(job.UserErased)
	worked := time.Now()
	for wait := minErasurePoll; job.Ended.IsZero(); wait = min(2*wait, maxErasurePoll) {
		if errors.Is(job.Err, tidemark.ErrArchiveUnavailable) ||
			job.Err != nil && time.Since(worked) >= erasurePatience {
			break
		}
		if !pause.For(ctx, wait) {
			return job.UserErased, errors.Join(ctx.Err(), job.Err)
		}
		now, found, err := c.UserErasure(ctx, user)
		if err == nil && (!found || now.Started.Before(job.Started)) { // an older backup was restored
			now, err = c.StartUserErasure(ctx, user)
		}
		if err != nil {
			return job.UserErased, errors.Join(err, job.Err)
		}
		if now.Err == nil || now.UserErased != job.UserErased {
			worked = time.Now()
			progress(now.UserErased) // a job that waits for its turn is not stalled
		}
		job = now
	}
	return job.UserErased, job.Err
}

// StartUserErasure starts a job of the cluster that does what [Client.EraseUser] describes, and returns without
// waiting for it. If the user's job runs already, that makes another pass before it ends. Use [Client.UserErasure] to
// follow it. Both need the verb erase-user on the user.
func (c *Client) StartUserErasure(ctx context.Context, user tidemark.Principal) (UserErasure, error) {
	kind, request := call{name: "EraseUser", write: true, repeatable: true}, &pb.EraseUserRequest{User: string(user)}
	reply, err := ask(ctx, c, kind, pb.TimelineServiceClient.EraseUser, request)
	return userErasureOf(reply.GetErasure()), err
}

// UserErasure returns the last job that was started for a user. The cluster forgets a job 30 days after its end.
func (c *Client) UserErasure(ctx context.Context, user tidemark.Principal) (job UserErasure, found bool, err error) {
	request := &pb.GetUserErasureRequest{User: string(user)}
	reply, err := ask(ctx, c, call{name: "GetUserErasure"}, pb.TimelineServiceClient.GetUserErasure, request)
	return userErasureOf(reply.GetErasure()), reply.GetErasure() != nil, err
}

func userErasureOf(e *pb.UserErasure) UserErasure {
	job := UserErasure{
		UserErased: UserErased{
			Participations: int64(e.GetParticipations()), Messages: int64(e.GetMessages()),
			Cursors: int64(e.GetCursors()), Recipients: int64(e.GetRecipientSets()), Inboxes: int64(e.GetInboxes()),
			Searched: e.GetSearched(), Total: e.GetTotal(),
		},
		Started: timeOf(e.GetStartedAt()), Ended: timeOf(e.GetEndedAt()),
	}
	kind, text := tidemark.ErrArchiveUnavailable, e.GetOutage()
	if e.GetState() == pb.UserErasureState_USER_ERASURE_STATE_INCOMPLETE {
		kind, text = tidemark.ErrArchiveDamaged, cmp.Or(e.GetDamage(), "the job is incomplete")
	}
	switch {
	case text == "":
	case job.Ended.IsZero() && !strings.Contains(text, kind.Error()):
		job.Err = fmt.Errorf("the job fails, and the cluster tries it again: %s", text)
	default:
		job.Err = fmt.Errorf("%w: %s", kind, strings.Replace(text, kind.Error()+": ", "", 1))
	}
	return job
}
