// Package staging collects a history from files, checks all of it, and puts it in order before anything is imported.
// Its memory does not grow with the number of messages or participants.
//
// Packages rows and chats read files into a Stage.
package staging

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"tidemark"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/sorter"
)

// Options are the settings of a Stage.
type Options struct {
	// Prefix goes before the id of each timeline.
	Prefix string
	// Users renames the users.
	Users Users
	// FilePrefix goes before the path of each attachment.
	FilePrefix string
	// ByTime orders the messages of each timeline by their times, and not as the input has them.
	ByTime bool
	// TakesUndated accepts a timeline in which no message has a time, although ByTime is set. Its messages stay in the
	// order of the input.
	TakesUndated bool
	// Bad is called for each line that cannot be imported. If it returns an error, reading ends with it. Otherwise
	// the line is left out.
	Bad func(*Error) error
	// Staged, if not nil, is called for each message that is added, and again in each pass of Sort.
	Staged func()
	// Memory is that of a sorter.Sorter. Two of them are in use at a time.
	Memory int
}

// Totals describes what a Stage holds. They are complete after Sort.
type Totals struct {
	Messages, Timelines, Members, Bad int
	// Reactions counts those that are listed with the messages.
	Reactions int
	// First and Last are the extremes of the messages' times, or NoTime.
	First, Last tidemark.Time
	// Sample is the first message of the input, or nil.
	Sample *Entry
	// LeftOut counts what the input has and the import does not, and Remarks what it has changed.
	LeftOut, Remarks Counts
}

// Counts counts things by a description in the plural.
type Counts map[string]int

// maxCounts bounds the descriptions, because some contain names from the input.
const maxCounts = 100

// Add counts n more.
func (c Counts) Add(what string, n int) {
	if _, known := c[what]; !known && len(c) >= maxCounts {
		what = "other things"
	}
	if n > 0 {
		c[what] += n
	}
}

// Stage holds a history. Call Add for all of it, then Sort, then Each, and Close in any case. It is not safe for
// concurrent use.
type Stage struct {
	Totals
	// Dialogs has those of exports, with the new names of their timelines and users.
	Dialogs exchange.DialogQueue
	// ctx ends reading and sorting. The readers of files have none of their own.
	ctx     context.Context
	options Options
	entries *sorter.Sorter
	files   []string
	added   uint64
	// undated reports that some message has no time, and namedIDs that some id is no number.
	undated, namedIDs bool
	key, value        []byte
	// directions is that of the rows with times.
	directions directions
	// finalIDs has the ids that have got a suffix, by ordinal.
	finalIDs map[uint64]tidemark.MessageID
	// ambiguous has the ids of bad lines that belong to another message too. No tag may go by them.
	ambiguous map[messageName]bool
	// unmapped has the users that Users.Names lacks.
	unmapped      map[string]bool
	firstUnmapped string
	// bearers has the users who get each name of Users.Names.
	bearers map[string][]string
}

type messageName struct {
	timeline tidemark.TimelineID
	id       tidemark.MessageID
}

// New returns an empty Stage.
func New(ctx context.Context, options Options) *Stage {
	s := &Stage{
		Totals: Totals{First: tidemark.NoTime, Last: tidemark.NoTime, LeftOut: Counts{}, Remarks: Counts{}},
		ctx:    ctx, options: options, entries: &sorter.Sorter{Memory: options.Memory},
		finalIDs: map[uint64]tidemark.MessageID{}, unmapped: map[string]bool{}, ambiguous: map[messageName]bool{},
	}
	s.invertNames()
	return s
}

// Reject reports a line that cannot be imported. If it returns an error, the reader must stop with it.
func (s *Stage) Reject(at Place, err error) error {
	s.Bad++
	if s.ctx.Err() != nil {
		return s.ctx.Err()
	}
	return s.options.Bad(&Error{at, err})
}

// Add takes an entry, or rejects it. If it returns an error, the reader must stop with it.
func (s *Stage) Add(e Entry) error {
	if err := s.mapUsers(&e); err != nil {
		return err
	}
	if err := s.check(&e); err != nil {
		return s.Reject(e.Place, err)
	}
	s.settleTags(&e)
	s.settleReactions(&e)
	if len(s.files) == 0 || s.files[len(s.files)-1] != e.File {
		s.files = append(s.files, e.File)
	}
	s.added++
	e.ordinal = s.added
	e.file = uint64(len(s.files) - 1)
	if e.Kind == Message {
		_, numeric := numberOf(e.ID)
		s.namedIDs = s.namedIDs || !numeric
		s.undated = s.undated || e.Time == tidemark.NoTime
		if s.options.ByTime && e.IsRow {
			s.directions.note(&e)
		}
		if s.Sample == nil {
			s.Sample = new(e)
		}
	}
	return s.put(s.entries, s.keyByID(&e), &e)
}

// Added returns the number of entries that Add has taken.
func (s *Stage) Added() uint64 { return s.added }

// FilePrefix returns that of the options.
func (s *Stage) FilePrefix() string { return s.options.FilePrefix }

// AddMember adds a participant who sees the whole history. The role 0 is that of a writer.
func (s *Stage) AddMember(at Place, timeline tidemark.TimelineID, user string, role tidemark.ParticipantRole) error {
	join := tidemark.Join{User: tidemark.Principal(user), Role: role, First: 1}
	return s.Add(Entry{Place: at, Kind: Member, Draft: tidemark.Draft{Timeline: timeline}, Join: join})
}

// check adds the prefix, and returns what the cluster would say to the entry.
func (s *Stage) check(e *Entry) error {
	if e.Timeline != "" || e.InPrefix {
		e.Timeline = tidemark.TimelineID(s.options.Prefix) + e.Timeline
	}
	if err := e.Timeline.Validate("timeline"); err != nil {
		return err
	}
	if e.Timeline.Reserved() {
		return tidemark.Invalid("timeline", `must not begin with "_"; give --prefix`)
	}
	switch e.Kind {
	case Settings:
		attributes := map[string]string{"name": e.Name, "source": string(e.Source)}
		maps.Copy(attributes, e.Attributes.Map())
		return tidemark.AttributesFromMap(attributes).Validate("name")
	case Member:
		if err := e.Join.User.ValidateUser("participant"); err != nil {
			return err
		}
		return (&tidemark.ParticipantChange{}).Validate(e.Timeline)
	}
	if s.options.ByTime && e.Time != tidemark.NoTime && time.Until(e.Time.Go()) > tidemark.MaxClockSkew {
		return tidemark.Invalid("time", "is %s, which lies in the future; check its zone",
			e.Time.Go().Format(time.RFC3339))
	}
	if _, err := e.Tags(); err != nil {
		return err
	}
	return e.Draft.Validate("")
}

func (s *Stage) put(into *sorter.Sorter, key []byte, e *Entry) error {
	if err := s.ctx.Err(); err != nil {
		return err
	}
	if s.options.Staged != nil && e.Kind == Message {
		s.options.Staged()
	}
	s.value = appendEntry(s.value[:0], e)
	return into.Add(key, s.value)
}

// Each visits the entries by timeline, and within one by Kind. Each message id and each participant comes once. If
// the options say ByTime, every message has a Time, which never decreases within a timeline. The exception
// is that of TakesUndated.
func (s *Stage) Each(ctx context.Context, visit func(*Entry) error) error {
	return s.entries.Each(ctx, func(_, value []byte) error {
		e := s.decode(value)
		for i := range e.Attributes {
			if id := s.finalIDs[e.Parent]; id != "" && e.Attributes[i].Key == ReplyTo {
				e.Attributes[i].Value = string(id)
			}
		}
		e.Tagging.To = cmp.Or(s.finalIDs[e.Root], e.Tagging.To)
		if s.ambiguous[messageName{e.Timeline, e.Tagging.To}] {
			e.Tagging.To = ""
		}
		return visit(&e)
	})
}

// Close frees the temporary files.
func (s *Stage) Close() error { return errors.Join(s.entries.Close(), s.Dialogs.Close()) }

// InFile adds the name of a file to an error of its reader, unless the error has a place.
func InFile(name string, err error) error {
	if _, placed := errors.AsType[*Error](err); placed || err == nil {
		return err
	}
	return fmt.Errorf("%s: %w", name, err)
}
