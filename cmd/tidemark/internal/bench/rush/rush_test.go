package rush

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"encoding/xml"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"tidemark/testbed/load"
	"tidemark/testbed/must"
)

func TestPopulationHasItsShape(t *testing.T) {
	shape := Shape{Users: 4000, Conversations: 40, LargestGroup: 500, Online: 1000, Seed: 1}
	p := newPopulation(shape, "u", "c")
	var groups []int
	places := 0
	for _, c := range p.conversations {
		if places += len(c.members); len(c.members) > 2 {
			groups = append(groups, len(c.members))
		}
		if len(slices.Compact(slices.Sorted(slices.Values(c.members)))) != len(c.members) {
			t.Fatalf("a member is twice in %v", c.members)
		}
	}
	slices.Sort(groups)
	if each, median := places/shape.Users, groups[len(groups)/2]; each != 40 || median > 6 || slices.Max(groups) != 500 {
		t.Errorf("%d conversations for each user; groups have a median of %d, up to %d", each, median, slices.Max(groups))
	}
	if !reflect.DeepEqual(p, newPopulation(shape, "u", "c")) {
		t.Error("the same seed gives other conversations")
	}
	for user, of := range newPopulation(Shape{Users: 50, Conversations: 1, LargestGroup: 3, Online: 50}, "", "").of {
		if len(of) == 0 {
			t.Errorf("user %d has nowhere to write", user)
		}
	}
}

func TestCheckerHoldsASenderToItsOrder(t *testing.T) {
	p := &population{Shape: Shape{Online: 2, History: 1}, of: make([][]int, 2)}
	p.add([]int{0, 1}, 1)
	c := newChecker(p)
	c.expect(&message{id: "first"})
	c.expect(&message{id: "second"})
	must.Get(0, c.inInbox(arrival{id: "second", seq: 2}))
	if err := c.inInbox(arrival{id: "first", seq: 3}); !strings.Contains(fmt.Sprint(err), "out of order") {
		t.Errorf("got %v", err)
	}
}

func TestLatencyCountsFromWhenAMessageWasDue(t *testing.T) {
	p := &population{Shape: Shape{Online: 3, History: 1}, of: make([][]int, 3)}
	p.add([]int{0, 1, 2, 3}, 1)
	c, due := newChecker(p), time.Now()
	counted := &tally{limit: 250 * time.Millisecond, latencies: load.NewHistogram()}
	c.expect(&message{id: "m", due: due, tally: counted})
	for user, after := range []time.Duration{time.Minute, 10 * time.Millisecond, time.Second} {
		must.Get(0, c.shown(arrival{member: member{user: user}, id: "m", seq: 2}, due.Add(after)))
	}
	latency := counted.latencies.Latency()
	if latency.Count != 2 || latency.Max.Round(10*time.Millisecond) != time.Second || counted.late != 1 ||
		counted.deliveries != 2 || counted.inboxes != 4 {
		t.Errorf("got %+v and %+v", latency, counted)
	}
}

func TestSearchFindsTheSustainedRate(t *testing.T) {
	for _, c := range []struct{ first, most, capacity, least int }{
		{100, 100_000, 100, 100}, {100, 100_000, 2345, 2132}, {100, 100_000, 30, 28}, {100, 100_000, 5, 0},
		{100, 700, 2345, 700}, {100, 50, 2345, 50}, {1, 100, 3, 3}, {1, 100, 0, 0},
	} {
		var tried []int
		best := 0
		must.Get(0, searchRate(c.first, c.most, func(rate int) (bool, error) {
			if slices.Contains(tried, rate) || rate < 1 || rate > c.most || len(tried) > 10 {
				t.Fatalf("%+v: %d after %v", c, rate, tried)
			}
			if tried = append(tried, rate); rate <= c.capacity {
				best = max(best, rate)
			}
			return rate <= c.capacity, nil
		}))
		if best < c.least {
			t.Errorf("%+v: found %d by %v", c, best, tried)
		}
	}
}

func TestARateIsSustainedIfItIsQuickAndNoLagGrows(t *testing.T) {
	for _, c := range []struct {
		p99  time.Duration
		lags []float64
		want string
	}{
		{250 * time.Millisecond, []float64{0, 0, 0, 0, 0, 0}, ""},
		{251 * time.Millisecond, []float64{0, 0, 0, 0, 0, 0}, "p99 above 250ms"},
		{time.Millisecond, []float64{0, 1, 2, 3, 4, 5}, "lag of hooks grew by 4s"},
		{time.Millisecond, []float64{0, 3, 0, 3, 0, 3}, ""},
		{time.Millisecond, []float64{5, 5, 5, 5, 5, 5}, ""},
	} {
		var samples []counters
		for _, lag := range c.lags {
			samples = append(samples, counters{hooks: lag})
		}
		step := Step{Latency: load.Latency{Count: 1, P99: c.p99}, Lags: lagsOf(samples)}
		if got := step.fault(250 * time.Millisecond); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
	if new(Step).fault(time.Second) == "" {
		t.Error("a step without deliveries is sustained")
	}
}

func TestReportComparesAndDraws(t *testing.T) {
	step := func(rate int, p99, cpu time.Duration) Step {
		return Step{Rate: rate, Carried: float64(rate), CPU: cpu, Latency: load.Latency{Count: 1, P50: p99 / 2, P99: p99}}
	}
	const ms = time.Millisecond
	r := &Report{Pace: Pace{Limit: 250 * ms, Rates: []int{100}}, Results: []*Result{
		{Name: baseline, Idle: 200 * ms, Modes: []*Mode{
			{Name: Plain, Sustained: 100, Steps: []Step{step(100, 200*ms, 9*ms), step(200, 900*ms, 8*ms)}},
			{Name: Full, Steps: []Step{{Rate: 100}}},
		}},
		{Name: measured, Idle: 50 * ms, Modes: []*Mode{
			{Name: Plain, Sustained: 500, Steps: []Step{step(100, 20*ms, 5*ms), step(500, 200*ms, 2*ms)}},
			{Name: Full, Sustained: 100, Steps: []Step{step(100, 20*ms, 5*ms)}},
			{Name: Released, Sustained: 150, Steps: []Step{{Rate: 150}}},
		}},
	}}
	r.compare()
	for name, ratio := range r.Ratios {
		r.Ratios[name] = float64(int(ratio*100+0.5)) / 100
	}
	want := map[string]float64{
		"idle_cpu": 0.25, "plain_sustained_rate": 5, "plain_p99_at_baseline_rate": 0.1,
		"plain_cpu_per_message_when_busiest": 0.25, "plain_p50_at_first_rate": 0.1, "released_sustained_rate": 1.5,
	}
	if !maps.Equal(r.Ratios, want) {
		t.Errorf("got %v", r.Ratios)
	}
	if old, now := r.Results[0].FullOverPlain, r.Results[1].FullOverPlain; old != 0 || now != 0.2 {
		t.Errorf("full over plain is %v and %v", old, now)
	}
	tables := fmt.Sprint(r.Tables())
	for _, row := range []string{"baseline plain 100/s", "baseline full none", "measured plain at least 500/s", "- 0.20 -]"} {
		if !strings.Contains(tables, row) {
			t.Errorf("%q is not in %s", row, tables)
		}
	}
	svg := r.Plot()
	if err := xml.Unmarshal(svg, new(struct{})); err != nil || !strings.Contains(string(svg), "measured plain p99") ||
		strings.Contains(string(svg), "NaN") {
		t.Errorf("%v: %s", err, svg)
	}
}

func TestReceiverCountsEventsAndSeesLateNotifications(t *testing.T) {
	var r receiver
	sent := time.Now().Add(-undeliveredAfter - time.Hour).Format(time.RFC3339Nano)
	body := `{"events":[{"type":"undelivered","message":{"server_time":"` + sent + `"}},
		{"type":"undelivered","gone":true},{"type":"withdrawn","reason":"left"},{"type":"badge","badge":0}]}`
	for body, want := range map[string]int{body: http.StatusOK, body[:len(body)-1]: http.StatusServiceUnavailable} {
		w := httptest.NewRecorder()
		if r.ServeHTTP(w, httptest.NewRequest("POST", "/", strings.NewReader(body))); w.Code != want {
			t.Errorf("%s: got %d", body, w.Code)
		}
	}
	for _, lag := range []time.Duration{time.Hour, 0} {
		s := &sample{lags: counters{}}
		r.take(s)
		if !maps.Equal(s.events, counters{"undelivered": 2, "withdrawn": 1, "badge": 1}) ||
			seconds(s.lags[hooks]).Truncate(time.Hour) != lag {
			t.Errorf("got %v and %v; want a lag of %v", s.events, s.lags, lag)
		}
	}
}

func TestTokensAreSignedByTheKindOfTheKey(t *testing.T) {
	key := must.Get(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	issuer := Issuer{KeyFile: filepath.Join(t.TempDir(), "key"), KeyID: "k1", Name: "chat", PrincipalPrefix: "user:"}
	block := &pem.Block{Type: "PRIVATE KEY", Bytes: must.Get(x509.MarshalPKCS8PrivateKey(key))}
	must.Get(0, os.WriteFile(issuer.KeyFile, pem.EncodeToMemory(block), 0o600))
	token, err := jwt.Parse(must.Get(must.Get(issuer.signer())("user:ann")),
		func(*jwt.Token) (any, error) { return key.Public(), nil }, jwt.WithIssuer("chat"), jwt.WithSubject("ann"))
	if err != nil || token.Header["kid"] != "k1" {
		t.Errorf("got %+v, %v", token, err)
	}
	must.Get(0, os.WriteFile(issuer.KeyFile, []byte("no key"), 0o600))
	if _, err := issuer.signer(); !strings.Contains(fmt.Sprint(err), "has no private key") {
		t.Errorf("got %v", err)
	}
}
