package gateway

import (
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/textstream"
	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/wait"
)

// streamRoutes has a gateway that restricts streaming, one that does not, and a screen at each.
type streamRoutes struct {
	*tokenWorld
	strict           *site
	guarded, exposed *device
	signals          int
}

func (r *streamRoutes) opened(s *site, token, device string) *device {
	d := s.connect(`"token": %q, "device": %q`, token, device)
	d.ask(`"subscribe": {"timelines": [{"timeline": "conv/1"}]}`)
	for d.next().GetCaughtUp() == nil {
	}
	return d
}

// next returns a signal of a new stream, and its fields in JSON.
func (r *streamRoutes) next(sender, kind string) (*pb.SignalRequest, string) {
	r.signals++
	s := &pb.SignalRequest{
		Timelines: []string{"conv/1"}, Sender: sender, Type: kind, Payload: fmt.Appendf(nil, "%d 0 text", r.signals),
	}
	return s, fmt.Sprintf(`"sender": %q, "type": %q, "payload": %q`, sender, kind,
		base64.StdEncoding.EncodeToString(s.Payload))
}

// try sends a signal by a route, and returns the text of its refusal.
func (r *streamRoutes) try(route string, s *site, token, sender, kind string) string {
	signal, fields := r.next(sender, kind)
	post := func(line, body string) string {
		return fmt.Sprint(s.request(line, body, "Authorization: Bearer "+token).StatusCode)
	}
	var status string
	switch route {
	case "socket":
		return r.opened(s, token, "d").ask(`"signal": {"timelines": ["conv/1"], %s}`, fields).GetProblem().GetDetail()
	case "node":
		c := must.Get(client.New(r.Addresses(), client.WithTLS(r.credentials.TLS), client.WithToken(token),
			client.WithDialOptions(bubble.DialOption(r.t))))
		defer c.Close()
		if _, err := c.Sessions().Signal(within(r.t), signal); errors.Is(err, tidemark.ErrPermissionDenied) {
			return err.Error()
		} else if err != nil {
			r.t.Fatal(err)
		}
		return ""
	case "call":
		status = post("POST /tidemark.v1.SessionService/Signal", `{"timelines": ["conv/1"], `+fields+`}`)
	case "push":
		status = post("POST /v1/push", `{"ephemeral": true, "timeline": "conv/1", `+fields+`}`)
	}
	return strings.TrimPrefix(strings.TrimPrefix(status, "200"), "202")
}

// seen reports which screens have got a signal since the last call.
func (r *streamRoutes) seen() (guarded, exposed bool) {
	must.Get(r.sdk.Sessions().Signal(within(r.t), &pb.SignalRequest{Timelines: []string{"conv/1"}, Type: "end"}))
	gets := func(d *device) (got bool) {
		for s := d.next().GetSignal(); s.GetType() != "end"; s = d.next().GetSignal() {
			got = got || s != nil
		}
		return got
	}
	return gets(r.guarded), gets(r.exposed)
}

func TestOnlyBackendsStreamTextThroughARestrictedGateway(t *testing.T) {
	bubble.Run(t, testOnlyBackendsStreamTextThroughARestrictedGateway)
}

func testOnlyBackendsStreamTextThroughARestrictedGateway(t *testing.T) {
	var log nodeLog
	logging := func(_ string, o *rpc.Options) { o.Logger = slog.New(slog.NewTextHandler(&log, nil)) }
	r := &streamRoutes{tokenWorld: newTokenWorld(t, 3, logging)}
	r.strict = r.attached("strict", func(o *Options) { o.UncheckedUsers = []string{"vip"} })
	r.site = r.attached("open", func(o *Options) { o.RestrictStreaming = false })
	r.invite("conv/1", tidemark.Join{User: "ann"}, tidemark.Join{User: "eve"}, tidemark.Join{User: "vip"})
	const edits = tidemark.VerbRead | tidemark.VerbTail | tidemark.VerbAppend | tidemark.VerbRevise
	for subject, verbs := range map[tidemark.Subject]tidemark.Verbs{
		"editor": edits, "bot": edits, "backend": edits | tidemark.VerbModerate, "frontend": edits | tidemark.VerbAppendAs,
	} {
		r.grant(tidemark.Grant{Subject: subject, Verbs: verbs, Scope: "conv/"})
	}
	jwt := func(user string) string { return r.token(user, time.Hour) }
	r.guarded, r.exposed = r.opened(r.strict, jwt("ann"), "1"), r.opened(r.site, jwt("ann"), "2")
	for _, c := range []struct {
		token, sender, kind string
		// atStrict and elsewhere say whether the text passes the restricted gateway, by where it has come in.
		atStrict, elsewhere bool
	}{
		{jwt("eve"), "eve", textstream.Type, false, false},
		{jwt("eve"), "eve#vip", " Tidemark.Stream\u200b", false, false},
		{jwt("eve"), "eve", "typing", true, true},
		{jwt("editor"), "editor", textstream.Type, false, false},
		{jwt("vip"), "vip#phone", textstream.Type, true, true},
		{r.key("bot", "bot", 0), "bot", textstream.Type, false, true},
		{jwt("backend"), "backend", textstream.Type, true, true},
		{r.key("frontend", "frontend", 0), "eve", textstream.Type, true, true},
	} {
		for _, route := range []string{"socket", "call", "push", "node"} {
			for _, s := range []*site{r.strict, r.site} {
				entersStrict, passes := s == r.strict && route != "node", c.elsewhere
				if entersStrict {
					passes = c.atStrict
				}
				refusal := r.try(route, s, c.token, c.sender, c.kind)
				guarded, exposed := r.seen()
				refused := refusal == "403" || strings.Contains(refusal, "only a backend")
				if guarded != passes || refused != (entersStrict && !passes) || exposed == refused {
					t.Errorf("%q of %s by %s at %s: refusal %q; seen at the restricted gateway: %v, at the other: %v",
						c.kind, c.sender, route, s.options.Name, refusal, guarded, exposed)
				}
			}
		}
	}
	r.site.Close()
	wait.UntilNil(t, time.Second, func() error { // each try has a TLS handshake, so a long wait would look like a hang
		if refusal := r.try("node", nil, jwt("eve"), "eve", textstream.Type); !strings.Contains(refusal, "only a backend") {
			return fmt.Errorf("a node answers %q to what no gateway takes", refusal)
		}
		return nil
	})
	r.try("node", nil, jwt("editor"), "editor", textstream.Type)
	if lines := log.with("--unchecked-user"); len(lines) != 1 || !strings.Contains(lines[0], "principal=eve") {
		t.Errorf("the nodes have logged %q; want the first refusal alone", lines)
	}
}

// nodeLog collects the lines that several nodes log.
type nodeLog struct {
	mu    sync.Mutex
	lines []string
}

func (l *nodeLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = append(l.lines, string(line))
	return len(line), nil
}

func (l *nodeLog) with(text string) []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(l.lines), func(line string) bool { return !strings.Contains(line, text) })
}

func TestRepeatsKeepAStreamAliveAndASilentOneStartsAnew(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		sub := &subscription{timeline: "c", first: 1}
		for _, step := range []struct {
			after      time.Duration
			sent, want string
		}{
			{0, "5 0 one", "5 0 one"},
			{time.Second, "5 0 one", ""},
			{time.Second, "5 0 one", "5 3 "},
			{time.Second, "5 0 one", ""},
			{time.Second, "5 9 after a gap", ""},
			{time.Minute, "5 3 two", "5 3 two"},
			{time.Minute, "5 0 new", "5 0 new"},
			{0, "5 3 er", "5 3 er"},
		} {
			time.Sleep(step.after)
			signal := &pb.SignalRequest{Timelines: []string{"c"}, Type: textstream.Type, Payload: []byte(step.sent)}
			got := ""
			if f := sub.newPartOf(signalFrame("c", signal)); f != nil {
				got = string(f.content.GetSignal().GetPayload())
			}
			if got != step.want {
				t.Errorf("of %q the device gets %q, want %q", step.sent, got, step.want)
			}
		}
	})
}
