package rpc_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/housekeeping/archive/bucket/buckettest"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/wait"
)

// jobAt returns a job as a caller without any grant sees it at a follower.
func (c *operatedArchive) jobAt(door pb.ClusterServiceClient, name string) *pb.Job {
	status := must(door.Status(within(c.t), &pb.StatusRequest{}))(c.t)
	i := slices.IndexFunc(status.GetJobs(), func(job *pb.Job) bool { return job.GetName() == name })
	if i < 0 || strings.Contains(status.String(), "bob") {
		c.t.Fatalf("the status lacks %s, or names a user: %v", name, status)
	}
	return status.GetJobs()[i]
}

func TestAnErasureErasesWhatTheNodesHoldWhileTheArchiveIsAway(t *testing.T) {
	for name, fault := range map[string]buckettest.Fault{"fails": buckettest.Fail, "hangs": buckettest.Hang} {
		t.Run(name, func(t *testing.T) { bubble.Run(t, func(t *testing.T) { testErasureInAnOutage(t, fault) }) })
	}
}

func testErasureInAnOutage(t *testing.T, fault buckettest.Fault) {
	c := startOperatedArchive(t, 2)
	c.join("conv/later", "bob", "ann")
	c.say("conv/later", "bob", "secret")
	c.say("plain", "cy", "secret")
	c.bucket.Set(fault, buckettest.Get)
	must(c.admin.StartUserErasure(within(t), "bob"))(t)
	begun := time.Now()
	if must(c.admin.EraseUser(within(t), "cy", nil))(t); time.Since(begun) > time.Second {
		t.Errorf("another erasure has waited for %v", time.Since(begun))
	}
	door := pb.NewClusterServiceClient(c.Followers()[0].Dial(c.signIn("nobody", tidemark.Grant{Verbs: tidemark.VerbRead})))
	wait.Until(t, time.Minute, "a follower shows the failure", func() bool {
		return c.jobAt(door, "user-erasure").GetFailure() == "it cannot use the object store"
	})
	if job := c.jobAt(door, "user-erasure"); job.GetBacklog() != 1 || job.GetFailures() == 0 ||
		job.GetOldestDueAge().AsDuration() < time.Since(begun)-time.Second {
		t.Errorf("the job is %v", job)
	}
	c.wantTexts("conv/later", "- -")
	_, err := c.admin.Timeline(within(t), "inbox/bob")
	wantError(t, "the inbox", err, tidemark.ErrTimelineNotFound)
	var listed []string
	for running, err := range c.admin.Cluster().UserErasures(within(t)) {
		e := must(running, err)(t).GetErasure()
		listed = append(listed, fmt.Sprint(running.GetUser(), " ", e.GetMessages(), " ", e.GetOutage() != ""))
	}
	if !slices.Equal(listed, []string{"bob 3 true"}) { // each of the two archived timelines keeps one message
		t.Errorf("the list is %q", listed)
	}

	c.bucket.Set(buckettest.None)
	wait.Until(t, 5*time.Minute, "the job catches up", func() bool {
		job := c.jobAt(door, "user-erasure")
		return job.GetBacklog() == 0 && job.GetFailure() == ""
	})
	job, _, err := c.admin.UserErasure(within(t), "bob")
	if err != nil || job.Err != nil || job.Ended.IsZero() || job.Messages != 7 || job.Inboxes != 1 {
		t.Errorf("the erasure is %+v, %v", job, err)
	}
}

func TestRetentionContinuesWhileTheArchiveHangs(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startOperatedArchive(t, 20)
		c.say("conv/plain", "ann", "old")
		c.say("conv/plain", "ann", "older")
		c.say("conv/plain", "ann", "new")
		c.bucket.Set(buckettest.Hang, buckettest.Get)
		first := func(id tidemark.TimelineID) tidemark.SeqID { return must(c.Leader().Store.Head(id))(t).First }
		must(0, c.admin.SetPolicy(within(t), tidemark.Policy{Prefix: "conv/", MaxMessages: 2}))(t)
		wait.Until(t, 2*time.Second, "the plain timeline is trimmed", func() bool { return first("conv/plain") == 2 })
		if first("conv/00") != 1 {
			t.Fatal("the test's trim needs no archive")
		}
		c.bucket.Set(buckettest.None)
		wait.Until(t, time.Minute, "all are trimmed", func() bool { return first("conv/00") == 2 && first("conv/19") == 2 })
	})
}

func TestErasuresAreListedInPages(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startSlowErasures(t, 1)
		c.held.Store(true)
		for _, user := range []tidemark.Principal{"user:zoe", "user:cy"} {
			time.Sleep(time.Millisecond) // the list is in the order of the starts
			must(c.backend.StartUserErasure(within(t), user))(t)
		}
		door := pb.NewClusterServiceClient(c.Leader().Dial(c.Certificates.AsAdmin))
		var pages []string
		for request := (&pb.ListUserErasuresRequest{PageSize: 2}); len(pages) == 0 || request.PageToken != ""; {
			reply := must(door.ListUserErasures(within(t), request))(t)
			var page string
			for _, running := range reply.GetErasures() {
				page += running.GetUser() + " by " + running.GetRequestedBy() + ";"
			}
			pages, request.PageToken = append(pages, page), reply.GetNextPageToken()
		}
		if want := []string{"user:bob by backend;user:zoe by backend;", "user:cy by backend;"}; !slices.Equal(pages, want) {
			t.Errorf("the pages are %q", pages)
		}
	})
}
