package peers

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"tidemark/bench/etcd"
	"tidemark/bench/internal/suite"
	"tidemark/bench/nats"
	"tidemark/bench/system"
	"tidemark/bench/tidemark"
	"tidemark/testbed/depth"
	"tidemark/testbed/load"
	"tidemark/testbed/localcluster"
)

// smokeTimeout bounds one system.
const smokeTimeout = 3 * time.Minute

// Each other system starts, does each of its workloads once in each way, and stops.
func TestEachSystem(t *testing.T) {
	module, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	env := system.Env{Module: module, Build: t.TempDir()}
	for _, s := range others() {
		d := s.Describe()
		t.Run(d.Name, func(t *testing.T) {
			switch s.(type) {
			case *nats.System, *etcd.System:
				if !depth.Deep() {
					t.Skip("its server is built from source, which only the deep tests do")
				}
			}
			// On a new machine this downloads and builds a server: that takes what it takes.
			version, err := s.Prepare(t.Context(), env)
			if errors.Is(err, system.ErrNotInstalled) {
				t.Skip(err)
			}
			if err != nil {
				t.Fatal(err)
			}
			if version == "" {
				t.Error("it has no version")
			}
			ctx, cancel := context.WithTimeout(t.Context(), smokeTimeout)
			defer cancel()
			dir, err := os.MkdirTemp("", "tidemark-bench-")
			if err != nil {
				t.Fatal(err)
			}
			defer os.RemoveAll(dir)
			// A server may run as another user, whom t.TempDir would keep out.
			if err := os.Chmod(dir, 0o755); err != nil {
				t.Fatal(err)
			}
			cluster, err := s.Start(ctx, dir)
			if err != nil {
				t.Fatal(err)
			}
			defer func() {
				if err := cluster.Stop(); err != nil {
					t.Error(err)
				}
			}()
			if got := len(cluster.PIDs()); got != d.Nodes {
				t.Errorf("it has %d nodes, not %d", got, d.Nodes)
			}
			doAll(ctx, t, cluster, d)
		})
	}
}

func TestTidemark(t *testing.T) {
	build, err := suite.FindBuild(t.Context(), suite.Current, "", "../../..", t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), smokeTimeout)
	defer cancel()
	cluster, err := localcluster.New(build.Path, t.TempDir(), tidemark.Description.Nodes, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.KillAll()
	if err := cluster.Start(ctx); err != nil {
		t.Fatal(err)
	}
	doAll(ctx, t, &tidemark.Servers{Cluster: cluster, Driver: build.Path}, tidemark.Description)
}

func doAll(ctx context.Context, t *testing.T, cluster system.Servers, d system.Description) {
	work := system.Work{Timelines: 10, Backlog: 2 * system.Page, Users: 10, Callers: 4}
	if err := cluster.Fill(ctx, &work); err != nil {
		t.Fatal(err)
	}
	for kind, ways := range d.Ways {
		for _, way := range ways {
			work.Kind = kind
			if err := do(ctx, cluster, work, way); err != nil {
				t.Errorf("%s, %s: %v", kind, way, err)
			}
		}
	}
}

// do does a work some times.
func do(ctx context.Context, cluster system.Servers, work system.Work, way string) error {
	driver, err := cluster.Open(ctx, &work, way)
	if err != nil {
		return err
	}
	defer driver.Close()
	// Often enough to come to the second page of a consumer.
	calls := 3 * work.Callers
	switch {
	case work.Kind == system.Tail:
		return driver.CatchUp(ctx)
	case work.Kind == system.Day && driver.Simulate == nil:
		calls = 300 // for each kind of operation
	case work.Kind == system.Day:
		day, err := driver.Simulate(ctx, load.Load{Callers: work.Callers, Rate: 200, Duration: time.Second})
		if err == nil && (day.Calls == 0 || day.Latency.P99 == 0 || day.Servers.Processor == 0) {
			err = fmt.Errorf("it lacks figures: %+v", day)
		}
		return err
	}
	for call := range calls {
		if err := driver.Call(ctx, call%work.Callers); err != nil {
			return err
		}
	}
	return nil
}
