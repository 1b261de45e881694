package transfer

import (
	"context"
	"fmt"
	"sync"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
)

// pendingDialog is a line whose SeqIDs are those of the cluster.
type pendingDialog struct {
	line     int
	user     tidemark.Principal
	outsider bool
	update   tidemark.DialogUpdate

	// applied says that the user has the dialog. refusal is why the cluster has not taken the line.
	applied bool
	refusal error
}

func (d *pendingDialog) wrap(err error) error {
	return fmt.Errorf("the dialog of %s on line %d: %w", d.user, d.line, err)
}

// flush applies the pending lines. No call changes the dialogs of several users, so their calls overlap instead.
func (t *timelineDialogs) flush(ctx context.Context) error {
	pending := t.pending
	t.pending = nil
	var users []tidemark.Principal
	lines := map[tidemark.Principal][]*pendingDialog{}
	for _, d := range pending {
		if lines[d.user] == nil {
			users = append(users, d.user)
		}
		lines[d.user] = append(lines[d.user], d)
	}
	listed := t.listed(ctx, users)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(moveCalls)
	var reporting sync.Mutex
	for _, user := range users {
		group.Go(func() error {
			for _, d := range lines[user] {
				if err := t.apply(ctx, d, listed[user]); refused(err) {
					d.refusal = d.wrap(err)
				} else if err != nil {
					return d.wrap(err)
				}
				reporting.Lock()
				t.progress()
				reporting.Unlock()
			}
			return nil
		})
	}
	err := group.Wait()
	for _, d := range pending {
		t.account(d)
	}
	return err
}

// listed returns the dialogs that some users have, with no more than whether their threads are collapsed.
func (t *timelineDialogs) listed(
	ctx context.Context, users []tidemark.Principal,
) map[tidemark.Principal]*client.Dialog {
	queries := make([]tidemark.UnreadQuery, len(users))
	for i, user := range users {
		queries[i] = tidemark.UnreadQuery{User: user, Timelines: []tidemark.TimelineID{t.id}, WithoutTotals: true}
	}
	answers, err := t.c.GetUnread(ctx, queries)
	if err != nil {
		return nil // The lookup of a single dialog meets the error again, and names its line.
	}
	dialogs := make(map[tidemark.Principal]*client.Dialog, len(answers))
	for _, answer := range answers {
		if len(answer.Timelines) != 1 || !answer.Timelines[0].Listed {
			continue
		}
		dialogs[answer.User] = &client.Dialog{}
		if answer.Timelines[0].CollapsedThreads {
			dialogs[answer.User].Threads = &tidemark.DialogThreads{}
		}
	}
	return dialogs
}

func (t *timelineDialogs) account(d *pendingDialog) {
	switch {
	case d.refusal != nil:
		// The other users still get theirs.
		t.incomplete = true
		t.summary.fail(t.id, d.refusal)
	case d.applied && d.user != t.counted:
		t.counted = d.user
		t.summary.Dialogs++
	}
}
