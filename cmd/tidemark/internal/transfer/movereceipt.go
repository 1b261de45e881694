package transfer

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange/staging"
)

// receiptAttribute of a timeline has a receipt.
const receiptAttribute = "tidemark.import.receipt"

// receipt says that a timeline had the messages of a messenger's export and no others, and that they were marked as
// read. It spares an update the reading of those. Each seal also covers the state of the timeline, so any change on
// either side breaks it. That only costs a full comparison, so a release may change what the seals are made of.
type receipt struct {
	// count is that of the sealed messages: all or none. ours is the highest SeqID of a message of the stage.
	count int
	ours  tidemark.SeqID
	// messages and members are seals. The latter is noSeal unless the participants were those of the stage.
	messages, members string
}

const noSeal = "-"

// minSealed keeps short histories out of the seal. A caller with only the verb inspect sees the attribute, and could
// test guesses of their texts against it. Reading them takes one page.
const minSealed = 100

func (r receipt) String() string {
	return fmt.Sprintf("%d %d %s %s", r.count, r.ours, r.messages, r.members)
}

// receiptOf returns the zero value, which matches nothing, if the timeline has none.
func receiptOf(t *client.Timeline) (r receipt) {
	if _, err := fmt.Sscan(t.Attributes[receiptAttribute], &r.count, &r.ours, &r.messages, &r.members); err != nil {
		return receipt{}
	}
	return r
}

// tally sums up the entries of one timeline. The order of members does not matter, and none comes twice.
type tally struct {
	count             int
	messages, members [sha256.Size]byte
	buffer            []byte
}

func (t *tally) add(e *staging.Entry) {
	switch e.Kind {
	case staging.Message:
		t.count++
		t.buffer = e.AppendCompared(append(t.buffer[:0], t.messages[:]...))
		t.messages = sha256.Sum256(t.buffer)
	case staging.Member:
		t.buffer = fmt.Appendf(t.buffer[:0], "%d %d %s", e.Join.Role, e.Join.First, e.Join.User)
		for i, b := range sha256.Sum256(t.buffer) {
			t.members[i] ^= b
		}
	}
}

// seal binds a sum to the last SeqID of a timeline, or to the version of its participants.
func seal(sum [sha256.Size]byte, state uint64) string {
	hash := sha256.Sum256(fmt.Append(sum[:], state))
	return fmt.Sprintf("%x", hash[:12])
}

// checkReceipt sets the part of the result that the receipt vouches for.
func (s *survey) checkReceipt(ctx context.Context) error {
	if s.receipt.messages == seal(s.tally.messages, uint64(s.head.Last)) && s.receipt.count == s.tally.count {
		s.result.known = s.receipt.count
		s.result.ours = s.receipt.ours
		s.result.shared = s.receipt.count > 0
	}
	if s.receipt.members == "" || s.receipt.members == noSeal {
		return nil
	}
	conversation, err := s.c.Conversation(ctx, s.head.ID, client.Linearizable())
	if s.receipt.members == seal(s.tally.members, conversation.Version) {
		s.result.members = s.receipt.members
	}
	return err
}

// withoutKnown adds a batch to the tally, and accounts for the entries that the receipt vouches for.
func (t *movedTimeline) withoutKnown(batch []*staging.Entry) (rest []*staging.Entry) {
	if t.source == "" && t.was.known == 0 && t.was.members == "" || !t.keepsTimes {
		return batch
	}
	for _, e := range batch {
		t.tally.add(e)
		isMessage := e.Kind == staging.Message && !staging.IsPlaceholder(e.ID)
		if isMessage {
			t.outstanding++
			t.hasLateRoot = t.hasLateRoot || t.spots.placeholderOf(e.ID) != 0
		}
		switch {
		case e.Kind == staging.Member && t.was.members != "":
			t.members++
		case e.Kind != staging.Message || t.tally.count > t.was.known:
			rest = append(rest, e)
		default:
			t.ours = t.was.ours
			t.Progress(1)
			if isMessage {
				t.countMessage(e, true)
			}
		}
	}
	return rest
}

// unchanged reports that the import which left the receipt has set the same marks for the same participants.
func (t *movedTimeline) unchanged() bool {
	return t.ours > 0 && t.ours == t.was.ours && t.was.members != "" && t.last == t.was.last
}

// mirrors reports that the timeline now has the messages of the stage, and nothing that a survey would have to find.
func (t *movedTimeline) mirrors() bool {
	was := &t.was
	onlyOurs := t.Update && t.found.Last == was.last && was.shared && was.live == 0 && was.outside == "" &&
		(len(was.gone) == 0 || t.Prune)
	return t.ours > 0 && t.outstanding == 0 && !t.hasLateRoot && (t.found.Last == 0 || t.emptied || onlyOurs)
}

// writeReceipt must be the last step, so that an interrupted import leaves none that matches. A table gets none,
// because its import may lack the grant for attributes.
func (t *movedTimeline) writeReceipt(ctx context.Context) error {
	if t.source == "" || !t.keepsTimes || !t.mirrors() {
		return nil
	}
	if t.tally.count < minSealed {
		t.tally = tally{members: t.tally.members}
	}
	r := receipt{t.tally.count, t.ours, seal(t.tally.messages, uint64(t.last)), noSeal}
	switch m := &t.membership; {
	case t.was.members != "":
		r.members = t.was.members
	case m.loaded && !m.declined && len(m.present) == t.members:
		r.members = seal(t.tally.members, m.conversation.Version)
	}
	if r == receiptOf(&t.found) {
		return nil
	}
	_, err := t.c.UpdateTimeline(ctx, t.id, map[string]string{receiptAttribute: r.String()})
	if errors.Is(err, tidemark.ErrInvalid) || errors.Is(err, tidemark.ErrPermissionDenied) {
		return nil // The attributes are full, or out of reach. The next update compares everything.
	}
	return err
}
