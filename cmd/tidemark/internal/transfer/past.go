package transfer

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange/staging"
)

// A decision that was made in the cluster wins over a file. The cluster keeps no list of its decisions, so an import
// reads them from what they leave behind: a deleted timeline keeps its last SeqID, an erasure deletes the user's inbox,
// and a removal is an event in that inbox.

// errDeleted ends the import of a timeline.
var errDeleted = errors.New("it was deleted in the cluster, and stays deleted; import under another --prefix, " +
	"or with --anew --overrule, or append its messages with --overrule --keep-times=false")

const (
	// maxWarnings bounds Kept.Warnings.
	maxWarnings = 100
	// maxLookups is how many timelines one call looks up.
	maxLookups = 500
)

// Kept says where an import has followed the cluster and not its files, or could not tell.
type Kept struct {
	// LeftOut counts what the files have and the cluster has not got.
	LeftOut staging.Counts
	// Warnings name the first cases, and Unnamed counts the others.
	Warnings []string
	Unnamed  int
}

func (k *Kept) leaveOut(what string, n int) {
	if k.LeftOut == nil {
		k.LeftOut = staging.Counts{}
	}
	k.LeftOut.Add(what, n)
}

func (k *Kept) warn(text string) {
	switch {
	case slices.Contains(k.Warnings, text):
	case len(k.Warnings) < maxWarnings:
		k.Warnings = append(k.Warnings, text)
	default:
		k.Unnamed++
	}
}

func (k *Kept) add(other Kept) {
	for what, n := range other.LeftOut {
		k.leaveOut(what, n)
	}
	for _, text := range other.Warnings {
		k.warn(text)
	}
	k.Unnamed += other.Unnamed
}

// before is a timeline as an import first saw it.
type before struct {
	// known is false if the caller may not read the timeline.
	known, deleted bool
	first, last    tidemark.SeqID
	// exists is also true of a timeline that has only attributes.
	exists            bool
	created, lastTime time.Time
}

// mayReplace reports whether the timeline may be another conversation than that of a history which ends with m. A
// message that the timeline or the history has removed proves nothing about what came later under the same id.
func (b before) mayReplace(m *client.Message, trimmed bool) bool {
	removed := trimmed || m.SeqID < b.first
	return removed && (m.SeqID < b.last || m.SeqID == b.last && m.ServerTime.Before(b.created))
}

// outlasts reports that the timeline is empty, and was in use after m although m has a higher SeqID. The cluster would
// continue it after m, and has nothing to compare.
func (b before) outlasts(m *client.Message) bool {
	return b.last > 0 && b.first > b.last && m.SeqID > b.last && m.ServerTime.Before(b.lastTime)
}

// past finds out what the cluster has removed. It is safe for concurrent use.
type past struct {
	c *client.Client
	// overrule makes the files win.
	overrule bool
	// salvaging says that the files are of a replaced cluster, whose users may never have had an inbox in this one.
	salvaging bool
	// progress is called during long reads.
	progress func()

	mu        sync.Mutex
	timelines map[tidemark.TimelineID]before
	inboxes   map[tidemark.Principal]*departures
	// foreign has the timelines that may be other conversations than those of the files.
	foreign map[tidemark.TimelineID]bool
	// erasures has the users that the cluster was asked about: true if it has a job that erases them.
	erasures map[string]bool
	// blind has the kinds of timelines that could not be looked up: true for inboxes.
	blind map[bool]bool
	// archived is nil until the cluster was asked whether it has archived messages.
	archived *bool
	kept     Kept
}

func newPast(c *client.Client, overrule bool, progress func()) *past {
	return &past{
		c: c, overrule: overrule, progress: progress, timelines: map[tidemark.TimelineID]before{},
		inboxes: map[tidemark.Principal]*departures{}, blind: map[bool]bool{}, erasures: map[string]bool{},
		foreign: map[tidemark.TimelineID]bool{},
	}
}

func (p *past) leaveOut(what string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.kept.leaveOut(what, 1)
}

func (p *past) warnf(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.kept.warn(fmt.Sprintf(format, args...))
}

// of returns what lookAt has found.
func (p *past) of(id tidemark.TimelineID) before {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.timelines[id]
}

// erased reports whether lookAtUsers has found the user of a sender erased.
func (p *past) erased(sender string) bool {
	return p.of(inboxOf(sender)).deleted || p.surelyErased(sender)
}

// surelyErased is erased with a better proof than a deleted inbox. For a salvage that inbox is proof enough, because
// the text of an erased user must not return with a repair.
func (p *past) surelyErased(sender string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.erasures[tidemark.UserOf(sender)] || (p.salvaging && p.timelines[inboxOf(sender)].deleted)
}

// askForErasure finds out whether the cluster has a job that erases the user.
func (p *past) askForErasure(ctx context.Context, user string) error {
	p.mu.Lock()
	_, asked := p.erasures[user]
	p.mu.Unlock()
	if asked || p.overrule || tidemark.Principal(user).ValidateUser("user") != nil {
		return nil
	}
	_, found, err := p.c.UserErasure(ctx, tidemark.Principal(user))
	switch {
	case errors.Is(err, tidemark.ErrPermissionDenied) && p.salvaging:
		return fmt.Errorf("look for an erasure of %s: %w; grant that, or import erased users too with --overrule",
			user, err)
	case err != nil && !errors.Is(err, tidemark.ErrPermissionDenied):
		return fmt.Errorf("look for an erasure of %s: %w", user, err)
	}
	p.progress()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.erasures[user] = found
	return nil
}

func inboxOf(sender string) tidemark.TimelineID {
	return tidemark.InboxOf(tidemark.Principal(tidemark.UserOf(sender)))
}

// warnOfErased names a sender whose message is imported although the user was erased.
func (p *past) warnOfErased(sender string) {
	if p.erased(sender) {
		p.warnf("%s was erased, or its inbox deleted, and the import has added messages of it: "+
			"run tidemark erase-user again", tidemark.UserOf(sender))
	}
}

// lookAt looks up the timelines that it has not seen yet.
func (p *past) lookAt(ctx context.Context, ids ...tidemark.TimelineID) error {
	return p.look(ctx, false, ids)
}

// lookAtUsers looks up the inboxes of senders or users.
func (p *past) lookAtUsers(ctx context.Context, names []string) error {
	var inboxes []tidemark.TimelineID
	for _, name := range names {
		if name != "" {
			inboxes = append(inboxes, inboxOf(name))
		}
	}
	err := p.look(ctx, true, inboxes)
	for _, name := range names {
		if err == nil && (p.salvaging || p.erased(name)) {
			err = p.askForErasure(ctx, tidemark.UserOf(name))
		}
	}
	return err
}

func (p *past) look(ctx context.Context, inboxes bool, ids []tidemark.TimelineID) error {
	p.mu.Lock()
	ids = slices.DeleteFunc(slices.Clone(ids), func(id tidemark.TimelineID) bool {
		_, seen := p.timelines[id]
		return seen || p.overrule || p.blind[inboxes] || id.Reserved() || id.Validate("timeline") != nil
	})
	p.mu.Unlock()
	slices.Sort(ids)
	for some := range slices.Chunk(slices.Compact(ids), maxLookups) {
		found, err := p.heads(ctx, some)
		blind := errors.Is(err, tidemark.ErrPermissionDenied)
		if blind && !inboxes {
			p.warnf("without the verb read, the import cannot tell what the cluster has deleted or trimmed, " +
				"and adds that again")
		}
		if err != nil && !blind {
			return fmt.Errorf("look for deleted timelines: %w", err)
		}
		p.mu.Lock()
		p.blind[inboxes] = p.blind[inboxes] || blind
		for id, head := range found {
			if _, seen := p.timelines[id]; !seen {
				p.timelines[id] = head
			}
		}
		p.mu.Unlock()
		if blind {
			break
		}
	}
	return nil
}

// heads reads no message: a reader that is ahead of a timeline gets only its head.
func (p *past) heads(ctx context.Context, ids []tidemark.TimelineID) (map[tidemark.TimelineID]before, error) {
	found := make(map[tidemark.TimelineID]before, len(ids))
	var empty []tidemark.TimelineID
	err := p.sync(ctx, ids, math.MaxInt64, func(t *client.SyncedTimeline) {
		head := &t.Timeline
		found[head.ID] = before{
			known: true, first: head.First, last: head.Last, exists: exists(t),
			created: head.CreatedTime, lastTime: head.LastTime,
		}
		if head.Last == 0 {
			empty = append(empty, head.ID)
		}
	})
	if err == nil {
		err = p.sync(ctx, empty, 1, func(t *client.SyncedTimeline) {
			found[t.Timeline.ID] = before{known: true, deleted: wasDeleted(t), first: 1, exists: exists(t)}
		})
	}
	if err != nil {
		return nil, err
	}
	return found, nil
}

func exists(t *client.SyncedTimeline) bool {
	return t.Timeline.Last > 0 || !t.Timeline.CreatedTime.IsZero()
}

// wasDeleted reports whether the timeline had the SeqID t.After, and was deleted since.
func wasDeleted(t *client.SyncedTimeline) bool { return t.Timeline.Last == 0 && t.Diverged == nil }

// deletedWith reports whether the timeline is deleted, and had the SeqID.
func (p *past) deletedWith(ctx context.Context, id tidemark.TimelineID, seq tidemark.SeqID) (had bool, err error) {
	if p.of(id).deleted {
		err = p.sync(ctx, []tidemark.TimelineID{id}, seq, func(t *client.SyncedTimeline) { had = wasDeleted(t) })
	}
	return had, err
}

// sync visits the timelines that do not end at a SeqID.
func (p *past) sync(
	ctx context.Context, ids []tidemark.TimelineID, after tidemark.SeqID, visit func(*client.SyncedTimeline),
) error {
	have := make([]client.Have, len(ids))
	for i, id := range ids {
		have[i] = client.Have{Timeline: id, After: after}
	}
	for len(have) > 0 {
		synced, err := p.c.Sync(ctx, client.SyncRequest{Have: have, Limit: 1}, client.Linearizable())
		if err != nil {
			return err
		}
		visited := make(map[tidemark.TimelineID]bool, len(synced.Timelines))
		for i := range synced.Timelines {
			visit(&synced.Timelines[i])
			visited[synced.Timelines[i].Timeline.ID] = true
		}
		if !synced.More || len(visited) == 0 {
			break
		}
		have = slices.DeleteFunc(have, func(h client.Have) bool { return visited[h.Timeline] })
	}
	return nil
}
