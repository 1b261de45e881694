package hooks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/signature"
	"tidemark/testbed/bare"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

// patience is how long a test waits for what must happen. All times here are virtual.
const patience = 2 * time.Minute

// The tests hold the server to these limits.
const (
	tick            = 250 * time.Millisecond
	itemsAtOnce     = 256
	askedPerPlace   = 8
	maxBlocked      = 8
	firstBackoff    = 250 * time.Millisecond
	maxContentAge   = time.Second
	maxRequestBytes = 512 << 10
	maxShown        = 32
	maxUnproven     = 4
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// world is a cluster, a client that may do everything, and an endpoint.
type world struct {
	*client.Client
	t       *testing.T
	ctx     context.Context
	cluster *rpctest.Cluster
	admin   signin.Credentials
	backend *backend
	options hook.Options
}

func newWorld(t *testing.T, nodes int, o rpctest.Options) *world {
	w := &world{t: t, ctx: t.Context(), cluster: rpctest.Start(t, nodes, o), options: hook.DefaultOptions()}
	if o.Secure {
		w.admin = w.cluster.Certificates.AsAdmin
	}
	dial := client.WithDialOptions(bubble.DialOption(t))
	w.Client = must(w.admin.Client(w.cluster.Addresses(), dial))
	t.Cleanup(func() { w.Close() })
	secret := signature.NewSecret()
	w.backend = &backend{t: t, verifier: must(standardwebhooks.NewWebhook(secret))}
	w.backend.server = bubble.StartHTTP(t, w.backend, nil)
	w.options.Name = "test"
	w.options.URL = w.backend.server.URL + "/hooks?key=hunter2"
	w.options.Transport = w.backend.server.Client().Transport
	w.options.Signer = must(signature.New(secret))
	w.options.Endpoints = w.cluster.Addresses()
	w.options.Credentials = w.admin
	w.options.ClientOptions = []client.Option{dial}
	w.options.MaxBackoff = 2 * time.Second
	return w
}

func (w *world) eventually(what string, holds func() bool) {
	w.t.Helper()
	wait.UntilNil(w.t, patience, func() error { // it asks less often than Until
		if !holds() {
			return errors.New(what)
		}
		return nil
	})
}

// running is a server that runs until stop is called, or the test ends.
type running struct {
	*Server
	registry *prometheus.Registry
	stop     func()
}

// serve starts a server with the world's options, and waits until it is ready.
func (w *world) serve() *running {
	w.t.Helper()
	r := &running{registry: prometheus.NewRegistry()}
	o := w.options
	o.Registerer = r.registry
	r.Server = must(New(o))
	ctx, cancel := context.WithCancel(w.ctx)
	ended := make(chan error, 1)
	go func() { ended <- r.Run(ctx) }()
	r.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			w.t.Error(err)
		}
		r.Close()
	})
	w.t.Cleanup(r.stop)
	w.eventually("the server is ready", func() bool { return r.Ready() == nil })
	return r
}

// crash stops a server without its last report.
func (r *running) crash() {
	r.Cluster.Close()
	r.stop()
}

// metric returns the sum of a metric over its labels.
func (r *running) metric(name string) (sum float64) {
	for _, family := range must(r.registry.Gather()) {
		if family.GetName() == "tidemark_hooks_"+name {
			for _, m := range family.GetMetric() {
				sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
			return sum
		}
	}
	panic("there is no metric " + name)
}

func (w *world) say(timeline tidemark.TimelineID, sender, text string, options ...client.AppendOption) tidemark.SeqID {
	draft := client.Draft{Timeline: timeline, Sender: sender, Type: "text", Payload: []byte(text)}
	return must(w.Append(w.ctx, draft, options...)).SeqID
}

func (w *world) join(timeline tidemark.TimelineID, users ...tidemark.Principal) {
	var change tidemark.ParticipantChange
	for _, user := range users {
		change.Add = append(change.Add, tidemark.Join{User: user})
	}
	must(w.SetParticipants(w.ctx, timeline, bare.IfNew(w.ctx, w.Client, timeline, change)))
}

func (w *world) status() Hook { return must(List(w.ctx, w.Client, w.options.Name))[0] }

// expect fails unless the endpoint takes exactly these events next, and then none for longer than any delay.
func (w *world) expect(want ...string) {
	w.t.Helper()
	wait.UntilNil(w.t, patience, func() error {
		if got := w.backend.summaries(); len(got) < len(want) {
			return fmt.Errorf("the endpoint has %q; want %q", got, want)
		}
		return nil
	})
	time.Sleep(w.options.UndeliveredAfter + 3*time.Second)
	if got := w.backend.summaries(); !slices.Equal(got, want) {
		w.t.Fatalf("the endpoint has\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	w.backend.mu.Lock()
	defer w.backend.mu.Unlock()
	w.backend.taken = nil
}

// backend is an endpoint that verifies each request with the official library.
type backend struct {
	t        *testing.T
	server   *httptest.Server
	verifier *standardwebhooks.Webhook

	mu sync.Mutex
	// answer returns the status of a request; nil takes all.
	answer   func(http.ResponseWriter, *http.Request, []hook.Event) int
	attempts []attempt
	taken    []hook.Event
}

type attempt struct {
	at     time.Time
	id     string
	body   string
	events []hook.Event
}

func (b *backend) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	var request hook.Request
	if err := json.Unmarshal(body, &request); err != nil || request.Hook == "" || len(request.Events) == 0 {
		b.t.Errorf("the body is %s: %v", body, err)
	}
	b.mu.Lock()
	if err := b.verifier.Verify(body, r.Header); err != nil {
		b.t.Errorf("the library refuses the request: %v", err)
	}
	b.attempts = append(b.attempts, attempt{time.Now(), r.Header.Get("webhook-id"), string(body), request.Events})
	answer := b.answer
	b.mu.Unlock()
	status := http.StatusNoContent
	if answer != nil {
		status = answer(w, r, request.Events)
	}
	if status/100 == 2 {
		b.mu.Lock()
		b.taken = append(b.taken, request.Events...)
		b.mu.Unlock()
	}
	if status != http.StatusOK { // an answer that has written a body has sent that status
		w.WriteHeader(status)
	}
}

func (b *backend) answerBy(answer func(http.ResponseWriter, *http.Request, []hook.Event) int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.answer = answer
}

func (b *backend) answerAll(status int) {
	b.answerBy(func(http.ResponseWriter, *http.Request, []hook.Event) int { return status })
}

func (b *backend) tried() []attempt {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.attempts)
}

func (b *backend) events() []hook.Event {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.taken)
}

func (b *backend) summaries() (all []string) {
	for _, e := range b.events() {
		all = append(all, summary(&e))
	}
	return all
}

// summary has the words of an event that are not empty.
func summary(e *hook.Event) string {
	words := []string{e.Type, e.User, e.Device, string(e.Timeline), e.Role, e.Reason}
	add := func(given bool, word ...any) {
		if given {
			words = append(words, fmt.Sprint(word...))
		}
	}
	add(e.FirstSeqID > 0, "from ", e.FirstSeqID)
	add(e.SeqID > 0, e.SeqID)
	add(e.Revises > 0, "of ", e.Revises)
	add(e.Thread > 0, "in ", e.Thread)
	add(e.Reacted > 0, e.Reaction, " to ", e.Reacted)
	add(e.Newest, "newest")
	add(e.Expired, "expired")
	add(e.Removed, "removed")
	add(e.Gone, "gone")
	if m := e.Message; m != nil {
		add(true, m.Body)
		add(m.Tags != nil, m.Tags)
		add(m.Redacted, "redacted")
		add(m.Expired, "expired")
	}
	if e.Unread != nil {
		add(true, *e.Unread, "/", *e.Badge)
	} else if e.Badge != nil {
		add(true, *e.Badge)
	}
	add(e.Mention, "mention")
	add(e.Mentions > 0, "@", e.UnreadMentions, "/", e.Mentions, "/", e.MutedMentions)
	if e.Devices != nil {
		add(true, *e.Devices)
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}
