package operatecmd

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/housekeeping/lookout"
	"tidemark/rpc/tidemarkv1"
)

// lookoutRows prints the schedules of backups, and returns the lines on all that needs an operator.
func lookoutRows(t *kit.Table, best *tidemarkv1.StatusResponse, replies []*tidemarkv1.StatusResponse) []string {
	held := best.GetUpgradeHeldReason()
	notes := standbyNotes(best.GetMembers())
	for _, r := range replies {
		held = cmp.Or(held, r.GetUpgradeHeldReason())
	}
	if held != "" {
		notes = append(notes, "The upgrade is not complete: "+held)
	}
	return slices.Concat(notes, scheduleRows(t, best), differenceNotes(best), deadlineNotes(best))
}

// standsBy reports whether a node serves no clients only because it is a standby. A node names any real trouble first.
func standsBy(r *tidemarkv1.StatusResponse) bool {
	return r.GetStandby() && strings.HasPrefix(r.GetNotServingReason(), "this node is a standby")
}

func standbyNotes(members []*tidemarkv1.Member) (notes []string) {
	for _, m := range members {
		switch {
		case m.GetStandbyLag() != nil:
			notes = append(notes, fmt.Sprintf("The standby %s is up to %v behind.",
				m.GetNodeId(), m.GetStandbyLag().AsDuration().Round(time.Millisecond)))
		case m.GetStandby():
			notes = append(notes, "It is not known how far the standby "+m.GetNodeId()+" is behind.")
		}
	}
	return notes
}

func scheduleRows(t *kit.Table, r *tidemarkv1.StatusResponse) (notes []string) {
	if len(r.GetBackupSchedules()) == 0 {
		return nil
	}
	now := r.GetClusterTime().AsTime()
	t.Row("")
	t.Row("BACKUPS", "EVERY", "RESTORE POINT", "STATE")
	for _, s := range r.GetBackupSchedules() {
		point := "none"
		if s.GetRestorePoint() != nil {
			point = secondsText(now.Sub(s.GetRestorePoint().AsTime())) + " ago"
		}
		var states []string
		if late := now.Sub(s.GetDueAt().AsTime()); late > 0 {
			states = append(states, "overdue by "+secondsText(late))
			notes = append(notes, fmt.Sprintf("The backup of the schedule %s is overdue: read the log of its job. "+
				`If it has ended for good, run "tidemark backup --end-schedule %[1]s".`, s.GetName()))
		}
		if s.GetFailedAt() != nil {
			states = append(states, "the last run failed "+secondsText(now.Sub(s.GetFailedAt().AsTime()))+" ago")
		}
		t.Row(s.GetName(), secondsText(s.GetEvery().AsDuration()), point, cmp.Or(strings.Join(states, "; "), "on time"))
	}
	return notes
}

// differenceNotes has one line for all flags that divide the nodes in the same way.
func differenceNotes(r *tidemarkv1.StatusResponse) (notes []string) {
	flags := make(map[string][]string)
	unchanged := make(map[string]time.Duration)
	for _, d := range r.GetSettingDifferences() {
		var groups []string
		for _, group := range d.GetGroups() {
			groups = append(groups, "("+strings.Join(group.GetNodeIds(), ", ")+")")
		}
		sides := strings.Join(groups, " and ")
		flags[sides] = append(flags[sides], d.GetFlag())
		unchanged[sides] = max(unchanged[sides], d.GetUnchangedFor().AsDuration())
	}
	for _, sides := range slices.Sorted(maps.Keys(flags)) {
		advice := "Make them equal, unless a rolling change is in progress."
		if unchanged[sides] > lookout.RollingPause {
			advice = "No node has changed them for " + secondsText(unchanged[sides]) + ": make them equal."
		}
		notes = append(notes,
			fmt.Sprintf("Settings differ between %s: %s. %s", sides, strings.Join(flags[sides], ", "), advice))
	}
	return notes
}

// deadlineNotes has one line for all holders of a credential.
func deadlineNotes(r *tidemarkv1.StatusResponse) (notes []string) {
	last := ""
	for _, d := range r.GetDeadlines() {
		end := d.GetExpiresAt().AsTime()
		when := "has expired"
		if left := end.Sub(r.GetClusterTime().AsTime()); left > 0 {
			when = "expires in " + secondsText(left) + ","
		}
		line := fmt.Sprintf("The %s %q %s at %s.", d.GetKind(), d.GetName(), when, end.Format(time.RFC3339))
		switch {
		case d.GetHolder() == "":
			notes = append(notes, line)
		case line == last:
			notes[len(notes)-1] += ", " + d.GetHolder()
		default:
			notes = append(notes, line+" Renew it on: "+d.GetHolder())
			last = line
		}
	}
	return notes
}
