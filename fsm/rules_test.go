package fsm

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"tidemark"
	"tidemark/testbed/crashfs"
)

// The rules at their limits. Each line is a promise to every existing log: the result of a command
// of entry version 1 never changes.
func TestRules(t *testing.T) {
	t.Parallel()
	attributes := func(pairs ...string) (a tidemark.Attributes) {
		for i := 0; i < len(pairs); i += 2 {
			a = append(a, tidemark.Attribute{Key: pairs[i], Value: pairs[i+1]})
		}
		return a
	}
	many := strings.Repeat
	for _, c := range []struct {
		name   string
		change func(*tidemark.Draft)
		want   string // the error, or empty
	}{
		{"least", func(d *tidemark.Draft) {}, ""},
		{"timeline empty", func(d *tidemark.Draft) { d.Timeline = "" }, "items[3].timeline must not be empty; limit is 1 to 256 bytes"},
		{"timeline 256", func(d *tidemark.Draft) { d.Timeline = tidemark.TimelineID(many("t", 256)) }, ""},
		{"timeline 257", func(d *tidemark.Draft) { d.Timeline = tidemark.TimelineID(many("t", 257)) }, "items[3].timeline has 257 bytes; limit is 256 bytes"},
		{"timeline control", func(d *tidemark.Draft) { d.Timeline = "é\n" }, "items[3].timeline must not contain control characters; byte 2 is 0x0a"},
		{"timeline delete", func(d *tidemark.Draft) { d.Timeline = "\x7f" }, "items[3].timeline must not contain control characters; byte 0 is 0x7f"},
		{"timeline C1 control is text", func(d *tidemark.Draft) { d.Timeline = "\u0085" }, ""},
		{"timeline not UTF-8", func(d *tidemark.Draft) { d.Timeline = "\xff" }, "items[3].timeline must be valid UTF-8"},
		{"message id empty", func(d *tidemark.Draft) { d.ID = "" }, "items[3].message_id must not be empty; limit is 1 to 64 bytes"},
		{"message id 64", func(d *tidemark.Draft) { d.ID = tidemark.MessageID(many("m", 64)) }, ""},
		{"message id 65", func(d *tidemark.Draft) { d.ID = tidemark.MessageID(many("m", 65)) }, "items[3].message_id has 65 bytes; limit is 64 bytes"},
		{"sender 128 with controls", func(d *tidemark.Draft) { d.Sender = many("\n", 128) }, ""},
		{"sender 129", func(d *tidemark.Draft) { d.Sender = many("s", 129) }, "items[3].sender has 129 bytes; limit is 128 bytes"},
		{"sender not UTF-8", func(d *tidemark.Draft) { d.Sender = "\xc3" }, "items[3].sender must be valid UTF-8"},
		{"type 64", func(d *tidemark.Draft) { d.Type = many("t", 64) }, ""},
		{"type 65", func(d *tidemark.Draft) { d.Type = many("t", 65) }, "items[3].type has 65 bytes; limit is 64 bytes"},
		{"payload 256 KiB", func(d *tidemark.Draft) { d.Payload = make([]byte, 256<<10) }, ""},
		{"payload 256 KiB + 1", func(d *tidemark.Draft) { d.Payload = make([]byte, 256<<10+1) }, "items[3].payload has 262145 bytes; limit is 262144 bytes"},
		{"attributes 4 KiB", func(d *tidemark.Draft) { d.Attributes = attributes("k", many("v", 4095)) }, ""},
		{"attributes 4 KiB + 1", func(d *tidemark.Draft) { d.Attributes = attributes("k", many("v", 4096)) }, "items[3].attributes has 4097 bytes; limit is 4096 bytes"},
		{"attributes empty key", func(d *tidemark.Draft) { d.Attributes = attributes("", "v") }, "items[3].attributes must not have an empty key"},
		{"attributes twice", func(d *tidemark.Draft) { d.Attributes = attributes("k", "1", "k", "2") }, `items[3].attributes keys must be unique and in rising order; "k" is not`},
		{"attributes falling", func(d *tidemark.Draft) { d.Attributes = attributes("l", "", "k", "") }, `items[3].attributes keys must be unique and in rising order; "k" is not`},
		{"attributes not UTF-8", func(d *tidemark.Draft) { d.Attributes = attributes("k", "\xff") }, `items[3].attributes must be valid UTF-8; the value of "k" is not`},
	} {
		draft := tidemark.Draft{Timeline: "t", ID: "m"}
		c.change(&draft)
		err := checkDraft(&draft, &rule1Names, 3)
		if c.want == "" {
			if err != nil {
				t.Errorf("%s: %v", c.name, err)
			}
			continue
		}
		if err == nil || err.Error() != c.want || !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("%s: got %v, want %s", c.name, err, c.want)
		}
	}
}

// Longer names are refused below feature level 9, and accepted from then on.
func TestLongNamesNeedTheirLevel(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", rule9NameBytes)
	timeline := tidemark.TimelineID(strings.Repeat("t", rule9TimelineIDBytes))
	reader, seq := tidemark.ReaderID(long), tidemark.SeqID(1)
	draft := tidemark.Draft{Timeline: timeline, ID: tidemark.MessageID(long), Sender: long, Type: long}
	revision := tidemark.Draft{Timeline: timeline, ID: "e", Sender: long, Type: long, ClientTime: tidemark.NoTime}
	b := newBench(t, crashfs.New())
	for _, level := range []uint32{LevelLongNames - 1, LevelLongNames} {
		b.next(RaiseLevel{Level: level}.Encode())
		for name, err := range map[string]error{
			"recipients": b.next(SetRecipients{Timeline: timeline, Change: tidemark.RecipientChange{Add: []tidemark.TimelineID{"i" + timeline[1:]}}}.Encode())[0].(SetRecipientsResult).Err,
			"append":     b.next(Append{Draft: draft, AdvanceSender: true}.Encode())[0].(AppendResult).Err,
			"ack":        b.next(Ack{Reader: reader, Items: []AckItem{{Timeline: timeline, Read: &seq}}}.Encode())[0].(AckResult).Err,
			"revise":     b.next(Revise{Draft: revision, SeqID: 1}.Encode())[0].(ReviseResult).Err,
			"policy":     b.next(SetPolicy{tidemark.Policy{Prefix: string(timeline), AckedBy: []tidemark.ReaderID{reader}}}.Encode())[0].(SetPolicyResult).Err,
		} {
			if refused := errors.Is(err, tidemark.ErrInvalid); refused != (level < LevelLongNames) || !refused && err != nil {
				t.Errorf("%s at level %d: %v", name, level, err)
			}
		}
	}
}

// Apply must accept every draft that Draft.Validate accepts, or a request that passed validation
// would fail later. Both report an error in the same words, but only the door refuses the controls of Latin-1 in names.
func FuzzRulesAcceptWhatTheDoorDoes(f *testing.F) {
	f.Add("conv/1", "m1", "alice", "text", "k", "v", "l", "w", 12)
	f.Add("", "\x00", "\xff", strings.Repeat("t", 65), "l", "v", "k", "w", 256<<10+1)
	f.Add("\u0080", "m1", "alice", "text", "k", "v", "k", "w", 12)
	controls := regexp.MustCompile(`[\x{80}-\x{9f}]`)
	plain := func(name string) string { return controls.ReplaceAllString(name, "é") } // which has as many bytes
	f.Fuzz(func(t *testing.T, timeline, id, sender, kind, key1, value1, key2, value2 string, payload int) {
		draft := tidemark.Draft{
			Timeline: tidemark.TimelineID(timeline), ID: tidemark.MessageID(id), Sender: sender, Type: kind,
			Payload:    make([]byte, max(0, payload)%(300<<10)),
			Attributes: tidemark.Attributes{{Key: key1, Value: value1}, {Key: key2, Value: value2}},
		}
		common := draft
		common.Timeline, common.ID = tidemark.TimelineID(plain(timeline)), tidemark.MessageID(plain(id))
		common.Sender, common.Type = plain(sender), plain(kind)
		for _, item := range []itemIndex{whole, 17} {
			prefix := ""
			if item != whole {
				prefix = "items[17]."
			}
			door, rules := draft.Validate(prefix), checkDraft(&draft, &rule9Names, item)
			if door == nil && rules != nil {
				t.Fatalf("the door accepts %+v, but apply says %v", draft, rules)
			}
			door, rules = common.Validate(prefix), checkDraft(&common, &rule9Names, item)
			if door != nil && rules != nil && door.Error() != rules.Error() {
				t.Fatalf("the door says %q, but apply says %q", door, rules)
			}
		}
	})
}
