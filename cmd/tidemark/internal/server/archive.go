package server

import (
	"path/filepath"
	"strings"
	"time"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket"
)

// Archive says where old messages go.
type Archive struct {
	// Location is s3://bucket/prefix or file:///path; empty for no archive.
	Location string
	// S3 says how to reach a location with s3://.
	S3 bucket.Options
	// Grace is how long an object stays after its messages were removed or brought back.
	Grace time.Duration
	// GraceGiven, if it is not nil, says whether an operator has chosen Grace.
	GraceGiven *bool
	// Cache bounds the memory for archived messages that were read, in bytes.
	Cache uint64
}

const (
	// The leader lists the bucket twice in each grace.
	minArchiveGrace = time.Second
	// shortArchiveGrace is less than backups are kept anywhere.
	shortArchiveGrace = 24 * time.Hour
)

// open checks the settings and opens the bucket. It makes no request, so a node starts while the bucket is down.
func (a *Archive) open(dataDir string) (archive.Config, error) {
	// Package archive takes a cache of 0 for its default.
	cfg := archive.Config{Grace: min(a.Grace, maxWait), CacheBytes: int64(max(a.Cache, 1))}
	switch {
	case a.Grace < minArchiveGrace:
		return cfg, exit.Usagef("--archive-grace must be at least %v; it is %v", minArchiveGrace, a.Grace)
	case a.Cache > maxStoreMemory:
		return cfg, exit.Usagef("--archive-cache must be at most %d GiB; it is %d bytes", maxStoreMemory>>30, a.Cache)
	case a.Location == "":
		return cfg, nil
	}
	var err error
	if cfg.Bucket, err = bucket.Open(a.Location, a.S3); err != nil {
		return cfg, exit.Usagef("--archive: %w", err)
	}
	if dir, ok := strings.CutPrefix(a.Location, "file://"); ok && isWithin(dir, dataDir) {
		return cfg, exit.Usagef("--archive %s must not be inside --data-dir %s: "+
			"all nodes share the archive, and it must outlast the data of each", a.Location, dataDir)
	}
	return cfg, nil
}

// archiveConfig lets the grace follow the schedules of backups, unless an operator has chosen it.
func (s *server) archiveConfig() archive.Config {
	cfg := s.archive
	if given := s.cfg.Archive.GraceGiven; given != nil && !*given {
		cfg.KeptFor = func() (time.Duration, bool) {
			if l := s.lookout.Load(); l != nil {
				return l.Backups.KeptFor()
			}
			return 0, false
		}
	}
	return cfg
}

// isWithin reports whether a path is a directory or below it. Neither needs to exist.
func isWithin(path, dir string) bool {
	below, err := filepath.Rel(realPath(dir), realPath(path))
	return err == nil && filepath.IsLocal(below)
}

// realPath returns an absolute path without links in the part that exists.
func realPath(path string) string {
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	if parent := filepath.Dir(path); parent != path {
		return filepath.Join(realPath(parent), filepath.Base(path))
	}
	return path
}

// logArchive says where the archive is, and if its grace endangers backups or its bucket keeps removed text.
func (s *server) logArchive() {
	if s.archive.Bucket == nil {
		return
	}
	s.logger.Info("using an archive", "location", s.archive.Bucket.String(), "grace", s.archive.Grace)
	if why := bucket.MayKeepDeleted(s.archive.Bucket); why != "" {
		s.logger.Warn("the archive's bucket may keep deleted objects, and removed text in them",
			"location", s.archive.Bucket.String(), "reason", why)
	}
	if s.archive.Grace < shortArchiveGrace {
		s.logger.Warn("--archive-grace is less than a day; a backup that is older may lose archived messages",
			"grace", s.archive.Grace)
	}
}
