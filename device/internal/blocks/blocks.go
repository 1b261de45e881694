// Package blocks keeps the users that the user has blocked: the cluster's, with the unsent changes on top.
package blocks

import (
	"slices"

	"tidemark"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Blocks owns the record at record.BlocksKey, and Ledger.Blocked.
type Blocks struct {
	ledger *ledger.Ledger
	link   *link.Link

	stored stored
	// singly says that the cluster has refused several changes together, so each is tried alone.
	singly bool
	// found are the users whose unsent changes the store was opened with.
	found []string
}

type stored struct {
	// Users are what the cluster has. Version and History are those of the last list.
	Users   []string `json:"users,omitempty"`
	Version uint64   `json:"version,omitempty"`
	History string   `json:"history,omitempty"`
	// Unsent is what it has yet to learn, with one change for a user.
	Unsent []change `json:"unsent,omitempty"`
	// Own are those of Users that this device has blocked. It blocks them again if a restore has lost that.
	Own []string `json:"own,omitempty"`
	// Attempted are the users whose unsent changes the cluster may have applied. Applied is the log index of this
	// device's last change since the list.
	Attempted []string `json:"attempted,omitempty"`
	Applied   uint64   `json:"applied,omitempty"`
}

type change struct {
	User    string `json:"user"`
	Blocked bool   `json:"blocked"`
}

// changed returns users after some changes. Both lists of users are in byte order.
func changed(users []string, changes []change) []string {
	users = slices.Clone(users)
	for _, c := range changes {
		switch at, found := slices.BinarySearch(users, c.User); {
		case c.Blocked && !found:
			users = slices.Insert(users, at, c.User)
		case !c.Blocked && found:
			users = slices.Delete(users, at, at+1)
		}
	}
	return users
}

// New returns the part on top of those that it calls.
func New(l *ledger.Ledger, c *link.Link) *Blocks { return &Blocks{ledger: l, link: c} }

// HasUnsent reports whether the cluster has yet to learn of a change.
func (b *Blocks) HasUnsent() bool { return len(b.stored.Unsent) > 0 }

// Load reads the record from the store.
func (b *Blocks) Load() error {
	return b.ledger.Store.Scan(record.BlocksKey, record.BlocksKey, func(_ string, value []byte) error {
		err := record.Decode(value, &b.stored)
		b.ledger.Blocked = changed(b.stored.Users, b.stored.Unsent)
		for _, c := range b.stored.Unsent {
			b.found = append(b.found, c.User)
		}
		return err
	})
}

// HasFound reports whether the store was opened with unsent changes.
func (b *Blocks) HasFound() bool { return len(b.found) > 0 }

// DropFound gives those up for a reason.
func (b *Blocks) DropFound(reason string) {
	if b.HasFound() {
		b.refuse(reason)
	}
	b.withdraw(b.found...)
	b.save()
}

func (b *Blocks) refuse(reason string) {
	b.ledger.Emit(record.Event{Kind: record.Refused, Timeline: b.ledger.Settings(), Reason: reason})
}

// withdraw removes the unsent changes of some users.
func (b *Blocks) withdraw(users ...string) {
	s, among := &b.stored, func(user string) bool { return slices.Contains(users, user) }
	s.Unsent = slices.DeleteFunc(s.Unsent, func(c change) bool { return among(c.User) })
	s.Attempted = slices.DeleteFunc(slices.Clone(s.Attempted), among)
	b.found = slices.DeleteFunc(slices.Clone(b.found), among)
}

// Users returns the users in byte order.
func (b *Blocks) Users() []string { return slices.Clone(b.ledger.Blocked) }

// Has reports whether a user, or the user of a device, is blocked.
func (b *Blocks) Has(sender string) bool { return b.ledger.HasBlocked(sender) }

// Validate fails unless the cluster would take a change.
func (b *Blocks) Validate(user string, blocked bool) error {
	switch err := tidemark.Principal(user).Validate("user"); {
	case err != nil:
		return err
	case user == b.ledger.Config.User:
		return tidemark.Invalid("user", "must be another user")
	case blocked && !b.Has(user) && len(b.ledger.Blocked) >= tidemark.MaxBlocks:
		return tidemark.Invalid("user", "cannot be blocked: the limit is %d users", tidemark.MaxBlocks)
	}
	return nil
}

// Set queues a change, also if it seems to change nothing: another device may have done the opposite.
func (b *Blocks) Set(user string, blocked bool) {
	b.withdraw(user)
	b.stored.Unsent = append(b.stored.Unsent, change{user, blocked})
	b.save()
}

func (b *Blocks) save() {
	before := b.ledger.Blocked
	b.ledger.Blocked = changed(b.stored.Users, b.stored.Unsent)
	b.ledger.Batch.Puts[record.BlocksKey] = record.Encode(b.stored)
	if slices.Equal(before, b.ledger.Blocked) {
		return
	}
	b.ledger.Out.BlocksChanged = true
	unblocked := slices.ContainsFunc(before, func(user string) bool { return !b.Has(user) })
	// The device must not count by a dialog that is older than the connection, so the cluster counts then.
	early := b.link.Up && !b.link.HasState && !b.HasUnsent()
	for id, t := range b.ledger.Timelines {
		if t.UnreadMentions > 0 || unblocked && t.Unread > 0 {
			b.ledger.Change(id)
			t.Stale, t.Uncounted = t.Stale || early, t.Uncounted || !early
		} else if b.Has(t.Newest.GetSender()) != t.NewestBlocked {
			b.ledger.Change(id)
		}
	}
}

// IsOutdated reports whether the last sync has told of other blocks than the device has.
func (b *Blocks) IsOutdated() bool {
	restored := (len(b.stored.Users) > 0 || b.stored.Version > 0) && b.stored.History != b.ledger.Account.History
	announced := b.link.BlocksVersion
	return announced != nil && (*announced != b.stored.Version || restored)
}

// Request lists the blocks if the cluster has others, or else sends the next changes.
func (b *Blocks) Request() {
	switch {
	case b.link.Busy[link.Blocking]:
	case b.IsOutdated():
		b.List(link.Blocking, func() {})
	case b.link.MayWrite() && !b.link.AwaitsSync() && len(b.stored.Unsent) > 0:
		b.send()
	}
}

// List asks for the outdated blocks by a request of some kind, and calls then after any answer.
func (b *Blocks) List(kind string, then func()) {
	history, announced := b.ledger.Account.History, *b.link.BlocksVersion
	request := &pb.ListBlocksRequest{User: b.ledger.Config.User}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_ListBlocks{ListBlocks: request}}
	b.link.Ask(kind, frame, func(f *pb.GatewayFrame) {
		switch list := f.GetListBlocks(); {
		case list == nil && link.MayPass(f.GetProblem()):
			b.link.Pause(f.GetProblem())
		case history == b.ledger.Account.History:
			if now := b.link.BlocksVersion; now != nil && *now == announced {
				b.link.BlocksVersion = nil
			}
			if list != nil {
				b.takeList(list)
			}
		}
		then()
	})
}

// dropOutdated gives up the repeats that could undo what a list has got since they were sent. It keeps them if the
// list differs, and only in other users.
func (b *Blocks) dropOutdated(list *pb.ListBlocksResponse) {
	s := &b.stored
	differs := func(user string) bool {
		return slices.Contains(s.Users, user) != slices.Contains(list.GetUsers(), user)
	}
	unrelated := !slices.Equal(s.Users, list.GetUsers()) && !slices.ContainsFunc(s.Attempted, differs)
	if list.GetVersion() <= max(s.Version, s.Applied) || unrelated {
		return
	}
	for _, c := range s.Unsent {
		switch {
		case !slices.Contains(s.Attempted, c.User):
		case c.Blocked == slices.Contains(list.GetUsers(), c.User):
			s.Own = changed(s.Own, []change{c})
		default:
			b.refuse(record.Outdated)
		}
	}
	b.withdraw(s.Attempted...)
}

func (b *Blocks) takeList(list *pb.ListBlocksResponse) {
	b.dropOutdated(list)
	s := stored{
		Users: list.GetUsers(), Version: list.GetVersion(), History: b.ledger.Account.History, Unsent: b.stored.Unsent,
	}
	for _, user := range b.stored.Own {
		switch _, kept := slices.BinarySearch(s.Users, user); {
		case kept:
			s.Own = append(s.Own, user)
		case s.History != b.stored.History &&
			!slices.ContainsFunc(s.Unsent, func(c change) bool { return c.User == user }):
			s.Unsent = append(s.Unsent, change{user, true})
		}
	}
	b.stored = s
	b.save()
}

func (b *Blocks) send() {
	request, most := &pb.UpdateBlocksRequest{User: b.ledger.Config.User}, tidemark.MaxBlockChanges
	if b.singly {
		most = 1
	}
	var sent []change
	take := func(blocked bool) (users []string) {
		for _, c := range b.stored.Unsent {
			if c.Blocked == blocked && len(sent) < most {
				sent, users = append(sent, c), append(users, c.User)
			}
		}
		return users
	}
	request.Unblock = take(false) // first, because it makes room
	request.Block = take(true)
	b.stored.Attempted = slices.Concat(request.Unblock, request.Block)
	b.save()
	history := b.ledger.Account.History
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_UpdateBlocks{UpdateBlocks: request}}
	b.link.Ask(link.Blocking, frame, func(f *pb.GatewayFrame) { b.answered(f, sent, history) })
}

// answered takes the answer to changes that were sent in a history.
func (b *Blocks) answered(f *pb.GatewayFrame, sent []change, history string) {
	s := &b.stored
	defer b.save()
	b.link.DoubtOutcome(f.GetProblem())
	if !link.MayHaveApplied(f.GetProblem()) {
		s.Attempted = nil
	}
	switch p := f.GetProblem(); {
	case f.GetUpdateBlocks() != nil:
		s.Applied = f.GetUpdateBlocks().GetAppliedIndex()
		if len(s.Users) == 0 {
			s.History = history
		}
		s.Users, s.Own = changed(s.Users, sent), changed(s.Own, sent)
		b.recountUnlisted(slices.ContainsFunc(sent, func(c change) bool { return !c.Blocked }))
	case link.MayPass(p):
		b.link.PauseOutbox(p)
		return
	case len(sent) > 1:
		b.singly = true
		return
	default:
		b.refuse(p.GetTitle())
	}
	s.Unsent = slices.DeleteFunc(s.Unsent, func(c change) bool { return slices.Contains(sent, c) })
	b.singly = b.singly && len(s.Unsent) > 0
}

// recountUnlisted follows a confirmed change. The cluster may have counted mentions without it meanwhile, and no sync
// corrects those of a timeline without a dialog.
func (b *Blocks) recountUnlisted(unblocked bool) {
	for id, t := range b.ledger.Timelines {
		if !b.ledger.IsSynced(t) && (t.UnreadMentions > 0 || unblocked && t.Unread > 0) {
			b.ledger.Change(id).Uncounted = true
		}
	}
}
