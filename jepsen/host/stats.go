//go:build linux

package host

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"tidemark/testbed/localcluster"
)

func (n *node) Stats(ctx context.Context) (Stats, error) {
	pid := n.PID()
	if pid == 0 {
		return Stats{}, fmt.Errorf("node %s does not run", n.id)
	}
	memory, err := residentBytes(pid)
	if err != nil {
		return Stats{}, fmt.Errorf("node %s: %w", n.id, err)
	}
	descriptors, err := countDescriptors(fmt.Sprintf("/proc/%d/fd", pid))
	if err != nil {
		return Stats{}, fmt.Errorf("node %s: %w", n.id, err)
	}
	stats := Stats{MemoryBytes: memory, FileDescriptors: descriptors}
	if n.Paused() {
		return stats, nil
	}
	ctx, cancel := context.WithTimeout(ctx, getTimeout)
	defer cancel()
	status, page, err := localcluster.Get(ctx, n.host.http, n.addresses.http, "/metrics")
	if err != nil || status != http.StatusOK {
		// The kernel's numbers are useful even without the node's.
		return stats, nil
	}
	stats.Goroutines = int(metric(page, "go_goroutines"))
	stats.Leads = metric(page, "tidemark_raft_is_leader") == 1
	stats.Term = metric(page, "tidemark_raft_term")
	stats.CommitIndex = metric(page, "tidemark_raft_commit_index")
	stats.AppliedIndex = metric(page, "tidemark_raft_applied_index")
	stats.FirstLogIndex = metric(page, "tidemark_raft_first_log_index")
	stats.LastLogIndex = metric(page, "tidemark_raft_last_log_index")
	stats.LogBytes = int(metric(page, "tidemark_raft_log_disk_bytes"))
	stats.StoreBytes = int(metric(page, "tidemark_store_disk_bytes"))
	stats.FiltersLoading = int(metric(page, "tidemark_store_filters_loading"))
	stats.SnapshotBytes = metric(page, "tidemark_raft_snapshot_received_bytes_total")
	stats.SnapshotsInstalled = metric(page, "tidemark_raft_snapshots_installed_total")
	stats.SnapshotsOpened = metric(page, "tidemark_raft_snapshots_sent_total")
	stats.SmallQuestions = metric(page, `tidemark_raft_read_index_questions_total{format="small"}`)
	stats.UnconfirmedReads = metric(page, "tidemark_rpc_reads_unconfirmed_total")
	stats.RepeatedReads = metric(page, "tidemark_rpc_reads_repeated_total")
	stats.CommitsLearned = metric(page, `tidemark_raft_commits_learned_total{source="read_index"}`) +
		metric(page, `tidemark_raft_commits_learned_total{source="announcement"}`)
	stats.HeapGoalBytes = int(metric(page, "go_memstats_next_gc_bytes"))
	stats.CacheBytes = int(metric(page, "tidemark_store_block_cache_bytes") +
		metric(page, "tidemark_store_memtable_bytes"))
	stats.ReplyBytes = int(metric(page, `tidemark_rpc_memory_bytes{use="unsent"}`))
	stats.Copying = time.Duration(series(page, "tidemark_raft_log_append_seconds_sum") * float64(time.Second))
	stats.Applying = time.Duration(series(page, "tidemark_raft_apply_seconds_sum") * float64(time.Second))
	return stats, nil
}

// countDescriptors counts the links in folder, which is /proc/PID/fd, but not those to
// segments of the log: each is open for as long as the log needs it, and how many that
// are depends on their size and on the load. One that was deleted and is open still
// counts, since nothing needs it.
func countDescriptors(folder string) (int, error) {
	links, err := os.ReadDir(folder)
	if err != nil {
		return 0, err
	}
	count := 0
	for _, link := range links {
		// The kernel writes " (deleted)" behind the name of a deleted file.
		target, err := os.Readlink(filepath.Join(folder, link.Name()))
		if err == nil && filepath.Ext(target) != ".wal" {
			count++
		}
	}
	return count, nil
}

// residentBytes returns the resident set: the second number of /proc/PID/statm, which counts pages.
func residentBytes(pid int) (int, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	if err != nil {
		return 0, err
	}
	fields := bytes.Fields(text)
	if len(fields) < 2 {
		return 0, fmt.Errorf("/proc/%d/statm is %q", pid, text)
	}
	pages, err := strconv.Atoi(string(fields[1]))
	return pages * os.Getpagesize(), err
}

func metric(page []byte, name string) uint64 { return uint64(series(page, name)) }

// series returns one value of a page in Prometheus' text format, or 0.
func series(page []byte, name string) float64 {
	for line := range bytes.Lines(page) {
		value, ok := bytes.CutPrefix(line, []byte(name+" "))
		if !ok {
			continue
		}
		if number, err := strconv.ParseFloat(string(bytes.TrimSpace(value)), 64); err == nil && number > 0 {
			return number
		}
	}
	return 0
}
