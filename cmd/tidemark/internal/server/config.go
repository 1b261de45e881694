package server

import (
	"cmp"
	"net"
	"strconv"
	"strings"
	"time"

	"tidemark/cmd/tidemark/internal/console"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/housekeeping"
	"tidemark/housekeeping/archive"
	"tidemark/internal/overload"
	"tidemark/node"
)

// Config holds the settings of a node. Start from DefaultConfig.
type Config struct {
	// NodeID is the permanent name of the node.
	NodeID string
	// DataDir is the node's own directory. It is created if it does not exist.
	DataDir string
	// Listen, RaftListen and HTTPListen serve gRPC, other nodes and HTTP, each as HOST:PORT.
	Listen, RaftListen, HTTPListen string
	// HTTPAPI serves the API at HTTPListen too, and HTTPOrigins are the other sites whose pages may call it.
	HTTPAPI     bool
	HTTPOrigins []string
	// Console is for the page that is served with the HTTP API.
	Console console.Options
	// Advertise and RaftAdvertise are the addresses at which others reach Listen and RaftListen;
	// empty if they are the same.
	Advertise, RaftAdvertise string
	// InitialCluster maps the first members to their Raft addresses. A new node has exactly one of
	// InitialCluster and Join; a node with data ignores both.
	InitialCluster map[string]string
	// Join has client addresses of members that add this node to their cluster.
	Join []string
	// Standby keeps a new node a non-voter that serves no clients.
	Standby bool
	// Security decides who gets in.
	Security Security
	// Traces says where traces go.
	Traces Traces
	// Archive says where old messages go.
	Archive Archive
	// LogStore is wal or boltdb. It cannot change once the data directory exists.
	LogStore string
	// SnapshotInterval is the shortest time between two snapshots.
	SnapshotInterval time.Duration
	// TrailingTime is how long the log keeps an entry that all members have. One that a member lacks
	// stays longer. TrailingBytes bounds both.
	TrailingTime  time.Duration
	TrailingBytes uint64
	// EraseWithin is the time after which no file has text that was removed. 0 means DefaultEraseWithin, or
	// twice TrailingTime if that is more.
	EraseWithin time.Duration
	// StoreCache, StoreBuffer, StoreHeads and IDFilter bound the memory of the store, in bytes: its
	// block cache, its memtable (twice that during a flush), the heads of timelines, and its filter
	// of message ids.
	StoreCache, StoreBuffer, StoreHeads, IDFilter uint64
	// DiskReserve is the free disk space, in bytes, below which the node steps aside; 0 disables
	// that.
	DiskReserve uint64
	// compactionRoom is what GrowStoreBuffer has added to the free space that compactions need.
	compactionRoom uint64
	// RetentionInterval is the time between two runs of the retention policies while the node
	// leads.
	RetentionInterval time.Duration
	// RetentionShare is the share of its time, in percent, that a busy leader may spend on
	// retention.
	RetentionShare int
	// ChangesMaxAge and ChangesMaxEntries bound the change feed: the age of its changes, and the
	// number of log entries that it covers; 0 for no limit.
	ChangesMaxAge     time.Duration
	ChangesMaxEntries uint64
	// StandstillLimit is how long pending work may make no progress before the node ends itself.
	StandstillLimit time.Duration
	// Shares bound what one principal and one network have of the calls, streams, bytes and connections.
	Shares overload.Shares
	// ShutdownTimeout bounds a graceful shutdown.
	ShutdownTimeout time.Duration
	// ClockOffsetFile names a file with an offset for the node's clock; empty for the machine's
	// clock. It is for tests only.
	ClockOffsetFile string
	// LogSegmentBytes is the size of a log segment; 0 for the default. It is for tests only: with
	// small segments, every few appends begin a new one.
	LogSegmentBytes uint64
	// Version is the version of the binary, as peers and clients see it.
	Version string
}

const (
	// maxStoreMemory catches a mistaken unit.
	maxStoreMemory = 1 << 40
	// A smaller memtable makes tables of a few kilobytes. A larger one takes long to rebuild from
	// the log after a crash.
	minStoreBuffer, maxStoreBuffer = 1 << 20, 1 << 30
	// With a shorter limit, an ordinary disk stall would count as a standstill.
	minStandstillLimit = 5 * time.Second
)

// DefaultConfig returns the defaults, with the reason for each.
func DefaultConfig() Config {
	defaults := node.DefaultConfig()
	raft := defaults.Raft
	cfg := Config{
		Listen:     "127.0.0.1:7400",
		RaftListen: "127.0.0.1:7401",
		HTTPListen: "127.0.0.1:7402",
		HTTPAPI:    true,
		LogStore:   string(raft.LogStore),
		Security:   defaultSecurity(),
		Archive:    Archive{Grace: archive.DefaultGrace},
		// At full load, this is some dozens of traces a second.
		Traces: Traces{Ratio: 0.001},
		// See packages raftnode and node for the reasons.
		SnapshotInterval: raft.SnapshotInterval,
		TrailingTime:     raft.TrailingTime,
		TrailingBytes:    raft.TrailingBytes,
		StandstillLimit:  raft.StandstillLimit,
		DiskReserve:      defaults.DiskReserve,
		ShutdownTimeout:  defaults.ShutdownTimeout,

		RetentionInterval: housekeeping.DefaultInterval,
		RetentionShare:    housekeeping.DefaultShare,
		// A consumer may be down over a long weekend. An entry takes 20 to 40 bytes, so the feed
		// stays below about 2 GiB under any load.
		ChangesMaxAge:     7 * 24 * time.Hour,
		ChangesMaxEntries: 50_000_000,
		// Behind a proxy or a gateway, all callers have one address.
		Shares: overload.Shares{Principal: 75, Network: 100},
	}
	cfg.fitMemory(memoryOfMachine())
	return cfg
}

// check returns an error for the first setting that is wrong.
func (c *Config) check() error {
	switch {
	case c.NodeID == "":
		return exit.Usagef("--node-id must be given: a permanent name for this node, such as n1")
	case strings.ContainsAny(c.NodeID, "=,/ \t\n"):
		return exit.Usagef("--node-id %q must not contain '=', ',', '/' or spaces", c.NodeID)
	case c.DataDir == "":
		return exit.Usagef("--data-dir must be given: a directory for this node only")
	case c.LogStore != "wal" && c.LogStore != "boltdb":
		return exit.Usagef("--log-store must be wal or boltdb; it is %q", c.LogStore)
	case c.SnapshotInterval <= 0:
		return exit.Usagef("--snapshot-interval must be positive; it is %v", c.SnapshotInterval)
	case c.TrailingTime < 0:
		return exit.Usagef("--trailing-time must not be negative; it is %v", c.TrailingTime)
	case c.StoreCache > maxStoreMemory:
		return exit.Usagef("--store-cache must be at most %d GiB; it is %d bytes", maxStoreMemory>>30, c.StoreCache)
	case c.StoreBuffer < minStoreBuffer || c.StoreBuffer > maxStoreBuffer:
		return exit.Usagef("--store-buffer must be %d to %d MiB; it is %d bytes",
			minStoreBuffer>>20, maxStoreBuffer>>20, c.StoreBuffer)
	case c.StoreHeads > maxStoreMemory:
		return exit.Usagef("--store-heads must be at most %d GiB; it is %d bytes", maxStoreMemory>>30, c.StoreHeads)
	case c.IDFilter > maxStoreMemory:
		return exit.Usagef("--id-filter must be at most %d GiB; it is %d bytes", maxStoreMemory>>30, c.IDFilter)
	case c.RetentionInterval <= 0:
		return exit.Usagef("--retention-interval must be positive; it is %v", c.RetentionInterval)
	case c.RetentionShare < 1 || c.RetentionShare > 100:
		return exit.Usagef("--retention-share must be 1 to 100 percent; it is %d", c.RetentionShare)
	case c.ChangesMaxAge < 0:
		return exit.Usagef("--changes-max-age must not be negative; it is %v", c.ChangesMaxAge)
	case c.StandstillLimit < minStandstillLimit:
		return exit.Usagef("--standstill-limit must be at least %v; it is %v", minStandstillLimit, c.StandstillLimit)
	case min(c.Shares.Principal, c.Shares.Network) < 1 || max(c.Shares.Principal, c.Shares.Network) > 100:
		return exit.Usagef("--principal-share and --network-share must be 1 to 100 percent; they are %d and %d",
			c.Shares.Principal, c.Shares.Network)
	case c.ShutdownTimeout <= 0:
		return exit.Usagef("--shutdown-timeout must be positive; it is %v", c.ShutdownTimeout)
	}
	c.Advertise = cmp.Or(c.Advertise, c.Listen)
	c.RaftAdvertise = cmp.Or(c.RaftAdvertise, c.RaftListen)
	for _, address := range []struct {
		flag, value string
		advertised  bool
	}{
		{"--listen", c.Listen, false},
		{"--raft-listen", c.RaftListen, false},
		{"--http-listen", c.HTTPListen, false},
		{"--advertise", c.Advertise, true},
		{"--raft-advertise", c.RaftAdvertise, true},
	} {
		if err := startup.CheckAddress(address.flag, address.value, address.advertised); err != nil {
			return err
		}
	}
	if err := c.checkRanges(); err != nil {
		return err
	}
	return c.checkPorts()
}

// ports returns the flag and the address of each listener.
func (c *Config) ports() [][2]string {
	return [][2]string{{"--listen", c.Listen}, {"--raft-listen", c.RaftListen}, {"--http-listen", c.HTTPListen}}
}

// checkPorts rejects two listeners of this process at one address. The system would blame another
// process.
func (c *Config) checkPorts() error {
	ports := c.ports()
	for i, port := range ports {
		for _, other := range ports[:i] {
			if overlap(other[1], port[1]) {
				return exit.Usagef("%s and %s must not be the same; they are %s and %s",
					other[0], port[0], other[1], port[1])
			}
		}
	}
	return nil
}

// overlap reports whether only one listener can use both addresses. A listener on all of the
// machine's addresses takes the port on each.
func overlap(a, b string) bool {
	hostA, portA, _ := net.SplitHostPort(a)
	hostB, portB, _ := net.SplitHostPort(b)
	all := func(host string) bool { return host == "" || net.ParseIP(host).IsUnspecified() }
	return portA == portB && portA != "0" && (hostA == hostB || all(hostA) || all(hostB))
}

// checkNew checks the settings that only a node without data uses.
func (c *Config) checkNew() error {
	address, named := c.InitialCluster[c.NodeID]
	switch {
	case len(c.InitialCluster) > 0 && c.Standby:
		return exit.Usagef("--initial-cluster and --standby exclude each other: start a standby with --join")
	case len(c.InitialCluster) > 0 && len(c.Join) > 0:
		return exit.Usagef("--initial-cluster and --join exclude each other: " +
			"the first members form a cluster, later ones join it")
	case len(c.InitialCluster) > 0 && (!named || address != c.RaftAdvertise):
		return exit.Usagef("--initial-cluster must name this node as %s=%s, like the others", c.NodeID, c.RaftAdvertise)
	}
	return nil
}

// ParseAddresses parses the client addresses HOST:PORT,… of a flag. It ignores spaces around them,
// and a comma at the end.
func ParseAddresses(flag string, items []string) ([]string, error) {
	var addresses []string
	for _, item := range items {
		address := strings.TrimSpace(item)
		if address == "" {
			continue
		}
		host, port, err := net.SplitHostPort(address)
		// Without a port, gRPC would look for one until the call times out.
		number, numberErr := strconv.ParseUint(port, 10, 16)
		if err != nil || numberErr != nil || number == 0 || host == "" {
			if _, bare, ok := strings.Cut(address, "://"); ok {
				return nil, exit.Usagef("%s must be HOST:PORT,…; %q is not: write %s",
					flag, address, strings.TrimRight(bare, "/"))
			}
			return nil, exit.Usagef("%s must be HOST:PORT,…; %q is not", flag, address)
		}
		addresses = append(addresses, address)
	}
	return addresses, nil
}

// ParseMembers parses n1=HOST:PORT,n2=HOST:PORT,… of a flag, and ignores the same as
// ParseAddresses.
func ParseMembers(flag string, items []string) (map[string]string, error) {
	members := make(map[string]string, len(items))
	addresses := make(map[string]string, len(items))
	for _, item := range items {
		item = strings.TrimSpace(item)
		if item == "" {
			continue
		}
		id, address, ok := strings.Cut(item, "=")
		if !ok || id == "" {
			return nil, exit.Usagef("%s must be n1=HOST:PORT,n2=HOST:PORT,…; %q is not", flag, item)
		}
		if err := startup.CheckAddress(flag, address, true); err != nil {
			return nil, err
		}
		if _, twice := members[id]; twice {
			return nil, exit.Usagef("%s names %s twice", flag, id)
		}
		if other, twice := addresses[address]; twice {
			return nil, exit.Usagef("%s gives %s to both %s and %s", flag, address, other, id)
		}
		members[id], addresses[address] = address, id
	}
	return members, nil
}
