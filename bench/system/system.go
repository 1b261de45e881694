package system

import (
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

// ErrNotInstalled is returned by Prepare when a server is neither installed nor built from source
// here.
var ErrNotInstalled = errors.New("not installed")

// Description describes a system. The page of the benchmarks says by hand what it guarantees, and how it is configured.
type Description struct {
	// Name is the name for --systems, and Title the one in tables.
	Name  string
	Title string
	// Nodes is the number of servers.
	Nodes int
	// Ways are the ways in which it does each kind of work; other kinds are not measured. The first
	// one is the way that its makers recommend.
	Ways map[Kind][]string
}

// System is a kind of server that can be started.
type System interface {
	Describe() Description
	// Prepare builds or finds the servers, and returns their version. The error wraps
	// ErrNotInstalled if they are not installed.
	Prepare(ctx context.Context, env Env) (version string, err error)
	// Start starts the servers without data in an empty directory, and returns once they serve. If
	// it fails, it leaves no server running.
	Start(ctx context.Context, dir string) (Cluster, error)
}

// Cluster is the servers that a System has started.
type Cluster interface {
	Servers
	// Stop stops the servers. Their data is not needed any more.
	Stop() error
}

// Servers are running servers.
type Servers interface {
	// PIDs returns the process id of each node.
	PIDs() []int
	// Fill writes the backlog of the work's timelines, in an order as if the messages had arrived in
	// all timelines in turn.
	Fill(ctx context.Context, work *Work) error
	// Open prepares one of Description.Ways to do the work. ctx lasts until the driver is closed.
	Open(ctx context.Context, work *Work, way string) (*Driver, error)
}

// Driver does a work in one way.
type Driver struct {
	// Call does one call of all kinds but Tail.
	Call func(ctx context.Context, caller int) error
	// CatchUp does Tail once.
	CatchUp func(ctx context.Context) error
	// Simulate, if not nil, does a Day with the load in place of Call, and measures it.
	Simulate func(ctx context.Context, l load.Load) (measure.Run, error)
	// Close closes the clients.
	Close func()
}

// UnknownWay is the error of Open for a way that is not in Description.Ways.
func UnknownWay(work *Work, way string) error {
	return fmt.Errorf("there is no way %q to do %s", way, work.Kind)
}

// Env says where servers are built.
type Env struct {
	// Module is the directory of this module, and Build the one for binaries.
	Module, Build string
}

// BuildServer builds a server of the module servers, whose root package it is, and returns the
// module's version with the program.
func (e Env) BuildServer(ctx context.Context, module, name string) (binary, version string, err error) {
	binary = filepath.Join(e.Build, name)
	cmd := exec.CommandContext(ctx, "go", "build", "-o", binary, module)
	cmd.Dir = filepath.Join(e.Module, "servers")
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", "", fmt.Errorf("build %s: %w\n%s", module, err, out)
	}
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return "", "", err
	}
	return binary, info.Main.Version, nil
}

// Dirs makes directories for nodes in dir, and returns their paths.
func Dirs(dir string, names ...string) ([]string, error) {
	paths := make([]string, len(names))
	for i, name := range names {
		paths[i] = filepath.Join(dir, name)
		if err := os.Mkdir(paths[i], 0o755); err != nil {
			return nil, err
		}
	}
	return paths, nil
}
