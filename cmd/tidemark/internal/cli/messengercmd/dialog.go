package messengercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/datacmd"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/transfer"
)

// longestMute keeps the end of a mute within the range of tidemark.Time.
const longestMute = 100 * 365 * 24 * time.Hour

var errNoDialog = errors.New("no dialog")

// dialogFlags are the flags of dialog.
type dialogFlags struct {
	user                 string
	mute, pin, hide      oppositeFlags
	muteFor              time.Duration
	muteUntil            string
	markUnread, markRead bool
	set, remove          []string
	readTags             []string
	upTo                 uint64
	notify               string
	readMain             uint64
	follow, leave        []string
}

// oppositeFlags are two flags such as --pin and --unpin.
type oppositeFlags struct {
	name    string
	on, off bool
}

func (o *oppositeFlags) register(cmd *cobra.Command, name, onUsage, offUsage string) {
	o.name = name
	cmd.Flags().BoolVar(&o.on, name, false, onUsage)
	cmd.Flags().BoolVar(&o.off, "un"+name, false, offUsage)
	cmd.MarkFlagsMutuallyExclusive(name, "un"+name)
}

// value returns nil if the setting is to stay. --pin=false is the same as --unpin.
func (o *oppositeFlags) value(given func(string) bool) *bool {
	if given(o.name) || o.off {
		return &o.on
	}
	return nil
}

func dialogCommand(a *kit.App) *cobra.Command {
	var f dialogFlags
	cmd := &cobra.Command{
		Use:        "dialog TIMELINE --user USER",
		SuggestFor: []string{"mute", "unmute", "pin", "hide"},
		Short:      "Show, mute, pin, hide or mark a conversation for one user",
		Long: `Change the dialog of a user in a conversation, and print it. Without a change, only print it. All
devices of the user see the change. A muted dialog keeps its unread count, but is not in the badge.

--hide also clears the present messages for the user. --unhide does not bring them back;
"tidemark ack --floor 0 --rewind" does. Given alone, --hide also works for a user who has left.`,
		Example: `  tidemark dialog conv/42 --user alice --pin --mute-for 8h
  tidemark dialog conv/42 --user alice --unmute --set folder=work
  tidemark dialog conv/42 --user alice --read-tag thread/17
  tidemark dialog conv/42 --user alice --notify named-mentions --follow-thread 17
  tidemark dialog conv/42 --user alice`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			change, err := f.change(tidemark.TimelineID(args[0]), cmd.Flags().Changed)
			if err != nil {
				return &exit.UsageError{Err: err}
			}
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				dialog, err := change.apply(ctx, c)
				if errors.Is(err, errNoDialog) && f.hide.on && isEmptyUpdate(&change.update) {
					return hideAfterLeaving(ctx, a, c, change.user, change.update.Timeline)
				}
				if err != nil {
					return err
				}
				return printDialog(a, dialog)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.user, "user", "", "`name` of the user")
	f.mute.register(cmd, "mute", "mute the conversation without an end", "end the mute")
	flags.DurationVar(&f.muteFor, "mute-for", 0, "mute it for this long")
	flags.StringVar(&f.muteUntil, "mute-until", "", "mute it until this time, in `RFC3339`")
	f.pin.register(cmd, "pin", "list it before those that are not pinned", "remove the pin")
	f.hide.register(cmd, "hide", "clear it, and leave it out of the list until its next message", "list it again")
	flags.BoolVar(&f.markUnread, "mark-unread", false, "mark it as unread, which changes no count of messages")
	flags.BoolVar(&f.markRead, "mark-read", false, "mark all its messages as read, and undo --mark-unread")
	flags.StringArrayVar(&f.readTags, "read-tag", nil, "raise the read mark of this `tag`; may be repeated")
	flags.Uint64Var(&f.upTo, "up-to", 0, "`SeqId` to which --read-tag raises the marks; the last one by default")
	flags.StringArrayVar(&f.set, "set", nil, "attribute of the dialog to set, `KEY=VALUE`; may be repeated")
	flags.StringArrayVar(&f.remove, "remove", nil, "`key` of an attribute to remove; may be repeated")
	flags.StringVar(&f.notify, "notify", "",
		"`level` of notifications: everything, mentions, named-mentions or nothing; all but the first mute it")
	flags.Uint64Var(&f.readMain, "read-main", 0, "mark it as read up to this `SeqId`, but not its collapsed threads")
	flags.StringArrayVar(&f.follow, "follow-thread", nil, "follow the thread of this `SeqId`; may be repeated")
	flags.StringArrayVar(&f.leave, "leave-thread", nil, "leave the thread of this `SeqId`; may be repeated")
	cmd.MarkFlagsMutuallyExclusive("notify", "mute")
	cmd.MarkFlagsMutuallyExclusive("notify", "unmute")
	cmd.MarkFlagsMutuallyExclusive("read-main", "mark-read")
	cmd.MarkFlagsMutuallyExclusive("mute-for", "mute-until", "unmute")
	cmd.MarkFlagsMutuallyExclusive("mark-unread", "mark-read")
	if err := cmd.MarkFlagRequired("user"); err != nil {
		panic(err)
	}
	return cmd
}

// dialogChange is what the flags ask for. hidden, markRead and the marks of tags that are 0 depend on the state of
// the dialog.
type dialogChange struct {
	user     tidemark.Principal
	update   tidemark.DialogUpdate
	hidden   *bool
	markRead bool
}

func (f *dialogFlags) change(id tidemark.TimelineID, given func(string) bool) (*dialogChange, error) {
	user := tidemark.Principal(f.user)
	if err := errors.Join(id.Validate("TIMELINE"), user.ValidateUser("--user")); err != nil {
		return nil, err
	}
	attributes, err := datacmd.ParseAttributes("--set", f.set)
	if err != nil {
		return nil, err
	}
	update := tidemark.DialogUpdate{
		Timeline: id, Muted: f.mute.value(given), Pinned: f.pin.value(given),
		SetAttributes: tidemark.AttributesFromMap(attributes), RemoveAttributes: f.remove,
	}
	if update.MutedUntil, err = f.endOfMute(given); err != nil {
		return nil, err
	}
	if given("notify") {
		if update.Notify, err = tidemark.ParseNotificationLevel("--notify", f.notify); err != nil {
			return nil, err
		}
	} else if update.MutedUntil != 0 && update.Muted == nil {
		update.Muted = new(true)
	}
	if given("mark-unread") || f.markRead {
		update.MarkedUnread = &f.markUnread
	}
	if given("up-to") && (f.upTo == 0 || len(f.readTags) == 0) {
		return nil, errors.New("--up-to must be at least 1, and goes with --read-tag")
	}
	for _, tag := range f.readTags {
		update.ReadTags = append(update.ReadTags, tidemark.TagMark{Tag: tag, Read: tidemark.SeqID(f.upTo)})
	}
	if update.MainRead = tidemark.SeqID(f.readMain); given("read-main") && f.readMain == 0 {
		return nil, errors.New("--read-main must be at least 1")
	}
	if update.FollowThreads, err = parseRoots("--follow-thread", f.follow); err != nil {
		return nil, err
	}
	if update.LeaveThreads, err = parseRoots("--leave-thread", f.leave); err != nil {
		return nil, err
	}
	return &dialogChange{user: user, update: update, hidden: f.hide.value(given), markRead: f.markRead}, nil
}

func parseRoots(flag string, texts []string) (roots []tidemark.SeqID, _ error) {
	for _, text := range texts {
		root, err := datacmd.ParseSeqID(text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", flag, err)
		}
		roots = append(roots, root)
	}
	return roots, nil
}

// endOfMute returns 0 if no flag gives one. It refuses a time of the past, which would end a mute.
func (f *dialogFlags) endOfMute(given func(string) bool) (tidemark.Time, error) {
	switch {
	case given("mute-for"):
		if f.muteFor <= 0 || f.muteFor > longestMute {
			return 0, fmt.Errorf("--mute-for must be positive and at most 100y; it is %v", f.muteFor)
		}
		return tidemark.TimeOf("--mute-for", time.Now().Add(f.muteFor))
	case given("mute-until"):
		end, err := kit.ParseTime("--mute-until", f.muteUntil)
		if err != nil {
			return 0, err
		}
		if !end.After(time.Now()) {
			return 0, fmt.Errorf("--mute-until must be in the future; it is %q", f.muteUntil)
		}
		return tidemark.TimeOf("--mute-until", end)
	}
	return 0, nil
}

// apply returns the dialog after the change.
func (d *dialogChange) apply(ctx context.Context, c *client.Client) (client.Dialog, error) {
	dialog, err := d.find(ctx, c)
	if err != nil {
		return dialog, err
	}
	u := d.update
	if d.markRead {
		u.Read = dialog.Last
	}
	if d.hidden != nil && *d.hidden {
		u.HideBefore = dialog.Last + 1
	}
	for i := range u.ReadTags {
		u.ReadTags[i].Read = cmp.Or(u.ReadTags[i].Read, dialog.Last)
	}
	updates := !isEmptyUpdate(&u)
	if !updates && d.hidden == nil {
		return dialog, nil
	}
	if updates {
		if _, err := c.UpdateDialogs(ctx, d.user, u); err != nil {
			return dialog, datacmd.WithoutOthers(err)
		}
	}
	if d.hidden != nil && !*d.hidden { // An update can only raise HiddenBefore.
		marker := tidemark.ReaderID(string(d.user) + "#" + tidemark.HiddenDevice)
		if _, err := c.DeleteCursors(ctx, marker, u.Timeline); err != nil {
			return dialog, fmt.Errorf("--unhide failed, any other changes are done: %w", err)
		}
	}
	if dialog, err = d.find(ctx, c); err != nil {
		return dialog, fmt.Errorf("the change is done, but reading the dialog again failed: %w", err)
	}
	return dialog, nil
}

func isEmptyUpdate(u *tidemark.DialogUpdate) bool {
	return u.Muted == nil && u.Pinned == nil && u.MarkedUnread == nil && u.HideBefore == 0 &&
		u.Notify == 0 && u.MainRead == 0 && len(u.FollowThreads)+len(u.LeaveThreads) == 0 &&
		len(u.SetAttributes)+len(u.RemoveAttributes)+len(u.ReadTags) == 0
}

// hideAfterLeaving deletes a conversation for a former participant, who has no dialog to print. The cluster ends the
// deletion at the removal, and refuses a user who has never taken part.
func hideAfterLeaving(
	ctx context.Context, a *kit.App, c *client.Client, user tidemark.Principal, id tidemark.TimelineID,
) error {
	head, err := c.Timeline(ctx, id)
	if err != nil {
		return err
	}
	update := tidemark.DialogUpdate{Timeline: id, HideBefore: head.Last + 1}
	if _, err := c.UpdateDialogs(ctx, user, update); err != nil {
		return datacmd.WithoutOthers(err)
	}
	return a.PrintOne(map[string]any{"timeline": id, "hidden": true, "left": true}, func(t *kit.Table) {
		t.Row(fmt.Sprintf("%s is deleted for %s, who has left it", id, user))
	})
}

func (d *dialogChange) find(ctx context.Context, c *client.Client) (client.Dialog, error) {
	id := d.update.Timeline
	dialog, err := transfer.FindDialog(ctx, c, d.user, id)
	if err != nil {
		return client.Dialog{}, err
	}
	if dialog != nil {
		return *dialog, nil
	}
	return client.Dialog{}, fmt.Errorf(
		`%s has %w in %q that you may see; "tidemark participants" adds a user to a conversation`,
		d.user, errNoDialog, id)
}

func printDialog(a *kit.App, dialog client.Dialog) error {
	document, err := dialogDocumentOf(&dialog)
	if err != nil {
		return err
	}
	return a.PrintOne(document, func(t *kit.Table) {
		dialogRows(t, []client.Dialog{dialog}, false)
		for _, attribute := range dialog.Attributes {
			t.Row("attribute " + attribute.Key + "=" + attribute.Value)
		}
	})
}
