package peer

import (
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
)

// handshakeCase is a dial from n1 to n2.
type handshakeCase struct {
	dialer, acceptor func(*Config)
	target           string
	want             Reason
	replaced         string // whose own data was replaced: dialer, acceptor or nobody
	rolledBack       bool   // the dialer's own data was
	acceptorAccepts  bool   // only the dialer refuses
	says             []string
}

var handshakeCases = map[string]handshakeCase{
	"first contact": {},
	"known both ways": {
		dialer:   func(c *Config) { c.Registry = newMemRegistry(map[string]string{"n2": "n2-a"}) },
		acceptor: func(c *Config) { c.Registry = newMemRegistry(map[string]string{"n1": "n1-a"}) },
	},
	"wrong id": {target: "n3", want: ReasonWrongNode},
	"unknown member": {
		acceptor: func(c *Config) { c.IsMember = func(id string) bool { return id != "n1" } },
		want:     ReasonNotMember,
	},
	"dialer came back empty": {
		acceptor: func(c *Config) { c.Registry = newMemRegistry(map[string]string{"n1": "n1-before"}) },
		want:     ReasonDialerChanged, replaced: "dialer",
	},
	"acceptor came back empty": {
		dialer: func(c *Config) { c.Registry = newMemRegistry(map[string]string{"n2": "n2-before"}) },
		want:   ReasonAcceptorChanged, replaced: "acceptor",
	},
	"dialer was rolled back": {
		dialer:   func(c *Config) { c.Age = func() (uint64, uint64) { return 3, 2 } },
		acceptor: func(c *Config) { c.Registry = &memRegistry{peers: map[string]DirectoryState{"n1": {"n1-a", 4, 1}}} },
		want:     ReasonDialerRolledBack, rolledBack: true,
	},
	"acceptor was rolled back": {
		dialer:   func(c *Config) { c.Registry = &memRegistry{peers: map[string]DirectoryState{"n2": {"n2-a", 4, 1}}} },
		acceptor: func(c *Config) { c.Age = func() (uint64, uint64) { return 4, 2 } },
		want:     ReasonAcceptorRolledBack, acceptorAccepts: true,
	},
	"other cluster": {
		dialer:   func(c *Config) { c.Cluster = fakeCluster{id: tidemark.ClusterID{1}, members: "n1=a:1,n2=b:2"} },
		acceptor: func(c *Config) { c.Cluster = fakeCluster{id: tidemark.ClusterID{2}, members: "n2=b:2,n9=c:3"} },
		want:     ReasonOtherCluster, says: []string{"n1=a:1,n2=b:2", "n2=b:2,n9=c:3", tidemark.ClusterID{1}.String(), tidemark.ClusterID{2}.String()},
	},
	"data from before a recovery": {
		dialer:   func(c *Config) { c.Cluster = fakeCluster{id: tidemark.ClusterID{1}, epoch: 1} },
		acceptor: func(c *Config) { c.Cluster = fakeCluster{id: tidemark.ClusterID{1}, epoch: 2} },
		want:     ReasonOtherCluster, says: []string{"epoch 2", "from before a recovery"},
	},
	"no data yet in a recovered cluster": {
		dialer:   func(c *Config) { c.Cluster = fakeCluster{id: tidemark.ClusterID{1}} },
		acceptor: func(c *Config) { c.Cluster = fakeCluster{id: tidemark.ClusterID{1}, epoch: 2} },
	},
	"joins no cluster": {
		dialer:   func(c *Config) { c.Cluster = fakeCluster{id: tidemark.ClusterID{1}} },
		acceptor: func(c *Config) { c.Cluster = fakeCluster{refuses: errors.New("is to form a new cluster")} },
		want:     ReasonNoCluster, says: []string{"is to form a new cluster"},
	},
	"same id": {
		dialer: func(c *Config) { c.NodeID = "n2" },
		want:   ReasonIdentity,
	},
	"registry of the acceptor fails": {
		acceptor: func(c *Config) { c.Registry = &memRegistry{peers: map[string]DirectoryState{}, fail: io.ErrShortWrite} },
		want:     ReasonInternal,
	},
}

// TestHandshakeMatrix dials n2 from n1, once for each possible disagreement.
func TestHandshakeMatrix(t *testing.T) {
	t.Parallel()
	for name, c := range handshakeCases {
		t.Run(name, c.run)
	}
}

func (c handshakeCase) run(t *testing.T) {
	n2 := openMux(t, "n2", c.acceptor)
	n1 := openMux(t, "n1", c.dialer)
	drain(t, n2.StreamLayer())
	target := "n2"
	if c.target != "" {
		target = c.target
	}
	conn, err := n1.Dial(testContext(t), KindRaft, target, n2.Advertise())
	if c.want == Accepted {
		if err != nil {
			t.Fatal(err)
		}
		conn.Close()
		if known, _ := n1.cfg.Registry.Known("n2"); known != "n2-a" {
			t.Errorf("dialer remembers %q", known)
		}
		if known, _ := n2.cfg.Registry.Known("n1"); known != "n1-a" {
			t.Errorf("acceptor remembers %q", known)
		}
		return
	}
	var refused *RefusedError
	if !errors.As(err, &refused) || refused.Reason != c.want || refused.Peer != target || refused.Inbound {
		t.Fatalf("dial failed with %v, want refusal %v", err, c.want)
	}
	out := n1.waitRefusal(t, false, c.want)
	if c.acceptorAccepts {
		return
	}
	in := n2.waitRefusal(t, true, c.want)
	if out.OwnDataRolledBack() != c.rolledBack || in.OwnDataRolledBack() {
		t.Errorf("rolled back: dialer %v, acceptor %v", out.OwnDataRolledBack(), in.OwnDataRolledBack())
	}
	for _, text := range c.says {
		if !strings.Contains(out.Detail, text) || !strings.Contains(in.Detail, text) {
			t.Errorf("%q or %q does not say %q", out.Detail, in.Detail, text)
		}
	}
	if got := out.OwnDataReplaced(); got != (c.replaced == "dialer") {
		t.Errorf("dialer's own data replaced: %v", got)
	}
	if got := in.OwnDataReplaced(); got != (c.replaced == "acceptor") {
		t.Errorf("acceptor's own data replaced: %v", got)
	}
	if c.replaced != "" && !strings.Contains(out.Detail, "remove the member and add it anew") {
		t.Errorf("the refusal does not say what to do: %s", out.Detail)
	}
	if n := n2.Conns()[KindRaft]; n != 0 {
		t.Errorf("%d connections are left", n)
	}
}

// fakeCluster is a Cluster that never changes.
type fakeCluster struct {
	id      tidemark.ClusterID
	epoch   uint32
	members string
	refuses error
}

func (c fakeCluster) History() tidemark.History {
	return tidemark.History{Cluster: c.id, Epoch: c.epoch}
}
func (c fakeCluster) Members() string               { return c.members }
func (c fakeCluster) Join(tidemark.ClusterID) error { return c.refuses }

// TestOvertakenConnection: the age of a node grows while it connects, and its peer learns the
// higher age on another connection first. This does not count as a rollback.
func TestOvertakenConnection(t *testing.T) {
	t.Parallel()
	var ages atomic.Uint64
	ages.Store(3)
	n2 := openMux(t, "n2", func(c *Config) { c.Registry = &memRegistry{peers: map[string]DirectoryState{"n1": {"n1-a", 4, 7}}} })
	n1 := openMux(t, "n1", func(c *Config) {
		// The first dial sends the old age.
		c.Age = func() (uint64, uint64) { return ages.Add(1) - 1, 7 }
	})
	drain(t, n2.StreamLayer())
	if _, err := n1.DialAt(testContext(t), KindRaft, "n2", n2.Advertise()); !errors.Is(err, errOvertaken) {
		t.Fatalf("dial: %v, want %v", err, errOvertaken)
	}
	if r, told := n1.refusal(Refusal.OwnDataRolledBack); told {
		t.Errorf("the node was told that its data was rolled back: %+v", r)
	}
	ages.Store(3)
	conn, err := n1.Dial(testContext(t), KindRaft, "n2", n2.Advertise())
	if err != nil {
		t.Fatal(err)
	}
	conn.Close()
	if r, reported := n2.refusal(func(Refusal) bool { return true }); reported {
		t.Errorf("the peer reports a refusal: %+v", r)
	}
}

// TestRefusedLeavesNoTrace: a stranger must not be able to occupy an id.
func TestRefusedLeavesNoTrace(t *testing.T) {
	t.Parallel()
	n2 := openMux(t, "n2", func(c *Config) { c.IsMember = func(string) bool { return false } })
	n1 := openMux(t, "n1", nil)
	if _, err := n1.Dial(testContext(t), KindRaft, "n2", n2.Advertise()); err == nil {
		t.Fatal("a stranger was let in")
	}
	wantKnown(t, n2.registry, "n1", "")
	wantKnown(t, n1.registry, "n2", "")
}

// TestDialerChecksTheAnswerItself dials an acceptor that ignores the incarnation that the dialer
// expects.
func TestDialerChecksTheAnswerItself(t *testing.T) {
	t.Parallel()
	n2 := openMux(t, "n2", nil)
	n1 := openMux(t, "n1", func(c *Config) { c.Registry = forgetful{newMemRegistry(map[string]string{"n2": "n2-before"})} })
	drain(t, n2.StreamLayer())
	_, err := n1.Dial(testContext(t), KindRaft, "n2", n2.Advertise())
	var refused *RefusedError
	if !errors.As(err, &refused) || refused.Reason != ReasonAcceptorChanged {
		t.Fatalf("dial failed with %v, want %v", err, ReasonAcceptorChanged)
	}
	eventually(t, "the acceptor's end to be closed", func() bool { return n1.Conns()[KindRaft] == 0 })
}

// forgetful is a Registry that knows no incarnation, but refuses to remember another one.
type forgetful struct{ Registry }

func (forgetful) Known(string) (string, bool) { return "", false }

func TestRawPrefaces(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		send   string
		want   Reason
		silent bool
	}{
		"bad magic":     {"GET / HTTP/1.1\r\nHost: x\r\n\r\n", ReasonMalformed, true},
		"newer version": {"TMRP\x02\x01\x00\x03xyz", ReasonVersion, false},
		"unknown kind":  {string(hello{kind: Kind(9), fromID: "n1", from: DirectoryState{Incarnation: "i"}, toID: "n2"}.encode()), ReasonKind, false},
		"malformed":     {"TMRP\x01\x01\x00\x01x", ReasonMalformed, false},
		"too long":      {"TMRP\x01\x01\xff\xff", ReasonMalformed, false},
		"slow":          {"TMRP\x01", ReasonTimeout, true},
	} {
		t.Run(name, func(t *testing.T) {
			// Only the slow preface may run out of time, also on a busy machine.
			timeout := 30 * time.Second
			if c.want == ReasonTimeout {
				timeout = 200 * time.Millisecond
			}
			n2 := openMux(t, "n2", func(c *Config) { c.HandshakeTimeout = timeout })
			conn := rawDial(t, n2.Advertise())
			if _, err := conn.Write([]byte(c.send)); err != nil {
				t.Fatal(err)
			}
			a, err := readAnswer(conn)
			if c.silent {
				if err == nil {
					t.Errorf("a stranger was answered: %+v", a)
				}
			} else if err != nil || a.reason != c.want || a.id != "n2" || a.life.Incarnation != "" {
				t.Errorf("answer is %+v, %v; want %v", a, err, c.want)
			}
			conn.Close()
			n2.waitRefusal(t, true, c.want)
		})
	}
}

// TestDialerGivesUpInTime dials a port that accepts connections and never answers.
func TestDialerGivesUpInTime(t *testing.T) {
	t.Parallel()
	n1 := openMux(t, "n1", func(c *Config) { c.DialTimeout = 50 * time.Millisecond })
	silent := rawListener(t)
	ctx := testContext(t)
	if _, err := n1.Dial(ctx, KindRaft, "n2", silent); err == nil {
		t.Error("a dial to a silent port succeeded")
	}
	if ctx.Err() != nil {
		t.Error("the dial ended only with its context")
	}
}

func TestDialEndsWithTheMux(t *testing.T) {
	t.Parallel()
	n1 := openMux(t, "n1", func(c *Config) { c.DialTimeout = time.Hour })
	silent := rawListener(t)
	failed := make(chan error)
	go func() {
		_, err := n1.Dial(t.Context(), KindRaft, "n2", silent)
		failed <- err
	}()
	n1.Close()
	select {
	case err := <-failed:
		if err == nil {
			t.Error("the dial succeeded")
		}
	case <-time.After(hangTimeout):
		t.Fatal("the dial outlived the Mux")
	}
}
