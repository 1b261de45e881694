package model

import (
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/auth/signin"
	"tidemark/node"
	"tidemark/pebblestore"
	"tidemark/pebblestore/engine"
	"tidemark/raftnode"
	"tidemark/testbed/bubble"
	"tidemark/testbed/crashfs"
	"tidemark/testbed/rpctest"
)

// logSegmentBytes is small, because a judge reads all files.
const logSegmentBytes = 1 << 20

// site is a cluster, its clients and its reference.
type site struct {
	*reference
	name    string
	cluster *rpctest.Cluster
	admin   *client.Client
	clients map[user]*client.Client
	// bucket is this cluster's way to the bucket of the world.
	bucket *buckettest.Faulty
	disks  map[string]disk
	// thawed says that a drill has fetched all its messages, and needs the bucket no more.
	thawed bool
	// claimed is the id of a drill that may write to the bucket, and else nil.
	claimed atomic.Pointer[string]
	// lastAppend is what a client may send again.
	lastAppend client.Draft
}

// disk has the files of a node. Its store is in memory.
type disk struct {
	dataDir string
	store   *crashfs.FS
}

// startSite starts an empty cluster, or restores one from a chain of backups.
func startSite(w *world, nodes int, chain []savepoint) *site {
	w.sites++
	s := &site{
		reference: newReference(), name: fmt.Sprint("cluster ", w.sites), bucket: buckettest.NewFaulty(w.bucket),
		clients: map[user]*client.Client{}, disks: map[string]disk{},
	}
	if len(chain) > 0 {
		s.reference = chain[len(chain)-1].clone()
	}
	s.cluster = rpctest.Start(w.t, nodes, rpctest.Options{
		Secure: true, Round: round,
		// The cache has room for a few runs, so reads do meet the bucket.
		Archive: archive.Config{Bucket: s.bucket, Grace: grace, CacheBytes: 256 << 10},
		Raft: func(id string, cfg *raftnode.Config) {
			cfg.CommitTimeout = 100 * time.Millisecond
			cfg.ProbeInterval = round
			cfg.LogSegmentBytes = logSegmentBytes
			if _, started := s.disks[id]; !started {
				s.disks[id] = newDisk(cfg, chain)
			}
		},
		Store: func(id string, o *pebblestore.Options) {
			o.FS = s.disks[id].store
			o.Compression = engine.CompressionNone
		},
	})
	s.admin = s.connect(w, s.cluster.Certificates.AsAdmin)
	return s
}

// newDisk does what `tidemark restore` does, if there are backups.
func newDisk(raft *raftnode.Config, chain []savepoint) disk {
	d := disk{dataDir: raft.DataDir, store: crashfs.New()}
	if len(chain) == 0 {
		return d
	}
	var files []backup.File
	for _, point := range chain {
		files = append(files, must(backup.Open(point.file.Name)))
	}
	cfg := server.DefaultConfig()
	cfg.NodeID = raft.NodeID
	cfg.DataDir = raft.DataDir
	cfg.InitialCluster = raft.InitialCluster
	cfg.LogSegmentBytes = logSegmentBytes
	must(server.Restore(cfg, files, backup.Until{}, slog.New(slog.DiscardHandler)))
	dir := node.StoreDir(d.dataDir)
	must(vfs.Clone(vfs.Default, d.store, dir, dir, vfs.CloneSync))
	check(os.RemoveAll(dir))
	return d
}

func network(w *world) client.Option { return client.WithDialOptions(bubble.DialOption(w.t)) }

func (s *site) connect(w *world, credentials signin.Credentials) *client.Client {
	c := must(credentials.Client(s.cluster.Addresses(), network(w)))
	w.t.Cleanup(func() { c.Close() })
	return c
}

// credentials sign in with the key of a principal.
func (s *site) credentials(w *world, principal user) signin.Credentials {
	anonymous := s.cluster.Certificates.AsAdmin.TLS.Clone()
	anonymous.Certificates = nil
	anonymous.GetClientCertificate = nil
	return signin.Credentials{TLS: anonymous, Token: w.keys[principal]}
}

func (s *site) signIn(w *world) {
	for _, u := range append([]user{moderator}, users...) {
		s.clients[u] = s.connect(w, s.credentials(w, u))
	}
}

// grants are those that the manual gives to a messenger, a gateway and a hook.
var grants = []struct{ subject, verbs, scope string }{
	{"role:everyone", "read,tail,append,revise,ack", "conv/"},
	{"role:everyone", "read,tail,ack", "inbox/{sub}"},
	{"role:everyone", "read,tail,append,ack", "settings/{sub}"},
	{"gateway", "audit", ""},
	{"gateway", "read,tail", ""},
	{"gateway", "append,append-as", "presence/"},
	{"hooks", "read,append,trim,recipients", "hooks/backend"},
	{"hooks", "read,changes,ack-any", "conv/"},
	{"hooks", "read,ack-any", "inbox/"},
	{"hooks", "read", "settings/"},
	{string(moderator), "moderate", "conv/"},
}

func (s *site) grantAccess(w *world) {
	must(s.cluster.Certificates.FirstKey(w.ctx, s.cluster.Addresses(), network(w)))
	for _, g := range grants {
		must(s.admin.Access().Grant(w.ctx, tidemark.Grant{
			Subject: tidemark.Subject(g.subject), Scope: g.scope,
			Verbs:        must(tidemark.ParseVerbs("verbs", strings.Split(g.verbs, ","))),
			Participants: g.subject == "role:everyone" && g.scope == "conv/",
			Exact:        g.scope == "settings/{sub}",
		}))
	}
	for _, principal := range append([]user{"gateway", "hooks", moderator}, users...) {
		w.keys[principal] = must(s.admin.Access().CreateKey(w.ctx, string(principal), principal, 0)).Key
	}
}

// awaitRetention applies policies and lifetimes to the reference, and waits until the cluster has done so too.
func (s *site) awaitRetention(w *world) {
	s.takeUnsureDeliveries(w)
	for _, id := range roomIDs {
		r := s.rooms[id]
		s.takeUnsureFollowers(w, r)
		before := r.first
		r.first = max(r.first, r.expiryPoint()) // a policy then takes the revision entries that this leaves in front
		if first := s.trimPoint(r); first != before {
			r.first = first
			await(func() error {
				if got := must(s.admin.Timeline(w.ctx, id)).First; got != first {
					return fmt.Errorf("%s of %s begins at %d; want %d", id, s.name, got, first)
				}
				return nil
			})
		}
	}
}

// destroy ends all nodes at once, for good.
func (s *site) destroy() {
	s.admin.Close()
	for _, c := range s.clients {
		c.Close()
	}
	for _, n := range s.cluster.Nodes() {
		n.Crash()
	}
}

// changesDuring returns what something has changed in the rooms, in the order of the log. It is for work that the
// product does concurrently, whose order the reference cannot know.
func (s *site) changesDuring(w *world, work func()) (changes []client.Change) {
	feed := must(s.admin.Changes(client.ChangesFromNow()))
	from := must(feed.Next(w.ctx)).Position
	feed.Close()
	work()
	feed = must(s.admin.Changes(client.ChangesFrom(from), client.ChangesOf("conv/"),
		client.ChangesWithParticipants(), client.ChangesAt(client.Linearizable())))
	defer feed.Close()
	for {
		batch := must(feed.Next(w.ctx))
		for _, c := range batch.Changes {
			if c.Kind != tidemark.ChangeTrimmed { // awaitRetention judges these
				changes = append(changes, c)
			}
		}
		if batch.CaughtUp {
			return changes
		}
	}
}
