package cli

import (
	"strings"
	"testing"
)

const (
	olderFrontend = "read,tail,append,append-as,revise,ack-any,recipients"
	asUserRow     = "conv/ (as user)"
)

// admin runs a command with the admin's settings, and checks its status.
func (s *liveSite) admin(status int, line string) string {
	s.t.Helper()
	got := runLine(s.t.Context(), line+" --timeout 2m --endpoints "+s.listen+" --config", s.in("admin.yaml"))
	if got.status != status {
		s.t.Fatalf("%s: status %d: %s%s", line, got.status, got.out, got.err)
	}
	return got.out
}

// hasFrontendSet checks that chat-server has the set, and no ordinary grant that would show more.
func (s *liveSite) hasFrontendSet() {
	s.t.Helper()
	listed := s.admin(0, "grants chat-server")
	s.says(listed, asUserRow, "inbox/")
	for row := range strings.Lines(listed) {
		if fields := strings.Fields(row); len(fields) == 4 && fields[3] == "conv/" &&
			fields[2] != "append-as,trim,recipients" {
			s.t.Errorf("the ordinary grant is %s", row)
		}
	}
	s.admin(0, "can append-as,trim,recipients conv/1 --principal chat-server")
}

func TestTheSetFrontendReplacesTheOlderSet(t *testing.T) {
	s := startSite(t)
	s.admin(0, "grant chat-server trim,"+olderFrontend+" conv/")
	s.admin(0, "grant chat-server read news/")
	s.says(s.admin(0, "grant chat-server --rights frontend conv/"), "as the named user", "revoked, because")
	s.hasFrontendSet()
	if again := s.admin(0, "grant chat-server --rights frontend conv/"); strings.Contains(again, "revoked") {
		t.Errorf("the second time prints %s", again)
	}
	s.says(s.admin(0, "grants chat-server -o json"), `"as_user"`, "news/")

	s.admin(0, "revoke chat-server read,tail,append,revise,ack-any conv/ --as-user")
	s.admin(0, "grant chat-server "+olderFrontend+" conv/")
	s.text += "grants:\n  - chat-server --rights frontend conv/\n"
	s.says(s.deploy("apply --dry-run"), "as the named user", "remove superseded")
	if listed := s.admin(0, "grants chat-server"); strings.Contains(listed, asUserRow) {
		t.Errorf("the dry run has changed the grants:\n%s", listed)
	}
	s.deploy("apply --yes")
	s.hasFrontendSet()
	if plan := s.deploy("apply --dry-run"); strings.Contains(plan, "named user") || strings.Contains(plan, "superseded") {
		t.Errorf("the plan after the apply is\n%s", plan)
	}

	s.admin(0, "participants conv/1 --add bob")
	s.admin(1, "can read conv/1 --principal chat-server")
	s.admin(1, "can read conv/1 --principal chat-server --reader eve")
	s.says(s.admin(0, "can read conv/1 --principal chat-server --reader bob#phone"), "bob is a writer")
}

func TestCommandsShowWhatTheReaderMaySee(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.want(0, "append conv/1 hidden --message-id m1")
	s.want(0, "participants conv/1 --add bob")
	s.want(0, "append conv/1 shown")
	for _, line := range []string{
		"read conv/1", "read conv/1 --all", "get conv/1 1", "get conv/1 --message-id m1", "tail conv/1 --until-caught-up",
	} {
		s.want(0, line, "hidden")
		got := s.run(line + " --reader bob")
		if strings.Contains(got.out, "hidden") || !strings.HasPrefix(line, "get") && !strings.Contains(got.out, "shown") {
			t.Errorf("%s prints for bob:\n%s%s", line, got.out, got.err)
		}
	}
	s.want(0, "get conv/1 2 --reader bob", "shown")
}

func TestAnExactGrantCoversOneTimeline(t *testing.T) {
	s := startSite(t)
	s.admin(0, "grant chat-server read news --exact")
	s.admin(0, "can read news --principal chat-server")
	s.admin(1, "can read news/1 --principal chat-server")
	s.admin(0, "grant chat-server read news")
	s.admin(0, "can read news/1 --principal chat-server")
}
