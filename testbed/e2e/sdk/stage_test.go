//go:build sdk

package sdk

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/testbin"
	"tidemark/testbed/wait"
)

// patience bounds every wait, only against hangs.
const patience = 60 * time.Second

var (
	planted = flag.Bool("planted", false, "expect that each driver doubles a message")

	errDoubled = errors.New("a message is doubled")

	// program is the tidemark under test.
	program string
)

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "tidemark-sdk-")
	if err == nil {
		defer os.RemoveAll(dir)
		program, err = testbin.Build(dir)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	m.Run()
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// eventually is wait.UntilNil for the step of one driver: it returns the error, so that the others can go on.
func eventually(condition func() error) error {
	deadline := time.Now().Add(patience)
	for {
		err := condition()
		if err == nil || time.Now().After(deadline) {
			return err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// stage is a cluster of three nodes, and all drivers.
type stage struct {
	*localcluster.Cluster
	tb  testing.TB
	dir string
	// fronts stand between the drivers and the nodes. The map is empty if the drivers connect directly.
	fronts map[*localcluster.Node]*proxy
	// admin bypasses the fronts.
	admin   *client.Client
	drivers []*driver
}

func selectedDrivers(tb testing.TB) []string {
	paths := strings.Fields(os.Getenv("TEST_SDK_DRIVERS"))
	if len(paths) == 0 {
		tb.Fatal("TEST_SDK_DRIVERS names no driver; run make test-sdks")
	}
	return paths
}

// newStage starts the drivers, and describes the cluster.
func newStage(tb testing.TB, paths []string) *stage {
	s := &stage{tb: tb, dir: tb.TempDir(), fronts: map[*localcluster.Node]*proxy{}}
	for _, path := range paths {
		s.drivers = append(s.drivers, startDriver(tb, path, s.dir))
	}
	var err error
	s.Cluster, err = localcluster.New(program, s.dir, 3, 0)
	must(tb, err)
	tb.Cleanup(func() { must(tb, s.KillAll()) })
	return s
}

// scenario is failoverScenario for a play in which no applied append is retried.
func scenario(t *testing.T, play func(*stage)) {
	if *planted {
		t.Skip("a new id does no harm here")
	}
	failoverScenario(t, play)
}

// failoverScenario runs play on a stage with fronts, and then reports on each driver in a subtest.
func failoverScenario(t *testing.T, play func(*stage)) {
	t.Parallel()
	s := newStage(t, selectedDrivers(t))
	for _, node := range s.Nodes {
		s.fronts[node] = startProxy(t, node.Listen, false)
		node.Args = append(node.Args, "--advertise", s.fronts[node].address)
	}
	play(s)
	for _, d := range s.drivers {
		t.Run(d.name, func(t *testing.T) {
			switch {
			case *planted && errors.Is(d.err, errDoubled):
				t.Log("caught:", d.err)
			case *planted:
				t.Errorf("the planted bug was not caught; the scenario ended with: %v", d.err)
			case d.err != nil:
				log, _ := os.ReadFile(d.logPath)
				t.Errorf("%v\n%s", d.err, log)
			}
		})
	}
}

// context returns one that ends after patience.
func (s *stage) context() context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	s.tb.Cleanup(cancel)
	return ctx
}

// start starts the nodes with additional flags. In a secure cluster, everyone may use the timelines below conv/.
func (s *stage) start(flags ...string) {
	for _, node := range s.Nodes {
		node.Args = append(node.Args, flags...)
	}
	must(s.tb, s.Start(s.context()))
	var credentials signin.Credentials
	if s.Certificates != nil {
		credentials = s.Certificates.AsAdmin
	}
	admin, err := credentials.Client(s.Endpoints(), client.WithoutDiscovery())
	must(s.tb, err)
	s.tb.Cleanup(func() { admin.Close() })
	s.admin = admin
	if s.Certificates == nil {
		return
	}
	grant := tidemark.Grant{
		Subject: tidemark.Everyone.Subject(), Scope: "conv/",
		Verbs: tidemark.VerbRead | tidemark.VerbTail | tidemark.VerbAppend | tidemark.VerbAppendAs |
			tidemark.VerbRecipients | tidemark.VerbChanges,
	}
	// A new cluster refuses grants until it has raised its feature level.
	wait.UntilNil(s.tb, patience, func() error {
		_, err := admin.Access().Grant(s.context(), grant)
		return err
	})
}

// open has each driver make its client. signIn adds the credentials to the request, or is nil.
func (s *stage) open(signIn func(*driver, *Request) error) {
	endpoints := s.Endpoints()
	for i, node := range s.Nodes {
		if front := s.fronts[node]; front != nil {
			endpoints[i] = front.address
		}
	}
	s.each(func(d *driver) error {
		request := Request{Op: Open, Endpoints: endpoints}
		if signIn != nil {
			request.CA = s.Certificates.AdminFiles.CA
			if err := signIn(d, &request); err != nil {
				return err
			}
		}
		_, err := d.call(request)
		return err
	})
}

func (s *stage) tokenFile(d *driver) string { return filepath.Join(s.dir, d.name+".token") }

// withKey signs in with an API key of a principal that has the driver's name.
func (s *stage) withKey(d *driver, request *Request) error {
	created, err := s.admin.Access().CreateKey(s.context(), d.name, tidemark.Principal(d.name), 0)
	if err != nil {
		return err
	}
	request.TokenFile = s.tokenFile(d)
	return os.WriteFile(request.TokenFile, []byte(created.Key+"\n"), 0o600)
}

// begin runs a step for all drivers that have not failed, at the same time. It returns what waits for them.
func (s *stage) begin(step func(*driver) error) (await func()) {
	var group sync.WaitGroup
	for _, d := range s.drivers {
		if d.err == nil {
			group.Go(func() { d.err = step(d) })
		}
	}
	return group.Wait
}

// each is begin, and waits.
func (s *stage) each(step func(*driver) error) { s.begin(step)() }

// leader waits for a node that says that it leads.
func (s *stage) leader() (leader *localcluster.Node) {
	wait.UntilNil(s.tb, patience, func() error {
		for _, node := range s.Nodes {
			status, err := s.admin.Cluster().At(node.Listen).Status(s.context())
			if err == nil && status.GetLeaderId() == node.ID {
				leader = node
				return nil
			}
		}
		return errors.New("no node leads")
	})
	return leader
}

// setFronts sets the flow of all fronts but those of the given nodes.
func (s *stage) setFronts(f flow, except ...*localcluster.Node) {
	for _, node := range s.Nodes {
		if !slices.Contains(except, node) {
			s.fronts[node].set(f)
		}
	}
}

// stored returns the messages of a timeline.
func (s *stage) stored(timeline string) (all []Message, err error) {
	for m, err := range s.admin.Messages(s.context(), tidemark.TimelineID(timeline)) {
		if err != nil {
			return nil, err
		}
		all = append(all, Message{SeqID: uint64(m.SeqID), MessageID: string(m.ID), Payload: string(m.Payload)})
	}
	return all, nil
}

// holds returns nil if the driver's timeline has exactly the messages that were acknowledged, in their order.
func (s *stage) holds(d *driver) error {
	stored, err := s.stored(d.timeline())
	if err != nil {
		return err
	}
	first := map[string]uint64{}
	for _, m := range stored {
		if seq, found := first[m.Payload]; found {
			return fmt.Errorf("%w: %q has the SeqIDs %d and %d", errDoubled, m.Payload, seq, m.SeqID)
		}
		first[m.Payload] = m.SeqID
	}
	return same("the timeline", stored, d.sent)
}

// exact is holds, and waits until the tail and the feed have delivered the same.
func (s *stage) exact(d *driver) error {
	if err := s.holds(d); err != nil {
		return err
	}
	if err := d.delivers("tail", d.sent); err != nil {
		return err
	}
	return d.delivers("feed", d.sent)
}

// warmUp leaves the driver with an open tail, change feed and append stream.
func (s *stage) warmUp(d *driver) error {
	if err := d.follow(); err != nil {
		return err
	}
	return s.goOn(d)
}

// goOn appends in both ways, and checks everything.
func (s *stage) goOn(d *driver) error {
	if err := d.send(3, false); err != nil {
		return err
	}
	if err := d.send(50, true); err != nil {
		return err
	}
	return s.exact(d)
}
