package transfer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"tidemark"
	"tidemark/client"
)

// startAttribute of a timeline has the SeqID at which its history was imported anew.
const startAttribute = "tidemark.import.start"

// errInUse ends the import of a timeline whose history must not be replaced.
var errInUse = errors.New("--anew replaces only what imports have written")

// errOutdated ends the import of a timeline whose history has more than the files know of.
var errOutdated = errors.New("give --anew the whole of the newest export, or --overrule")

// wasTrimmed reports whether the timeline has lost other messages than those that an import has replaced.
func wasTrimmed(t *client.Timeline) bool {
	start, _ := strconv.ParseUint(t.Attributes[startAttribute], 10, 64) // It is 0 without the attribute.
	return uint64(t.First) > max(start, 1)
}

// startAnew trims the whole history. Unlike a deletion, that keeps the participants and what was decided about them.
func (t *movedTimeline) startAnew(ctx context.Context) (err error) {
	if len(t.was.strangers) > 0 && !t.Overrule {
		if err := t.membership.load(ctx); err != nil {
			return err
		}
		// Under another name, a user who was removed would look like a new one.
		if !t.membership.complete {
			return fmt.Errorf("its members were pruned, or changed in the cluster, which only --overrule undoes; %w",
				errInUse)
		}
	}
	switch {
	case t.was.live > 0 || t.found.Last != t.was.last:
		return fmt.Errorf("it has messages, edits or redactions that were made in the cluster; %w", errInUse)
	case wasTrimmed(&t.found) && !t.Overrule:
		return fmt.Errorf("it was trimmed in the cluster, which only --overrule undoes; %w", errInUse)
	case t.was.outside != "" && !t.Overrule:
		return fmt.Errorf("it would lose message %q, whose time the files do not cover; %w", t.was.outside, errOutdated)
	case t.was.revived != "" && !t.Overrule:
		return fmt.Errorf("the files would bring back its redacted message %q; %w", t.was.revived, errOutdated)
	case t.found.Last == 0 && t.Overrule:
		// A deleted timeline shows its last SeqID only when it exists again.
		if t.found, err = t.c.UpdateTimeline(ctx, t.id, nil, startAttribute); err != nil {
			return err
		}
		if t.found.First <= t.found.Last {
			return fmt.Errorf("somebody else writes to it; %w", errInUse)
		}
	}
	if t.found.Last == 0 {
		return nil
	}
	start := t.found.Last + 1
	// The attribute comes first, so that the next import does not take an interrupted trim for one of the cluster.
	mark := map[string]string{startAttribute: strconv.FormatUint(uint64(start), 10)}
	if _, err := t.c.UpdateTimeline(ctx, t.id, mark); err != nil {
		return err
	}
	if _, err := t.c.Trim(ctx, t.id, start); err != nil {
		return err
	}
	t.last = t.found.Last
	t.lastTime = t.found.LastTime
	t.emptied = true
	t.remark("timelines that were imported anew", 1)
	return nil
}

// dismissStrangers removes the participants whom the stage lacks, or names them.
func (t *movedTimeline) dismissStrangers(ctx context.Context) error {
	// The export of a personal chat may name only one of its users.
	if len(t.was.strangers) == 0 || (t.source.Private() || t.was.otherNames) && !t.Anew {
		return nil
	}
	m := &t.membership
	if err := m.load(ctx); err != nil {
		return err
	}
	// The timeline may have no record of its source, so its messages must show that it is that of the files.
	proven := t.was.shared || t.emptied
	m.ours = m.ours || m.complete && proven
	why := ""
	switch {
	case !t.Prune && !t.Anew:
		why = "--prune removes it"
	case t.was.hasMessages && t.found.Last > 0 && !proven:
		why = "it stays, because they have no message in common with the timeline"
	case !m.ours && !t.Overrule:
		why = "it stays, because the cluster has changed the participants"
	}
	if why != "" {
		for _, user := range t.was.strangers {
			t.past.warnf("the files lack the participant %s of %s; %s", user, t.id, why)
		}
		return nil
	}
	if t.Prune {
		if _, err := t.c.UpdateTimeline(ctx, t.id, map[string]string{prunedAttribute: "true"}); err != nil {
			return err
		}
	}
	for users := range slices.Chunk(t.was.strangers, tidemark.MaxParticipantChanges) {
		if err := m.send(ctx, tidemark.ParticipantChange{Remove: users}); err != nil {
			return err
		}
		t.remark("participants who were removed, because the files lack them", len(users))
		t.Progress(0)
	}
	return nil
}
