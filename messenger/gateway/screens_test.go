package gateway

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/must"
)

const (
	helloV2 = `"hello": {"token": %q, "user": %q, "device": "d"}, `
	// firstScreen follows the inbox, and opens conv/1.
	firstScreen = `{"id": 2, "subscribe": {"timelines": [{"timeline": "inbox/%s"}]}}, ` +
		`{"id": 3, "open": {"follow": {"timeline": "conv/1"}}}`
	echoedFrame = `"accept_echo": true, "append": {"timeline": %q, "message_id": %q, "sender": %q, ` + ownSalt +
		`"fan_out": {"recipients": true}}`
	ownSalt     = `"attributes": {"tidemark.salt": "s"}, `
	typingFrame = `"signal": {"timelines": ["conv/1"], "sender": %q, "type": "typing"}`
)

// pair returns a world in which ann and bob have conv/1 open, one in protobuf and one in JSON.
func pair(t *testing.T, nodes int) (w *tokenWorld, ann, bob *device) {
	w = newTokenWorld(t, nodes, nil)
	w.invite("conv/1", tidemark.Join{User: "ann"}, tidemark.Join{User: "bob"})
	return w, w.screen(w.site, "ann", ProtobufProtocolV2), w.screen(w.site, "bob", JSONProtocolV2)
}

func (w *tokenWorld) screen(at *site, user, protocol string) *device {
	d := at.dial(protocol)
	d.send(helloV2+`"frames": [`+firstScreen+`]`, w.token(user, time.Hour), user, user)
	if got := d.story(); !strings.Contains(got, "opened") || strings.Contains(got, "ended") {
		w.t.Fatalf("%s starts with %s", user, got)
	}
	return d
}

// story describes all that comes within a second of virtual time, or waits at the gateway then.
func (d *device) story() string {
	time.Sleep(time.Second)
	d.write(`"id": 999, "ping": {}`)
	var told []string
	for f := d.read(); f.GetId() != 999; f = d.read() {
		told = append(told, describe(f))
	}
	return strings.Join(told, "; ")
}

func (d *device) wants(story string) {
	d.t.Helper()
	if got := d.story(); got != story {
		d.t.Errorf("got  %s\nwant %s", got, story)
	}
}

func describe(f *pb.GatewayFrame) string {
	m := f.ProtoReflect()
	words := []string{string(m.WhichOneof(m.Descriptor().Oneofs().Get(0)).Name())}
	for _, m := range f.GetMessages().GetMessages() {
		words = append(words, fmt.Sprint(m.GetTimeline(), ":", m.GetSeqId()))
		if m.GetGap() != nil {
			words = append(words, fmt.Sprint("after ", m.GetGap().GetAfterSeqId()))
		}
	}
	for _, r := range slices.Concat(f.GetReceipts().GetReceipts(), f.GetOpened().GetMarks()) {
		words = append(words, fmt.Sprint(r.GetReader(), "=", r.GetDeliveredSeqId(), "/", r.GetReadSeqId()))
		slices.Sort(words[1:])
	}
	for _, failed := range slices.Concat(f.GetReportFailed().GetStored(), f.GetReportFailed().GetRead()) {
		words = append(words, failed.GetTimeline()+":"+failed.GetError().GetReason())
	}
	if n := f.GetAppend().GetSeqId() + f.GetConfirmed(); n > 0 {
		words = append(words, fmt.Sprint(n))
	}
	words = append(words, describeCounts(f)...)
	if f.GetEcho() != nil {
		words = append(words, fmt.Sprint("echo ", f.GetEcho().GetInboxSeqId()))
	}
	words = append(words, f.GetProblem().GetTitle()+f.GetEnded().GetTitle()+f.GetReportFailed().GetProblem().GetTitle())
	return strings.TrimSpace(strings.Join(words, " "))
}

func TestAMessageReachesASessionOnce(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, ann, bob := pair(t, 3)
		ann.send(echoedFrame, "conv/1", "a", "ann")
		ann.wants("append 1 echo 2")
		bob.wants("messages inbox/bob:2")

		ann.send(echoedFrame, "conv/1", "a", "ann")
		ann.wants("append 1")

		w.append("conv/1", 1, 1) // it bypasses the inboxes
		ann.wants("messages conv/1:2")
		bob.wants("messages conv/1:2")

		ann.send(echoedFrame, "conv/1", "c", "ann")
		ann.wants("append 3 echo 3")
		again := w.site.dial(JSONProtocolV2)
		again.send(helloV2+`"frames": [`+firstScreen+`]`, w.token("bob", time.Hour), "bob", "bob")
		again.wants("welcome; done; opened ann=0/0 bob=0/0; messages inbox/bob:1 inbox/bob:2 inbox/bob:3; caught_up; " +
			"messages conv/1:2; caught_up")

		again.send(`"open": {"follow": {"timeline": "conv/1"}}, ` +
			`"frames": [{"id": 9, "subscribe": {"timelines": [{"timeline": "inbox/bob", "after_seq_id": 1}]}}]`)
		again.wants("opened ann=0/0 bob=0/0; done; messages inbox/bob:2 inbox/bob:3; caught_up; " +
			"messages conv/1:2; caught_up")

		must.Get(w.sdk.SetParticipants(within(t), "conv/1", tidemark.ParticipantChange{FanOut: new(false)}))
		ann.send(echoedFrame, "conv/1", "d", "ann")
		ann.wants("append 4 echo 0")
		again.wants("messages conv/1:4")
	})
}

// The device could not build the entry from its request.
func TestAnAppendThatTheClusterSaltsGetsNoEcho(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		_, ann, _ := pair(t, 1)
		ann.send(`"accept_echo": true, `+appendFrame, "conv/1", "a", "ann")
		got := strings.Split(ann.story(), "; ")
		if slices.Sort(got); !slices.Equal(got, []string{"append 1", "messages inbox/ann:2"}) {
			t.Errorf("got %q", got)
		}
	})
}

func TestAnAnswerDoesNotWaitLongForAMessageThatGoesElsewhere(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, ann, _ := pair(t, 1)
		w.grant(tidemark.Grant{Subject: "ann", Verbs: tidemark.VerbAppend})
		ann.story()
		began := time.Now()
		f := ann.ask(`"accept_echo": true, "append": {"timeline": "x", "message_id": "m", "sender": "ann", ` +
			ownSalt + `"fan_out": {"inboxes": ["inbox/bob"]}}`)
		if describe(f) != "append 1" || time.Since(began) > 2*echoTime {
			t.Errorf("got %v after %v", f, time.Since(began))
		}
	})
}

func TestAReportIsConfirmedOnALaterFrame(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, ann, bob := pair(t, 1)
		w.append("conv/1", 3, 1)
		ann.story()
		bob.story()
		const report = `"report": {"number": %d, ` +
			`"marks": [{"timeline": "conv/1", "stored_seq_id": 3, "read_seq_id": %[1]d}]}`
		before := bob.frames
		bob.write(report, 1)
		if bob.wants("confirmed 1"); bob.frames != before+1 {
			t.Errorf("the confirmation and the pong take %d frames", bob.frames-before)
		}
		ann.wants("receipts bob#d=3/0 bob=1/1")

		bob.send(report, 2)
		bob.wants("confirmed 2; done")
		bob.write(report, 3)
		if f := bob.read(); f.GetConfirmed() != 3 {
			t.Errorf("without a later frame comes %v", f)
		}
		bob.write(report, 3)
		bob.goodbye("INVALID_ARGUMENT", 1008)
	})
}

func TestABadMarkHarmsNoOther(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, ann, bob := pair(t, 1)
		w.append("conv/1", 1, 1)
		w.append("secret", 1, 1)
		ann.story()
		bob.story()
		bob.write(`"report": {"number": 1, "marks": [{"timeline": "", "read_seq_id": 1}, {"timeline": "none"},
			{"timeline": "secret", "read_seq_id": 1}, {"timeline": "conv/1", "read_seq_id": 1},
			{"timeline": "conv/1", "read_seq_id": 1}, {"timeline": "inbox/bob", "read_seq_id": 99}]}`)
		bob.wants("report_failed none:INVALID_ARGUMENT :INVALID_ARGUMENT conv/1:INVALID_ARGUMENT " +
			"secret:PERMISSION_DENIED inbox/bob:INVALID_ARGUMENT; confirmed 1")
		ann.wants("receipts bob=1/1")
		bob.write(`"report": {"number": 2, "marks": [{}%s]}`, strings.Repeat(", {}", maxReportMarks))
		bob.wants("report_failed INVALID_ARGUMENT; confirmed 2")
	})
}

func TestNoAppendPassesOneThatComesAgain(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, ann, _ := pair(t, 1)
		ann.write(`"frames": [{"id": 1, "unsubscribe": "inbox/ann"}, {"id": 2, "unsubscribe": "conv/1"}]`)
		ann.wants("done; done")
		after := func(id, after int, sender string) {
			ann.write(`"id": %d, "after": %d, `+appendFrame, id, after, "conv/1", id, sender)
		}
		after(11, 0, "bob")
		after(12, 11, "ann")
		ann.wants("problem PERMISSION_DENIED; append 1")

		w.site.cluster.guard.rates = newAppendRates(2, 1)
		after(13, 12, "ann")
		after(14, 13, "ann")
		ann.wants("append 2; problem RATE_LIMITED")
		// These were on their way, and arrive when the rate would allow them.
		after(15, 14, "ann")
		after(16, 15, "ann")
		after(17, 0, "ann")
		ann.wants("problem NOT_ATTEMPTED; problem NOT_ATTEMPTED; append 3")
	})
}

func TestNothingIsWrittenIntoAnotherHistory(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, _, bob := pair(t, 1)
		present := w.sdk.Position().History
		const history = `"history": {"cluster_id": "%v", "epoch": %d}, `
		ann := w.site.dial(JSONProtocolV2)
		ann.send(helloV2+history+`"frames": [{"id": 1, "sync_dialogs": {"user": "ann"}}, `+firstScreen+
			`, {"id": 4, `+appendFrame+`}, {"id": 5, "ping": {}}]`,
			w.token("ann", time.Hour), "ann", tidemark.ClusterID{1}, 1, "ann", "conv/1", "m", "ann")
		ann.wants("welcome; pong; sync_dialogs" + strings.Repeat("; problem NOT_ATTEMPTED", 3))
		ann.send(appendFrame, "conv/1", "m", "ann")
		ann.wants("problem HISTORY_CHANGED")
		ann.write(`"report": {"number": 1, "marks": [{"timeline": "inbox/ann", "stored_seq_id": 1}]}`)
		ann.wants("report_failed HISTORY_CHANGED; confirmed 1")
		bob.wants("")
		ann.send(history+appendFrame, present.Cluster, present.Epoch, "conv/1", "m", "ann")
		ann.wants("append 1")
	})
}

func TestARefusedHelloShowsAndWritesNothing(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, _, bob := pair(t, 1)
		must.Get(w.sdk.Access().SignOut(within(t), "ann", "d"))
		ann := w.site.dial(JSONProtocolV2)
		ann.send(helloV2+`"frames": [{"id": 1, "sync_dialogs": {"user": "ann"}}, {"id": 2, `+appendFrame+`}]`,
			w.token("ann", time.Hour), "ann", "conv/1", "m", "ann")
		if f := ann.read(); f.GetGoodbye().GetTitle() != "PERMISSION_DENIED" {
			t.Errorf("got %v", f)
		}
		bob.wants("")
	})
}

func TestTypingGoesByThePermitOfTheOpenConversation(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, ann, bob := pair(t, 3)
		w.invite("conv/1", tidemark.Join{User: "cat"})
		cat := w.screen(w.attached("other", nil), "cat", JSONProtocolV2)
		ann.write(typingFrame, "ann") // the permit may be older than the gateway's attachment
		for _, d := range []*device{ann, bob, cat} {
			d.story()
		}
		ann.write(typingFrame, "ann")
		ann.wants("") // a call would bring the signal back
		bob.wants("signal")
		cat.wants("signal")

		ann.write(typingFrame, "bob")
		ann.write(`"signal": {"timelines": ["conv/1"], "sender": "ann", "type": %q}`, strings.Repeat("x", 256))
		ann.wants("")
		w.invite("conv/1", tidemark.Join{User: "ann", Role: tidemark.Reader})
		ann.story()
		ann.write(typingFrame, "ann")
		bob.wants("")
		cat.wants("")

		ann.send(`"open": {"follow": {"timeline": "conv/1"}}`)
		ann.story()
		ann.write(typingFrame, "ann")
		bob.wants("")
	})
}

func TestAnOpenConversationFollowsAccess(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, ann, bob := pair(t, 1)
		w.append("conv/1", 3, 1)
		ann.story()
		readAfter := func(change tidemark.ParticipantChange, seq tidemark.SeqID) {
			must.Get(w.sdk.SetParticipants(within(t), "conv/1", change))
			must.Get(w.sdk.Ack(within(t), "bob", client.AckItem{Timeline: "conv/1", Read: seq}))
		}
		readAfter(tidemark.ParticipantChange{PrivateReadMarks: new(true)}, 1)
		ann.wants("")
		ann.send(`"open": {"follow": {"timeline": "conv/1", "after_seq_id": 3}}`)
		ann.wants("opened ann=0/0; caught_up")
		must.Get(w.sdk.Ack(within(t), "bob", client.AckItem{Timeline: "conv/1", Read: 2}))
		ann.wants("")
		readAfter(tidemark.ParticipantChange{PrivateReadMarks: new(false)}, 2)
		ann.story()
		ann.send(`"open": {"follow": {"timeline": "conv/1", "after_seq_id": 3}}`)
		ann.wants("opened ann=0/0 bob=2/2; caught_up")
		readAfter(tidemark.ParticipantChange{Remove: []tidemark.Principal{"ann"}}, 3)
		w.append("conv/1", 1, 1)
		got := strings.Split(ann.story(), "; ")
		if slices.Sort(got); fmt.Sprint(got) != "[ended PERMISSION_DENIED messages inbox/ann:2]" {
			t.Errorf("after the removal come %q", got)
		}
		bob.write(typingFrame, "bob") // an earlier signal may pass before the gateway learns of the removal
		ann.wants("")
		ann.send(`"open": {"follow": {"timeline": "conv/1"}}`)
		ann.wants("ended PERMISSION_DENIED; opened")
	})
}

func TestOpenConversationsAreBounded(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, ann, _ := pair(t, 1)
		w.grant(tidemark.Grant{Subject: "ann", Verbs: tidemark.VerbTail, Scope: "x/"})
		var opens []string
		for i := range maxOpen {
			opens = append(opens, fmt.Sprintf(`{"id": 1, "open": {"follow": {"timeline": "x/%d"}}}`, i))
		}
		ann.write(`"frames": [%s]`, strings.Join(opens, ","))
		if got := ann.story(); strings.Count(got, "ended") != 1 || strings.Count(got, "caught_up") != maxOpen-1 {
			t.Errorf("got %s", got)
		}
		ann.send(`"open": {"follow": {"timeline": "x/more"}, "close": ["conv/1"]}`)
		ann.wants("opened; caught_up")
		w.append("conv/1", 1, 1)
		ann.wants("")
		ann.conn.CloseNow()
		eventually(t, "the gateway has forgotten the screens", func() bool {
			a := w.site.attachment
			return len(w.site.screens.of("x/more"))+a.watches.count("x/more")+a.follows.count("x/more") == 0
		})
	})
}

func TestFramesThatBreakTheirVersionEndTheSession(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 1, nil)
		deep := strings.Repeat(`"frames": [{`, 4000) + strings.Repeat("}]", 4000)
		for _, c := range []struct {
			protocol, frame, cause string
			code                   int
		}{
			{JSONProtocol, `"open": {}`, "version 2", 1008},
			{JSONProtocolV2, `"frames": [{"frames": [{}]}]`, "of their own", 1008},
			{JSONProtocolV2, `"frames": [{}` + strings.Repeat(", {}", maxRequestsV2) + `]`, "limit is 64", 1008},
			{JSONProtocolV2, `"history": {}`, "cluster_id", 1008},
			{JSONProtocolV2, deep, "levels deep", 1007},
			{ProtobufProtocolV2, deep, "", 1007},
		} {
			d := w.site.dial(c.protocol)
			d.ask(`"hello": {"token": %q, "device": "d"}`, w.token("ann", time.Hour))
			d.send("%s", c.frame)
			if p := d.goodbye("INVALID_ARGUMENT", c.code); !strings.Contains(p.GetDetail(), c.cause) {
				t.Errorf("%.40s: got %v", c.frame, p)
			}
		}
	})
}

func TestAnOpenGroupOfTenThousand(t *testing.T) {
	depth.Only(t)
	bubble.Run(t, func(t *testing.T) {
		w, ann, bob := pair(t, 1)
		joins := make([]tidemark.Join, 10_000-2)
		for i := range joins {
			joins[i].User = tidemark.Principal(fmt.Sprint("u", i))
		}
		for some := range slices.Chunk(joins, 1000) {
			w.invite("conv/1", some...)
		}
		ann.send(echoedFrame, "conv/1", "a", "ann")
		ann.wants("append 1 echo 2")
		if f := bob.read(); describe(f) != "messages inbox/bob:2" || !f.GetMessages().GetCrowded() {
			t.Errorf("got %v", f)
		}
		bob.wants("")
		opened := bob.ask(`"open": {"follow": {"timeline": "conv/1", "after_seq_id": 1}}`).GetOpened()
		if opened.GetReceiptCounts().GetLastSeqId() != 1 || len(opened.GetMarks()) > 0 || opened.GetNextPageToken() != "" {
			t.Errorf("got %v, want counts in place of marks", opened)
		}
	})
}
