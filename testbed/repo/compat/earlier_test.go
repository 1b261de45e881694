package compat

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/client"
	"tidemark/fsm"
	"tidemark/internal/auth/signin"
	"tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

// patience bounds a wait for something that must happen.
const patience = 2 * time.Minute

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		check(t, err)
		return value
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// eventually retries until there is no error.
func eventually(t *testing.T, condition func() error) {
	t.Helper()
	wait.UntilNil(t, patience, condition)
}

func connect(t *testing.T, c *rpctest.Cluster, as signin.Credentials) *client.Client {
	t.Helper()
	sdk := must(as.Client(c.Addresses()))(t)
	t.Cleanup(func() { sdk.Close() })
	return sdk
}

// seed appends messages past the rules of the API, as a release without reserved names did.
func seed(t *testing.T, c *rpctest.Cluster, id tidemark.TimelineID, n int) {
	t.Helper()
	for i := range n {
		command := fsm.Append{Draft: tidemark.Draft{
			Timeline: id, ID: tidemark.MessageID(fmt.Sprint("m", i)), Sender: "alice", Payload: []byte("secret"),
			ClientTime: tidemark.NoTime,
		}}
		eventually(t, func() error {
			_, err := c.Leader().Raft.Propose(t.Context(), command.Encode())
			return err
		})
	}
}

func TestTimelineProtoCompilesByItself(t *testing.T) {
	t.Parallel()
	imports := tidemarkv1.File_rpc_tidemarkv1_timeline_proto.Imports()
	for i := range imports.Len() {
		if path := imports.Get(i).Path(); !strings.HasPrefix(path, "google/protobuf/") {
			t.Errorf("timeline.proto imports %s, which protoc -I rpc/tidemarkv1 does not find", path)
		}
	}
}

func TestOnlyAnAdminErasesTimelinesWithReservedNames(t *testing.T) {
	t.Parallel()
	for name, secure := range map[string]bool{"with authentication": true, "without": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := rpctest.Start(t, 1, rpctest.Options{Secure: secure})
			seed(t, c, "_sys/x", 2)
			var as signin.Credentials
			if secure {
				as = must(c.Certificates.FirstKey(t.Context(), c.Addresses()))(t)
				refusesOthers(t, c, as)
			}
			admin := tidemarkv1.NewTimelineServiceClient(c.Leader().Dial(as))
			edit := redaction("_sys/x", 1)
			edit.Change = &tidemarkv1.ReviseRequest_Content{Content: &tidemarkv1.RevisedContent{Payload: []byte("new")}}
			if _, err := admin.Revise(t.Context(), edit); status.Code(err) != codes.InvalidArgument {
				t.Errorf("edit: %v", err)
			}
			for _, id := range []tidemark.TimelineID{tidemark.AuditTrail, "_nosuch"} {
				wantErasure(t, admin, id, codes.InvalidArgument)
			}
			must(admin.Revise(t.Context(), redaction("_sys/x", 2)))(t)
			if m, _, err := c.Leader().Store.Get("_sys/x", 2); err != nil || len(m.Payload) > 0 {
				t.Errorf("after the redaction: %q, %v", m.Payload, err)
			}
			wantErasure(t, admin, "_sys/x", codes.OK)
			if _, err := c.Leader().Store.Head("_sys/x"); !errors.Is(err, tidemark.ErrTimelineNotFound) {
				t.Errorf("after the deletion: %v", err)
			}
		})
	}
}

// refusesOthers tries the erasure as a principal with every verb but admin.
func refusesOthers(t *testing.T, c *rpctest.Cluster, asAdmin signin.Credentials) {
	t.Helper()
	access := connect(t, c, asAdmin).Access()
	must(access.Grant(t.Context(), tidemark.Grant{Subject: "bob", Verbs: tidemark.AllVerbs &^ tidemark.VerbAdmin}))(t)
	asBob := signin.Credentials{TLS: asAdmin.TLS, Token: must(access.CreateKey(t.Context(), "bob", "bob", 0))(t).Key}
	wantErasure(t, tidemarkv1.NewTimelineServiceClient(c.Leader().Dial(asBob)), "_sys/x", codes.PermissionDenied)
}

func redaction(id tidemark.TimelineID, seq uint64) *tidemarkv1.ReviseRequest {
	return &tidemarkv1.ReviseRequest{
		Timeline: string(id), SeqId: seq, MessageId: fmt.Sprint("r", seq),
		Change: &tidemarkv1.ReviseRequest_Redact{Redact: true},
	}
}

// wantErasure redacts the first message of a timeline, and deletes the timeline.
func wantErasure(t *testing.T, api tidemarkv1.TimelineServiceClient, id tidemark.TimelineID, want codes.Code) {
	t.Helper()
	if _, err := api.Revise(t.Context(), redaction(id, 1)); status.Code(err) != want {
		t.Errorf("redact %s: %v, want %v", id, err, want)
	}
	_, err := api.DeleteTimeline(t.Context(), &tidemarkv1.DeleteTimelineRequest{Timeline: string(id)})
	if status.Code(err) != want {
		t.Errorf("delete %s: %v, want %v", id, err, want)
	}
}
