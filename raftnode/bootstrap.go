package raftnode

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/internal/proposer"
	"tidemark/raftnode/peer"
)

// A cluster forms once: when all members in Config.InitialCluster answer, have no data, and name
// the same members. Each member keeps introducing itself to the others, with the id of the cluster
// that it would form with the members that have answered. That id is a hash of the members and
// their data directories. When all members report the same id, all have seen the same members, and
// each may record that the cluster exists. A member that misses this moment learns it from another
// one, whose record names its data directory.
//
// A node that has lost its disk therefore never forms a cluster with other empty nodes as long as
// one member has data or does not answer.
//
// Nodes into which a backup was restored (restore.go) form a cluster in the same way. All of them
// must hold the same state. That state is their snapshot, so they need no first entry.

const (
	// A member introduces itself every introduceInterval, and after introduceFastCount attempts
	// every introduceSlowInterval.
	introduceInterval, introduceSlowInterval = 20 * time.Millisecond, 500 * time.Millisecond
	introduceFastCount                       = 50
)

// formation forms a cluster with the other first members.
type formation struct {
	*environment
	// incarnation is that of this node's data directory.
	incarnation string
	cluster     *datadir.Cluster
	logs        Logs
	registry    *peer.FileRegistry
	members     *memberView
	clients     *peer.Clients
	// onFormed is called when the cluster has formed.
	onFormed func()

	mu sync.Mutex
	// plan is the cluster that the node would form now, or zero. reason is why it does not form it
	// yet.
	plan   tidemark.ClusterID
	reason error
}

func (f *formation) set(plan tidemark.ClusterID, reason error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.plan, f.reason = plan, reason
}

func (f *formation) get() (tidemark.ClusterID, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.plan, f.reason
}

// hasData reports whether the data directory holds data of a cluster or of a backup.
func hasData(logs Logs, machine StateMachine) bool {
	return logs.LastIndex() > 0 || machine.Applied().Index > 0
}

// run forms a cluster as soon as the other first members agree.
func (f *formation) run(r *raft.Raft) {
	told := ""
	for asked := 0; f.cluster.ShouldForm(); asked++ {
		members, err := f.agree()
		if err == nil {
			if err := f.startCluster(r, members); err != nil && f.ctx.Err() == nil {
				f.cfg.Fatal(fmt.Errorf("form a cluster: %w", err))
			}
			return
		}
		if f.ctx.Err() != nil {
			return
		}
		if text := err.Error(); asked >= introduceFastCount && text != told {
			f.logger.Warn("the cluster has not formed yet", "error", err)
			told = text
		}
		interval := introduceInterval
		if asked >= introduceFastCount {
			interval = introduceSlowInterval
		}
		if !pause.For(f.ctx, interval) {
			return
		}
	}
}

// startCluster records that the cluster exists, and writes the first log entry.
func (f *formation) startCluster(r *raft.Raft, members []peer.FirstMember) error {
	if err := f.cluster.Form(members); err != nil {
		return err
	}
	if err := f.rememberFirstMembers(members); err != nil {
		return err
	}
	if f.cluster.Restored() == "" {
		// Another member may already lead, and have sent the first entry or asked for a vote.
		err := proposer.Await(r.BootstrapCluster(membership.Configuration(members)), f.raftDone)
		if err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
			return err
		}
	}
	f.logger.Info("formed a cluster", "cluster_id", f.cluster.ID().String(),
		"members", membership.Format(members))
	f.members.refresh()
	f.onFormed()
	return nil
}

// rememberFirstMembers records the data directories of the other first members. A member that
// returns with another one has lost its data.
func (f *formation) rememberFirstMembers(members []peer.FirstMember) error {
	for _, m := range members {
		if m.ID == f.cfg.NodeID || m.Incarnation == "" {
			continue
		}
		if err := f.registry.Remember(m.ID, peer.DirectoryState{Incarnation: m.Incarnation}); err != nil {
			return err
		}
	}
	return nil
}

// agree asks the other first members once. It returns the members of the cluster to form now, or an
// error that says why there is none yet.
func (f *formation) agree() ([]peer.FirstMember, error) {
	ctx, cancel := f.clients.Within(f.ctx, f.cfg.PeerTimeout, 1)
	defer cancel()
	own := f.introduction()
	members := slices.Clone(own.Members)
	if plantedFormsAlone() {
		return members, nil
	}
	answers := make([]peer.Introduction, len(members))
	errs := make([]error, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		if m.ID == f.cfg.NodeID {
			members[i].Incarnation, answers[i] = own.Incarnation, own
			continue
		}
		asking.Go(func() {
			client, err := f.clients.Get(m.ID, m.RaftAddress)
			if err == nil {
				answers[i], err = client.Introduce(ctx, own)
			}
			errs[i] = err
		})
	}
	asking.Wait()
	formed, err := f.formedBy(answers)
	if formed != nil || err != nil {
		f.set(tidemark.ClusterID{}, err)
		return formed, err
	}
	var missing []error
	for i, m := range members {
		switch {
		case errs[i] != nil:
			missing = append(missing, fmt.Errorf("%s does not answer at %s: %w", m.ID, m.RaftAddress, errs[i]))
		case membership.Format(answers[i].Members) != membership.Format(members):
			missing = append(missing, fmt.Errorf("%s was started with another --initial-cluster: %s", m.ID,
				membership.Diff(members, answers[i].Members)))
		case answers[i].Restored != own.Restored:
			missing = append(missing, restoredMismatch(m.ID, answers[i].Restored, own.Restored))
		default:
			members[i].Incarnation = answers[i].Incarnation
		}
	}
	if len(missing) > 0 {
		err := fmt.Errorf("waiting to form a cluster with %s, all of whom must answer "+
			"and have no data, or the same backup: %w", membership.Format(members), errors.Join(missing...))
		f.set(tidemark.ClusterID{}, err)
		return nil, err
	}
	plan := datadir.NewClusterID(members)
	f.set(plan, errNotAgreed)
	for i := range answers {
		if answers[i].NodeID != f.cfg.NodeID && answers[i].Cluster != plan {
			return nil, errNotAgreed
		}
	}
	return members, nil
}

var errNotAgreed = errors.New("the first members do not all know each other yet")

// formedBy looks for members with data. If they formed their cluster with this node's data
// directory, it returns the members that formed it. Otherwise this node never forms a cluster, and
// the error says what to do.
func (f *formation) formedBy(answers []peer.Introduction) ([]peer.FirstMember, error) {
	for _, a := range answers {
		if !a.Formed {
			continue
		}
		for _, m := range a.Members {
			if m.ID != f.cfg.NodeID || m.Incarnation != f.incarnation {
				continue
			}
			if membership.Format(a.Members) == membership.Format(f.cluster.Initial()) {
				return a.Members, nil
			}
			return nil, fmt.Errorf("%s has formed cluster %v with this node, "+
				"which was started with another --initial-cluster now: %s",
				a.NodeID, a.Cluster, membership.Diff(a.Members, f.cluster.Initial()))
		}
		return nil, fmt.Errorf("%s has data of a cluster (%v), and this node belongs to none, "+
			"so it forms no other cluster. %s",
			a.NodeID, tidemark.History{Cluster: a.Cluster}, f.cfg.lostDisk())
	}
	return nil, nil
}

// lostDisk tells the operator what to do about a member that returns without its data.
func (c *Config) lostDisk() string {
	return fmt.Sprintf("If its old data directory still exists, start with it. If it is lost: while a majority of "+
		"the cluster runs, run `tidemark member remove %s` there, empty %s and start with --join; "+
		"if there is no majority any more, see `tidemark recover`",
		c.NodeID, c.DataDir)
}

// introduction returns what this node tells the other first members.
func (f *formation) introduction() peer.Introduction {
	i := peer.Introduction{
		NodeID: f.cfg.NodeID, Incarnation: f.incarnation,
		Members: f.cluster.Initial(), Restored: f.cluster.Restored(),
	}
	if f.cluster.Belongs() {
		i.Formed, i.Cluster, i.Members = true, f.cluster.ID(), f.cluster.FirstMembers()
		return i
	}
	i.Cluster, _ = f.get()
	return i
}

// namingLog adds the cluster id to the first log entry.
type namingLog struct {
	raft.LogStore
	id func() tidemark.ClusterID
}

func (l namingLog) StoreLog(entry *raft.Log) error {
	if entry.Index == bootstrapIndex && entry.Type == raft.LogConfiguration && len(entry.Extensions) == 0 {
		entry = firstEntry(entry.Data, l.id())
	}
	return l.LogStore.StoreLog(entry)
}

// firstEntry returns the first log entry, which is the same on all first members.
func firstEntry(configuration []byte, id tidemark.ClusterID) *raft.Log {
	return &raft.Log{
		Index: bootstrapIndex, Term: bootstrapTerm, Type: raft.LogConfiguration,
		Data: configuration, Extensions: id[:],
	}
}

// The first entry holds the first members, at the index and term that Raft's own bootstrap uses.
const bootstrapIndex, bootstrapTerm = 1, 1

// The keys of Raft's term and vote in the stable store.
var keyCurrentTerm, keyLastVoteTerm = []byte("CurrentTerm"), []byte("LastVoteTerm")

// bootstrap writes the first log entry if the process ended between recording that the cluster
// exists and writing the entry: the node is a first member, its log is empty, and it has never
// voted. Raft's BootstrapCluster would refuse after a crash between its own two writes.
func (f *formation) bootstrap() error {
	members := f.cluster.FirstMembers()
	if len(members) == 0 || hasData(f.logs, f.machine) {
		return nil
	}
	if err := f.rememberFirstMembers(members); err != nil {
		return err
	}
	term, err := stableUint64(f.logs.Stable(), keyCurrentTerm)
	if err != nil {
		return err
	}
	voted, err := stableUint64(f.logs.Stable(), keyLastVoteTerm)
	if err != nil {
		return err
	}
	if term > bootstrapTerm || voted > 0 {
		return nil
	}
	if err := f.logs.Stable().SetUint64(keyCurrentTerm, bootstrapTerm); err != nil {
		return fmt.Errorf("bootstrap: write the term: %w", err)
	}
	entry := firstEntry(raft.EncodeConfiguration(membership.Configuration(members)), f.cluster.ID())
	if err := f.logs.Log().StoreLog(entry); err != nil {
		return fmt.Errorf("bootstrap: write the first members: %w", err)
	}
	return nil
}

// stableUint64 returns 0 for a missing key, which Raft only reports in the text of the error.
func stableUint64(s raft.StableStore, key []byte) (uint64, error) {
	v, err := s.GetUint64(key)
	if err != nil && err.Error() != "not found" {
		return 0, fmt.Errorf("read %s: %w", key, err)
	}
	return v, nil
}

// notMember returns why this node cannot serve if no configuration contains it.
func (f *formation) notMember() error {
	if _, reason := f.get(); reason != nil && f.cluster.ShouldForm() {
		return fmt.Errorf("%w: %w", tidemark.ErrNoLeader, reason)
	}
	c := f.members.configuration()
	if len(c.Servers) == 0 {
		return fmt.Errorf("%w: this node waits to be added to a cluster", tidemark.ErrNoLeader)
	}
	if _, ok := membership.Find(c, f.cfg.NodeID); !ok {
		return fmt.Errorf("%w: this node is not a member of the cluster any more", tidemark.ErrNoLeader)
	}
	return nil
}
