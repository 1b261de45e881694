package client

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// UserErased counts what [Client.EraseUser] has done so far.
type UserErased struct {
	// Participations, Cursors and Recipients were removed, Messages redacted, and Inboxes deleted.
	Participations, Messages, Cursors, Recipients, Inboxes int64
	// Searched of Total timelines were searched for the user's messages.
	Searched, Total uint64
}

// erasingCalls is how many calls of one EraseUser are in flight.
const erasingCalls = 32

// EraseUser removes a user from all conversations, redacts every message that it has sent, removes its dialogs,
// mutes, cursors and its place in recipient sets, and deletes its inboxes. It needs the verb admin. Revoke the user's
// credentials first, or it can go on writing where grants allow that.
//
// It searches all timelines, which can take long. After an error, call it again: what is done is not done twice.
// progress may be nil; it is called after each step. The text leaves the files by the cluster's deadline for erasing.
//
// A mute whose message was trimmed goes only with the timeline settings/USER. EraseUser deletes trimmed settings
// unless they have attributes, or messages of others that are no mutes. In that case, delete them yourself.
//
// If some messages are in a damaged object of the archive, it erases all else, and then returns
// [tidemark.ErrArchiveDamaged] with the object's name.
func (c *Client) EraseUser(
	ctx context.Context, user tidemark.Principal, progress func(UserErased),
) (UserErased, error) {
	if err := user.ValidateUser("user"); err != nil {
		return UserErased{}, err
	}
	e := &userEraser{c: c, user: user, progress: progress}
	// A caller without the verb admin must be refused before it has removed anything.
	_, err := e.find(ctx, "")
	for _, step := range []func(context.Context) error{e.leave, e.search, e.dropMutes, e.deleteInboxes} {
		if err == nil {
			err = e.unlessDamaged(step(ctx))
		}
	}
	if damage := e.damage.Load(); err == nil && damage != nil {
		err = *damage
	}
	if err != nil {
		err = fmt.Errorf("EraseUser: %w", err)
	}
	return e.report(), err
}

type userEraser struct {
	c        *Client
	user     tidemark.Principal
	progress func(UserErased)

	participations, messages, cursors, recipients, inboxes atomic.Int64
	searched, total                                        uint64
	// damage is the first error about a damaged object of the archive.
	damage atomic.Pointer[error]
}

// unlessDamaged keeps an error about a damaged object for the end, and returns any other.
func (e *userEraser) unlessDamaged(err error) error {
	if errors.Is(err, tidemark.ErrArchiveDamaged) {
		e.damage.CompareAndSwap(nil, &err)
		return nil
	}
	return err
}

// report tells the caller how far the erasure is, and returns that.
func (e *userEraser) report() UserErased {
	done := UserErased{
		Participations: e.participations.Load(), Messages: e.messages.Load(), Cursors: e.cursors.Load(),
		Recipients: e.recipients.Load(), Inboxes: e.inboxes.Load(), Searched: e.searched, Total: e.total,
	}
	if e.progress != nil {
		e.progress(done)
	}
	return done
}

func (e *userEraser) find(ctx context.Context, token string) (*pb.FindUserResponse, error) {
	request := &pb.FindUserRequest{User: string(e.user), PageToken: token}
	return ask(ctx, e.c, call{name: "FindUser"}, pb.TimelineServiceClient.FindUser, request)
}

func (e *userEraser) leave(ctx context.Context) error {
	calls, calling := errgroup.WithContext(ctx)
	calls.SetLimit(erasingCalls)
	for p, err := range e.c.Participations(calling, e.user, Linearizable()) {
		if err != nil {
			return errors.Join(calls.Wait(), err)
		}
		calls.Go(func() error {
			change := tidemark.ParticipantChange{Remove: []tidemark.Principal{e.user}}
			_, err := e.c.SetParticipants(calling, p.Timeline, change)
			return counted(&e.participations, 1, err)
		})
		e.report()
	}
	return calls.Wait()
}

func (e *userEraser) search(ctx context.Context) error {
	for token := ""; ; {
		found, err := e.find(ctx, token)
		if err != nil {
			return err
		}
		calls, calling := errgroup.WithContext(ctx)
		calls.SetLimit(erasingCalls)
		for _, trace := range found.GetTraces() {
			e.erase(calling, calls, trace)
		}
		if err := calls.Wait(); err != nil {
			return err
		}
		e.searched = found.GetSearched()
		e.total = found.GetTotal()
		e.report()
		if token = found.GetNextPageToken(); token == "" {
			return nil
		}
	}
}

// erase starts the calls that remove a trace.
func (e *userEraser) erase(ctx context.Context, calls *errgroup.Group, trace *pb.UserTrace) {
	timeline := tidemark.TimelineID(trace.GetTimeline())
	if trace.GetRecipient() {
		calls.Go(func() error {
			change := tidemark.RecipientChange{Remove: []tidemark.TimelineID{tidemark.InboxOf(e.user)}}
			_, err := e.c.SetRecipients(ctx, timeline, change)
			return counted(&e.recipients, 1, err)
		})
	}
	for _, seq := range trace.GetSeqIds() {
		calls.Go(func() error {
			_, err := e.c.Redact(ctx, timeline, tidemark.SeqID(seq))
			return e.unlessDamaged(counted(&e.messages, 1, err))
		})
	}
	for _, reader := range trace.GetReaders() {
		calls.Go(func() error {
			n, err := e.c.DeleteCursors(ctx, tidemark.ReaderID(reader), timeline)
			return counted(&e.cursors, n, err)
		})
	}
}

// dropMutes removes the mutes that the search does not find: those that a backend has sent under another name, and
// those whose messages were trimmed. Only a deletion of the settings reaches the latter, and it must lose nothing else.
func (e *userEraser) dropMutes(ctx context.Context) error {
	id := tidemark.TimelineID(tidemark.SettingsPrefix + e.user)
	for {
		head, err := e.c.Timeline(ctx, id, Linearizable())
		others := false
		if err == nil {
			others, err = e.redactMutes(ctx, id)
		}
		if err == nil && head.First > 1 && !others && len(head.Attributes) == 0 {
			_, err = e.c.DeleteTimeline(ctx, id, head.Last)
		}
		if errors.Is(err, tidemark.ErrTimelineNotFound) {
			return nil
		}
		if !errors.Is(err, tidemark.ErrSequenceConflict) { // Each redaction adds an entry.
			return err
		}
	}
}

// redactMutes reports whether the settings have other messages that are not redacted.
func (e *userEraser) redactMutes(ctx context.Context, settings tidemark.TimelineID) (others bool, err error) {
	for m, err := range e.c.Messages(ctx, settings, Linearizable()) {
		switch {
		case err != nil:
			return others, err
		case m.Revises != nil, m.Revision != nil && m.Revision.Redacted:
		case m.Source == nil && strings.HasPrefix(m.Type, tidemark.MuteTypePrefix):
			_, err := e.c.Redact(ctx, settings, m.SeqID)
			if err := counted(&e.messages, 1, err); err != nil {
				return others, err
			}
		default:
			others = true
		}
		e.report()
	}
	return others, nil
}

// deleteInboxes comes last, because each step before it may add to the user's inbox.
func (e *userEraser) deleteInboxes(ctx context.Context) error {
	inbox := tidemark.InboxOf(e.user)
	inboxes := []tidemark.TimelineID{inbox}
	for ofDevice, err := range e.c.Timelines(ctx, string(inbox)+"/", Linearizable()) {
		if err != nil {
			return err
		}
		inboxes = append(inboxes, ofDevice.ID)
	}
	for _, id := range inboxes {
		_, err := e.c.DeleteTimeline(ctx, id)
		if err := counted(&e.inboxes, 1, err); err != nil {
			return err
		}
		e.report()
	}
	return nil
}

// counted counts a success. What somebody else has removed meanwhile is neither that nor an error.
func counted(count *atomic.Int64, n int, err error) error {
	switch {
	case err == nil:
		count.Add(int64(n))
	case errors.Is(err, tidemark.ErrRedacted), errors.Is(err, tidemark.ErrMessageNotFound),
		errors.Is(err, tidemark.ErrTimelineNotFound):
		return nil
	}
	return err
}
