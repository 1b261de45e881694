package lookout

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark"
	"tidemark/testbed/must"
)

// world is three nodes in virtual time. One that is not in nodes refuses the question.
type world struct {
	t        *testing.T
	dir      string
	nodes    map[string]*Lookout
	settings map[string]map[string]string
	history  tidemark.History
	ahead    time.Duration
}

var ids = []string{"n1", "n2", "n3"}

type member struct {
	*world
	id string
}

func (w *world) Now() time.Time { return time.Now().Add(w.ahead) }

func (m member) OtherMembers() []string {
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return id == m.id })
}

func (w *world) Consult(_ context.Context, id string, _ []byte) ([]byte, error) {
	if w.nodes[id] == nil {
		return nil, errors.New("refused")
	}
	return w.nodes[id].Answer()
}

func inWorld(t *testing.T, test func(*world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, dir: t.TempDir(), nodes: map[string]*Lookout{}, settings: map[string]map[string]string{}}
		w.start(ids...)
		test(w)
	})
}

func (w *world) start(ids ...string) {
	none := func() []Deadline { return nil }
	for _, id := range ids {
		w.nodes[id] = New(Options{
			NodeID: id, Cluster: member{w, id}, Files: none, Keys: none,
			History:     func() tidemark.History { return w.history },
			Settings:    func() map[string]string { return w.settings[id] },
			Withdrawn:   func(d Deadline) bool { return d.Name == "revoked" },
			BackupsFile: filepath.Join(w.dir, id), Logger: slog.New(slog.DiscardHandler),
		})
	}
}

// pass lets time pass between two rounds.
func (w *world) pass(d time.Duration) {
	for _, wait := range []time.Duration{0, d} {
		time.Sleep(wait)
		for _, l := range w.nodes {
			l.round(w.t.Context())
		}
	}
}

func (w *world) want(want string, view func(*Lookout) any) {
	w.t.Helper()
	for id, l := range w.nodes {
		if got := fmt.Sprint(view(l)); got != want {
			w.t.Errorf("%s shows %s, want %s", id, got, want)
		}
	}
}

func TestSettingsAreCompared(t *testing.T) {
	differences := func(l *Lookout) any { return l.Differences() }
	inWorld(t, func(w *world) {
		for _, id := range ids {
			w.settings[id] = map[string]string{"--a": "a secret", "--only-of-" + id: id}
		}
		w.pass(time.Hour)
		w.want("[]", differences)
		if answer := must.Get(w.nodes["n1"].Answer()); strings.Contains(string(answer), "secret") {
			w.t.Errorf("a value leaves the node: %s", answer)
		}
		w.settings["n1"]["--a"] = "new"
		w.pass(10 * time.Minute)
		w.want("[{--a [[n2 n3] [n1]] 10m0s}]", differences)
		w.settings["n2"]["--a"] = "new"
		w.pass(10 * time.Minute)
		w.want("[{--a [[n1 n2] [n3]] 10m0s}]", differences)
		delete(w.nodes, "n3")
		w.pass(10 * time.Second)
		w.want("[{--a [[n1 n2] [n3]] 10m10s}]", differences)
		w.pass(time.Minute)
		w.want("[]", differences)
	})
}

func TestTheMetricNamesTheNodeThatDiffers(t *testing.T) {
	series := func(l *Lookout) any {
		registry := prometheus.NewRegistry()
		registry.MustRegister(l)
		var words []string
		for _, family := range must.Get(registry.Gather()) {
			if family.GetName() != "tidemark_setting_differs_seconds" {
				continue
			}
			for _, m := range family.GetMetric() {
				for _, label := range m.GetLabel() {
					words = append(words, label.GetValue())
				}
				words = append(words, fmt.Sprint(m.GetGauge().GetValue()))
			}
		}
		return strings.Join(words, ",")
	}
	inWorld(t, func(w *world) {
		for _, id := range ids {
			w.settings[id] = map[string]string{"--a": "old"}
		}
		w.pass(time.Minute)
		w.want("--a,,0", series)
		w.settings["n2"]["--a"] = "new"
		w.pass(time.Minute)
		w.want("--a,n2,60", series)
		delete(w.nodes, "n3")
		w.pass(time.Minute)
		w.want("--a,n1,120,--a,n2,120", series)
	})
}

func lives(kind Kind, name string, age, left time.Duration) Deadline {
	return Deadline{Kind: kind, Name: name, Issued: time.Now().Add(-age), Expires: time.Now().Add(left)}
}

func near(l *Lookout) any {
	var names []string
	for _, d := range l.Deadlines.Near() {
		names = append(names, d.Name)
	}
	return names
}

func TestCallersAreWatchedUntilAllHaveRenewed(t *testing.T) {
	inWorld(t, func(w *world) {
		old := lives(ClientCertificate, "backend", 300*day, 15*day)
		see := w.nodes["n1"].Deadlines.See
		see(old)
		see(lives(ClientCertificate, "revoked", 300*day, day))
		see(lives(Token, "one task", time.Hour, time.Minute))
		see(lives(Token, "weekly", day, 6*day))
		w.pass(0)
		w.want("[]", near)
		w.pass(2 * day)
		w.want("[backend]", near)
		w.nodes["n2"].Deadlines.See(lives(ClientCertificate, "backend", 0, 300*day))
		see(old)
		w.pass(time.Minute)
		w.want("[backend]", near)
		w.pass(fleeting)
		w.want("[]", near)
	})
}

func TestAJobThatKeepsAnOldCredentialIsShownBetweenItsRuns(t *testing.T) {
	for _, kind := range []Kind{RotatedKey, ClientCertificate} {
		for _, every := range []time.Duration{5 * time.Minute, day} {
			inWorld(t, func(w *world) {
				old := lives(kind, "job", 300*day, 10*day)
				for run := range 4 {
					for range 2 { // a run makes several calls
						w.nodes[ids[run%len(ids)]].Deadlines.See(old)
					}
					if kind == ClientCertificate { // another caller has the same principal
						w.nodes["n2"].Deadlines.See(lives(kind, "job", 0, 300*day))
					}
					w.pass(every)
				}
				w.want("[job]", near)
				w.pass(every)
				w.want("[]", near)
			})
		}
	}
}

func TestAJobThatRenewsInGoodTimeRaisesNoWarning(t *testing.T) {
	inWorld(t, func(w *world) {
		old := lives(Token, "job", 0, 5*day)
		for range 5 {
			w.nodes["n1"].Deadlines.See(old)
			w.nodes["n1"].Deadlines.See(lives(Token, "job", 0, 5*day))
			w.pass(day)
		}
		w.want("[]", near)
	})
}

func TestATokenWithoutADateOfIssueCountsFromItsFirstUse(t *testing.T) {
	inWorld(t, func(w *world) {
		w.nodes["n1"].Deadlines.See(Deadline{Kind: Token, Name: "one task", Expires: time.Now().Add(time.Hour)})
		token := Deadline{Kind: Token, Name: "backend", Expires: time.Now().Add(12 * day)}
		for i := range 11 {
			w.want("[]", near)
			w.nodes[ids[i%len(ids)]].Deadlines.See(token)
			w.pass(day)
		}
		w.want("[backend]", near)
	})
}

func TestManyHealthyCredentialsHideNoWarning(t *testing.T) {
	inWorld(t, func(w *world) {
		for i := range maxSightings {
			w.nodes["n1"].Deadlines.See(lives(ClientCertificate, fmt.Sprint("worker", i), 0, 2*day))
		}
		w.nodes["n1"].Deadlines.See(lives(ClientCertificate, "backend", 300*day, 5*day))
		w.pass(0)
		w.want("[backend]", near)
	})
}

func TestAServerIsWatchedWhileItReports(t *testing.T) {
	inWorld(t, func(w *world) {
		for _, step := range []struct {
			left time.Duration
			want string
		}{{day, "[chat]"}, {90 * day, "[]"}, {-9 * day, "[chat]"}} {
			d := lives(ServerCertificate, "chat", 90*day, step.left)
			d.Holder = "gateway"
			w.nodes["n1"].Deadlines.Hold([]Deadline{d})
			w.pass(time.Second)
			w.want(step.want, near)
		}
		w.pass(fleeting)
		w.want("[]", near)
	})
}

func (w *world) report(event Event, took time.Duration) {
	w.t.Helper()
	time.Sleep(time.Second)
	if err := w.nodes["n1"].Backups.Report(&BackupReport{
		Event: event, Schedule: "s", Every: 5 * time.Minute,
		Began: w.Now().Add(-took), End: tidemark.Position{History: w.history, Index: 7}, Full: took > 0,
	}); err != nil {
		w.t.Fatal(err)
	}
	w.pass(0)
}

// due says whether there is a restore point, and when each schedule is due.
func due(l *Lookout) any {
	all := []any{!l.Backups.RestorePoint().IsZero()}
	for _, s := range l.Backups.Schedules() {
		all = append(all, time.Until(s.Due))
	}
	return all
}

func TestABackupIsDueByItsSchedule(t *testing.T) {
	inWorld(t, func(w *world) {
		w.report(Begun, 0)
		w.want("[false 10m0s]", due)
		w.report(Failed, 0)
		w.want("[false -1s]", due)
		w.report(Stored, time.Hour)
		w.want("[true 2h10m0s]", due)
		w.report(Failed, 0)
		w.start(ids...)
		w.want("[true 9m59s]", due)
		w.history.Epoch++
		w.want("[false -3s]", due)
		delete(w.nodes, "n3")
		w.report(ScheduleEnded, 0)
		w.start("n3")
		w.pass(time.Minute)
		w.want("[false]", due)
	})
}

func TestAClockThatWasAheadHidesNoBackup(t *testing.T) {
	inWorld(t, func(w *world) {
		w.ahead = 100 * day
		w.report(Stored, 0)
		w.ahead = 0
		w.report(Stored, 0)
		w.want("[true 10m0s]", due)
	})
}

func TestAScheduleFromAClockThatWasAheadBecomesOverdue(t *testing.T) {
	inWorld(t, func(w *world) {
		w.ahead = 100 * day
		w.report(Stored, 0)
		w.ahead = 0
		w.report(Begun, 0)
		w.report(Failed, 0)
		w.want("[false -1s]", due)
	})
}
