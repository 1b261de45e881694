//go:build !race

package fsm

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"

	"tidemark"
	"tidemark/internal/query"
)

func dialogsOf(user tidemark.Principal, limit int) *query.DialogQuery {
	return &query.DialogQuery{
		DialogScope: query.DialogScope{User: user}, Limit: limit, MaxBytes: 1 << 20, WithPreviews: true,
	}
}

type shownDialog struct {
	tidemark.Dialog
	query.Preview
}

// dialogCopy is what a device has.
type dialogCopy struct {
	user    tidemark.Principal
	has     query.DialogSync
	dialogs map[tidemark.TimelineID]shownDialog
	// starts counts the whole lists that it has got.
	starts int
}

// page takes one page of changes.
func (c *dialogCopy) page(b *bench, limit int) query.DialogPage {
	b.t.Helper()
	page, err := b.store.SyncDialogs(dialogsOf(c.user, limit), c.has)
	b.succeed(err)
	if page.FromStart {
		c.dialogs = map[tidemark.TimelineID]shownDialog{}
		c.starts++
	}
	for i, d := range page.Dialogs {
		c.dialogs[d.Timeline] = shownDialog{d, page.Previews[i]}
	}
	for _, id := range page.Removed {
		delete(c.dialogs, id)
	}
	c.has = page.Sync
	return page
}

// sync returns how many dialogs and removals it has got.
func (c *dialogCopy) sync(b *bench) (items int) {
	b.t.Helper()
	for {
		page := c.page(b, 50)
		if items += len(page.Dialogs) + len(page.Removed); !page.More {
			return items
		}
	}
}

func (b *bench) copyOf(user tidemark.Principal) *dialogCopy {
	b.t.Helper()
	c := &dialogCopy{user: user}
	c.sync(b)
	return c
}

// agrees syncs the copy, and compares it with a new one, and with all that the store caches. It returns what sync does.
func (c *dialogCopy) agrees(b *bench) int {
	b.t.Helper()
	items, fresh := c.sync(b), b.copyOf(c.user)
	if !reflect.DeepEqual(c.dialogs, fresh.dialogs) {
		b.t.Fatalf("at %d the copy of %s is\n%+v\nwant\n%+v", b.store.Applied().Index, c.user, c.dialogs, fresh.dialogs)
	}
	var want tidemark.UnreadTotals
	for _, d := range fresh.dialogs {
		if d.Unread == 0 && !d.MarkedUnread || d.Hidden {
			continue
		}
		want.Unread += d.Unread
		want.UnreadDialogs++
		want.Mentions += d.Mentions.Unread
		if d.Muted {
			want.MutedMentions += d.Mentions.Unread
		} else {
			want.Badge += d.Unread
			want.BadgeDialogs++
		}
	}
	if asked := b.totalsOf(c.user); c.has.Totals != want || asked != want {
		b.t.Fatalf("%s has synced the totals %+v and asked for %+v, want %+v", c.user, c.has.Totals, asked, want)
	}
	if got, want := b.listOf(c.user), fresh.inOrder(b); !slices.Equal(got, want) {
		b.t.Fatalf("%s has the list %q, want %q", c.user, got, want)
	}
	return items
}

func (b *bench) totalsOf(user tidemark.Principal) tidemark.UnreadTotals {
	b.t.Helper()
	scope := func(user tidemark.Principal) query.DialogScope { return dialogsOf(user, 1).DialogScope }
	answers, _, err := b.store.Unread(b.t.Context(), []tidemark.UnreadQuery{{User: user}}, scope)
	b.succeed(err)
	return answers[0].Totals
}

func (b *bench) listOf(user tidemark.Principal) (ids []tidemark.TimelineID) {
	for after, more := (*query.DialogPlace)(nil), true; more; {
		page, err := b.store.Dialogs(dialogsOf(user, 2), after, false)
		b.succeed(err)
		for _, d := range page.Dialogs {
			ids = append(ids, d.Timeline)
		}
		after, more = &page.End, page.More
	}
	return ids
}

func (c *dialogCopy) inOrder(b *bench) []tidemark.TimelineID {
	keys := map[tidemark.TimelineID]string{}
	for id, d := range c.dialogs {
		head, err := b.store.Head(id)
		if b.succeed(err); !d.Hidden {
			keys[id] = fmt.Sprintf("%t %020d %020d", d.Pinned, d.ActiveTime, head.Number)
		}
	}
	return slices.SortedFunc(maps.Keys(keys), func(x, y tidemark.TimelineID) int { return cmp.Compare(keys[y], keys[x]) })
}

func newDialogBench(t *testing.T, level uint32) *bench {
	b := newArchiveBench(t)
	b.makeRoom()
	b.next(RaiseLevel{Level: level}.Encode())
	return b.bench
}

func joinOf(id tidemark.TimelineID, users ...tidemark.Principal) []byte {
	c := SetParticipants{Timeline: id}
	for _, user := range users {
		c.Change.Add = append(c.Change.Add, tidemark.Join{User: user})
	}
	return c.Encode()
}

func removalOf(id tidemark.TimelineID, users ...tidemark.Principal) []byte {
	return SetParticipants{Timeline: id, Change: tidemark.ParticipantChange{Remove: users}}.Encode()
}

func fanOutTo(id tidemark.TimelineID, message string) []byte {
	return Append{Draft: draft(string(id), message, "text"), FanOut: tidemark.FanOut{Recipients: true}}.Encode()
}

func titleOf(id tidemark.TimelineID, title string) []byte {
	return UpdateTimeline{Timeline: id, Set: tidemark.Attributes{{Key: "title", Value: title}}}.Encode()
}

func updateOf(user tidemark.Principal, update tidemark.DialogUpdate) []byte {
	return UpdateDialogs{User: user, Items: []DialogItem{{DialogUpdate: update}}}.Encode()
}

// settingOf mutes by a message in the settings.
func settingOf(user tidemark.Principal, id tidemark.TimelineID, message string, muted bool) []byte {
	d := draft("settings/"+string(user), message, fmt.Sprint(muted))
	d.Type = "mute/" + string(id)
	return Append{Draft: d}.Encode()
}

func floorOf(reader tidemark.Principal, id tidemark.TimelineID, floor tidemark.SeqID) []byte {
	return Ack{Reader: tidemark.ReaderID(reader), Items: []AckItem{{Timeline: id, Floor: &floor}}}.Encode()
}

func leaveOf(user tidemark.Principal, id tidemark.TimelineID) []byte {
	return DeleteCursors{Cursors: []CursorName{{id, tidemark.ReaderID(user)}}, IdleSince: tidemark.NoTime}.Encode()
}

func manyUsers(n int) (users []tidemark.Principal) {
	for i := range n {
		users = append(users, tidemark.Principal(fmt.Sprint("u", i)))
	}
	return users
}

// inEach returns a command for each of n conversations.
func inEach(n int, command func(tidemark.TimelineID) []byte) (commands [][]byte) {
	for i := range n {
		commands = append(commands, command(tidemark.TimelineID(fmt.Sprint("conv/", i))))
	}
	return commands
}
