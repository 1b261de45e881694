package notify

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/internal/delivery"
)

const (
	// tick is the time for which work is gathered into one batch, unless the stream is behind.
	tick = 250 * time.Millisecond
	// maxRest bounds the pause between two batches that are due.
	maxRest = 50 * time.Millisecond
	// clockInterval is how often the stream asks for the cluster clock.
	clockInterval = time.Minute
	// upgradeBackoff bounds the backoff while the cluster lacks dialogs.
	upgradeBackoff = 2 * time.Second
)

// worker notifies a share of the users. Its ledger knows what the endpoint has heard of each, and the change feed says
// whose state may have changed. It asks the cluster for the state of these users, and sends the difference.
//
// A comparison can be repeated, so the position before the oldest unfinished work is all that it must keep of the feed.
type worker struct {
	*Notifier
	*delivery.Stream
	share share
	// lost has this server's ledgers from before a restore, until the journal has adopted them.
	lost map[*ledger]bool
	// hasDoubts says that somebody else may have written to the journal. knownDoubts follows Notifier.doubts.
	hasDoubts   bool
	knownDoubts uint64
	// counted is what the worker has added to the server's gauges.
	counted struct{ notices, posts int }
	// journal is nil until it is loaded.
	journal *journal
	// backlog is nil at first, and after a gap.
	*backlog
	// clusterTime is what the cluster clock showed at askedAt, or a little before.
	clusterTime, askedAt time.Time
	// sentAll says that the last batch was full, and that the endpoint has taken all its events in time.
	sentAll bool
	// bulkFirst says that the last batch had the bulk suspects before the members of channels.
	bulkFirst bool
}

// follow is a round of the stream. It returns only after a failure.
func (u *worker) follow(ctx context.Context) error {
	if u.backlog == nil {
		if err := u.start(ctx); err != nil {
			return err
		}
	}
	for ctx.Err() == nil {
		if err := u.readClock(ctx); err != nil {
			return err
		}
		if err := u.readFeed(ctx); err != nil {
			return err
		}
		began := time.Now()
		u.publish()
		more, err := u.step(ctx)
		u.publish()
		if errors.Is(err, errOtherWriter) {
			continue
		}
		if err != nil {
			return err
		}
		if u.broken != nil && u.isEmpty() {
			cause := u.broken
			u.backlog = nil
			return cause
		}
		u.rest(ctx, more, time.Since(began))
	}
	return ctx.Err()
}

// rest follows a step. The batches of a large group would keep a core of a node busy, and delay messages, so each is
// followed by a pause of its own length while the stream is on time.
func (u *worker) rest(ctx context.Context, more bool, took time.Duration) {
	switch {
	case u.behind:
	case !more:
		pause.For(ctx, tick-took)
	case time.Since(u.Complete()) < lateAfter:
		pause.For(ctx, min(took, maxRest))
	}
}

// start begins at the stream's position, with the users whose last events may not have arrived.
func (u *worker) start(ctx context.Context) error {
	_, err := u.getUnread(ctx, []tidemark.UnreadQuery{{User: "nobody", WithoutTotals: true}})
	if lacksDialogs(err) {
		u.LimitBackoff(upgradeBackoff)
		return fmt.Errorf("notifications wait until the cluster has built its dialogs: %w", err)
	}
	if err != nil {
		return err
	}
	if err := u.load(ctx); err != nil {
		return err
	}
	u.backlog = &backlog{
		queue: newQueue(u.Options.MaxWaiting, u.share), suspects: newSuspects(), shownBefore: u.journal.newest,
		queued: u.Position(), seen: u.Position(), unreadDue: u.Complete(),
		deleted: map[tidemark.TimelineID]tidemark.SeqID{}, broadcasts: newBroadcasts(u.Notifier, u.journal.ledger),
	}
	if u.Options.ChannelPosts != hook.ChannelsNamed {
		u.settled = u.Ahead()
	}
	if u.journal.sweep {
		u.beginSweep()
		return nil
	}
	for user, a := range u.journal.accounts {
		if a.certainty != answered {
			u.suspectEverywhere(user)
		}
	}
	return nil
}

func lacksDialogs(err error) bool {
	return errors.Is(err, tidemark.ErrUpgradeIncomplete)
}

func (u *worker) load(ctx context.Context) error {
	if u.journal != nil {
		return nil
	}
	j, err := loadJournal(ctx, u.Notifier, u.share)
	if err != nil {
		return err
	}
	// The restored journal lacks what the endpoint has heard since the backup.
	for l := range u.lost {
		j.newest = max(j.newest, l.newest)
		for user, a := range l.accounts {
			if !u.share.has(user) {
				continue
			}
			j.adopt(user, nil)
			for _, n := range a.notices {
				j.adopt(user, n)
			}
		}
	}
	u.journal = j
	u.lost = nil
	return nil
}

// oweSweep records that all users must be compared. It runs before a gap moves the position.
func (u *worker) oweSweep(ctx context.Context, gap *hook.Event) error {
	if err := u.load(ctx); err != nil {
		return err
	}
	u.backlog = nil
	j := u.journal
	if err := j.catchUp(ctx, func(string) {}); err != nil {
		return err
	}
	j.sweep = true
	if gap.Reason == hook.ReasonHistory {
		j.partial = true
		for user, a := range j.accounts {
			if a.stamp != 0 {
				j.adopt(user, nil)
			}
		}
	}
	return j.save(ctx)
}

func (u *worker) beginSweep() {
	u.journal.sweep = true
	w := u.suspects.addWalk(hint{}, origin{u.queued, time.Now()})
	w.known = slices.Collect(maps.Keys(u.journal.accounts))
	w.lists = u.journal.partial
}

func (u *worker) suspectEverywhere(user string) {
	w := u.suspects.addWalk(hint{}, origin{u.queued, time.Now()})
	w.known = append(w.known, user)
}

// step compares one batch of users, and reports whether more work is due.
func (u *worker) step(ctx context.Context) (more bool, err error) {
	j := u.journal
	if doubts := u.doubts.Load(); u.hasDoubts || doubts != u.knownDoubts || j.isBehind() {
		if err := j.catchUp(ctx, u.suspectEverywhere); err != nil {
			return false, err
		}
		u.hasDoubts = false
		u.knownDoubts = doubts
	}
	hasMembers, err := u.broadcasts.admit(ctx, u.now().Add(-u.Options.UndeliveredAfter))
	if err != nil {
		return false, err
	}
	if err := u.findSuspects(ctx); err != nil {
		return false, err
	}
	b := u.nextBatch()
	done, err := u.notify(ctx, b)
	u.sentAll = done && b.isFull()
	u.queue.prune()
	u.suspects.prune()
	u.broadcasts.prune()
	if err != nil {
		return false, err
	}
	if done {
		u.Succeeded()
	}
	// Under load, the answers are saved with the next batch. If they are lost, the next server repeats some events.
	if len(b.users) == 0 || u.idleTime() > tick {
		if err := j.save(ctx); err != nil {
			return false, err
		}
	}
	if j.size() > j.limit {
		u.Metrics.Forgotten.Add(float64(j.shrink()))
		u.Lines.Warn(u.Logger, "forgotten", "the server has reached --max-notices, and now sends badges to all users")
	}
	more = !done || b.isFull() || u.suspects.count() > 0 || hasMembers || len(b.topics) == topicsAtOnce
	return more, j.compact(ctx)
}

// publish moves the position and the lag up to the oldest work that remains.
func (u *worker) publish() {
	oldest := origin{u.queued, u.unreadDue}
	for _, lane := range u.queue.lanes {
		if len(lane) > 0 {
			oldest.lower(origin{lane[0].before, u.dueAt(lane[0].serverTime)})
		}
	}
	if sweeping := u.suspects.oldest(&oldest); !sweeping {
		u.journal.sweep = false
	}
	if len(u.topics) > 0 {
		oldest.lower(u.topics[0].origin)
	}
	if oldest.before.Before(u.settled) {
		oldest.before = u.settled
	}
	// Posts wait for their pace on purpose, so they hold back the position and do not count as lag.
	at := oldest
	at.lower(origin{u.broadcasts.oldest(u.queued), at.due})
	u.AdvanceApart(at.before, oldest.before)
	u.SetComplete(oldest.due)
	u.Metrics.Notices.Add(float64(u.journal.notices - u.counted.notices))
	u.Metrics.Posts.Add(float64(u.broadcasts.posts - u.counted.posts))
	u.counted.notices = u.journal.notices
	u.counted.posts = u.broadcasts.posts
}

// idleTime returns how long the stream has nothing to do, up to maxFeedWait.
func (u *worker) idleTime() time.Duration {
	if u.suspects.count() > 0 || u.journal.nextBase > 0 || len(u.topics) > 0 {
		return 0
	}
	idle := maxFeedWait
	for i, lane := range u.queue.lanes {
		if len(lane) > 0 {
			idle = min(idle, time.Until(u.dueAt(lane[0].serverTime))+headStart(i))
		}
	}
	for _, c := range u.broadcasts.turns {
		idle = min(idle, time.Until(u.dueAt(c.posts[0].serverTime))+headStart(largeLane))
	}
	return idle
}

func (u *worker) readClock(ctx context.Context) error {
	if !u.askedAt.IsZero() && time.Since(u.askedAt) < clockInterval {
		return nil
	}
	node, err := u.Cluster.Cluster().Status(ctx)
	if err != nil {
		return err
	}
	u.clusterTime = node.GetClusterTime().AsTime()
	if !u.askedAt.IsZero() {
		u.hasDoubts = true // a server that was replaced may have sent one more batch
	}
	u.askedAt = time.Now()
	return nil
}

// dueAt returns when a message is due by this machine's clock, however far off that is.
func (u *worker) dueAt(serverTime time.Time) time.Time {
	return u.askedAt.Add(serverTime.Sub(u.clusterTime) + u.Options.UndeliveredAfter)
}

// now returns the cluster clock.
func (u *worker) now() time.Time { return u.clusterTime.Add(time.Since(u.askedAt)) }
