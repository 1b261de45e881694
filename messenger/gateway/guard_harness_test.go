package gateway

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"tidemark"
	"tidemark/messenger/hooks/signature"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

// moderator is a backend. It verifies each request with the official library, and refuses bodies that contain "spam".
type moderator struct {
	t      *testing.T
	secret string
	url    string

	mu       sync.Mutex
	asked    []string
	override http.HandlerFunc
}

const spamReason = "No <b>spam</b>, bitte schön"

func newModerator(t *testing.T) *moderator {
	m := &moderator{t: t, secret: signature.NewSecret()}
	m.url = bubble.StartHTTP(t, m, nil).URL + "/check"
	return m
}

func (m *moderator) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	if err := must.Get(webhooks.NewWebhook(m.secret)).Verify(body, r.Header); err != nil || r.URL.Path != "/check" {
		m.t.Errorf("a request for %s: %v", r.URL, err)
	}
	m.mu.Lock()
	m.asked = append(m.asked, string(body))
	override := m.override
	m.mu.Unlock()
	var q struct{ Message struct{ Body string } }
	must.Get(0, json.Unmarshal(body, &q))
	switch {
	case override != nil:
		override(w, r)
	case strings.Contains(q.Message.Body, "spam"):
		fmt.Fprintf(w, `{"allow": false, "reason": %q}`, spamReason)
	default:
		fmt.Fprint(w, `{"allow": true}`)
	}
}

// answerWith replaces the answers, or restores them for nil.
func (m *moderator) answerWith(h http.HandlerFunc) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.override = h
}

func answering(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Location", "/elsewhere")
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}
}

func hanging(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

func (m *moderator) questions() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.asked)
}

// guards has a gateway ask the moderator.
func (m *moderator) guards(o *Options) {
	o.BeforeAppend.URL = m.url
	o.BeforeAppend.Signer = must.Get(signature.New(m.secret))
	o.BeforeAppend.dial = bubble.Dialer(m.t)
}

// texts returns the payloads of a timeline, which need not exist.
func (w *world) texts(id tidemark.TimelineID) (texts []string) {
	for m, err := range w.sdk.Messages(within(w.t), id) {
		if err != nil && !strings.Contains(err.Error(), tidemark.ErrTimelineNotFound.Error()) {
			w.t.Fatal(err)
		} else if err == nil {
			texts = append(texts, string(m.Payload))
		}
	}
	return texts
}

func (w *world) wantTexts(id tidemark.TimelineID, want ...string) {
	w.t.Helper()
	if got := w.texts(id); !slices.Equal(got, want) {
		w.t.Errorf("%s has %q, want %q", id, got, want)
	}
}

// draftJSON returns an append of alice to conv/1.
func draftJSON(id, text string) string {
	return fmt.Sprintf(`{"timeline": "conv/1", "sender": "alice#d", "message_id": %q, "payload": %s}`, id,
		must.Get(json.Marshal([]byte(text))))
}

// say appends to conv/1, and requires a reason, or "" for success.
func (d *device) say(id, text, reason string) *pb.GatewayFrame {
	d.t.Helper()
	f := d.ask(`"append": %s`, draftJSON(id, text))
	if f.GetProblem().GetTitle() != reason || reason == "" && f.GetAppend() == nil {
		d.t.Errorf("%s %.20q: got %v, want %q", id, text, f, reason)
	}
	return f
}

func countOf(c prometheus.Counter) int {
	var m dto.Metric
	must.Get(0, c.Write(&m))
	return int(m.GetCounter().GetValue())
}

func (s *site) checked(outcome string) int { return countOf(s.metrics.checks.WithLabelValues(outcome)) }
