package gateway

import (
	"context"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
	"weak"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/multiplex"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

// afterCall has a gateway call do before it takes the answer to a method.
func afterCall(of string, do func()) func(*Options) {
	intercept := func(
		ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker,
		options ...grpc.CallOption,
	) error {
		err := invoke(ctx, method, request, reply, conn, options...)
		if err == nil && method == of {
			do()
		}
		return err
	}
	return func(o *Options) { o.DialOptions = append(o.DialOptions, grpc.WithChainUnaryInterceptor(intercept)) }
}

func TestAChangeBetweenTheReadOfAHelloAndItsWelcomeIsTold(t *testing.T) {
	for name, change := range map[string]func(*tokenWorld){
		"join":      func(w *tokenWorld) { w.invite("conv/1", tidemark.Join{User: "ann"}) },
		"grant":     func(w *tokenWorld) { w.grant(tidemark.Grant{Subject: "ann", Verbs: tidemark.VerbRead}) },
		"everybody": func(w *tokenWorld) { w.site.attachment.passNotices(&pb.AttachResponse{AllDialogs: true}, false) },
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w, read, changed := newTokenWorld(t, 1, nil), make(chan struct{}), make(chan struct{})
			w.site = w.attached("slow", afterCall(multiplex.ReadsMethod, sync.OnceFunc(func() {
				close(read)
				<-changed
			})))
			must.Get(w.site.cluster.whoIs(within(t), w.token("ann", time.Hour))) // it opens the stream
			time.Sleep(time.Second)
			ann := w.site.dial(JSONProtocolV2)
			ann.send(helloV2+`"frames": [{"id": 2, "sync_dialogs": {"user": "ann"}}]`, w.token("ann", time.Hour), "ann")
			<-read
			change(w)
			time.Sleep(100 * time.Millisecond)
			close(changed)
			ann.wants("welcome; sync_dialogs; dialogs_changed")
		})
	}
}

func TestALostInboxLeavesNoSilentGap(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, ann, bob := pair(t, 1)
		s := w.site.sessionsOf("ann")[0]
		s.cork(true) // as for a device that does not read
		bob.ask(appendFrame, "conv/1", "b", "bob")
		ann.send(echoedFrame, "conv/1", "a", "ann")
		time.Sleep(time.Second)
		w.append("conv/1", 1, 1)
		time.Sleep(time.Second)
		w.grant(tidemark.Grant{Subject: "ann", Verbs: tidemark.VerbTail, Scope: "inbox/ann", Deny: true})
		time.Sleep(time.Second)
		s.cork(false)
		ann.wants("append 2; messages conv/1:3; head; ended PERMISSION_DENIED")
	})
}

// A user who returns after a week reads the conversation on the screen while all others still load.
func TestAnOpenConversationPassesALongBacklogOfTheInbox(t *testing.T) {
	for name, pause := range map[string]time.Duration{"fast link": 0, "slow link": 100 * time.Millisecond} {
		bubble.Subtest(t, name, func(t *testing.T) {
			const missed = 1000
			w := newTokenWorld(t, 1, nil)
			w.invite("conv/1", tidemark.Join{User: "ann"})
			post := func() {
				must.Get(w.sdk.Append(within(t), client.Draft{Timeline: "conv/1", Sender: "bob"}, client.FanOut()))
			}
			post()
			w.append("inbox/ann", missed, 8<<10)
			post()
			ann := w.site.dial(ProtobufProtocolV2)
			ann.send(helloV2+`"frames": [`+firstScreen+`]`, w.token("ann", time.Hour), "ann", "ann")
			var inbox, shownAfter uint64
			var direct []uint64
			for caughtUp := 0; caughtUp < 2; time.Sleep(pause) {
				f := ann.read()
				if f.GetCaughtUp() != nil {
					caughtUp++
				}
				for _, m := range f.GetMessages().GetMessages() {
					if m.GetTimeline() == "conv/1" {
						direct = append(direct, m.GetSeqId())
						shownAfter = inbox
					} else if inbox++; m.GetSeqId() != inbox {
						t.Fatalf("entry %d of the inbox came in place of %d", m.GetSeqId(), inbox)
					}
				}
			}
			if !slices.Equal(direct, []uint64{1, 2}) || shownAfter > 0 {
				t.Errorf("the conversation has brought %v, after %d of %d inbox entries", direct, shownAfter, inbox)
			}
			post()
			ann.wants("messages inbox/ann:" + strconv.FormatUint(inbox+1, 10))
		})
	}
}

func TestTheReceiptsOfACrowdLeaveRoomForMessages(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 1, nil)
		w.invite("conv/1", tidemark.Join{User: "ann"})
		ann := w.screen(w.site, "ann", ProtobufProtocolV2)
		s := w.site.sessionsOf("ann")[0]
		s.cork(true)
		w.site.mu.Lock()
		for i := range 10_000 {
			reader := "user-" + strconv.Itoa(i) + "#phone"
			w.site.passReceipt(&pb.Receipt{Timeline: "conv/1", Reader: reader, ReadSeqId: 1})
		}
		w.site.mu.Unlock()
		time.Sleep(time.Second)
		w.append("conv/1", 1, 1)
		time.Sleep(time.Second)
		s.cork(false)
		f := ann.read()
		for f.GetReceipts() != nil {
			f = ann.read()
		}
		if describe(f) != "messages conv/1:1" {
			t.Errorf("got %v", f)
		}
	})
}

// The leader ends the attachment of a gateway that watches too much.
func TestOpenConversationsKeepTheLimitOfWatches(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 1, nil)
		w.invite("conv/1", tidemark.Join{User: "ann"})
		watches := w.site.attachment.watches
		watches.mu.Lock()
		for i := range tidemark.MaxGatewayWatches {
			watches.counts[strconv.Itoa(i)] = 1
		}
		watches.mu.Unlock()
		ann := w.screen(w.site, "ann", JSONProtocolV2)
		ann.send(`"watch": {"receipts": ["conv/1"]}`)
		ann.wants("problem OVERLOADED")
		if watches.count("conv/1") != 0 {
			t.Error("the gateway watches beyond its limit")
		}
	})
}

func TestExpectedReceiptsDoNotKeepTheirFrames(t *testing.T) {
	mark := &pb.Mark{Timeline: "conv/1", ReadSeqId: 1} // its unknown fields could fill a frame
	kept := weak.Make(mark)
	_, read, _ := itemsOf(&pb.Report{Marks: []*pb.Mark{mark}}, &pb.ReportFailed{})
	var m marks
	m.expect(read)
	runtime.GC()
	if kept.Value() != nil {
		t.Error("the session keeps the mark")
	}
	runtime.KeepAlive(&m)
}

func TestAnySyncOfDialogsGuardsItsFrame(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		_, ann, _ := pair(t, 1)
		ann.send(`"history": {"cluster_id": "%v", "epoch": 1}, "accept_withheld": true, `+
			`"sync_dialogs": {"user": "ann"}, "frames": [`+firstScreen+`]`, tidemark.ClusterID{1}, "ann")
		ann.wants("sync_dialogs" + strings.Repeat("; problem NOT_ATTEMPTED", 2))
	})
}

func TestARefusalDoesNotOutliveARequestThatWasNotDone(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, ann, _ := pair(t, 1)
		const open = `"open": {"follow": {"timeline": "conv/2"}}`
		ann.send(`"history": {"cluster_id": "%v", "epoch": 1}, "sync_dialogs": {"user": "ann"}, `+
			`"frames": [{"id": 2, `+open+`}]`, tidemark.ClusterID{1})
		ann.wants("sync_dialogs; problem NOT_ATTEMPTED")
		w.invite("conv/2", tidemark.Join{User: "ann"})
		ann.send(open)
		if got := ann.story(); !strings.Contains(got, "caught_up") {
			t.Errorf("after the join come %s", got)
		}
	})
}

func TestALateCheckShowsNoPrivateMarksToANewerOpen(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, asked, reopened := newTokenWorld(t, 1, nil), make(chan struct{}), make(chan struct{})
		w.invite("conv/1", tidemark.Join{User: "ann"}, tidemark.Join{User: "bob"})
		w.append("conv/1", 1, 1)
		slow := w.attached("slow", afterCall(pb.AccessService_Can_FullMethodName, func() {
			select {
			case asked <- struct{}{}:
				<-reopened
			default:
			}
		}))
		ann := w.screen(slow, "ann", JSONProtocolV2)
		time.AfterFunc(time.Millisecond, func() { slow.sessionsOf("ann")[0].doubtParticipation("conv/1") })
		<-asked
		ann.send(`"unsubscribe": "conv/1"`)
		time.Sleep(100 * time.Millisecond)
		must.Get(w.sdk.SetParticipants(within(t), "conv/1", tidemark.ParticipantChange{PrivateReadMarks: new(true)}))
		time.Sleep(100 * time.Millisecond)
		ann.send(`"open": {"follow": {"timeline": "conv/1", "after_seq_id": 1}}`)
		time.Sleep(100 * time.Millisecond)
		close(reopened)
		ann.wants("done; opened ann=0/0; caught_up")
		must.Get(w.sdk.Ack(within(t), "bob", client.AckItem{Timeline: "conv/1", Read: 1}))
		ann.wants("")
	})
}
