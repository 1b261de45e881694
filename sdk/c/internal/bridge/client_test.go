package bridge

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tidemark/device"
	"tidemark/device/boltstore"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

const hello = `"timeline":"conv/a","content":{"type":"text","payload":"aGk="}`

func TestBadRequestsAreRefusedWithTheirCause(t *testing.T) {
	withApp(t, func(t *testing.T, a *app) {
		for _, c := range [][2]string{
			{``, "JSON"},
			{`{"id":1`, "JSON"},
			{`[]`, "array"},
			{`null`, "unknown"},
			{strings.Repeat("[", 1<<20), "levels deep"},
			{`{"id":1,"call":"call","args":{"request":{"frames":[` + strings.Repeat("{},", 1<<18) + `{}]}}}`, "messages in it"},
			{`{"id":1,"call":"watch","args":{"presence":[` + strings.Repeat(`"",`, 1<<15) + `""]}}`, "too many values"},
			{strings.Repeat(" ", MaxRequestBytes+1), "at most"},
			{"\"\xed\xa0\xbc\xed\xbc\x8a\"", "UTF-8"},
			{`{"id":1,"call":"stats"}}`, "after"},
			{`{"id":1,"call":"fly"}`, "fly"},
			{`{"call":"stats"}`, "positive"},
			{`{"id":1,"call":"close"}`, "left out"},
			{`{"id":1,"call":"stats","args":{"seq":1}}`, "seq"},
			{`{"id":1,"call":"mute","args":{"timeline":"a","muted":null}}`, "args.muted is required"},
			{`{"id":1,"call":"markRead","args":{"timeline":"a","seq":-1}}`, "args.seq cannot"},
			{`{"id":1,"call":"send","args":{"timeline":"a","content":{"text":"hi"}}}`, "text"},
			{`{"id":1,"call":"send","args":{"timeline":"a","content":{"payload":"hi!"}}}`, "base64"},
		} {
			if got := a.send(c[0]); got.Reason != "INVALID_ARGUMENT" || !strings.Contains(got.Message, c[1]) {
				t.Errorf("%.80s: got %+v, want %q", c[0], got, c[1])
			}
		}
		want(t, string(a.library.Receive(a.handle, time.Second)), "")
		a.fails("stats", "", "NOT_OPEN")
	})
}

// Each call gets extreme values of the right types, which reach the device.
func TestNoArgumentBreaksAClient(t *testing.T) {
	const huge = "18446744073709551615"
	values := []string{
		`""`, `"conv/a"`, `"inbox/ann"`, `"\u0000"`, `"onScreen"`, `"nothing"`, `0`, `1`, `-1`, huge, `true`, `false`,
		`[]`, `["",null]`, `{}`, `{"":""}`, `{"count":-1}`, `{"count":9223372036854775807,"last":` + huge + `}`,
		`{"around":` + huge + `,"after":9223372036854775807}`, `{"around":1,"after":-1}`, `{"kind":"edit"}`,
		`{"kind":"fly","timeline":"conv/a"}`, `{"tags":[]}`, `{"frames":[{}]}`,
	}
	withApp(t, func(t *testing.T, a *app) {
		a.do("open", a.options(offline))
		a.do("send", hello)
		random := rand.New(rand.NewPCG(1, 2))
		for _, name := range slices.Sorted(maps.Keys(calls)) {
			names := strings.Fields(strings.ReplaceAll(string(calls[name].signature), "?", ""))
			for range 10 * len(names) {
				var fields []string
				for len(fields) < len(names) {
					field := fmt.Sprintf("%q:%s", names[len(fields)], values[random.IntN(len(values))])
					if decode("", []byte("{"+field+"}"), &args{}) == nil {
						fields = append(fields, field)
					}
				}
				id := a.start(name, strings.Join(fields, ","))
				synctest.Wait()
				a.notice("cancel", map[string]any{"of": id})
				if got := a.end(id).Error; got.Reason == "INTERNAL" || got.Reason == "FAILED" {
					t.Errorf("%s %s: %+v", name, fields, got)
				}
			}
		}
		a.do("send", hello)
	})
}

func TestAPanicFailsOnlyItsRequest(t *testing.T) {
	calls["panic"] = call{"", func(*client, *request) (any, error) { panic("a bug") }}
	defer delete(calls, "panic")
	withApp(t, func(_ *testing.T, a *app) {
		a.do("open", a.options(offline))
		a.fails("panic", "", "INTERNAL")
		a.do("send", hello)
	})
}

func TestCloseEndsEachRequestAndThenTheHandle(t *testing.T) {
	withApp(t, func(t *testing.T, a *app) {
		a.start("open", a.options(""))
		waiting := []int64{a.start("status", ""), a.start("events", ""), a.start("sync", "")}
		sent := a.start("send", hello)
		a.close()
		want(t, a.end(sent).Type, "result")
		for _, id := range waiting {
			want(t, a.end(id).Error.Reason, "CLOSED")
		}
		for range 2 {
			want(t, a.try("stats", "").Reason, "CLOSED")
			want(t, a.next("closed").Error.Reason, "CLOSED")
			time.Sleep(2 * keepClosed)
		}
		_, kept := a.library.clients.get(a.handle)
		want(t, kept, false)
	})
}

func TestOpeningAPathAgainReplacesItsClient(t *testing.T) {
	withApp(t, func(t *testing.T, old *app) {
		old.do("open", old.options(""))
		a := old.another()
		link := filepath.Join(t.TempDir(), "link")
		want(t, os.Symlink(filepath.Dir(a.path), link), nil)
		a.path = filepath.Join(link, "ann.db")
		a.fails("open", a.options(`,"user":"bob"`), "OTHER_ACCOUNT")
		a.fails("open", a.options(`,"user":"","wipe":true`), "INVALID_ARGUMENT")
		a.fails("open", a.options(`,"gateways":["g.example"]`), "INVALID_ARGUMENT")
		old.start("outbox", "")
		old.start("send", hello) // and nobody receives, as after a hot restart
		a.do("open", a.options(offline))
		a.shows(a.start("outbox", ""), `"payload":"aGk="`)
		want(t, old.next("closed").Error.Reason, "REOPENED")
	})
}

func TestStoresThatDoNotOpen(t *testing.T) {
	withApp(t, func(t *testing.T, a *app) {
		a.fails("open", a.options(fmt.Sprintf(`,"path":%q`, filepath.Join(a.path, "below"))), "STORE")
		want(t, os.WriteFile(a.path, []byte(strings.Repeat("junk", 9000)), 0o600), nil)
		a.fails("open", a.options(offline), "CORRUPT")
		a.do("open", a.options(offline+`,"wipe":true`))
		a.do("send", hello)

		a.do("suspend", "")
		a.fails("send", hello, "SUSPENDED")
		other := must.Get(boltstore.Open(a.path))
		a.fails("resume", "", "LOCKED")
		want(t, other.Close(), nil)
		a.do("resume", "")
		a.close()

		a = a.another()
		a.fails("open", a.options(`,"user":"bob"`), "OTHER_ACCOUNT")
		a.do("open", a.options(`,"user":"bob","wipe":true`))
		want(t, a.do("outbox", ""), "[]")
	})
}

func TestAStoreThatIsCutShortCanBeWiped(t *testing.T) {
	withApp(t, func(t *testing.T, a *app) {
		a.do("open", a.options(offline))
		a.do("send", hello)
		a.close()
		want(t, os.Truncate(a.path, int64(2*os.Getpagesize())), nil)
		a = a.another()
		a.fails("open", a.options(offline), "CORRUPT")
		a.do("open", a.options(offline+`,"wipe":true`))
		want(t, a.do("outbox", ""), "[]")
	})
}

func TestRequestsAreBounded(t *testing.T) {
	for _, c := range []struct{ padding, fit int }{{0, maxPending}, {maxPendingBytes / 16, 15}} {
		withApp(t, func(t *testing.T, a *app) {
			padding := strings.Repeat(" ", c.padding)
			for range c.fit {
				a.start("stats", padding)
			}
			want(t, a.try("stats", padding).Reason, "BUSY")
			want(t, a.send(`{"id":1,"call":"stats"}`).Reason, "INVALID_ARGUMENT")
			a.end(1)
			a.start("stats", padding)
		})
	}
}

func TestASlowAppSkipsStates(t *testing.T) {
	withApp(t, func(t *testing.T, a *app) {
		a.do("open", a.options(offline))
		blocks := a.start("blocks", "")
		for _, user := range []string{"b", "c", "d"} {
			synctest.Wait()
			a.start("block", `"user":"`+user+`"`)
		}
		synctest.Wait()
		want(t, string(a.next("update").Value), `[]`)
		want(t, string(a.next("update").Value), `["b","c","d"]`)
		a.notice("cancel", map[string]any{"of": blocks})
		want(t, a.end(blocks).Error.Reason, "CANCELLED")
	})
}

func TestEventsAreBounded(t *testing.T) {
	for _, c := range []struct{ size, count int }{{0, maxEvents + 2}, {maxEventBytes / 64, 66}} {
		withApp(t, func(t *testing.T, a *app) {
			a.do("open", a.options(offline))
			events := a.start("events", "")
			a.do("send", hello)
			a.shows(events, `"kind":"outbox"`)
			client, _ := a.library.clients.get(a.handle)
			event := device.Event{Kind: device.Arrived, New: &pb.Message{Payload: make([]byte, c.size)}}
			for range c.count {
				client.events.tell(event)
			}
			want(t, a.end(events).Error.Reason, "OVERFLOW")
		})
	}
}

func TestASuspendedClientCanBeReplacedAndCanLogOut(t *testing.T) {
	withApp(t, func(t *testing.T, old *app) {
		old.do("open", old.options(offline))
		old.do("send", hello)
		old.do("suspend", "")
		a := old.another()
		a.do("open", a.options(offline))
		want(t, old.next("closed").Error.Reason, "REOPENED")
		a.do("suspend", "")
		a.do("logout", "")
		want(t, a.next("closed").Error.Reason, "CLOSED")
		a = a.another()
		a.do("open", a.options(offline))
		want(t, a.do("outbox", ""), "[]")
	})
}

func TestTheUsersOwnActs(t *testing.T) {
	withApp(t, func(_ *testing.T, a *app) {
		a.do("open", a.options(offline))
		id := a.do("send", hello)
		a.shows(a.start("timelines", ""), `"pendingNewest":{`)
		a.shows(a.start("window", `"timeline":"conv/a","view":{"count":1,"optimistic":true}`), id)
		a.fails("edit", `"timeline":"conv/a","seq":1,"content":{"merge":true}`, "INVALID_ARGUMENT")
		a.fails("submit", `"operation":{"kind":"edit","timeline":"conv/a","target":1,"merge":true}`, "INVALID_ARGUMENT")
		a.do("discard", `"timeline":"conv/a","id":`+id)
		a.do("discard", `"timeline":"conv/a","id":`+id) // a second tap
		want(t, a.do("outbox", ""), "[]")
	})
}
