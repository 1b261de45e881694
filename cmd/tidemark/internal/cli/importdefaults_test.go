package cli

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/testbed/depth"
	"tidemark/testbed/must"
)

var (
	movingUsers = []tidemark.Principal{"ann", "bob", "cyd", "dan"}
	movingRooms = []tidemark.TimelineID{"conv/1", "conv/2", "conv/3"}
)

func (s *shell) client() *client.Client {
	c := must.Get(client.New([]string{s.endpoint}))
	s.t.Cleanup(func() { c.Close() })
	return c
}

// randomStep makes one call. The cluster refuses some, such as an edit of a redacted message.
func randomStep(t *testing.T, c *client.Client, rng *rand.Rand) (err error) {
	ctx := t.Context()
	room := movingRooms[rng.IntN(len(movingRooms))]
	user, other := movingUsers[rng.IntN(len(movingUsers))], movingUsers[rng.IntN(len(movingUsers))]
	head, _ := c.Timeline(ctx, room)
	seq, text := 1+tidemark.SeqID(rng.IntN(int(head.Last)+1)), fmt.Sprint("text ", rng.Uint32())
	switch step := rng.IntN(24); step {
	case 0, 1, 2:
		join := tidemark.Join{User: user, First: tidemark.SeqID(rng.IntN(2))}
		_, err = c.SetParticipants(ctx, room, tidemark.ParticipantChange{Add: []tidemark.Join{join}, Messenger: step > 0})
	case 3:
		_, err = c.SetParticipants(ctx, room, tidemark.ParticipantChange{Remove: []tidemark.Principal{user}})
	case 4:
		_, err = c.Revise(ctx, room, seq, client.Content{Payload: []byte(text)})
	case 5:
		_, err = c.Redact(ctx, room, seq)
	case 6, 7:
		_, err = c.Ack(ctx, tidemark.ReaderID(user), client.AckItem{Timeline: room, Read: seq / 2, Delivered: seq})
	case 8:
		_, err = c.Ack(ctx, tidemark.ReaderID(user+"#phone"), client.AckItem{Timeline: room, Delivered: seq})
	case 9:
		_, err = c.Ack(ctx, "mailer", client.AckItem{Timeline: room, Read: seq})
	case 10:
		_, err = c.UpdateDialogs(ctx, user, tidemark.DialogUpdate{Timeline: room, Floor: seq / 2, Pinned: new(seq%2 == 0)})
	case 11:
		_, err = c.UpdateDialogs(ctx, user, tidemark.DialogUpdate{Timeline: room, MarkedUnread: new(true)})
	case 12:
		_, err = c.UpdateDialogs(ctx, user, tidemark.DialogUpdate{Timeline: room, Notify: tidemark.NotifyMentions})
	case 13:
		_, err = c.UpdateBlocks(ctx, user, tidemark.BlockChange{Block: []tidemark.Principal{other}})
	case 14:
		_, err = c.UpdateTimeline(ctx, room, map[string]string{"title": text})
	case 15:
		_, err = c.SetRecipients(ctx, room, tidemark.RecipientChange{Add: []tidemark.TimelineID{"inbox/auditor"}})
	default:
		draft := client.Draft{Timeline: room, Sender: string(user), Payload: []byte(text)}
		if step == 16 {
			draft.Attributes = map[string]string{tidemark.TagsAttribute: tidemark.MentionTag(other)}
		}
		_, err = c.Append(ctx, draft)
	}
	return err
}

// everythingSeen describes what the users see of the rooms, with their lists, counts, cursors and blocks.
func everythingSeen(t *testing.T, c *client.Client) (lines []string) {
	ctx := t.Context()
	add := func(values ...any) { lines = append(lines, fmt.Sprintf("%+v", values)) }
	for _, user := range movingUsers {
		add(user, "blocks", must.Get(c.ListBlocks(ctx, user)).Users)
		for d, err := range c.Dialogs(ctx, user, client.HiddenDialogs()) {
			must.Get(0, err)
			add(user, d.Timeline, d.Role, d.Read, d.Unread, d.Mentions, d.Pinned, d.MarkedUnread, d.Muted, d.Hidden)
			for _, m := range must.Get(c.Read(ctx, d.Timeline, client.As(tidemark.ReaderID(user)), client.Limit(1000))).Messages {
				add(user, "sees", m.Timeline, m.SeqID, m.ID, m.ServerTime.Format(time.RFC3339Nano), string(m.Payload))
			}
		}
	}
	for _, room := range movingRooms {
		head := must.Get(c.Timeline(ctx, room))
		add(room, head.Digest, head.Participants, head.Attributes["title"])
		for recipient, err := range c.Recipients(ctx, room) {
			add(room, "reaches", recipient, err)
		}
		for cursor, err := range c.TimelineCursors(ctx, room) {
			if tidemark.UserOf(string(cursor.Reader)) != string(cursor.Reader) {
				cursor.Read = 0 // It is that of the user.
			}
			if cursor.Delivered > 0 {
				add(room, cursor.Reader, cursor.Delivered, cursor.Read, err)
			}
		}
	}
	return lines
}

func TestAPlainExportAndImportKeepEverything(t *testing.T) {
	t.Parallel()
	for seed := range uint64(depth.Pick(3, 40)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			from, to := shellOfNode(t), shellOfNode(t)
			old, rng, made := from.client(), rand.New(rand.NewPCG(seed, 9)), 0
			for _, room := range movingRooms {
				from.quiet("participants " + string(room) + " --add ann --add bob")
			}
			for range 150 {
				if randomStep(t, old, rng) == nil {
					made++
				}
			}
			if made < 75 {
				t.Fatalf("the cluster has taken only %d steps", made)
			}
			file, want := from.want(exit.OK, "export").out, everythingSeen(t, old)
			for range 2 {
				to.in = strings.NewReader(file)
				to.want(exit.OK, "import -")
				got := everythingSeen(t, to.client())
				for i := range min(len(got), len(want)) {
					if got[i] != want[i] {
						t.Fatalf("after the import\n%s\nand before\n%s", got[i], want[i])
					}
				}
				if len(got) != len(want) {
					t.Fatalf("%d things are seen after the import, and %d before", len(got), len(want))
				}
			}
		})
	}
}

func TestAnImportGoesByItsFile(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	const lines = `{"timeline":"T/new","message_id":"2"}` + "\n" + `{"timeline":"T/new","message_id":"1"}` + "\n" +
		`{"timeline":"T/old","message_id":"m","client_time":"2020-03-05T10:15:30Z"}` + "\n"
	const kept = `"server_time":"2020-03-05T10:15:30Z"`
	of := func(name string) string { return strings.ReplaceAll(lines, "T/", name+"/") }
	s.quiet("import "+s.file(of("file")), "3 messages")
	s.quiet("get file/old 1 -o jsonl", kept)
	s.quiet("get file/new 1 -o jsonl", `"message_id":"2"`)

	s.in = strings.NewReader(of("pipe"))
	s.want(exit.Failed, "import -", "line 3: has a time", "--keep-times=false")
	s.in = strings.NewReader(of("pipe"))
	s.quiet("import - --keep-times=false", "3 messages, 2 of them")
	s.lacks("get pipe/old 1 -o jsonl", kept)

	s.quiet("import --from csv " + s.file("room,text,time\ntable,a,2020-03-05T10:15:30Z\n") + " " + s.file("room,text\nbare,a\n"))
	s.quiet("get table 1 -o jsonl", kept)
	s.quiet("get bare 1")
	s.want(exit.Usage, "import --in-flight 1 "+s.file(of("slow")), "--keep-times=false")
}

func TestStateTravelsUnderNewNames(t *testing.T) {
	t.Parallel()
	from, to := shellOfNode(t), shellOfNode(t)
	for _, line := range []string{
		"participants a --add ann --add bob", "append a one", "redact a 1", "append a two", "update a --set title=Tides",
		"ack a --reader bob#phone --delivered 3", "recipients a --add inbox/eve", "blocks bob --block eve",
		"update empty --set title=Later",
	} {
		from.want(exit.OK, line)
	}
	to.want(exit.OK, "import --prefix p/ --user-prefix u: "+to.file(from.want(exit.OK, "export").out))
	to.quiet("blocks u:bob", "u:eve")
	to.quiet("recipients p/a", "inbox/u:eve")
	to.matches("cursors --reader u:bob#phone", `p/a u:bob#phone 1 `)
	for id, title := range map[tidemark.TimelineID]string{"p/a": "Tides", "p/empty": "Later"} {
		if got := must.Get(to.client().Timeline(t.Context(), id)).Attributes["title"]; got != title {
			t.Errorf("%s has the title %q", id, got)
		}
	}
}

func TestALaterImportKeepsWhatTheClusterHasChanged(t *testing.T) {
	t.Parallel()
	from, to := shellOfNode(t), shellOfNode(t)
	move := func(title, want string, texts ...string) {
		t.Helper()
		from.quiet("update a --set title=" + title)
		to.want(exit.OK, "import "+to.file(from.want(exit.OK, "export").out), texts...)
		if got := must.Get(to.client().Timeline(t.Context(), "a")).Attributes["title"]; got != want {
			t.Errorf("the title is %q, want %q", got, want)
		}
	}
	from.quiet("recipients a --add inbox/eve")
	move("first", "first")
	move("second", "second")
	to.want(exit.OK, "recipients a --remove inbox/eve")
	move("third", "second", "keeps the attributes and recipients")
	to.lacks("recipients a", "inbox/eve")
}

func TestAnExportBringsNoTextOfAnErasedUserBack(t *testing.T) {
	t.Parallel()
	from, to := shellOfNode(t), shellOfNode(t)
	move := func(texts ...string) { to.want(exit.OK, "import "+to.file(from.want(exit.OK, "export").out), texts...) }
	from.quiet("participants a --add ann --add bob")
	from.want(exit.OK, "append a secret --sender bob")
	to.quiet("participants other --add bob")
	to.want(exit.OK, "erase-user bob --yes")
	from.want(exit.OK, "append a draft --sender bob")
	from.quiet("revise a 2 secret --sender bob")
	from.want(exit.OK, "append a public --sender ann")
	for range 2 {
		move("texts of messages of erased users")
		to.lacks("export", "secret")
		to.quiet("read a", "public")
	}
}
