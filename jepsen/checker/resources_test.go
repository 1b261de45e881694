package checker

import (
	"testing"
	"time"

	"tidemark/jepsen/history"
)

// The program before an upgrade holds fewer goroutines than the one after it. That is no leak, and one
// after the upgrade is still found.
func TestResourcesAfterAnUpgrade(t *testing.T) {
	for _, c := range []struct{ atTheEnd, anomalies int }{{400, 0}, {5000, 1}} {
		h := &history.History{
			Faults: []history.Fault{
				{Name: "rolling-restart", From: 10 * time.Second, To: 20 * time.Second},
				{Name: "rolling-upgrade", From: 30 * time.Second, To: 40 * time.Second},
				{Name: "rolling-restart", From: 50 * time.Second, To: 60 * time.Second},
			},
			Samples: []history.Sample{
				{Node: "n1", At: 5 * time.Second, Goroutines: 86},
				{Node: "n1", At: 25 * time.Second, Goroutines: 86},
				{Node: "n1", At: 45 * time.Second, Goroutines: 370},
				{Node: "n1", At: 65 * time.Second, Goroutines: c.atTheEnd},
			},
		}
		if found := Judge(h, []Checker{Resources(DefaultResourceLimits())}).Anomalies; len(found) != c.anomalies {
			t.Errorf("with %d goroutines at the end: %v", c.atTheEnd, found)
		}
	}
}
