package gateway

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

const (
	syncBob   = `"sync_dialogs": {"user": "bob"}`
	readBob   = `"ack": {"reader": "bob", "items": [{"timeline": "conv/1", "read_seq_id": %d}]}`
	updateBob = `"update_dialogs": {"user": "bob", "updates": [{"timeline": "conv/1", %s}]}`
)

// gatewayGrants are those of docs/reference/gateway.md. The last one is for attaching.
var gatewayGrants = []tidemark.Grant{
	{Subject: "gateway", Verbs: tidemark.VerbAudit},
	{Subject: "gateway", Verbs: tidemark.VerbRead | tidemark.VerbTail},
	{Subject: "gateway", Verbs: tidemark.VerbAppend | tidemark.VerbAppendAs, Scope: "presence/"},
}

func (w *world) granted(grants []tidemark.Grant) func(*Options) {
	for _, grant := range grants {
		w.grant(grant)
	}
	own := signin.Credentials{TLS: &tls.Config{RootCAs: w.credentials.TLS.RootCAs}, Token: w.key("g", "gateway", 0)}
	return func(o *Options) { o.Credentials = own }
}

// received returns all news that has come so far.
func (d *device) received() []*pb.GatewayFrame {
	d.ask(`"ping": {}`)
	news := d.news
	d.news = nil
	return news
}

// changes returns "dialogs" or "access" for each dialogs_changed so far.
func (d *device) changes() (changes []string) {
	for _, f := range d.received() {
		if changed := f.GetDialogsChanged(); changed.GetAccess() {
			changes = append(changes, "access")
		} else if changed != nil {
			changes = append(changes, "dialogs")
		}
	}
	return changes
}

func (d *device) wantChanges(after, want string) {
	d.t.Helper()
	time.Sleep(time.Second) // of virtual time
	if got := strings.Join(d.changes(), " "); got != want {
		d.t.Errorf("after %s: got %q, want %q", after, got, want)
	}
}

// ok makes a request that must succeed.
func (d *device) ok(fields string, args ...any) *pb.GatewayFrame {
	d.t.Helper()
	f := d.ask(fields, args...)
	if f.GetProblem() != nil || f.GetGoodbye() != nil {
		d.t.Fatalf("%s: got %v", fields, f)
	}
	return f
}

func TestDialogsOnEveryTransport(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		const dialogs = 400
		for i := range dialogs {
			id := tidemark.TimelineID(fmt.Sprint("conv/", i))
			w.invite(id, tidemark.Join{User: "bob"})
			note := tidemark.Attributes{{Key: "note", Value: strings.Repeat("x", 1000)}}
			must.Get(w.sdk.UpdateDialogs(within(t), "bob", tidemark.DialogUpdate{Timeline: id, SetAttributes: note}))
		}
		s := w.gateway(nil)
		const large = `{"user": "bob", "max_bytes": 4000000`
		for _, protocol := range []string{JSONProtocol, ProtobufProtocol} {
			d := s.dial(protocol)
			if f := d.ok(`"hello": {"user": "bob", "device": "d"}`); !f.GetWelcome().GetKnowsDialogs() {
				t.Errorf("got %v", f)
			}
			d.ok(updateBob, `"pinned": true`)
			listed := d.ok(`"list_dialogs": %s, "page_size": 1000}`, large).GetListDialogs().GetDialogs()
			synced := d.ok(`"sync_dialogs": %s}`, large).GetSyncDialogs()
			if len(listed) == dialogs || !listed[0].GetPinned() || !synced.GetHasMore() {
				t.Errorf("%s: got %d and %d dialogs", protocol, len(listed), len(synced.GetDialogs()))
			}
		}
		stream := s.openStream(`{"hello": {"user": "bob", "device": "other"}}`)
		stream.answer(0)
		s.want(http.StatusNoContent, stream.frames, `{"id": 1, "sync_dialogs": {"user": "bob", "max_bytes": 9000}}`)
		stream.answer(1)
		s.post("/v1/dialogs", &pb.UpdateDialogsRequest{
			User: "bob", Updates: []*pb.DialogUpdate{{Timeline: "conv/2", MarkedUnread: new(true)}},
		})
		stream.until(func(f *pb.GatewayFrame) bool { return f.GetDialogsChanged() != nil })
		s.want(http.StatusOK, "GET /v1/dialogs?user=bob", "")
		s.want(http.StatusOK, "POST /v1/dialogs/sync", `{"user": "bob"}`)
		totals := &pb.GetUnreadRequest{Users: []*pb.UnreadQuery{{User: "bob"}}}
		if got := s.post("/v1/unread", totals); !strings.Contains(got, `ialogs":"1"`) {
			t.Errorf("got %s", got)
		}
	})
}

func TestMutesCountAgainstTheRate(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.invite("conv/1", tidemark.Join{User: "bob"})
		w.invite("conv/2", tidemark.Join{User: "bob"})
		d := w.gateway(func(o *Options) { o.AppendRate, o.AppendBurst = 0.1, 1 }).connect(`"user": "bob", "device": "d"`)
		d.ok(updateBob, `"muted": true}, {"timeline": "conv/2", "muted": true`) // more than the burst
		p := d.ask(updateBob, `"muted": false`).GetProblem()
		if p.GetTitle() != "RATE_LIMITED" {
			t.Errorf("got %v", p)
		}
		d.ok(updateBob, `"pinned": true`)
		time.Sleep(time.Duration(p.GetRetryAfterMillis()+1) * time.Millisecond)
		d.ok(updateBob, `"muted": false`)
	})
}

func TestDialogsChangedComesForWhatOthersDo(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := messengerWorld(t, 3)
		w.invite("conv/1", tidemark.Join{User: "bob"})
		w.append("conv/1", 5, 1)
		own, token := w.granted(gatewayGrants), w.key("b", "bob", 0)
		a, b := w.attached("first", own), w.attached("second", own)
		// The leader's first answer to a gateway asks all devices to sync, since notices may have been lost before it.
		time.Sleep(time.Second) // of virtual time
		const hello = `"token": %q, "device": %q`
		phone, laptop, released := a.connect(hello, token, "1"), b.connect(hello, token, "2"), a.connect(hello, token, "3")
		step := func(what, ofPhone, ofLaptop string, do func()) {
			t.Helper()
			phone.ok(syncBob)
			laptop.ok(syncBob)
			do()
			phone.wantChanges(what, ofPhone)
			laptop.wantChanges(what, ofLaptop)
		}
		step("nothing", "", "", func() {})
		step("a read mark", "", "dialogs", func() { phone.ok(readBob, 1) })
		step("two updates", "", "dialogs", func() {
			phone.ok(updateBob, `"muted": true`)
			phone.ok(updateBob, `"pinned": true`)
		})
		step("a message", "", "", func() {
			phone.ok(`"append": {"timeline": "conv/1", "message_id": "m", "sender": "bob#1"}`)
			must.Get(w.sdk.Append(within(t), client.Draft{Timeline: "conv/1"}, client.FanOut()))
		})
		step("a mark without effect in the entry of another", "dialogs", "dialogs", func() {
			released.send(readBob, 7)
			phone.ok(readBob, 1)
			for f := released.read(); f.GetAck() == nil; f = released.read() {
				released.news = append(released.news, f)
			}
		})
		step("a title", "dialogs", "dialogs", func() {
			must.Get(w.sdk.UpdateTimeline(within(t), "conv/1", map[string]string{"title": "Tides"}))
		})
		step("an append without fan-out", "dialogs", "dialogs", func() { w.append("conv/1", 1, 1) })
		step("an append elsewhere", "", "", func() { w.append("conv/2", 1, 1) })
		step("a grant of another user", "", "", func() {
			w.grant(tidemark.Grant{Subject: "ann", Verbs: tidemark.VerbRead, Scope: "news/"})
		})
		for _, subject := range []tidemark.Subject{"bob", tidemark.Everyone.Subject()} {
			step("a grant", "access", "access", func() {
				w.grant(tidemark.Grant{Subject: subject, Verbs: tidemark.VerbRead, Scope: "news/"})
			})
		}
		released.wantChanges("all that", "")
		released.ok(syncBob)
		released.wantChanges("its first sync", "access")
	})
}

func TestANewLeaderHasAllDevicesSyncInTurn(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 3, rpctest.Options{})
		s := w.attached("g", func(o *Options) { o.SessionRate = 2 })
		var devices []*device
		for i := range 8 {
			time.Sleep(time.Second)
			devices = append(devices, s.connect(`"user": "bob", "device": "%d"`, i))
			devices[i].ok(syncBob)
		}
		w.Leader().Crash()
		total, most := 0, 0
		for range 20 {
			time.Sleep(time.Second)
			before := total
			for _, d := range devices {
				total += len(d.changes())
			}
			most = max(most, total-before)
		}
		if total != len(devices) || most > 4 {
			t.Errorf("%d of %d devices are asked to sync, and %d in one second", total, len(devices), most)
		}
	})
}

func TestAGatewayThatCannotAttachHasDevicesPoll(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := messengerWorld(t, 1)
		d := w.gateway(w.granted(gatewayGrants[:2])).connect(`"token": %q, "device": "d"`, w.key("b", "bob", 0))
		d.ok(syncBob)
		time.Sleep(detachedTick)
		d.wantChanges("a while", "dialogs")
	})
}

func TestADialogShowsWhatOutdatesAQueuedChange(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		began := time.Now()
		must.Get(w.sdk.SetParticipants(within(t), "a", tidemark.ParticipantChange{Add: []tidemark.Join{{User: "u"}}}))
		w.append("a", 1, 1)
		d := w.gateway(nil).connect(`"user": "u", "device": "d"`)
		for _, change := range []string{`"notification_level": 4, "read_seq_id": 1`, `"pinned": true`} {
			d.ask(`"update_dialogs": {"user": "u", "updates": [{"timeline": "a", %s}]}`, change)
		}
		d.ask(`"ack": {"reader": "u", "rewind": true, "items": [{"timeline": "a", "read_seq_id": 0}]}`)
		got := d.ask(`"sync_dialogs": {"user": "u", "with_previews": true}`).GetSyncDialogs().GetDialogs()[0]
		if got.GetSettingsVersion() != 2 || got.GetRewinds() != 1 || got.GetJoinedAt().AsTime().Before(began) {
			t.Errorf("got %v", got)
		}
	})
}
