package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark/housekeeping"
	"tidemark/housekeeping/jobs"
	"tidemark/raftnode"
)

// jobsQuestion asks a member for its jobs. It is no JSON, unlike the archive's questions.
const jobsQuestion = "jobs"

// jobsPatience is how long a follower waits for the leader's jobs. The status waits as long for the other members.
const jobsPatience = 500 * time.Millisecond

// leaderJobs shows the leader's jobs on any node.
type leaderJobs struct {
	// opened is nil until housekeeping is open. Raft answers other members before that.
	opened atomic.Pointer[openJobs]
}

type openJobs struct {
	raft   *raftnode.Node
	keeper *housekeeping.Keeper
}

// answering returns a raftnode.Config.Answer that passes all other questions on.
func (l *leaderJobs) answering(
	other func(context.Context, []byte) ([]byte, error),
) func(context.Context, []byte) ([]byte, error) {
	return func(ctx context.Context, question []byte) ([]byte, error) {
		if string(question) != jobsQuestion {
			return other(ctx, question)
		}
		o := l.opened.Load()
		if o == nil || !o.raft.IsLeader() {
			return nil, errors.New("the node does not lead")
		}
		return json.Marshal(o.keeper.Jobs())
	}
}

// status returns the jobs of the leader. Anybody may see its error.
func (l *leaderJobs) status(ctx context.Context) (all []jobs.Status, err error) {
	o := l.opened.Load()
	if o.raft.IsLeader() {
		return o.keeper.Jobs(), nil
	}
	leader, _ := o.raft.Leader()
	if leader.ID == "" {
		return nil, errors.New("this node knows no leader")
	}
	ctx, cancel := context.WithTimeout(ctx, jobsPatience)
	defer cancel()
	answer, err := o.raft.Consult(ctx, leader.ID, []byte(jobsQuestion))
	if err != nil || json.Unmarshal(answer, &all) != nil {
		return nil, fmt.Errorf("the leader %s does not answer", leader.ID)
	}
	return all, nil
}

// The label is not called job, because Prometheus gives each target a label of that name.
var (
	jobBacklog = prometheus.NewDesc("tidemark_job_backlog_items",
		"Items that are due for a job of the leader; a lower bound for a large backlog. 0 on other nodes.",
		[]string{"name"}, nil)
	jobAge = prometheus.NewDesc("tidemark_job_oldest_due_seconds",
		"How long the oldest item of a job has been due.", []string{"name"}, nil)
	jobInterval = prometheus.NewDesc("tidemark_job_interval_seconds",
		"Pause of a job after it has caught up.", []string{"name"}, nil)
	jobSuccess = prometheus.NewDesc("tidemark_job_last_success_timestamp_seconds",
		"When a job last ran while nothing of it was failing, or 0 if it has not since this node leads.",
		[]string{"name"}, nil)
	jobFailures = prometheus.NewDesc("tidemark_job_failures_total",
		"Steps and items of a job that have failed.", []string{"name"}, nil)
	jobFailing = prometheus.NewDesc("tidemark_job_failing_seconds",
		"How long a job or one of its items has been failing, or 0.", []string{"name"}, nil)
	jobHeld = prometheus.NewDesc("tidemark_job_held",
		"1 if all or a part of a job waits for a trusted clock, or for the end of an upgrade.", []string{"name"}, nil)
)

// jobCollector exports the jobs of this node.
type jobCollector struct{ keeper *housekeeping.Keeper }

// Describe implements prometheus.Collector.
func (jobCollector) Describe(out chan<- *prometheus.Desc) {
	all := []*prometheus.Desc{jobBacklog, jobAge, jobInterval, jobSuccess, jobFailures, jobFailing, jobHeld}
	for _, d := range all {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (c jobCollector) Collect(out chan<- prometheus.Metric) {
	for _, job := range c.keeper.Jobs() {
		var succeeded, held float64
		if !job.LastSuccess.IsZero() {
			succeeded = float64(job.LastSuccess.Unix())
		}
		if job.Held != "" {
			held = 1
		}
		out <- prometheus.MustNewConstMetric(jobBacklog, prometheus.GaugeValue, float64(job.Backlog), job.Name)
		out <- prometheus.MustNewConstMetric(jobAge, prometheus.GaugeValue, job.Age.Seconds(), job.Name)
		out <- prometheus.MustNewConstMetric(jobInterval, prometheus.GaugeValue, job.Every.Seconds(), job.Name)
		out <- prometheus.MustNewConstMetric(jobSuccess, prometheus.GaugeValue, succeeded, job.Name)
		out <- prometheus.MustNewConstMetric(jobFailures, prometheus.CounterValue, float64(job.Failures), job.Name)
		out <- prometheus.MustNewConstMetric(jobFailing, prometheus.GaugeValue, job.FailingFor.Seconds(), job.Name)
		out <- prometheus.MustNewConstMetric(jobHeld, prometheus.GaugeValue, held, job.Name)
	}
}
