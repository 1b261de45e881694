package gateway

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bare"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// messengerWorld has the two grants of a messenger.
func messengerWorld(t *testing.T, nodes int) *world {
	w := newWorld(t, nodes, rpctest.Options{Secure: true})
	everyone := tidemark.Everyone.Subject()
	w.grant(tidemark.Grant{Subject: everyone, Verbs: tidemark.Reader.Verbs(), Scope: "inbox/{sub}"})
	w.grant(tidemark.Grant{Subject: everyone, Verbs: tidemark.ParticipantVerbs, Scope: "conv/", Participants: true})
	return w
}

// as returns a client with a token.
func (w *world) as(token string) *client.Client {
	c := must.Get(client.New(w.Addresses(), client.WithTLS(w.credentials.TLS), client.WithToken(token),
		client.WithDialOptions(bubble.DialOption(w.t))))
	w.t.Cleanup(func() { c.Close() })
	return c
}

var modelRooms, modelUsers = []string{"conv/a", "conv/b"}, []string{"al", "alice", "bob"}

// trial applies random steps to a cluster and to the model.
type trial struct {
	*world
	*chat
	site   *site
	random *rand.Rand
	people []*person
	texts  int
	// signals counts those that devices have got.
	signals int
	// receipts has "USER ROOM READER SEQ" for each receipt that a user may get.
	receipts map[string]bool
}

// Users join, change, write and leave, and nodes restart. After every few steps each user tries every route.
func TestParticipantsSeeTheirParticipationAndNothingElse(t *testing.T) {
	t.Parallel()
	for seed := range depth.Seeds(3) {
		bubble.Subtest(t, fmt.Sprint("seed ", seed), func(t *testing.T) {
			w := messengerWorld(t, 3)
			tr := &trial{
				world: w, chat: newChat(modelRooms, modelUsers), site: w.attached("g", nil),
				random: rand.New(rand.NewPCG(seed, 15)), receipts: map[string]bool{},
			}
			for _, user := range modelUsers {
				tr.people = append(tr.people, tr.newPerson(user))
			}
			for round := 0; round < 30 && !t.Failed(); round++ {
				for range 1 + tr.random.IntN(12) { // no wait between them, so streams lag behind
					tr.step()
					tr.learn()
				}
				for _, p := range tr.people {
					tr.tryCalls(p)
					tr.tryStreams(p)
				}
			}
			if tr.signals == 0 {
				t.Error("no signal has reached a device")
			}
		})
	}
}

func (tr *trial) text() string {
	tr.texts++
	return fmt.Sprint("t", tr.texts)
}

func (tr *trial) step() {
	id, p := modelRooms[tr.random.IntN(len(modelRooms))], tr.people[tr.random.IntN(len(tr.people))]
	switch n := tr.random.IntN(100); {
	case n < 22:
		tr.stepJoin(id, p)
	case n < 31:
		tr.stepRemove(id, p)
	case n < 35:
		tr.stepSettings(id)
	case n < 60:
		tr.stepAppend(id, p)
	case n < 80:
		tr.stepRevise(id, p)
	case n < 90:
		tr.stepAck(id, p)
	case n < 97:
		tr.stepSignal(id, p)
	case n < 98:
		tr.t.Log("delete", id)
		if _, err := tr.sdk.DeleteTimeline(within(tr.t), tidemark.TimelineID(id)); err == nil {
			tr.delete(id)
		} else if !errors.Is(err, tidemark.ErrTimelineNotFound) {
			tr.t.Fatal(err)
		}
	default:
		node := tr.Nodes()[tr.random.IntN(3)]
		tr.t.Log("restart", node.ID)
		node.Stop()
		node.Start()
		tr.WaitReady()
	}
}

func (tr *trial) change(c *client.Client, id string, change tidemark.ParticipantChange) {
	tr.t.Logf("%s: %+v", id, change)
	var options []client.ParticipantsOption
	notice := ""
	if c == tr.sdk && tr.random.IntN(3) == 0 {
		notice = tr.text()
		options = append(options, client.Announce(client.Draft{Payload: []byte(notice)}.Silently()))
	}
	if len(change.Remove) == 0 {
		change = bare.IfNew(within(tr.t), c, tidemark.TimelineID(id), change)
	}
	must.Get(c.SetParticipants(within(tr.t), tidemark.TimelineID(id), change, options...))
	if notice != "" {
		tr.add(id, roomEntry{text: notice, silent: true}, tr.rooms[id].last()+1, nil)
	}
}

func (tr *trial) stepJoin(id string, p *person) {
	roles := []tidemark.ParticipantRole{tidemark.Reader, tidemark.Writer, tidemark.Writer, tidemark.Moderator}
	join := tidemark.Join{User: tidemark.Principal(p.user), Role: roles[tr.random.IntN(len(roles))]}
	if tr.random.IntN(5) == 0 {
		join.First = 1
	}
	tr.join(id, p.user, join.Role, join.First == 1)
	tr.change(tr.sdk, id, tidemark.ParticipantChange{Add: []tidemark.Join{join}})
}

func (tr *trial) stepRemove(id string, p *person) {
	by := []*client.Client{tr.sdk, p.sdk}[tr.random.IntN(2)]
	tr.remove(id, p.user, tidemark.EventRemoved)
	tr.change(by, id, tidemark.ParticipantChange{Remove: []tidemark.Principal{tidemark.Principal(p.user)}})
}

func (tr *trial) stepSettings(id string) {
	r := tr.rooms[id]
	r.private = tr.random.IntN(2) == 0
	r.unsent = tr.random.IntN(4) == 0
	tr.change(tr.sdk, id, tidemark.ParticipantChange{PrivateReadMarks: &r.private, FanOut: new(!r.unsent)})
}

// expect fails unless an error is of the kind of the wanted one, and reports whether that is nil.
func (tr *trial) expect(what string, got, want error) bool {
	tr.t.Helper()
	tr.t.Log(what, got)
	if !errors.Is(got, want) {
		tr.t.Fatalf("%s: got %v, want %v", what, got, want)
	}
	return want == nil
}

func deniedUnless(allowed bool) error {
	if allowed {
		return nil
	}
	return tidemark.ErrPermissionDenied
}

func (tr *trial) stepAppend(id string, p *person) {
	ctx, r := within(tr.t), tr.rooms[id]
	e := roomEntry{sender: p.user, text: tr.text(), silent: tr.random.IntN(4) == 0}
	draft := client.Draft{Timeline: tidemark.TimelineID(id), Sender: p.user + "#phone", Payload: []byte(e.text)}
	if e.silent {
		draft = draft.Silently()
	}
	var err error
	switch tr.random.IntN(3) {
	case 0:
		_, err = p.sdk.Append(ctx, draft)
	case 1:
		var results []client.BatchResult
		if results, err = p.sdk.AppendBatch(ctx, []client.Draft{draft}, client.Atomic()); len(results) > 0 {
			err = results[0].Err
		}
	default:
		err = p.overHTTP("Append", &pb.AppendRequest{
			Timeline: id, MessageId: e.text, Sender: draft.Sender, Payload: draft.Payload, Attributes: draft.Attributes,
		}, &pb.AppendResponse{})
	}
	if tr.expect(fmt.Sprint(p.user, " appends ", e.text, " to ", id), err, deniedUnless(r.mayWrite(p.user))) {
		tr.add(id, e, r.last()+1, nil)
	}
}

// revisable mostly chooses a message and its sender, who may still edit it, and otherwise anything.
func (tr *trial) revisable(r *room, anybody *person) (uint64, *person) {
	if tr.random.IntN(4) > 0 {
		for _, i := range tr.random.Perm(len(r.entries)) {
			e, seq := &r.entries[i], uint64(i+1)
			if r.mayWrite(e.sender) && !e.redacted && seq >= max(r.first, r.members[e.sender].first) {
				return seq, tr.people[slices.Index(modelUsers, e.sender)]
			}
		}
	}
	return max(r.last()+1, 5) - tr.random.Uint64N(5), anybody
}

func (tr *trial) stepRevise(id string, p *person) {
	r := tr.rooms[id]
	seq, p := tr.revisable(r, p)
	var target roomEntry
	if seq <= r.last() {
		target = r.entries[seq-1]
	}
	text, by := "", client.RevisedBy(p.user)
	var err error
	if tr.random.IntN(4) == 0 {
		_, err = p.sdk.Redact(within(tr.t), tidemark.TimelineID(id), tidemark.SeqID(seq), by)
	} else {
		text = tr.text()
		content := client.Content{Payload: []byte(text)}
		if target.silent {
			content.Attributes = map[string]string{tidemark.SilentAttribute: ""}
		}
		_, err = p.sdk.Revise(within(tr.t), tidemark.TimelineID(id), tidemark.SeqID(seq), content, by)
	}
	var want error
	switch m := r.members[p.user]; {
	case !r.mayWrite(p.user):
		want = tidemark.ErrPermissionDenied
	case seq < max(m.first, r.first) || seq > r.last():
		want = tidemark.ErrMessageNotFound
	case target.revises != 0:
		want = tidemark.ErrInvalid
	case target.sender != p.user && (text != "" || m.role != tidemark.Moderator):
		want = tidemark.ErrPermissionDenied
	case target.redacted:
		want = tidemark.ErrRedacted
	}
	if tr.expect(fmt.Sprintf("%s revises %s %d to %q", p.user, id, seq, text), err, want) {
		tr.revise(id, seq, text)
	}
}

func (tr *trial) stepAck(id string, p *person) {
	r := tr.rooms[id]
	if r.last() == 0 {
		return
	}
	item := client.AckItem{Timeline: tidemark.TimelineID(id), Read: tidemark.SeqID(r.last())}
	_, err := p.sdk.Ack(within(tr.t), tidemark.ReaderID(p.user), item)
	if !tr.expect(p.user+" reads "+id, err, deniedUnless(r.members[p.user] != nil)) {
		return
	}
	r.members[p.user].read = r.last()
	for user := range r.members {
		if !r.hidesMarks(user) {
			tr.receipts[fmt.Sprint(user, " ", id, " ", p.user, " ", r.last())] = true
		}
	}
}

func (tr *trial) stepSignal(id string, p *person) {
	r, text := tr.rooms[id], tr.text()
	request := &pb.SignalRequest{Timelines: []string{id}, Sender: p.user, Payload: []byte(text)}
	err := p.sdk.Forward(within(tr.t), pb.SessionService_Signal_FullMethodName, request, &pb.SignalResponse{})
	unknown := errors.Is(err, tidemark.ErrOutcomeUnknown)
	if unknown || tr.expect(p.user+" signals "+text, err, deniedUnless(r.mayWrite(p.user))) {
		for user := range r.members {
			tr.known[user][text] = true
		}
	}
}
