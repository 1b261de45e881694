package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange/staging"
)

// sourceAttribute of a timeline has the staging.Source of the conversation that was imported into it.
const sourceAttribute = "tidemark.import.source"

// nameAttribute of a timeline has its name in the source.
const nameAttribute = "name"

// errOtherSource ends the import of a timeline that holds another conversation.
var errOtherSource = errors.New("import each account or system under a --prefix of its own")

// maxProbes is how many messages are looked up to prove that a timeline holds a conversation.
const maxProbes = 32

func sourceOf(t *client.Timeline) staging.Source {
	return staging.Source(t.Attributes[sourceAttribute])
}

// checkSource returns an error unless the timeline may take the conversation of the stage. batch is the first one after
// the settings, or nil. A private conversation needs a proof: its users, or a message that the timeline has.
func (t *movedTimeline) checkSource(ctx context.Context, batch []*staging.Entry) error {
	held := sourceOf(&t.found)
	switch {
	case held != "" && t.source != "" && !held.MayBe(t.source):
		return fmt.Errorf("it holds the conversation %q, and the file has %q; %w", held, t.source, errOtherSource)
	case held.Is(t.source), !held.Private() && !t.source.Private():
		return nil
	case t.source == "" && (len(batch) == 0 || batch[0].Kind != staging.Message):
		return nil // Members and settings come from the operator, and membership admits no third one.
	}
	// The timeline has no record of its source.
	users, strangers := 0, 0
	if t.source != "" && t.found.Participants > 0 {
		for p, err := range t.c.Participants(ctx, t.id) {
			if err != nil {
				return err
			}
			is := func(user string) bool {
				return user == string(p.User) || t.stage.Users().Principal(user) == string(p.User)
			}
			if slices.ContainsFunc(t.source.Users(), is) {
				users++
			} else {
				strangers++
			}
		}
	}
	proven := strangers == 0 && (t.found.Last == 0 && held == "" || users == 2)
	if !proven {
		var err error
		if proven, err = t.holdsAnyOf(ctx, batch); err != nil {
			return err
		}
	}
	if !proven {
		return fmt.Errorf("it has other messages or participants, and nothing shows that it is the same "+
			"personal chat; %w", errOtherSource)
	}
	if strangers > 0 && held == "" {
		t.past.warnf("%s is a personal chat, and has participants whom the export does not name: check them", t.id)
	}
	return nil
}

// holdsAnyOf reports whether the timeline has one of the messages, from the same sender and time.
func (t *movedTimeline) holdsAnyOf(ctx context.Context, batch []*staging.Entry) (bool, error) {
	if len(batch) == 0 || batch[0].Kind != staging.Message || t.found.Last == 0 {
		return false, nil
	}
	probes := min(len(batch), maxProbes)
	for i := range probes {
		e := batch[i*(len(batch)-1)/max(probes-1, 1)]
		held, err := t.c.GetByID(ctx, t.id, e.ID)
		if err != nil && !errors.Is(err, tidemark.ErrMessageNotFound) {
			return false, err
		}
		renamed := t.Anew && len(held.Payload) > 0 && e.HasWordsOf(held.Payload, held.Attributes)
		if err == nil && (held.Sender == e.Sender || renamed) &&
			(held.ClientTime.Equal(e.ClientTime.Go()) || held.ServerTime.Equal(e.Time.Go())) {
			return true, nil
		}
		t.Progress(0)
	}
	return false, nil
}

// seemsForeign reports that the stage has old messages, and that the timeline has none of its messages. After an
// erasure, an expiry or a trim, a repeated import looks the same as the import of another conversation. So it must
// neither fail nor admit anybody. Only the source of a personal chat proves which conversation it is.
func (t *movedTimeline) seemsForeign() bool {
	proven := t.source.Private() && sourceOf(&t.found).Is(t.source)
	return t.hasOld && t.ours == 0 && t.spots.least == 0 && !proven
}

func (t *movedTimeline) staysForeign() bool { return t.doubtful() && !t.Overrule }

// doubtful reports that the timeline may be another conversation. That also holds if all messages of the stage are
// older than a trimmed timeline which does not name its source: it may have got the id of a deleted one.
func (t *movedTimeline) doubtful() bool {
	unshared := t.hasMessages && t.ours == 0 && t.spots.least == 0
	return t.seemsForeign() || unshared && !t.emptied && wasTrimmed(&t.found) && sourceOf(&t.found) == ""
}

// followsLive reports that the timeline began live with a message that the stage lacks, even if an earlier import has
// added the stage's messages since. A message with a client time of its own looks live although it has kept its time,
// so a dated table may continue a timeline to which an import has given members.
func (t *movedTimeline) followsLive() bool {
	continues := (t.keepsTimes || !t.hasMessages) && t.source == "" && gotMembers(&t.found)
	return !continues && !t.emptied && lacks(t.liveStart, t.spots.least)
}

// label gives the timeline its source and its labels. One that is missing beside a source was removed in the cluster.
func (t *movedTimeline) label(ctx context.Context) error {
	attributes := map[string]string{}
	held := sourceOf(&t.found)
	if t.source != "" && t.source != held && !held.Certain() {
		attributes[sourceAttribute] = string(t.source)
	}
	has := t.found.Attributes
	for key, value := range t.labels {
		follows := t.Update || t.Anew
		if key == staging.Title || key == nameAttribute {
			// A title that is not the source's name was chosen in the cluster.
			follows = follows && has[staging.Title] == has[nameAttribute]
		} else if key == staging.Between {
			follows = t.Anew
		}
		if key == staging.Title && !follows && value == t.labels[nameAttribute] {
			value = cmp.Or(has[nameAttribute], value)
		}
		if has[key] != value && (follows || has[key] == "" && (held == "" || t.Overrule)) {
			attributes[key] = value
		}
	}
	if t.labelled || t.doubtful() || t.source != "" && t.followsLive() || len(attributes) == 0 {
		return nil
	}
	t.labelled = true
	_, err := t.c.UpdateTimeline(ctx, t.id, attributes)
	return err
}
