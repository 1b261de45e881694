package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange/staging"
)

// movedTimeline imports the entries of one timeline.
type movedTimeline struct {
	*mover
	id tidemark.TimelineID
	// found is the timeline as it was before the import, and zero if it did not exist.
	found client.Timeline
	// liveStart is that of found, or 0 if the stage is an explicit request to add members.
	liveStart tidemark.SeqID
	// was is zero without a survey. emptied says that this import has removed the history.
	was     comparison
	emptied bool
	// near is the SeqID of the message that was compared last, and firstLate the least one that was out of order.
	near, firstLate tidemark.SeqID
	// last and lastTime are those of the timeline's last entry.
	last     tidemark.SeqID
	lastTime time.Time
	// ours is the highest SeqID of a message that the stage has too. rejected counts its other messages.
	ours     tidemark.SeqID
	rejected int

	// source, labels and change wait until the messages have shown that the timeline is the right one.
	source staging.Source
	labels map[string]string
	change tidemark.ParticipantChange
	// checked says that the source was compared, and labelled that it was written.
	checked, labelled bool
	// hasMessages says that the stage has some, and hasExpired that a lifetime has left some out.
	hasMessages, hasExpired bool
	// hasOld says that one of them is not later than the timeline's last message, whatever becomes of it.
	hasOld bool
	// otherNames says that the timeline has one of them from another sender.
	otherNames bool

	// keepsTimes is Move.KeepTimes, unless no message of the timeline has a time.
	keepsTimes bool
	// extended says that this import has added messages with their times.
	extended bool
	// lifetime and timer are those of the stage. hasDialogs says that it has the read marks.
	lifetime, timer time.Duration
	hasDialogs      bool

	spots *locator
	// reacted has the entries of the batch that have reactions, and that the timeline had before.
	reacted []*staging.Entry
	// withdrawals are by user, and nil until they are needed.
	withdrawals map[string]*withdrawals
	// caughtUp has the users whose joins have marked them as read.
	caughtUp map[tidemark.Principal]bool

	// tally has the entries so far, and outstanding counts their messages that the timeline has not got.
	tally       tally
	outstanding int
	// hasLateRoot says that one of them has come after its placeholder.
	hasLateRoot bool

	repeats    repeats
	membership membership
	// members counts those of the stage, and fanOutGiven says that the stage has that setting.
	members     int
	fanOutGiven bool
}

// errTaken ends the import of a timeline that has nothing in common with the stage.
var errTaken = errors.New("it has other messages, and a history cannot go before them; " +
	"import under another --prefix, or append the messages with --keep-times=false")

// errOtherNames ends the import of a timeline before its members.
var errOtherNames = errors.New("its senders have other names than in the files, so it gets no participants; " +
	"--anew replaces its history, and --overrule adds the participants to it")

// run returns only the errors that end the whole import.
func (t *movedTimeline) run(ctx context.Context, batches <-chan []*staging.Entry) error {
	err := t.importAll(ctx, batches)
	if err == nil {
		return nil
	}
	own := []error{errTaken, errDeleted, errOtherSource, errInUse, errOutdated, errOtherNames}
	if !refused(err) && !slices.ContainsFunc(own, func(target error) bool { return errors.Is(err, target) }) {
		return fmt.Errorf("timeline %q: %w", t.id, err)
	}
	t.count(func() { t.summary.fail(t.id, err) })
	for range batches {
		t.Progress(0)
	}
	return nil
}

func (t *movedTimeline) importAll(ctx context.Context, batches <-chan []*staging.Entry) (err error) {
	if t.found, err = t.c.Timeline(ctx, t.id); err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) {
		return err
	}
	if err := t.past.lookAt(ctx, t.id); err != nil {
		return err
	}
	if t.past.of(t.id).deleted {
		return errDeleted
	}
	t.repeats = repeats{past: t.past, id: t.id}
	t.membership = membership{past: t.past, id: t.id}
	t.spots = newLocator(t.past, t.id)
	t.keepsTimes = t.KeepTimes
	t.caughtUp = map[tidemark.Principal]bool{}
	t.was = t.compared[t.id]
	t.spots.placeholders = t.was.placeholders
	t.labels = map[string]string{}
	t.last = t.found.Last
	t.lastTime = t.found.LastTime
	for batch := range batches {
		if err := t.importBatch(ctx, batch); err != nil {
			return err
		}
	}
	if t.taken() {
		return errTaken
	}
	if err := t.begin(ctx, nil); err != nil {
		return err
	}
	if hasSettings(&t.change) {
		if err := t.addMembers(ctx, nil); err != nil {
			return err
		}
	}
	if err := t.label(ctx); err != nil {
		return err
	}
	if err := t.prune(ctx); err != nil {
		return err
	}
	if t.members == 0 && t.found.Participants == 0 {
		if t.source != "" {
			t.past.warnf("%s has no participants; import a table of its members", t.id)
		} else if len(t.labels) > 0 || t.stage.Users().Prefix != "" {
			t.remark("conversations without participants, which need a table of members", 1)
		}
	}
	if err := t.noteMarks(ctx); err != nil {
		return err
	}
	t.past.setForeign(t.id, t.staysForeign() || t.followsLive())
	if (t.timer > 0 || t.lifetime > 0) && t.past.shields(t.id) {
		return nil
	}
	if err := t.past.setTimer(ctx, t.id, t.timer); err != nil {
		return err
	}
	if err := t.past.setLifetime(ctx, t.id, t.lifetime, t.spots.least); err != nil {
		return err
	}
	return t.writeReceipt(ctx)
}

// taken reports that the timeline seems to be another conversation. The participants of the stage must not see it.
func (t *movedTimeline) taken() bool {
	unrelated := t.found.Last > 0 && sourceOf(&t.found) == "" && t.found.Attributes[versionAttribute] == "" &&
		!wasTrimmed(&t.found) && t.spots.least == 0
	return t.keepsTimes && t.ours == 0 && (t.rejected > 0 || (t.hasExpired || t.hasOld) && unrelated)
}

func (t *movedTimeline) importBatch(ctx context.Context, batch []*staging.Entry) error {
	if batch[0].Kind == staging.Settings {
		for _, e := range batch {
			t.takeSettings(e)
		}
		if t.lifetime > 0 {
			return t.past.needLifetime(ctx, t.id)
		}
		return nil
	}
	if err := t.begin(ctx, batch); err != nil {
		return err
	}
	if batch = t.withoutKnown(batch); len(batch) == 0 {
		return nil
	}
	if batch[0].Kind == staging.Member {
		if t.taken() {
			return errTaken
		}
		// Under another name, a user who was removed would look like a new one.
		if t.otherNames && !t.Overrule {
			return errOtherNames
		}
		return t.addMembers(ctx, batch)
	}
	if batch[0].Kind == staging.Deletion {
		return t.applyDeletions(ctx, batch)
	}
	t.hasMessages = true
	t.keepsTimes = t.KeepTimes && batch[0].Time != tidemark.NoTime
	mayLeaveOut := t.keepsTimes || wasTrimmed(&t.found) && batch[0].Time != tidemark.NoTime
	t.hasOld = t.hasOld || mayLeaveOut && t.isOld(batch[0])
	defer t.Progress(len(batch))
	batch, err := t.withoutExpired(ctx, t.withoutOldPlaceholders(batch))
	if err != nil {
		return err
	}
	var senders []string
	for _, e := range batch {
		senders = append(senders, e.Sender)
		for _, r := range e.Reactions {
			senders = append(senders, r.User)
		}
	}
	if err := t.past.lookAtUsers(ctx, senders); err != nil {
		return err
	}
	if t.keepsTimes {
		return t.continueHistory(ctx, batch)
	}
	return t.appendAll(ctx, batch)
}

func (t *movedTimeline) withoutExpired(ctx context.Context, batch []*staging.Entry) (left []*staging.Entry, _ error) {
	ofTimeline := tidemark.LifetimeOf(t.found.Attributes)
	for _, e := range batch {
		switch expired, err := t.spots.leavesOutExpired(ctx, &e.Draft, e.Time.Go(), t.lifetime, ofTimeline); {
		case err != nil:
			return nil, err
		case expired:
			t.hasExpired = true
		default:
			left = append(left, e)
		}
	}
	return left, nil
}

// begin checks the source before the first batch after the settings. A timeline without messages gets its source
// before any, so that an interrupted import leaves none without it.
func (t *movedTimeline) begin(ctx context.Context, batch []*staging.Entry) (err error) {
	if t.checked {
		return nil
	}
	t.checked = true
	if err := t.checkSource(ctx, batch); err != nil {
		return err
	}
	t.membership.private = t.source.Private()
	// checkSource has proven a personal chat.
	if (t.stage.Messages > 0 || t.source != "") && !t.source.Private() {
		if t.liveStart, err = t.past.liveStart(ctx, &t.found); err != nil {
			return err
		}
	}
	if t.Anew && t.was.hasMessages {
		if err := t.startAnew(ctx); err != nil {
			return err
		}
	}
	if err := t.dismissStrangers(ctx); err != nil {
		return err
	}
	if (t.found.Last == 0 || t.emptied) && len(batch) > 0 && batch[0].Kind == staging.Message {
		return t.label(ctx)
	}
	return nil
}

func (t *movedTimeline) takeSettings(e *staging.Entry) {
	if e.Source != "" {
		t.source = e.Source
	}
	if e.Name != "" {
		t.labels[nameAttribute] = e.Name
	}
	maps.Copy(t.labels, e.Attributes.Map())
	if e.FanOut != nil {
		t.change.FanOut = e.FanOut
		t.fanOutGiven = true
	}
	t.lifetime = cmp.Or(e.Lifetime, t.lifetime)
	t.timer = cmp.Or(e.LaterTimer, t.timer)
	t.hasDialogs = t.hasDialogs || e.HasDialogs
	t.change.CollapsedThreads = cmp.Or(e.CollapsedThreads, t.change.CollapsedThreads)
	t.change.Direct = cmp.Or(e.Direct, t.change.Direct)
	t.change.PrivateDeletions = cmp.Or(e.PrivateDeletions, t.change.PrivateDeletions)
	t.change.QuietReactions = cmp.Or(e.QuietReactions, t.change.QuietReactions)
	t.change.ReactionLimits = cmp.Or(e.ReactionLimits, t.change.ReactionLimits)
	t.change.ChannelAbove = cmp.Or(e.ChannelAbove, t.change.ChannelAbove)
	t.change.ReadersReact = cmp.Or(e.ReadersReact, t.change.ReadersReact)
	t.change.ModeratorsMentionAll = cmp.Or(e.ModeratorsMentionAll, t.change.ModeratorsMentionAll)
	t.change.AlwaysFanOut = cmp.Or(e.AlwaysFanOut, t.change.AlwaysFanOut)
	t.change.PrivateReadMarks = cmp.Or(e.PrivateReadMarks, t.change.PrivateReadMarks)
}

func (t *movedTimeline) accept(e *staging.Entry, at spot, duplicate bool) {
	if e.Kind == staging.Listed {
		if !duplicate {
			t.count(func() { t.summary.Reactions++ })
		}
		return
	}
	t.ours = max(t.ours, at.seq)
	t.spots.own(e.ID, at)
	if staging.IsPlaceholder(e.ID) && !duplicate {
		t.remark("placeholders for the missing roots of threads", 1)
	}
	if duplicate && len(e.Reactions) > 0 {
		t.reacted = append(t.reacted, e)
	}
	t.countMessage(e, duplicate)
}

func (t *movedTimeline) countMessage(e *staging.Entry, duplicate bool) {
	if !staging.IsPlaceholder(e.ID) {
		t.outstanding--
	}
	t.count(func() {
		t.summary.Messages++
		if duplicate {
			t.summary.Duplicates++
		}
	})
}

func (t *movedTimeline) reject(e *staging.Entry, err error) {
	t.rejected++
	t.count(func() {
		t.summary.Rejected++
		t.Rejected(&staging.Error{Place: e.Place, Err: err})
	})
}

// rejectForeign rejects an entry whose id may be that of another message in the timeline.
func (t *movedTimeline) rejectForeign(e *staging.Entry, err error) {
	t.spots.disown(e.ID)
	t.reject(e, err)
}

// addMembers also sends the settings that wait.
func (t *movedTimeline) addMembers(ctx context.Context, batch []*staging.Entry) error {
	change := t.change
	t.change = tidemark.ParticipantChange{}
	for _, e := range batch {
		e.Join.MarkRead = t.marksRead()
		change.Add = append(change.Add, e.Join)
	}
	if t.members += len(batch); t.members > tidemark.MaxRecipients && !t.fanOutGiven {
		change.FanOut = new(false)
		t.fanOutGiven = true
		t.remark("conversations with too many participants for fan-out", 1)
	}
	t.membership.doubtful = t.doubtful() || t.followsLive()
	t.membership.foreign = t.staysForeign() || t.followsLive()
	joined, err := t.membership.apply(ctx, change)
	if err != nil {
		return err
	}
	for _, join := range joined {
		t.caughtUp[join.User] = join.MarkRead
	}
	t.count(func() { t.summary.Participants += len(joined) })
	t.Progress(0)
	return nil
}
