package model

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/housekeeping/archive/bucket/buckettest"
	pb "tidemark/rpc/tidemarkv1"
)

// savepoint is a backup, and the reference at that moment.
type savepoint struct {
	*reference
	file  backup.File
	taken time.Time
}

// takeBackup begins a chain of backups, or continues it with an increment.
func takeBackup(w *world) bool {
	s := w.live
	var after *pb.LogPlace
	if n := len(w.backups); n > 0 && w.chance(2) {
		f := w.backups[n-1].file
		after = &pb.LogPlace{ClusterId: f.History.Cluster.String(), Epoch: f.History.Epoch, Index: f.To}
	} else {
		w.backups = nil
	}
	w.log(s, "backup %d of a chain", len(w.backups)+1)
	point := savepoint{reference: s.clone(), taken: time.Now()}
	out := must(os.Create(filepath.Join(w.t.TempDir(), "backup.tmb")))
	must(s.admin.Cluster().BackupAfter(w.ctx, after, out))
	check(out.Close())
	point.file = must(backup.VerifyFile(out.Name(), nil))
	w.backups = append(w.backups, point)
	return true
}

// someChain returns the backups up to one that is whole, or nil. A backup is whole for the grace of the archive, and
// the restore needs a part of that time.
func someChain(w *world) []savepoint {
	young := slices.IndexFunc(w.backups, func(p savepoint) bool { return time.Since(p.taken) < grace/2 })
	if young < 0 {
		return nil
	}
	return w.backups[:young+1+w.IntN(len(w.backups)-young)]
}

// restoreInPlace loses the live cluster, and replaces it as the manual says.
func restoreInPlace(w *world) bool {
	chain := someChain(w)
	if chain == nil {
		return false
	}
	restoreFrom(w, chain)
	return true
}

func restoreFrom(w *world, chain []savepoint) {
	lost := w.live
	var writers []func()
	for _, p := range w.phones {
		writers = append(writers, p.writeIntoOutage(w))
	}
	w.log(lost, "is lost, and restored from backup %d", len(chain))
	for _, p := range w.phones {
		p.noteLoss(w, lost, chain[len(chain)-1].reference)
	}
	for _, r := range lost.rooms {
		for _, e := range r.entries {
			w.undone[e.id] = w.undone[e.id] || e.recalled
		}
	}
	for u, t := range w.tablets {
		check(t.Logout())
		defer func() { w.tablets[u] = newTablet(w, u) }()
	}
	w.gateway.stop()
	w.backend.stopHook()
	lost.destroy()
	for _, writeOn := range writers {
		writeOn()
	}
	w.backups = nil
	w.live = startSite(w, w.nodes, chain)
	w.live.signIn(w)
	takeOverArchive(w, w.live)
	w.backend.noteRestore(lost.reference, w.live.reference)
	w.live.takeExpiries(w)
	for _, id := range roomIDs {
		if r := w.live.rooms[id]; r.timer == briefTimer {
			w.live.setTimer(w, r, 0)
		}
	}
	w.backend.startHook(w)
	online := slices.DeleteFunc(slices.Clone(w.phones), func(p *phone) bool { return !p.online })
	catchUp(w, online, func() { w.gateway.start(w) })
}

// takeOverArchive says that the former clusters are gone, and the drills that are silent.
func takeOverArchive(w *world, s *site) {
	archive := s.admin.Cluster().At(s.cluster.Leader().Address).Archive()
	must(archive.Claim(w.ctx))
	for _, owner := range must(archive.Status(w.ctx)).GetOwners() {
		if !owner.GetOwn() && owner.GetAdoptedAt() == nil && (!owner.GetForeign() || owner.GetSilent()) {
			check(archive.Adopt(w.ctx, owner.GetId()))
		}
	}
}

// restoreBeside restores a drill on the bucket of the live cluster. Most drills live on, and some get an archive
// of their own there. None adopts anything.
func restoreBeside(w *world) bool {
	chain := someChain(w)
	if chain == nil {
		return false
	}
	endDrill(w)
	w.log(w.live, "a drill is restored beside it from backup %d", len(chain))
	s := startSite(w, 1, chain)
	w.drill = s
	s.bucket.Observe(func(op buckettest.Op, name string) {
		verb := map[buckettest.Op]string{buckettest.Put: "writes", buckettest.Delete: "deletes"}[op]
		if verb != "" && !s.owns(name) {
			w.t.Errorf("the drill, %s, %s %s, where it has no right", s.name, verb, name)
		}
	})
	s.signIn(w)
	judgeSite(w, s)
	if w.chance(4) {
		return true
	}
	if thaw(w, s); w.chance(2) {
		w.log(s, "claims the archive")
		s.claimed.Store(new(must(s.admin.Cluster().Status(w.ctx)).GetClusterId()))
		must(s.admin.Cluster().Archive().Claim(w.ctx))
		applyPolicy(w, s, tidemark.Policy{Prefix: "conv/", ArchiveAfter: archiveAfter, KeepHot: 2})
	}
	return true
}

// owns reports whether a drill may write or delete an object.
func (s *site) owns(object string) bool {
	id := s.claimed.Load()
	return id != nil && strings.HasPrefix(object, *id+".")
}

// thaw makes a drill independent of the bucket, as the manual says for one that lives on.
func thaw(w *world, s *site) {
	for _, prefix := range slices.Sorted(maps.Keys(s.policies)) {
		p := s.policies[prefix]
		p.ArchiveAfter = 0
		p.KeepHot = 0
		applyPolicy(w, s, p)
	}
	w.log(s, "thaws all runs")
	walkArchive(s, func(token string) (*pb.ArchiveStep, error) {
		return s.admin.Cluster().Archive().Thaw(w.ctx, "", token)
	})
	s.thawed = true
}

// walkArchive does all steps of a job on the archive, and fails if one meets a damaged run.
func walkArchive(s *site, next func(token string) (*pb.ArchiveStep, error)) {
	for token := ""; ; {
		step := must(next(token))
		if damaged := step.GetDamaged(); len(damaged) > 0 {
			failf("%s has lost archived messages: %v", s.name, damaged)
		}
		if token = step.GetNextPageToken(); token == "" {
			return
		}
	}
}

func endDrill(w *world) {
	if w.drill != nil {
		w.drill.destroy()
		w.drill = nil
	}
}
