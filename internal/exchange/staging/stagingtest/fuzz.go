package stagingtest

import (
	"bytes"
	"cmp"
	"fmt"
	"sync/atomic"
	"testing"

	"tidemark"
	"tidemark/internal/exchange/staging"
)

// Sound stages a file, or stdin if the name is "-". The reader may refuse the input or any of its lines. Sound fails
// the test if it stages something that the cluster would refuse, or that the totals do not count.
func Sound(t *testing.T, name string, stdin []byte, read Reader) {
	t.Helper()
	bad := 0
	stage := staging.New(t.Context(), staging.Options{Prefix: "conv/", ByTime: true, Bad: func(e *staging.Error) error {
		if bad++; e.Line < 1 || e.File == "" || e.Err == nil {
			t.Errorf("a bad line has no place or no cause: %+v", *e)
		}
		return nil
	}})
	defer stage.Close()
	in, err := staging.Open(name, bytes.NewReader(stdin), new(atomic.Int64))
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	if read(stage, in) != nil {
		return
	}
	if err := stage.Sort(); err != nil {
		t.Fatal(err)
	}
	var seen staged
	if err := stage.Each(t.Context(), seen.add); err != nil {
		t.Fatal(err)
	}
	if seen.messages != stage.Messages || seen.members != stage.Members || bad != stage.Bad {
		t.Errorf("found %d messages, %d members and %d bad lines; the totals are %+v",
			seen.messages, seen.members, bad, stage.Totals)
	}
}

// validate checks a message with its tags and its reactions.
func validate(e *staging.Entry) error {
	d := e.Draft
	d.Attributes, _ = e.Tagging.Apply(d.Attributes, 1, 0)
	_, err := d.Tags()
	for _, r := range e.Reactions {
		err = cmp.Or(err, validate(e.ReactionEntry(r)))
	}
	return cmp.Or(err, e.Draft.Validate(""))
}

// staged checks the entries of a stage in their order.
type staged struct {
	messages, members int
	previous          staging.Entry
	// ids, users and private are those of the timeline of previous.
	ids     map[tidemark.MessageID]bool
	users   map[tidemark.Principal]bool
	private bool
}

func (s *staged) add(e *staging.Entry) (err error) {
	if e.Timeline != s.previous.Timeline {
		s.ids = map[tidemark.MessageID]bool{}
		s.users = map[tidemark.Principal]bool{}
		s.private = false
	}
	same := e.Timeline == s.previous.Timeline
	switch {
	case e.Timeline < s.previous.Timeline, same && e.Kind < s.previous.Kind,
		same && e.Kind == staging.Message && s.previous.Kind == e.Kind && e.Time < s.previous.Time:
		return fmt.Errorf("%+v follows %+v", *e, s.previous)
	case e.Kind == staging.Message && (s.ids[e.ID] || e.Time == tidemark.NoTime):
		return fmt.Errorf("%+v has the id of another message, or no time", *e)
	case e.Kind == staging.Message:
		s.messages++
		s.ids[e.ID] = true
		err = validate(e)
	case e.Kind == staging.Member && (s.users[e.Join.User] || s.private && len(s.users) == 2):
		return fmt.Errorf("%+v is a member twice, or the third one of a personal chat", *e)
	case e.Kind == staging.Member:
		s.members++
		s.users[e.Join.User] = true
		err = (&tidemark.ParticipantChange{Add: []tidemark.Join{e.Join}}).Validate(e.Timeline)
	default:
		s.private = s.private || e.Source.Private()
		err = e.Timeline.Validate("timeline")
	}
	s.previous = *e
	if err != nil {
		return fmt.Errorf("%+v: %w", *e, err)
	}
	return nil
}
