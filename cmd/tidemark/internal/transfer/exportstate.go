package transfer

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

// importPrefix begins the attributes that imports write.
const importPrefix = "tidemark.import."

// state collects what follows the participants of a timeline, as it is now, and returns the number of dialogs.
func (e *timelineExport) state(
	ctx context.Context, c *client.Client, lines *spool, head client.Timeline,
) (int, error) {
	if !e.Dialogs || head.ID.Reserved() {
		return 0, nil
	}
	if !head.ID.HasDialogs() {
		owner := strings.Split(string(head.ID), "/")[1] // of an inbox, or of settings
		e.users[tidemark.Principal(owner)] = true
	}
	if strings.HasPrefix(string(head.ID), tidemark.InboxPrefix) {
		return 0, nil
	}
	// Without ack-any, lists leave out what is private, and do not fail.
	const needed = tidemark.VerbAckAny | tidemark.VerbRecipients
	if verbs, err := c.Access().Can(ctx, "", head.ID); err != nil {
		return 0, err
	} else if !verbs.Has(needed) {
		return 0, fmt.Errorf("%w: its dialogs, cursors and recipients need the verbs %v",
			tidemark.ErrPermissionDenied, needed&^verbs)
	}
	if err := e.exportOwnState(ctx, c, lines, &head); err != nil {
		return 0, err
	}
	users, err := exportCursors(ctx, c, lines, &head, e.members)
	if err != nil || !head.ID.HasDialogs() {
		return 0, err
	}
	for _, user := range users {
		if e.members[user] || e.Prefix == "" {
			e.users[user] = true
		}
	}
	return e.dialogs(ctx, c, lines, head, users)
}

type userSet = map[tidemark.Principal]bool

func participantsOf(ctx context.Context, c *client.Client, id tidemark.TimelineID) (userSet, error) {
	users := userSet{}
	if !id.HasDialogs() {
		return users, nil
	}
	for p, err := range c.Participants(ctx, id, client.Session()) {
		if err != nil {
			return nil, err
		}
		users[p.User] = true
	}
	return users, nil
}

// ownState returns the attributes that belong into a line, and the recipients that are not there for participants.
func ownState(
	ctx context.Context, c *client.Client, head *client.Timeline, participants userSet, withoutFanOut bool,
) (state exchange.State, err error) {
	state.TimelineAttributes = maps.Clone(head.Attributes)
	maps.DeleteFunc(state.TimelineAttributes, func(key, _ string) bool {
		// The other marks of imports describe what has happened in this cluster.
		travels := key == sourceAttribute || key == startAttribute || key == prunedAttribute
		return key == tidemark.TimerAttribute || key == tidemark.LifetimeAttribute ||
			(strings.HasPrefix(key, importPrefix) && !travels)
	})
	for recipient, err := range c.Recipients(ctx, head.ID, client.Session()) {
		if err != nil {
			return state, err
		}
		owner, isInbox := strings.CutPrefix(string(recipient), tidemark.InboxPrefix)
		if !isInbox || !participants[tidemark.Principal(owner)] || withoutFanOut {
			state.Recipients = append(state.Recipients, recipient)
		}
	}
	return state, nil
}

func (e *timelineExport) exportOwnState(
	ctx context.Context, c *client.Client, lines *spool, head *client.Timeline,
) error {
	state, err := ownState(ctx, c, head, e.members, e.settings.WithoutFanOut)
	for _, recipient := range state.Recipients { // Such an inbox may not exist yet, as after an import.
		if owner, isInbox := strings.CutPrefix(string(recipient), tidemark.InboxPrefix); isInbox && e.Prefix == "" {
			e.users[tidemark.Principal(tidemark.UserOf(owner))] = true
		}
	}
	add := func(state exchange.State) {
		if err == nil {
			err = lines.add(&exchange.Record{Timeline: string(head.ID), State: state})
		}
	}
	if len(state.TimelineAttributes) > 0 {
		add(exchange.State{TimelineAttributes: state.TimelineAttributes})
	}
	for some := range slices.Chunk(state.Recipients, tidemark.MaxRecipientChanges) {
		add(exchange.State{Recipients: some})
	}
	return err
}

// exportCursors collects the cursors, as far as no dialog says the same. It returns the users who may have a dialog,
// in byte order.
func exportCursors(
	ctx context.Context, c *client.Client, lines *spool, head *client.Timeline, participants userSet,
) ([]tidemark.Principal, error) {
	users := maps.Clone(participants)
	for cursor, err := range c.TimelineCursors(ctx, head.ID, client.Session()) {
		if err != nil {
			return nil, err
		}
		user := tidemark.Principal(tidemark.UserOf(string(cursor.Reader)))
		if user.ValidateUser("user") == nil {
			users[user] = true
		}
		line := exchange.Cursor{
			Reader: string(cursor.Reader), Outsider: !participants[user],
			Delivered: exchange.Uint64(min(cursor.Delivered, head.Last)),
		}
		if line.Outsider {
			line.Read = exchange.Uint64(min(cursor.Read, head.Last))
			line.Floor = exchange.Uint64(min(cursor.Floor, head.Last+1))
		} else if line.Delivered == 0 || (line.Reader == string(user) && cursor.Delivered == cursor.Read) {
			continue
		}
		record := exchange.Record{Timeline: string(head.ID), State: exchange.State{Cursor: &line}}
		if err := lines.add(&record); err != nil {
			return nil, err
		}
	}
	return slices.Sorted(maps.Keys(users)), nil
}

// tryBlocks reads the blocks of the first user that the export meets, so that a missing right shows early.
func (r *exporting) tryBlocks(ctx context.Context) (err error) {
	for user := range r.users {
		if r.triedBlocks {
			break
		}
		if r.triedBlocks = user.ValidateUser("user") == nil; r.triedBlocks {
			_, err = r.c.ListBlocks(ctx, user, client.Session())
		}
	}
	return err
}

// blocks writes those of the users that the export has met. No call lists the users who have blocked somebody.
func (r *exporting) blocks(ctx context.Context) error {
	return runParts(ctx, func(yield func(exportPart, uint64) bool) {
		for _, user := range slices.Sorted(maps.Keys(r.users)) {
			if user.ValidateUser("user") == nil && !yield(r.blocksOf(user), 0) {
				return
			}
		}
	})
}

func (r *exporting) blocksOf(user tidemark.Principal) exportPart {
	return func(ctx context.Context, _ *spool) func() error {
		blocks, err := r.c.ListBlocks(ctx, user, client.Session())
		return func() error {
			if err != nil {
				return fmt.Errorf("export the blocks of %s: %w", user, err)
			}
			for some := range slices.Chunk(blocks.Users, tidemark.MaxBlockChanges) {
				line := exchange.Record{Timeline: tidemark.SettingsPrefix + string(user)}
				line.Blocks = some
				if err := r.w.WriteRecord(&line); err != nil {
					return err
				}
			}
			r.Written()
			return nil
		}
	}
}
