package notify

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"tidemark"
	"tidemark/client"
)

// slots is the range of the hash that divides the users. The journal names slots, so neither may change.
const slots = 1024

// share has the users of one worker: those with a slot from the first up to, but without, end.
type share struct{ first, end int }

var everybody = share{0, slots}

// shareOf returns one of n equal shares.
func shareOf(i, n int) share { return share{i * slots / n, (i + 1) * slots / n} }

func slotOf(name string) int {
	sum := sha256.Sum256([]byte(name))
	return int(binary.BigEndian.Uint16(sum[:])) % slots
}

func (s share) has(name string) bool      { return s == everybody || s.hasSlot(slotOf(name)) }
func (s share) hasSlot(slot int) bool     { return s.first <= slot && slot < s.end }
func (s share) overlaps(other share) bool { return s.first < other.end && other.first < s.end }
func (s share) fraction() float64         { return float64(s.end-s.first) / slots }

// shareAttribute has the share of a record's writer, and header.copied. A record without it is about everybody.
const shareAttribute, shareFormat = "share", "%d-%d %d"

func (s share) attributes(h header) map[string]string {
	if s == everybody {
		return nil
	}
	return map[string]string{shareAttribute: fmt.Sprintf(shareFormat, s.first, s.end, uint64(h.copied))}
}

// claim is the header of a record, which holds for the users of its writer.
type claim struct {
	header
	seq tidemark.SeqID
}

// claims has the last claim of each share. Shares overlap after the number of workers has changed.
type claims map[share]claim

// note adds the header of a record, and returns its share.
func (all claims) note(m *client.Message, h header) share {
	s := everybody
	h.copied = h.base
	if text, found := m.Attributes[shareAttribute]; found {
		if _, err := fmt.Sscanf(text, shareFormat, &s.first, &s.end, &h.copied); err != nil {
			s = everybody
		}
	}
	all[s] = claim{h, m.SeqID}
	return s
}

// of returns the last claim of a slot, or the zero one.
func (all claims) of(slot int) (last claim) {
	for s, c := range all {
		if s.hasSlot(slot) && c.seq > last.seq {
			last = c
		}
	}
	return last
}

// inherit gives a header what the former owners of a share have left.
func (all claims) inherit(h *header, s share) {
	h.copied = all.of(s.first).copied
	for slot := s.first; slot < s.end; slot++ {
		c := all.of(slot)
		h.copied = min(h.copied, c.copied)
		h.newest = max(h.newest, c.newest)
		h.scope = cmp.Or(h.scope, c.scope)
		h.sweep = h.sweep || c.sweep || c.scope != "" && c.scope != h.scope
	}
}

// needed returns the first record that any worker needs, if the one with a share needs those from copied on.
func (all claims) needed(s share, copied tidemark.SeqID) tidemark.SeqID {
	for slot := range slots {
		if !s.hasSlot(slot) {
			copied = min(copied, all.of(slot).copied)
		}
	}
	return copied
}
