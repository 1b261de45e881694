package pebblestore

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"tidemark"
)

// The kinds of series in tableTag. They share one table, and with it one filter.
const (
	// seriesTagged has what the index knows of each message, by SeqID.
	seriesTagged byte = iota
	// seriesTag has the messages of one tag by SeqID, and seriesBlocks their counts by block.
	seriesTag
	seriesBlocks
	// seriesReactions has the counts of reactions by target, and seriesOwnReactions the reactions of one user.
	seriesReactions
	seriesOwnReactions
)

// tagName stands for a tag in keys. Tombstones and the bounds of tables keep a deleted key, so none has the text.
type tagName [16]byte

func nameOfTag(tag string) tagName {
	var room [tidemark.MaxTagBytes]byte
	hash := sha256.Sum256(append(room[:0], tag...))
	return tagName(hash[:])
}

// recalledIn returns the name under which the index has the redacted replies of a thread. Pages of the thread include
// them, and counts do not. No tag has a control character.
func recalledIn(root tidemark.SeqID) tagName { return nameOfTag("\x00" + tidemark.ThreadTag(root)) }

// tagSeries names one series of tableTag.
type tagSeries struct {
	number uint64
	kind   byte
	// name is that of a tag, a userKey, or zero if the kind has none.
	name tagName
}

func (s tagSeries) isNamed() bool { return s.kind != seriesTagged && s.kind != seriesReactions }

func (s tagSeries) appendPrefix(b []byte) []byte {
	b = append(appendNumberPrefix(b, tableTag, s.number), s.kind)
	if s.isNamed() {
		b = append(b, s.name[:]...)
	}
	return b
}

func (s tagSeries) appendKey(b []byte, at tidemark.SeqID) []byte {
	return binary.BigEndian.AppendUint64(s.appendPrefix(b), uint64(at))
}

func splitTagKey(key []byte) (s tagSeries, at tidemark.SeqID, ok bool) {
	number, rest, ok := splitNumber(key)
	d := decoder{rest: rest, bad: !ok}
	s = tagSeries{number: number, kind: d.u8()}
	if s.isNamed() {
		copy(s.name[:], d.take(len(s.name)))
	}
	at = tidemark.SeqID(d.u64())
	return s, at, !d.bad && len(d.rest) == 0 && s.kind <= seriesOwnReactions
}

func describeTagKey(key []byte) string {
	s, at, ok := splitTagKey(key)
	if !ok {
		return ""
	}
	what := [...]string{
		"tags of", "entry of a tag for", "counts of a tag from", "reactions to", "reactions of a user to",
	}[s.kind]
	return fmt.Sprintf("%s message %d of timeline number %d", what, at, s.number)
}

// tagClass is all that a count needs to know of a message.
type tagClass struct {
	flags  byte
	sender userKey
}

const (
	classSilent byte = 1 << iota
	classMentionsAll
	classReply
	classReaction
	classHasSender
	classExpired
)

func classOf(m *tidemark.Message, tags tidemark.Tags, sender userKey) tagClass {
	return tagClass{
		flagIf(m.Silent, classSilent) | flagIf(tags.Has(tidemark.MentionAll), classMentionsAll) |
			flagIf(tags.Thread != 0, classReply) | flagIf(tags.IsReaction(), classReaction) |
			flagIf(sender != userKey{}, classHasSender),
		sender,
	}
}

// counted returns the class under which a block counts the message. Who has sent a silent one changes no count.
func (c tagClass) counted() tagClass {
	if c.flags&classSilent != 0 {
		return tagClass{flags: classSilent}
	}
	return c
}

func (c tagClass) append(b []byte) []byte {
	if b = append(b, c.flags); c.flags&classHasSender == 0 {
		return b
	}
	return c.sender.append(b)
}

func (d *decoder) tagClass() (c tagClass) {
	if c.flags = d.u8(); c.flags&classHasSender != 0 {
		c.sender = d.userKey()
	}
	d.bad = d.bad || c.flags >= classExpired<<1
	return c
}

func decodeTagClass(key, value []byte) (tagClass, error) {
	d := decoder{rest: value}
	c := d.tagClass()
	return c, d.finish(key)
}

// tagged is what the index has of one message. By it the message leaves the index without being read.
type tagged struct {
	tagClass
	seq tidemark.SeqID
	// target is that of a reaction that counts, and else 0. A reaction that does not count has no names either.
	target tidemark.SeqID
	names  []tagName
}

// placeOf returns what the index of tags has of a redacted message or a revision entry, so that pages can leave it
// out without reading it. It returns false for one without terms, and for any other entry.
func placeOf(m *tidemark.Message) (tagged, bool) {
	t := termsOf(m)
	place := tagged{seq: m.SeqID}
	place.flags = classSilent | flagIf(t.thread != 0, classReply) | flagIf(t.expired, classExpired)
	if t.thread != 0 && m.Revises == nil {
		place.names = []tagName{recalledIn(t.thread)}
	}
	return place, t.thread != 0 || t.expired
}

func (t *tagged) append(b []byte) []byte {
	b = binary.AppendUvarint(t.tagClass.append(b), uint64(t.target))
	for i := range t.names {
		b = append(b, t.names[i][:]...)
	}
	return b
}

// decodeTagged appends the names to room, which may be nil.
func decodeTagged(key, value []byte, room []tagName) (tagged, error) {
	d := decoder{rest: value}
	t := tagged{tagClass: d.tagClass(), seq: seqOfKey(key), target: tidemark.SeqID(d.uvarint()), names: room}
	for len(d.rest) >= len(tagName{}) && !d.bad {
		t.names = append(t.names, tagName(d.take(len(tagName{}))))
	}
	return t, d.finish(key)
}

// tagged returns a zero seq for a message that is not in the index.
func (v *rows) tagged(number uint64, seq tidemark.SeqID) (tagged, error) {
	v.key = tagSeries{number: number}.appendKey(v.key[:0], seq)
	value, found, err := v.find(v.key)
	if !found {
		return tagged{}, err
	}
	return decodeTagged(v.key, value, nil)
}

// scanTagged visits the indexed messages from a SeqID on, up to before another one. visit must not keep the names.
func (v *rows) scanTagged(number uint64, from, to tidemark.SeqID, visit func(tagged)) error {
	var t tagged
	return v.scanSeries(tagSeries{number: number}.appendKey(nil, from), func(key, value []byte) (_ bool, err error) {
		if t, err = decodeTagged(key, value, t.names[:0]); err != nil || t.seq >= to {
			return false, err
		}
		visit(t)
		return true, nil
	})
}

// numberList has a positive number for each of some texts: the counts of a block by encoded class, the counts of
// reactions by key, or the SeqIDs of a user's reactions by key.
type numberList []listedNumber

type listedNumber struct {
	text   string
	number uint64
}

func (l numberList) index(text string) int {
	return slices.IndexFunc(l, func(n listedNumber) bool { return n.text == text })
}

// of returns the number of a text, or 0.
func (l numberList) of(text string) uint64 {
	if i := l.index(text); i >= 0 {
		return l[i].number
	}
	return 0
}

// add changes the number of a text. A new text comes last, and one whose number becomes 0 leaves the list.
func (l numberList) add(text string, delta int64) numberList {
	i := l.index(text)
	if i < 0 {
		return append(l, listedNumber{text, uint64(delta)})
	}
	if l[i].number += uint64(delta); l[i].number == 0 {
		return slices.Delete(l, i, i+1)
	}
	return l
}

func decodeNumberList(key, value []byte) (l numberList, err error) {
	d := decoder{rest: value, bad: len(value) == 0}
	for len(d.rest) > 0 && !d.bad {
		l = append(l, listedNumber{string(d.text()), d.uvarint()})
		d.bad = d.bad || l[len(l)-1].number == 0
	}
	return l, d.finish(key)
}

// numberList returns an empty list if there is none.
func (v *rows) numberList(s tagSeries, at tidemark.SeqID) (numberList, error) {
	v.key = s.appendKey(v.key[:0], at)
	value, found, err := v.find(v.key)
	if !found {
		return nil, err
	}
	return decodeNumberList(v.key, value)
}

// putNumberList writes a list or deletes an empty one, and leaves its key in b.key.
func (b *stage) putNumberList(s tagSeries, at tidemark.SeqID, l numberList) {
	if b.key = s.appendKey(b.key[:0], at); len(l) == 0 {
		b.engine.Delete(b.key)
		return
	}
	b.value = b.value[:0]
	for _, n := range l {
		b.value = binary.AppendUvarint(appendText(b.value, n.text), n.number)
	}
	b.engine.Set(b.key, b.value)
}
