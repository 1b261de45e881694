package staging

import (
	"encoding/binary"
	"fmt"
	"strings"
	"time"

	"tidemark"
	"tidemark/internal/exchange"
)

// Place is a line of a file.
type Place struct {
	File string
	// Line counts from 1.
	Line int
}

// Error says what is wrong at a place.
type Error struct {
	Place
	Err error
}

func (e *Error) Error() string { return fmt.Sprintf("%s: line %d: %v", e.File, e.Line, e.Err) }
func (e *Error) Unwrap() error { return e.Err }

// Kind says what an Entry is. The entries of a timeline are ordered by it.
type Kind byte

const (
	// earliest has the earliest time of a timeline's messages, or NoTime. It exists only between two passes.
	earliest Kind = iota + 1
	// Settings has Source, Name, the Attributes of the timeline, Lifetime, or settings of the participants.
	Settings
	// Message has Draft and Time.
	Message
	// Deletion has the ID of a message that the source has deleted.
	Deletion
	// Member has Join.
	Member
	// Listed is one of the Reactions of a message. Only ReactionEntry returns it.
	Listed
)

// Entry is one thing to import.
type Entry struct {
	Place
	Kind Kind
	// Draft has the timeline of every kind of entry.
	tidemark.Draft
	// InPrefix says that the timeline is empty on purpose: the prefix is all of its id.
	InPrefix bool
	// IsRow says that the input may list its messages from new to old. Only Add reads it.
	IsRow bool
	// Time is when the message was sent, or NoTime. Sort replaces NoTime and sets Undated.
	Time    tidemark.Time
	Undated bool
	// MadeID says that the source has no ids, and the reader has made this one of the content. The second message
	// with it in one file is another message, and gets a suffix.
	MadeID bool
	// Words is set for a messenger's export. It is WordsOf the main text, without cards and with ids in its mentions.
	// That text outlasts a change of names, and a stored message may have it as its body.
	Words string
	// Parent is what Stage.Added returned after the message that ReplyTo names, if that one may get a suffix.
	Parent uint64

	// Tagging has the tags that the message is to get. Root is to Tagging.To what Parent is to ReplyTo.
	Tagging exchange.Tagging
	Root    uint64
	// AllReactions says that the message has no others than Reactions in its source.
	Reactions    []Reaction
	AllReactions bool

	Join tidemark.Join

	Source                   Source
	Name                     string
	FanOut, PrivateReadMarks *bool
	AlwaysFanOut             *bool
	ReadersReact             *bool
	ModeratorsMentionAll     *bool
	Lifetime                 time.Duration
	CollapsedThreads         *bool
	Direct                   *bool
	PrivateDeletions         *bool
	QuietReactions           *bool
	ReactionLimits           *tidemark.ReactionLimits
	ChannelAbove             *uint64
	// LaterTimer is the timer of the timeline. HasDialogs says that Stage.Dialogs has its read marks.
	LaterTimer time.Duration
	HasDialogs bool

	// ordinal counts the entries in the order of the input. file is the index of File.
	ordinal, file uint64
}

// appendEntry encodes an entry as numbers and texts, each of which begins with an uvarint.
func appendEntry(b []byte, e *Entry) []byte {
	for _, n := range [...]uint64{
		uint64(e.Kind), e.ordinal, e.file, uint64(e.Line), uint64(e.Time), uint64(e.ClientTime),
		fromFlag(&e.Undated), fromFlag(&e.MadeID), fromFlag(e.FanOut), fromFlag(e.PrivateReadMarks),
		fromFlag(e.ReadersReact), fromFlag(e.ModeratorsMentionAll), uint64(e.Lifetime),
		fromFlag(e.CollapsedThreads), fromFlag(e.Direct), fromFlag(e.PrivateDeletions), fromFlag(e.QuietReactions),
		uint64(e.LaterTimer), fromFlag(&e.HasDialogs), uint64(e.Timer.At),
		fromFlag(e.AlwaysFanOut), uint64(e.Join.Role), uint64(e.Join.First), e.Parent, uint64(len(e.Attributes)),
	} {
		b = binary.AppendUvarint(b, n)
	}
	for _, text := range [...]string{
		string(e.Timeline), string(e.ID), e.Sender, e.Type, string(e.Join.User), e.Name, string(e.Source), e.Words,
	} {
		b = appendText(b, text)
	}
	for _, attribute := range e.Attributes {
		b = appendText(appendText(b, attribute.Key), attribute.Value)
	}
	return append(appendLimits(appendTags(b, e), e), e.Payload...)
}

func appendTags(b []byte, e *Entry) []byte {
	t := &e.Tagging
	for _, n := range [...]uint64{
		e.Root, fromFlag(&e.AllReactions), fromFlag(&t.Reply), fromFlag(&t.Removed), uint64(len(t.Plain)),
	} {
		b = binary.AppendUvarint(b, n)
	}
	for _, tag := range t.Plain {
		b = appendText(b, tag)
	}
	b = appendText(appendText(b, t.Key), string(t.To))
	b = binary.AppendUvarint(b, uint64(len(e.Reactions)))
	for _, r := range e.Reactions {
		b = appendText(appendText(appendText(b, r.User), r.Key), r.Origin)
	}
	return b
}

// appendLimits writes each number as one more than it is, and 0 for none.
func appendLimits(b []byte, e *Entry) []byte {
	var above uint64
	if e.ChannelAbove != nil {
		above = *e.ChannelAbove + 1
	}
	b = binary.AppendUvarint(b, above)
	if l := e.ReactionLimits; l != nil {
		return appendText(binary.AppendUvarint(b, uint64(l.PerUser)+1), l.Keys)
	}
	return append(b, 0)
}

func appendText(b []byte, text string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

const (
	flagUnset = iota
	flagFalse
	flagTrue
)

func fromFlag(flag *bool) uint64 {
	switch {
	case flag == nil:
		return flagUnset
	case *flag:
		return flagTrue
	}
	return flagFalse
}

// decoder reads what appendEntry has written in this process.
type decoder []byte

func (d *decoder) number() uint64 {
	n, size := binary.Uvarint(*d)
	*d = (*d)[size:]
	return n
}

func (d *decoder) flag() *bool {
	if n := d.number(); n != flagUnset {
		return new(n == flagTrue)
	}
	return nil
}

func (d *decoder) text() string {
	size := d.number()
	text := string((*d)[:size])
	*d = (*d)[size:]
	return text
}

func (d *decoder) tags(e *Entry) {
	e.Root = d.number()
	e.AllReactions = d.number() == flagTrue
	e.Tagging.Reply = d.number() == flagTrue
	e.Tagging.Removed = d.number() == flagTrue
	for range d.number() {
		e.Tagging.Plain = append(e.Tagging.Plain, d.text())
	}
	e.Tagging.Key = d.text()
	e.Tagging.To = tidemark.MessageID(d.text())
	for range d.number() {
		e.Reactions = append(e.Reactions, Reaction{d.text(), d.text(), d.text()})
	}
}

func (d *decoder) limits(e *Entry) {
	if n := d.number(); n != 0 {
		e.ChannelAbove = new(n - 1)
	}
	if n := d.number(); n != 0 {
		e.ReactionLimits = &tidemark.ReactionLimits{PerUser: uint32(n - 1), Keys: d.text()}
	}
}

// decode returns an entry that shares no memory with the record.
func (s *Stage) decode(record []byte) (e Entry) {
	d := decoder(record)
	e.Kind = Kind(d.number())
	e.ordinal = d.number()
	e.file = d.number()
	e.Place = Place{s.files[e.file], int(d.number())}
	e.Time = tidemark.Time(d.number())
	e.ClientTime = tidemark.Time(d.number())
	e.Undated = d.number() == flagTrue
	e.MadeID = d.number() == flagTrue
	e.FanOut = d.flag()
	e.PrivateReadMarks = d.flag()
	e.ReadersReact = d.flag()
	e.ModeratorsMentionAll = d.flag()
	e.Lifetime = time.Duration(d.number())
	e.CollapsedThreads = d.flag()
	e.Direct = d.flag()
	e.PrivateDeletions = d.flag()
	e.QuietReactions = d.flag()
	e.LaterTimer = time.Duration(d.number())
	e.HasDialogs = d.number() == flagTrue
	e.Timer.At = tidemark.Time(d.number())
	e.AlwaysFanOut = d.flag()
	e.Join.Role = tidemark.ParticipantRole(d.number())
	e.Join.First = tidemark.SeqID(d.number())
	e.Parent = d.number()
	attributes := d.number()
	e.Timeline = tidemark.TimelineID(d.text())
	e.ID = tidemark.MessageID(d.text())
	e.Sender = d.text()
	e.Type = d.text()
	e.Join.User = tidemark.Principal(d.text())
	e.Name = d.text()
	e.Source = Source(d.text())
	e.Words = d.text()
	for range attributes {
		e.Attributes = append(e.Attributes, tidemark.Attribute{Key: d.text(), Value: d.text()})
	}
	d.tags(&e)
	d.limits(&e)
	e.Payload = append(e.Payload, d...)
	return e
}

// numberOf returns the value of an id that is a whole number.
func numberOf(id tidemark.MessageID) (n uint64, ok bool) {
	if len(id) > 19 || strings.Trim(string(id), "0123456789") != "" {
		return 0, false
	}
	for _, digit := range id {
		n = 10*n + uint64(digit-'0')
	}
	return n, true
}
