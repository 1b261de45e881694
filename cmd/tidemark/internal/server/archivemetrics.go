package server

import (
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark/housekeeping/archive"
	"tidemark/internal/query"
)

// archiveCollector exports the status of the archive, and makes no request for that. It implements
// prometheus.Collector.
type archiveCollector struct{ archive *archive.Archive }

// archiveMetric is one number of the archive.
type archiveMetric struct {
	desc  *prometheus.Desc
	kind  prometheus.ValueType
	value func(*archive.Status) float64
}

func archiveNumber(kind prometheus.ValueType, name, help string, value func(*archive.Status) float64) archiveMetric {
	return archiveMetric{prometheus.NewDesc("tidemark_archive_"+name, help, nil, nil), kind, value}
}

var archiveMetrics = []archiveMetric{
	archiveNumber(gauge, "configured", "1 if the node was started with --archive.",
		func(s *archive.Status) float64 { return oneIf(s.Location != "") }),
	archiveNumber(gauge, "runs", "Runs of entries that the cluster has archived. Each has one object.",
		func(s *archive.Status) float64 { return float64(s.State.Runs) }),
	archiveNumber(gauge, "entries", "Entries in the runs of the cluster.",
		func(s *archive.Status) float64 { return float64(s.State.Entries) }),
	archiveNumber(gauge, "stored_bytes", "Bytes in the objects of the runs, without garbage.",
		func(s *archive.Status) float64 { return float64(s.State.Stored) }),
	archiveNumber(gauge, "garbage_objects", "Objects that no run has any more, and that wait for their deletion.",
		func(s *archive.Status) float64 { return float64(s.State.Garbage) }),
	archiveNumber(gauge, "grace_seconds", "Time after which garbage is to be deleted (--archive-grace).",
		func(s *archive.Status) float64 { return s.Grace.Seconds() }),
	archiveNumber(gauge, "failing_seconds", "Time since the archive began to fail for this node; 0 if it works.",
		func(s *archive.Status) float64 { return failingFor(s).Seconds() }),
	archiveNumber(gauge, "unclaimed", "1 while a restored or recovered cluster only reads the archive.",
		func(s *archive.Status) float64 { return oneIf(s.Unclaimed && s.Location != "") }),
	archiveNumber(gauge, "comparison_age_seconds",
		"Time since all runs were last compared with a listing of the object store; 0 without an archive.",
		func(s *archive.Status) float64 { return comparisonAge(s).Seconds() }),
	archiveNumber(gauge, "comparison_interval_seconds", "Time after which the next comparison is due.",
		func(s *archive.Status) float64 { return s.CompareEvery.Seconds() }),
	archiveNumber(gauge, "missing_objects", "Runs whose objects the last comparison has not found.",
		func(s *archive.Status) float64 { return float64(s.State.Missing) }),
	archiveNumber(gauge, "waiting_timelines", "Timelines that the leader has yet to look at; 0 on other nodes.",
		func(s *archive.Status) float64 { return float64(s.Waiting) }),
	archiveNumber(gauge, "cache_bytes", "Bytes of runs in memory, up to --archive-cache.",
		func(s *archive.Status) float64 { return float64(s.CacheBytes) }),
	archiveNumber(counter, "archived_runs_total", "Runs that this node has moved to the archive.",
		func(s *archive.Status) float64 { return float64(s.Moved) }),
	archiveNumber(counter, "thawed_runs_total", "Runs that this node has brought back into the stores.",
		func(s *archive.Status) float64 { return float64(s.Thawed) }),
	archiveNumber(counter, "damaged_reads_total", "Reads and verifications that met a lost or damaged object.",
		func(s *archive.Status) float64 { return float64(s.Damages) }),
	archiveNumber(counter, "failed_requests_total", "Requests to the object store that failed.",
		func(s *archive.Status) float64 { return float64(s.Failed) }),
}

var (
	archiveRequests = prometheus.NewDesc("tidemark_archive_requests_total",
		"Requests to the object store: put, get, list or delete. Retries and further pages do not count.",
		[]string{"kind"}, nil)
	archiveGarbageAge = prometheus.NewDesc("tidemark_archive_garbage_age_seconds",
		"Age of the oldest garbage of this cluster (own), and of those that it was restored or recovered from "+
			"(adopted, unadopted); 0 if there is none.", []string{"owner"}, nil)
)

// These are the values of the label owner.
const (
	ownerOwn       = "own"
	ownerAdopted   = "adopted"
	ownerUnadopted = "unadopted"
)

// Describe implements prometheus.Collector.
func (c archiveCollector) Describe(out chan<- *prometheus.Desc) {
	for _, metric := range archiveMetrics {
		out <- metric.desc
	}
	out <- archiveRequests
	out <- archiveGarbageAge
}

// Collect implements prometheus.Collector.
func (c archiveCollector) Collect(out chan<- prometheus.Metric) {
	s, err := c.archive.Status()
	if err != nil {
		return // The store is closed or damaged. Zeros would say that nothing is archived.
	}
	for _, metric := range archiveMetrics {
		out <- prometheus.MustNewConstMetric(metric.desc, metric.kind, metric.value(&s))
	}
	for kind, count := range map[string]uint64{"put": s.Puts, "get": s.Gets, "list": s.Lists, "delete": s.Deletes} {
		out <- prometheus.MustNewConstMetric(archiveRequests, counter, float64(count), kind)
	}
	for owner, age := range garbageAges(&s, time.Now()) {
		out <- prometheus.MustNewConstMetric(archiveGarbageAge, gauge, age.Seconds(), owner)
	}
}

func comparisonAge(s *archive.Status) time.Duration {
	if s.Location == "" {
		return 0
	}
	return s.Uncompared
}

func failingFor(s *archive.Status) time.Duration {
	if s.Failure.Since.IsZero() {
		return 0
	}
	return time.Since(s.Failure.Since)
}

// garbageAges returns the age of the oldest garbage for each kind of owner.
func garbageAges(s *archive.Status, now time.Time) map[string]time.Duration {
	ages := map[string]time.Duration{ownerOwn: 0, ownerAdopted: 0, ownerUnadopted: 0}
	for i := range s.State.Owners {
		kind := kindOfOwner(s, i)
		ages[kind] = max(ages[kind], garbageAge(s, i, now))
	}
	return ages
}

func kindOfOwner(s *archive.Status, i int) string {
	switch owner := s.State.Owners[i]; {
	case owner.History == s.Own:
		return ownerOwn
	case owner.Adopted != 0:
		return ownerAdopted
	}
	return ownerUnadopted
}

func garbageAge(s *archive.Status, owner int, now time.Time) time.Duration {
	if s.OldestGarbage[owner] == 0 {
		return 0
	}
	return now.Sub(time.Unix(0, int64(s.OldestGarbage[owner])))
}

// garbageLeeway is how long the deletion of garbage may take after its grace. TidemarkArchiveGarbageOverdue agrees.
const garbageLeeway = time.Hour

// comparisonLeeway is how long a comparison may take. TidemarkArchiveComparisonOverdue agrees.
const comparisonLeeway = 6 * time.Hour

// warnings returns the lines for the status.
func (c archiveCollector) warnings() []string {
	s, err := c.archive.Status()
	if err != nil {
		return nil
	}
	return archiveWarnings(&s, time.Now())
}

// archiveWarnings leaves out what the object store has said. That may name hosts and paths, and any caller can see
// warnings.
func archiveWarnings(s *archive.Status, now time.Time) (warnings []string) {
	switch {
	case s.Location == "" && s.State.Runs > 0:
		warnings = append(warnings, fmt.Sprintf(
			"this node was started without --archive, so it cannot read the %d archived entries", s.State.Entries))
	case s.Failure.Since.IsZero():
	case s.Location == "":
		warnings = append(warnings, "this node was started without --archive, so it archives nothing")
	default:
		warnings = append(warnings, fmt.Sprintf("the archive has failed since %s; `tidemark archive status` says why",
			s.Failure.Since.UTC().Format(time.RFC3339)))
	}
	if s.Unclaimed && s.Location != "" {
		warnings = append(warnings, "this cluster only reads the archive; unless it is a copy for a test, "+
			"run `tidemark archive claim`")
	}
	if s.State.Missing > 0 {
		warnings = append(warnings, fmt.Sprintf("the archive lacks the objects of %d runs; "+
			"`tidemark archive verify` lists them", s.State.Missing))
	}
	if age := comparisonAge(s); age > s.CompareEvery+comparisonLeeway {
		warnings = append(warnings, fmt.Sprintf("the archive was not compared with its index for %v",
			age.Round(time.Minute)))
	}
	for i, owner := range s.State.Owners {
		age := garbageAge(s, i, now)
		if age <= s.Grace+garbageLeeway {
			continue
		}
		warning := fmt.Sprintf("garbage in the archive is not deleted after %v; --archive-grace is %v",
			age.Round(time.Minute), s.Grace)
		if kindOfOwner(s, i) == ownerUnadopted {
			warning += fmt.Sprintf("; if its cluster is gone for good, run `tidemark archive adopt %s`",
				query.OwnerName(owner.History))
		}
		warnings = append(warnings, warning)
	}
	return warnings
}
