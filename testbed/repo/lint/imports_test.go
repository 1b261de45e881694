package lint

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// A floor is a set of packages of this module and the packages that must never be among their
// imports. The bans are transitive: a detour through another package counts too.
type floor struct {
	packages string
	bans     []ban
}

type ban struct {
	path string
	why  string
}

const (
	pebblePath = "github.com/cockroachdb/pebble"
	raftPath   = "github.com/hashicorp/raft"
	grpcPath   = "google.golang.org/grpc"
	// protobufPath is only banned as a direct import: Pebble's metrics bring it.
	protobufPath = "google.golang.org/protobuf"
)

const onlyTheAPI = "the SDKs and the servers beside a cluster know it by its API alone; shared code is in internal/api"

// serverCode is what makes a node.
var serverCode = []ban{
	{"tidemark/fsm", onlyTheAPI},
	{"tidemark/pebblestore", onlyTheAPI},
	{"tidemark/raftnode", onlyTheAPI},
	{"tidemark/rpc/service", onlyTheAPI},
	{"tidemark/node", onlyTheAPI},
	{pebblePath, onlyTheAPI},
	{raftPath, onlyTheAPI},
}

var floors = []floor{
	{"tidemark", []ban{
		{"tidemark/", "the words stand on nothing but the standard library; move the code to the floor that it is about"},
		{".", "the words stand on nothing but the standard library; a dependency here is a dependency of everything"},
	}},
	{"tidemark/pebblestore/...", []ban{
		{"tidemark/fsm", "the store does not know who writes to it"},
		{"tidemark/raftnode", "the store does not know Raft; pass an index in raftlog.Applied"},
		{"tidemark/rpc", "the store does not know the API; return the words of package tidemark"},
		{"tidemark/housekeeping/archive", "the store never waits for the archive; return a query.ArchivedError"},
		{raftPath, "the store does not know Raft"},
		{grpcPath, "the store does not know gRPC"},
	}},
	{"tidemark/pebblestore/engine", []ban{
		{"tidemark/pebblestore", "the engine knows keys and values, and no timelines; describe what it needs in engine.Layout"},
		{"tidemark/internal/query", "the engine knows keys and values, and no timelines"},
		{"tidemark/internal/raftlog", "the engine knows the log by an index and a record of its caller's"},
	}},
	{"tidemark/fsm/...", []ban{
		{"tidemark/raftnode", "the state machine takes committed entries from whoever has them; it satisfies raftnode.StateMachine by its methods"},
		{"tidemark/rpc", "commands have an encoding of their own, so that the API can change without the log"},
		{"tidemark/housekeeping/archive", "apply never reads the archive; a Thaw brings what it needs"},
		{raftPath, "the state machine is handed raftlog.Entry"},
		{grpcPath, "the state machine knows no network"},
	}},
	{"tidemark/raftnode/...", []ban{
		{"tidemark/fsm", "a Raft node does not know what a message is; it drives a raftnode.StateMachine"},
		{"tidemark/pebblestore", "a Raft node does not know how state is stored"},
		{"tidemark/rpc", "what nodes say to each other is in raftnode/peer"},
		{pebblePath, "a Raft node does not know how state is stored"},
	}},
	{"tidemark/rpc/service/...", []ban{
		{"tidemark/raftnode", "the door's logic knows the node by its interface Node, so the simulation and every door can run it"},
		{"tidemark/rpc/tidemarkv1", "words in, words out: a door translates its protocol"},
		{raftPath, "the door's logic knows the node by its interface Node"},
		{grpcPath, "a door translates errors into statuses, and passes calls on"},
	}},
	{"tidemark/housekeeping", []ban{
		{"tidemark/raftnode", "housekeeping knows the node by its interface Node, so the simulation can run it"},
		{"tidemark/rpc", "housekeeping is no call, and needs no door"},
		{grpcPath, "housekeeping proposes commands, and calls nobody"},
	}},
	{"tidemark/rpc/tidemarkv1", []ban{
		{"tidemark/fsm", "clients import the generated API; no server code may come with it"},
		{"tidemark/raftnode", "clients import the generated API; no server code may come with it"},
	}},
	{"tidemark/jepsen/cmd/...", []ban{
		{"tidemark/fsm", "the harness sees a cluster as its users do, or it would believe what it should check; only jepsen/sim runs the floors"},
		{"tidemark/pebblestore", "the harness sees a cluster as its users do, or it would believe what it should check; only jepsen/sim runs the floors"},
		{"tidemark/raftnode", "the harness sees a cluster as its users do, or it would believe what it should check; only jepsen/sim runs the floors"},
	}},
	{"tidemark/client/...", serverCode},
	{"tidemark/device/...", serverCode},
	{"tidemark/messenger/...", serverCode},
	{"tidemark/cmd/tidemark/internal/console/...", serverCode},
	{"tidemark/rpc/web", serverCode},
	{"tidemark/internal/api/...", serverCode},
	{"tidemark/cmd/tidemark/internal/selftest", serverCode},
}

// The bans of direct hold only for a package's own imports: the packages that it imports may use
// them.
var direct = []floor{
	{"tidemark/rpc", []ban{
		{"tidemark/pebblestore", "rpc reads through its own interface Store"},
		{pebblePath, "rpc does not know Pebble"},
		{raftPath, "rpc does not know hashicorp/raft; raftnode translates"},
	}},
	{"tidemark/messenger/search", []ban{
		{"tidemark/internal/auth/access", "a search server interprets no grant; ask the nodes with the caller's token"},
	}},
	{"tidemark/rpc/service/...", []ban{
		{"tidemark/pebblestore", "the service reads through its own interface Store"},
		{protobufPath, "words in, words out: a door translates its protocol"},
		{pebblePath, "the service reads through its own interface Store"},
	}},
	{"tidemark/housekeeping", []ban{
		{"tidemark/pebblestore", "housekeeping reads through its own interface Store"},
		{protobufPath, "housekeeping speaks in the words and in commands"},
	}},
	{"tidemark/cmd/...", []ban{
		{pebblePath, "pebblestore translates Pebble into the words"},
		{raftPath, "raftnode translates hashicorp/raft into the words"},
	}},
}

// Imports point downward only. The test says which packages each floor must not import, why, and
// what to do instead.
func TestImportFloors(t *testing.T) {
	t.Chdir(root)
	for _, floor := range floors {
		check(t, floor, "{{range .Deps}}{{.}} {{end}}", "reaches")
	}
	for _, floor := range direct {
		check(t, floor, "{{range .Imports}}{{.}} {{end}}", "imports")
	}
}

// Package engine is the only one that knows Pebble. The others here use the file system in memory that comes
// with it, for tests.
func TestOnlyTheEngineImportsPebble(t *testing.T) {
	t.Chdir(root)
	allowed := []string{
		"tidemark/testbed/crashfs", "tidemark/jepsen/backup", "tidemark/jepsen/sim",
		"tidemark/pebblestore/engine", "tidemark/pebblestore/storetest",
	}
	out, err := exec.Command("go", "list", "-f", "{{.ImportPath}} {{range .Imports}}{{.}} {{end}}", "./...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		if slices.ContainsFunc(fields[1:], ban{path: pebblePath}.matches) && !slices.Contains(allowed, fields[0]) {
			t.Errorf("%s imports Pebble; extend the interface of pebblestore/engine instead", fields[0])
		}
	}
}

// The command line has one direction: its root imports the groups of commands, and they import the kit. The commands
// of the messenger also build on those of the database.
func TestGroupsOfCommandsImportOnlyTheKit(t *testing.T) {
	t.Chdir(root)
	const below = "tidemark/cmd/tidemark/internal/cli/"
	out, err := exec.Command("go", "list", "-f", "{{.ImportPath}} {{range .Imports}}{{.}} {{end}}", below+"...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		group, isBelow := strings.CutPrefix(fields[0], below)
		for _, path := range fields[1:] {
			other, isSibling := strings.CutPrefix(path, below)
			allowed := other == "kit" || group == "messengercmd" && other == "datacmd"
			if isBelow && isSibling && !allowed {
				t.Errorf("%s imports %s; move what they share to kit, or let the root pass it in", fields[0], other)
			}
		}
	}
}

func check(t *testing.T, floor floor, format, verb string) {
	t.Helper()
	out, err := exec.Command("go", "list", "-f", "{{.ImportPath}} "+format, floor.packages).Output()
	if err != nil {
		t.Fatalf("go list %s: %v", floor.packages, err)
	}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		importer, imports := fields[0], fields[1:]
		for _, ban := range floor.bans {
			if found := slices.IndexFunc(imports, ban.matches); found >= 0 {
				t.Errorf("%s %s %s: %s", importer, verb, imports[found], ban.why)
			}
		}
	}
}

// matches reports whether path is the banned package or below it. The ban "." matches everything
// outside the standard library, whose paths have no dot in their first element. A ban that ends in
// "/" matches only what is below it.
func (b ban) matches(path string) bool {
	switch {
	case b.path == ".":
		first, _, _ := strings.Cut(path, "/")
		return strings.Contains(first, ".") && !strings.HasPrefix(path, "vendor/")
	case strings.HasSuffix(b.path, "/"):
		return strings.HasPrefix(path, b.path)
	}
	return path == b.path || strings.HasPrefix(path, b.path+"/")
}
