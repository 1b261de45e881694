package operatecmd

import (
	"fmt"
	"time"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/rpc/tidemarkv1"
)

// jobRows prints the leader's jobs, and returns the lines that say why some are held back.
func jobRows(t *kit.Table, r *tidemarkv1.StatusResponse) (notes []string) {
	if reason := r.GetJobsUnknownReason(); reason != "" && len(r.GetMembers()) > 0 {
		return []string{"The leader's jobs are not known: " + reason}
	}
	if len(r.GetJobs()) == 0 {
		return nil
	}
	t.Row("")
	t.Row("JOB", "BACKLOG", "OLDEST DUE", "LAST SUCCESS", "FAILURES", "STATE")
	for _, job := range r.GetJobs() {
		backlog, age, succeeded := fmt.Sprint(job.GetBacklog()), "-", "-"
		if job.GetBacklogIsLowerBound() {
			backlog += "+"
		}
		if job.GetOldestDueAge() != nil {
			age = secondsText(job.GetOldestDueAge().AsDuration())
		}
		if job.GetLastSuccessAt() != nil {
			succeeded = secondsText(r.GetClusterTime().AsTime().Sub(job.GetLastSuccessAt().AsTime())) + " ago"
		}
		t.Row(job.GetName(), backlog, age, succeeded, job.GetFailures(), jobState(job))
		if job.GetName() == "user-erasure" && job.GetFailure() != "" {
			notes = append(notes, `Erasures of users wait: "tidemark erase-user --list" names them.`)
		}
	}
	return notes
}

func jobState(job *tidemarkv1.Job) string {
	switch {
	case job.GetFailure() != "":
		return fmt.Sprintf("failing for %s: %s", secondsText(job.GetFailingFor().AsDuration()), job.GetFailure())
	case job.GetHeldReason() != "":
		return "held: " + job.GetHeldReason()
	case job.GetBacklog() > 0:
		return "working"
	}
	return "idle"
}

func secondsText(d time.Duration) string { return kit.SpanText(max(0, d).Round(time.Second)) }

// catchUpNotes says which members receive a snapshot or do not keep up.
func catchUpNotes(members []*tidemarkv1.Member) (notes []string) {
	for _, m := range members {
		if transfer := m.GetTransfer(); transfer != nil {
			notes = append(notes, m.GetNodeId()+" receives a snapshot: "+transferText(transfer))
		} else if reason := m.GetBehindReason(); reason != "" && m.GetReachable() {
			notes = append(notes, m.GetNodeId()+" does not keep up: "+reason)
		}
	}
	return notes
}

// transferText copes with a total that is unknown or too low, since that is an estimate.
func transferText(t *tidemarkv1.SnapshotTransfer) string {
	done, total, rate := t.GetDoneBytes(), t.GetTotalBytes(), t.GetBytesPerSecond()
	text := kit.ByteText(done)
	if total > 0 {
		text = fmt.Sprintf("%d%%, %s of %s", min(100, 100*done/total), text, kit.ByteText(max(done, total)))
	}
	if rate > 0 {
		text += ", " + kit.ByteText(rate) + "/s"
	}
	if rate > 0 && done < total {
		text += ", about " + kit.SpanText(time.Duration((total-done+rate-1)/rate)*time.Second) + " left"
	}
	return text
}
