package gateway

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/rpc/switchboard"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

const (
	blockBob   = `"update_blocks": {"user": "ann", "block": ["bob"]}`
	unblockBob = `"update_blocks": {"user": "ann", "unblock": ["bob"]}`
)

// hears requires the senders of the signals, and the counts of presence, that come within a second.
func (d *device) hears(want string) {
	d.t.Helper()
	time.Sleep(time.Second)
	if f := d.ask(`"ping": {}`); f.GetPong() == nil {
		d.t.Fatalf("got %v", f)
	}
	var heard []string
	for _, f := range d.news {
		if f.GetSignal() != nil {
			heard = append(heard, f.GetSignal().GetSender())
		}
		if p := f.GetPresence(); p != nil {
			heard = append(heard, fmt.Sprint(p.GetUser(), "=", p.GetDevices()))
		}
	}
	d.news = nil
	if got := strings.Join(heard, " "); got != want {
		d.t.Errorf("heard %q, want %q", got, want)
	}
}

func (w *tokenWorld) signal(sender string, timelines ...string) {
	must.Get(w.sdk.Sessions().Signal(within(w.t), &pb.SignalRequest{Timelines: timelines, Sender: sender}))
}

func TestABlockStopsSignalsOnEveryRoute(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietRoom(t, 1)
		other := w.attached("other", nil)
		ann, bob := w.screen(w.site, "ann", JSONProtocolV2), w.screen(w.site, "bob", JSONProtocolV2)
		cat := w.screen(other, "cat", JSONProtocolV2)
		laptop := other.connect(`"token": %q, "device": "laptop", "subscribe": [{"timeline": "conv/1"}]`,
			w.token("ann", time.Hour))
		laptop.hears("")
		for _, route := range []func(){
			func() { bob.write(typingFrame, "bob#d") },
			func() { bob.ok(typingFrame, "bob#d") },
			func() { w.signal("bob#d", "conv/1") },
			func() {
				other.want(http.StatusAccepted, "POST /v1/push", `{"ephemeral": true, "timeline": "conv/1", `+
					`"sender": "bob#d"}`, "Authorization: Bearer "+w.token("bob", time.Hour))
			},
		} {
			for _, step := range [][2]string{{unblockBob, "bob#d"}, {blockBob, ""}} {
				ann.ok("%s", step[0])
				route()
				ann.hears(step[1])
				laptop.hears(step[1])
				cat.hears("bob#d")
			}
		}
		w.signal("bob", "inbox/ann", "inbox/cat")
		w.signal("cat", "inbox/ann")
		ann.hears("cat")
		cat.hears("bob")
	})
}

func TestABlockHoldsForANewSessionAndANewLeader(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietRoom(t, 3)
		must.Get(w.sdk.UpdateBlocks(within(t), "ann", tidemark.BlockChange{Block: []tidemark.Principal{"bob"}}))
		ann := w.greeted(w.attached("other", nil), "ann")
		ann.ask(openFrame)
		signals := func() {
			t.Helper()
			w.signal("bob", "conv/1")
			w.signal("cat", "conv/1")
			ann.hears("cat")
		}
		signals() // before the leader knows the session
		w.Leader().Crash()
		w.awaitDevices("ann", 1)
		signals()
	})
}

func TestTheBlockedSeeTheBlockerOffline(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newTokenWorld(t, 3, nil)
		w.grant(tidemark.Grant{Subject: tidemark.Everyone.Subject(), Verbs: tidemark.VerbRead, Scope: "presence/"})
		other := w.attached("other", nil)
		ann := w.greeted(other, "ann")
		time.Sleep(switchboard.DefaultSettleTime + 2*time.Second)
		watching := func(user, want string) *device {
			d := w.greeted(w.site, user)
			d.ok(`"watch": {"presence": ["ann"]}`)
			d.hears(want)
			return d
		}
		bob, cat := watching("bob", "ann=1"), watching("cat", "ann=1")
		ann.ok(blockBob)
		bob.hears("ann=0")
		other.connect(`"token": %q, "device": "laptop"`, w.token("ann", time.Hour))
		bob.hears("")
		cat.hears("ann=2")
		for user, want := range map[string]uint32{"bob": 0, "cat": 2} {
			got := must.Get(other.cluster.presence(within(t), w.token(user, time.Hour), []string{"ann"})).GetUsers()
			if len(got) != 1 || got[0].GetDevices() != want {
				t.Errorf("%s gets %v", user, got)
			}
		}
		bob = watching("bob", "ann=0")
		w.Leader().Crash()
		w.awaitDevices("ann", 2)
		time.Sleep(switchboard.DefaultSettleTime + 2*time.Second)
		bob.hears("")
		ann.ok(unblockBob)
		bob.hears("ann=2")
	})
}

func TestDevicesLearnOfTheirBlocks(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		_, ann, bob := pair(t, 1)
		ann.ok(`"sync_dialogs": {"user": "ann"}`)
		bob.ok(`"sync_dialogs": {"user": "bob"}`)
		ann.ok(blockBob)
		ann.wants("dialogs_changed")
		bob.wants("")
		const list = `"list_blocks": {"user": "ann"}`
		if f := ann.ask(list); fmt.Sprint(f.GetListBlocks().GetUsers()) != "[bob]" {
			t.Errorf("got %v", f)
		}
		bob.send(list)
		bob.wants("problem PERMISSION_DENIED")
	})
}
