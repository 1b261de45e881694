//go:build linux

package run

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"tidemark/client"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/backup"
	"tidemark/jepsen/checker"
	"tidemark/jepsen/history"
	"tidemark/jepsen/host"
	"tidemark/jepsen/internal/archived"
	"tidemark/jepsen/internal/jsonfile"
	"tidemark/jepsen/nemesis"
	"tidemark/jepsen/workload"
)

const (
	// censusInterval is the time between two backups, which show the objects that the cluster needs. An object that is
	// deleted less than this too early may pass.
	censusInterval = time.Second
	// outageHold is the mean length of the bucket's outage. The shortest is longer than a silence may be.
	outageHold = 10 * time.Second
	// settleSlack is how much longer than its sweeps and its grace a cluster may take to tidy its bucket.
	settleSlack = time.Minute
)

// archive is the bucket of a run.
type archive struct {
	grace  time.Duration
	ledger *archived.Ledger
	faulty *buckettest.Faulty
	server *host.Local
}

// openArchive starts the bucket, if the run has one.
func (r *run) openArchive() (err error) {
	if !r.Archive {
		return nil
	}
	// The sweep misses an object that arrives more than a generation late, which is half of the grace. A paused leader
	// sends one as late as its pause is long.
	a := &r.archive
	a.grace = max(12*time.Second, 4*r.Hold)
	if a.ledger, err = archived.NewLedger(a.grace); err != nil {
		return err
	}
	a.faulty = buckettest.NewFaulty(a.ledger)
	a.server, err = host.ServeLocal(&buckettest.Server{Bucket: a.faulty})
	return err
}

// args are the flags of the nodes. The cache holds a few runs, so most cold reads need the bucket.
func (a *archive) args() []string {
	if a.server == nil {
		return nil
	}
	return []string{
		"--archive=s3://" + buckettest.BucketName, "--archive-grace=" + a.grace.String(), "--archive-cache=256KiB",
		"--s3-endpoint=http://" + a.server.Address, "--s3-region=" + buckettest.Region,
	}
}

// nodeEnv is the environment of the options, and the made-up keys of the bucket.
func (r *run) nodeEnv() []string {
	if !r.Archive {
		return r.Env
	}
	keys := []string{"AWS_ACCESS_KEY_ID=" + buckettest.AccessKey, "AWS_SECRET_ACCESS_KEY=" + buckettest.SecretKey}
	return slices.Concat(r.Env, keys)
}

// startArchive sets the policies, and adds the nemeses of the bucket.
func (r *run) startArchive(ctx context.Context) (err error) {
	if !r.Archive {
		return nil
	}
	for _, policy := range workload.ArchivePolicies() {
		// The cluster refuses it until all members have said that they know the archive.
		if !r.await(ctx, func() bool { err = r.operator.SetPolicy(ctx, policy); return err == nil }) {
			return fmt.Errorf("set the policy of %q: %w", policy.Prefix, errors.Join(err, ctx.Err()))
		}
	}
	r.nemeses = append(r.nemeses, nemesis.OfBucket(r.archive.faulty)...)
	return nil
}

// watchRuns takes a census through one node after the other, until ctx ends.
func (r *run) watchRuns(ctx context.Context) {
	for turn := 0; r.Archive && pause.For(ctx, censusInterval); turn++ {
		doors := slices.DeleteFunc(slices.Clone(r.env.Doors()), func(d *workload.Door) bool { return d.Node == "" })
		// A node that is down or busy leaves a gap, in which the checker finds less.
		bounded, cancel := context.WithTimeout(ctx, 3*censusInterval)
		_, _ = r.census(bounded, doors[turn%len(doors)].SDK)
		cancel()
	}
}

// census takes a backup, and notes its runs in the ledger. A backup that is not whole is an anomaly.
func (r *run) census(ctx context.Context, c *client.Client) (*backup.Backup, error) {
	var stream bytes.Buffer
	if _, err := c.Cluster().Backup(ctx, &stream); err != nil {
		return nil, err
	}
	b, err := backup.Parse(stream.Bytes())
	if r.troubles.note("backup", "a backup for the runs of the archive", err); err == nil {
		r.archive.ledger.See(b)
	}
	return b, err
}

// bucketOutage lets the bucket alone hang. All nodes must serve.
func (r *run) bucketOutage(ctx context.Context) {
	if !r.Archive {
		return
	}
	schedule := r.schedule()
	schedule.Nemeses = []nemesis.Nemesis{nemesis.BucketOutage(r.archive.faulty)}
	schedule.Rounds = 1
	schedule.Calm, schedule.Hold = 4*time.Second, outageHold
	r.troubles.note("not-healed", "bucket", schedule.Run(ctx))
}

// settleArchive waits until the cluster has tidied its bucket by itself, and then has each node verify all runs.
func (r *run) settleArchive(ctx context.Context) {
	if !r.Archive {
		return
	}
	r.troubles.note("not-recovered", "archive", r.awaitTidyBucket(ctx))
	for _, n := range r.members(ctx) {
		r.troubles.note("not-verified", string(n.ID()), r.verifyArchive(ctx, n))
	}
}

// awaitTidyBucket returns an error only if it could not compare the bucket with a backup.
func (r *run) awaitTidyBucket(ctx context.Context) error {
	// The last orphan waits for two sweeps at most, which take one grace, and then for its own grace.
	ctx, cancel := context.WithTimeout(ctx, 2*r.archive.grace+settleSlack)
	defer cancel()
	began := time.Now()
	failure := errors.New("no backup is from after the load")
	for tidy := false; !tidy && pause.For(ctx, censusInterval); {
		// An older backup would need objects that have become garbage.
		if b, err := r.census(ctx, r.operator); err == nil && b.Time.After(began) {
			tidy, failure = r.archive.ledger.Compare(context.WithoutCancel(ctx), b, time.Since(began))
		}
	}
	return failure
}

// verifyArchive has one node read the objects of all runs.
func (r *run) verifyArchive(ctx context.Context, n host.Node) error {
	ctx, cancel := context.WithTimeout(ctx, readBackTimeout)
	defer cancel()
	r.mu.Lock()
	c, err := r.newClient(r.host, []string{n.Endpoint()}, client.WithoutDiscovery())
	r.mu.Unlock()
	if err != nil {
		return err
	}
	before := r.archive.ledger.Gets()
	v := archived.Verification{Node: string(n.ID())}
	for token, more := "", true; more; more = token != "" {
		step, err := c.Cluster().Archive().Verify(ctx, "", token)
		if err != nil {
			return err
		}
		v.Runs += int(step.GetRuns())
		for _, run := range step.GetDamaged() {
			v.Problems = append(v.Problems, run.GetProblem())
		}
		token = step.GetNextPageToken()
	}
	v.Gets = r.archive.ledger.Gets() - before
	r.archive.ledger.Verified(v)
	return nil
}

// judgeArchive saves the record of the bucket, and returns its anomalies and what to say of a pass.
func (r *run) judgeArchive(h *history.History) (found []checker.Anomaly, counts string) {
	if !r.Archive {
		return nil, ""
	}
	record := r.archive.ledger.Record()
	if r.Participants > 0 {
		record.Chats = append(record.Chats, archived.Chat{Prefix: workload.PartyPrefix, Recalled: r.partyRecalled})
	}
	if r.Hooks > 0 {
		record.Chats = append(record.Chats, archived.Chat{Prefix: workload.HookPrefix})
	}
	r.troubles.note("not-saved", "archive", jsonfile.Write(r.path(archived.File), record))
	found, counted := archived.Check(record, h)
	r.Logger.Info("the archive was judged", "counts", counted.String())
	return found, "; archive: " + counted.String()
}
