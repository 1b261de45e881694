package transfer_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange/chats"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/staging/stagingtest"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bare"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

const room = "t/c"

// site is a cluster with the timeline room.
type site struct {
	*testing.T
	c *client.Client
	// untagged takes the tags out of imported messages, which stored histories may lack.
	untagged atomic.Bool
	// writes counts down with each call that adds messages. The call that reaches 0 first runs interrupt.
	writes    atomic.Int64
	interrupt func() error
	users     staging.Users
	calls     atomic.Int64
}

func untag(request any) {
	switch r := request.(type) {
	case *pb.ImportRequest:
		for _, m := range r.GetItems() {
			delete(m.Attributes, tidemark.TagsAttribute)
			m.ThreadSeqId = 0
		}
	case *pb.AppendBatchRequest:
		for _, m := range r.GetItems() {
			delete(m.Attributes, tidemark.TagsAttribute)
		}
	}
}

func newSite(t *testing.T) *site {
	s := &site{T: t, interrupt: func() error { return status.Error(codes.PermissionDenied, "interrupted") }}
	intercept := func(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn,
		next grpc.UnaryInvoker, options ...grpc.CallOption) error {
		s.calls.Add(1)
		if s.untagged.Load() {
			untag(request)
		}
		switch request.(type) {
		case *pb.ImportRequest, *pb.AppendBatchRequest:
			if s.writes.Add(-1) == 0 {
				if err := s.interrupt(); err != nil {
					return err
				}
			}
		}
		return next(ctx, method, request, reply, conn, options...)
	}
	c, err := client.New(rpctest.Start(t, 1, rpctest.Options{}).Addresses(),
		client.WithDialOptions(bubble.DialOption(t), grpc.WithChainUnaryInterceptor(intercept)))
	s.must(c, err)
	t.Cleanup(func() { c.Close() })
	s.c = c
	return s
}

func (s *site) must(_ any, err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func outcome(s transfer.Summary, err error) string {
	return fmt.Sprintf("%d new, %d reactions, %d rejected, %v %v %v", s.Messages-s.Duplicates, s.Reactions, s.Rejected,
		errors.Join(append(s.Failed, err)...), s.LeftOut, s.Warnings)
}

func (s *site) move(run transfer.Move, read stagingtest.Reader, file string) string {
	s.Helper()
	stage := staging.New(s.Context(),
		staging.Options{ByTime: true, Users: s.users, Bad: func(e *staging.Error) error { return e }})
	defer stage.Close()
	in, err := staging.Open("-", strings.NewReader(file), new(atomic.Int64))
	s.must(in, err)
	s.must(nil, errors.Join(read(stage, in), in.Close(), stage.Sort()))
	run.Progress = func(int) {}
	run.Rejected = func(*staging.Error) {}
	return fmt.Sprint(outcome(run.Run(s.Context(), s.c, stage)), stage.LeftOut, stage.Remarks)
}

// imports moves posts of Mattermost, and checks how many messages and reactions that adds.
func (s *site) imports(run transfer.Move, posts string, messages, reactions int, texts ...string) {
	s.Helper()
	wantTexts(s.T, s.move(run, chats.ReadMattermost, bulkHead+posts),
		fmt.Sprintf("%d new, %d reactions, 0 rejected, <nil>", messages, reactions), texts...)
}

// shows checks the messages with their reactions, tags, and the texts of their roots.
func (s *site) shows(want string) {
	s.Helper()
	var got []string
	texts := map[string]string{}
	for m, err := range s.c.Messages(s.Context(), room, client.WithoutReactions(), client.WithSummaries()) {
		s.must(m, err)
		if m.Revises != nil || len(m.Payload) == 0 {
			continue
		}
		line := strings.Fields(string(m.Payload))[0]
		texts[tidemark.ThreadTag(m.SeqID)] = "in:" + line
		for _, tag := range m.Tags() {
			if root := texts[tag]; root != "" {
				tag = root
			}
			line += " " + tag
		}
		if m.Summary != nil {
			for _, r := range m.Summary.Reactions {
				line += fmt.Sprint(" ", r.Key, r.Count)
			}
		}
		got = append(got, line)
	}
	if got := strings.Join(got, "; "); got != want {
		s.Errorf("the timeline shows\n%s\nwant\n%s", got, want)
	}
}

func (s *site) react(user string, target tidemark.SeqID, key string, removed bool) tidemark.SeqID {
	s.Helper()
	result, err := s.c.React(s.Context(), room, user, tidemark.Reaction{Target: target, Key: key, Removed: removed})
	s.must(result, err)
	return result.SeqID
}

func (s *site) say(text string, tags ...string) {
	s.Helper()
	draft := client.Draft{Timeline: room, ID: tidemark.MessageID(text), Sender: "ann", Payload: []byte(text)}
	draft, err := draft.Tagged(tags...)
	s.must(draft, err)
	s.must(s.c.Append(s.Context(), draft))
}

// unread checks bob's counts of the dialog, and of the thread of message 1.
func (s *site) unread(n uint64) {
	s.Helper()
	counted, err := s.c.CountTags(s.Context(), room, client.TagQuery{Tags: []string{"thread/1"}, Reader: "bob"})
	if s.must(counted, err); counted.Counts[0].Unread != n || counted.Counts[0].Count == 0 {
		s.Errorf("the thread has %+v, want %d unread", counted.Counts[0], n)
	}
	wantUnread(s.Context(), s.T, s.c, "bob", fmt.Sprint(room, ":", n))
}

const bulkHead = `{"type":"version","version":1}
{"type":"channel","channel":{"team":"t","name":"c"}}
{"type":"user","user":{"username":"bob","teams":[{"name":"t","channels":[{"name":"c"}]}]}}
`

// posts returns a root with reactions such as "bob +1", another post, and a reply.
func posts(reactions ...string) string {
	var list []string
	for _, r := range reactions {
		user, name, _ := strings.Cut(r, " ")
		list = append(list, fmt.Sprintf(`{"user":%q,"emoji_name":%q}`, user, name))
	}
	const post = `{"type":"post","post":{"team":"t","channel":"c","user":"ann",`
	return post + `"message":"root @channel","create_at":1709633701000,"reactions":[` + strings.Join(list, ",") +
		`],"replies":[{"user":"cy","message":"reply @bob","create_at":1709633703000}]}}` + "\n" +
		post + `"message":"other","create_at":1709633702000}}`
}

var (
	keeping  = transfer.Move{KeepTimes: true}
	updating = transfer.Move{KeepTimes: true, Update: true}
	anew     = transfer.Move{KeepTimes: true, Anew: true}
)

func withAndWithoutTimes(t *testing.T, test func(*site, transfer.Move)) {
	t.Parallel()
	t.Run("kept", func(t *testing.T) { test(newSite(t), keeping) })
	t.Run("appended", func(t *testing.T) { test(newSite(t), transfer.Move{}) })
}

func TestMovedTagsYieldToTheCluster(t *testing.T) {
	withAndWithoutTimes(t, func(s *site, run transfer.Move) {
		file := posts("bob +1", "cy thumbsup", "ann heart")
		s.imports(run, file, 3, 3)
		s.react("dee", 1, "👍", false)
		s.shows("root @all 👍3 ❤️1; other; reply in:root @bob")
		s.react("bob", 1, "👍", true)
		// Later releases must make this id again.
		heart, err := s.c.GetByID(s.Context(), room, "tidemark.import.reaction-ab32a51726c79bbe2bff57a7")
		s.must(heart, err)
		s.must(s.c.Redact(s.Context(), room, heart.SeqID))
		s.imports(run, file, 0, 0)
		s.shows("root @all 👍2; other; reply in:root @bob")

		s.must(s.c.Redact(s.Context(), room, 1))
		s.imports(run, posts("eve wave"), 0, 0, "reactions ")
		s.must(s.c.Trim(s.Context(), room, 2))
		s.imports(run, file, 0, 0)
		s.shows("other; reply thread/1 @bob")
	})
}

func TestMoveOverAHistoryWithoutTags(t *testing.T) {
	withAndWithoutTimes(t, func(s *site, run transfer.Move) {
		file := posts("ann +1", "bob +1", "dee +1", "eve +1")
		s.untagged.Store(true)
		s.imports(run, posts(), 3, 0)
		s.untagged.Store(false)
		s.react("bob#phone", 1, "👍", true)
		s.react("dee", 2, "x", false)
		s.must(s.c.Redact(s.Context(), room, s.react("dee", 1, "👍", false)))
		mustAppend(s.Context(), s.T, s.c, client.Draft{Timeline: room, Sender: "eve"})
		s.must(s.c.EraseUser(s.Context(), "eve", func(client.UserErased) {}))
		s.imports(run, file, 0, 1, "taken back in the cluster:3", "changes those:2")
		s.imports(run, file, 0, 0)
		s.shows("root 👍1; other x1; reply")
		if run.KeepTimes {
			s.must(s.c.SetParticipants(s.Context(), room, bare.Change(tidemark.ParticipantChange{})))
			s.say("live", "thread/1")
			s.imports(updating, file, 0, 0, "give them their tags:2")
			s.imports(updating, file, 0, 0, "map[] map[]")
			s.shows("root @all 👍1; other x1; reply in:root @bob; live in:root")
			s.unread(1)
		}
	})
}

func TestMoveResumesAmongReactions(t *testing.T) {
	withAndWithoutTimes(t, func(s *site, run transfer.Move) {
		var reactions []string
		for i := range 520 {
			reactions = append(reactions, fmt.Sprint("u", i, " +1"))
		}
		file := bulkHead + posts(reactions...)
		s.writes.Store(2)
		wantTexts(s.T, s.move(run, chats.ReadMattermost, file), "1 new", "interrupted")
		wantTexts(s.T, s.move(run, chats.ReadMattermost, file), "2 new", "0 rejected, <nil>")
		s.shows("root @all 👍520; other; reply in:root @bob")
		if head, err := s.c.Timeline(s.Context(), room); err != nil || head.Last != 523 {
			s.Errorf("%+v, %v", head, err)
		}
	})
}

func TestMoveReportsReactionsBeyondTheLiveOnes(t *testing.T) {
	withAndWithoutTimes(t, func(s *site, run transfer.Move) {
		s.imports(run, posts(), 3, 0)
		s.must(s.c.SetParticipants(s.Context(), room, bare.Change(tidemark.ParticipantChange{})))
		for i := range tidemark.MaxReactionKeys - 1 {
			s.react("dee", 1, fmt.Sprint(i), false)
		}
		s.imports(run, posts("ann +1", "ann heart", "bob +1"), 0, 2, "33rd distinct one:1")
	})
}

func TestMoveBringsNothingBack(t *testing.T) {
	withAndWithoutTimes(t, func(s *site, run transfer.Move) {
		s.imports(run, posts(), 3, 0)
		s.imports(run, posts("bob +1"), 0, 1)
		s.must(s.c.Trim(s.Context(), room, 4)) // Only the reaction is left.
		s.imports(run, posts("bob +1"), 0, 0)
		s.must(s.c.UpdateTimeline(s.Context(), room, map[string]string{tidemark.LifetimeAttribute: "60"}))
		s.must(s.c.Trim(s.Context(), room, 5))
		s.imports(run, posts("bob +1"), 0, 0, "have expired:3")
	})
}

func TestExpiredHistoryOpensNoOtherConversation(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.say("secret")
	s.must(s.c.UpdateTimeline(s.Context(), room, map[string]string{tidemark.LifetimeAttribute: "3600"}))
	wantTexts(t, s.move(keeping, chats.ReadMattermost, bulkHead+posts()), "0 new", "it has other messages")
	wantUnread(s.Context(), t, s.c, "bob", "")
}

func TestMovedTagsFollowTheSource(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.imports(keeping, posts("bob +1", "cy +1"), 3, 2)
	s.unread(0)
	file := strings.Replace(posts("bob +1", "bob party_cat"), "reply @bob", "edited @here @bob", 1)
	s.imports(updating, file, 0, 1, "--prune redacts it")
	s.imports(transfer.Move{KeepTimes: true, Update: true, Prune: true}, file, 0, 0)
	s.shows("root @all 👍1 :party_cat:1; other; edited in:root @all @bob")
	s.unread(0)
	wantTexts(t, s.move(anew, chats.ReadMattermost, bulkHead+posts("cy +1")), "0 new", "bring back its redacted")

	s.users = staging.Users{Prefix: "user:", Names: map[string]string{"bob": "rob"}}
	s.imports(anew, file, 3, 2)
	s.imports(updating, file, 0, 0)
	s.react("user:rob", 9, "👍", true)
	s.shows("root @all :party_cat:1; other; edited in:root @all @user:rob")
	wantTexts(t, s.move(anew, chats.ReadMattermost, bulkHead+file), "0 new", "made in the cluster")
}
