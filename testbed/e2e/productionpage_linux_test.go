//go:build e2e

package e2e

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	tm "tidemark"
	"tidemark/internal/auth/signin"
	"tidemark/testbed/must"
)

// post calls a gateway as a user until the answer has a text.
func (p *production) post(user, path, contentType, body, want string) {
	p.t.Helper()
	caller := signin.Credentials{TLS: p.tls(), Token: p.token(user)}.HTTPClient(nil)
	eventually(p.t, patience, func() error {
		request := must.Get(http.NewRequest("POST", "https://"+p.address("edge1", 7405)+path, strings.NewReader(body)))
		request.Header.Set("Content-Type", contentType)
		if contentType == "text/plain" {
			request.Header.Set("Idempotency-Key", body)
		}
		response, err := caller.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if answer, _ := io.ReadAll(response.Body); !strings.Contains(response.Status+string(answer), want) {
			return fmt.Errorf("%s: %s", response.Status, answer)
		}
		return nil
	})
}

// carries has a message pass a gateway, the search server and the hook.
func (p *production) carries(word string) {
	p.t.Helper()
	p.post("ann", "/v1/timelines/conv/1/messages?sender=user:ann&type=text", "text/plain", word, "seq_id")
	p.post("bob", "/tidemark.v1.SearchService/Search", "application/json", `{"query": "`+word+`"}`, "snippet")
	p.heard(`"` + word + `"`)
}

func (p *production) shows(output string, patterns ...string) {
	p.t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(output) {
			p.t.Errorf("nothing matches %s in\n%s", pattern, output)
		}
	}
}

// Each server does its work with the rights that the page gives it, also after a renewal of all credentials.
func TestProductionPage(t *testing.T) {
	t.Parallel()
	p, ctx := startProduction(t), testContext(t, 10*patience)
	must.Get(p.backend().SetParticipants(ctx, "conv/1", tm.ParticipantChange{
		Messenger: true, Add: []tm.Join{{User: "user:ann"}, {User: "user:bob"}},
	}))
	must.Get(p.backend().Access().SignOut(ctx, "user:bob", "lost"))
	p.carries("hello")
	p.post("eve", "/v1/timelines/conv/1/messages?sender=user:eve", "text/plain", "uninvited", "403")
	for _, holder := range []string{"gateway@edge1", "search@edge1", "hook-backend@edge1", "backup@n3"} {
		key := p.dir + "/deployment/secrets/" + holder + ".token"
		wantFailure(t, p.admin("append", "conv/1", "x", "--token-file", key), 1, "permission denied")
	}
	p.shows(p.apply(), "^The cluster has the grants")
	p.heard(`"undelivered"`)

	p.edit("  far1: 10", "  n4: 10.0.0.6\n  far1: 10", "[n1, n2, n3]", "[n1, n2, n3, n4]")
	p.shows(p.write("--renew", "all"), `n4 +new`, `n1 +changed +tidemark +-`, "before you install")
	p.shows(p.apply(), `remove only with --prune +key +gateway@edge1`, "n4 is no member yet")
	p.install("n1", "n2", "n3", "n4", "far1", "edge1", "edge2")
	p.start("n4", "tidemark")
	eventually(t, patience, func() error {
		for place, process := range p.processes {
			log := must.Get(os.ReadFile(process.LogPath))
			if place[1] != "tidemark" && !regexp.MustCompile(`are in force.*token-file`).Match(log) {
				return fmt.Errorf("%s has not read its new key", process.Name)
			}
		}
		if members := p.admin("member", "list").stdout; !regexp.MustCompile(`n4 +true`).MatchString(members) {
			return fmt.Errorf("n4 is no voter:\n%s", members)
		}
		return nil
	})
	p.shows(p.apply("--prune"), "Made 8 changes")
	p.carries("renewed")
	p.allReady()
	p.start("n3", "tidemark-backup")
	if err := p.process("n3", "tidemark-backup").WaitSuccess(ctx); err != nil {
		t.Fatal(err)
	}
	p.shows(p.try("status").stdout, "n4", "far1")
	p.changesNothingUnasked()
	p.continuesAnApply()
}

// The nodes refuse the second of three changes, because they do not have the archive that the file names.
func (p *production) continuesAnApply() {
	p.edit("  jwt-issuer:", "  archive: file://"+p.t.TempDir()+"\n  jwt-issuer:", "grants:\n", "grants:\n  - bo audit\n",
		"policies:\n", "policies:\n  old/: {archive-after: 30d}\n  logs/: {max-age: 7d}\n")
	got := p.try("deploy apply", "--yes")
	p.shows(got.stderr, `made 1 of 3 changes.*add policy "old/"`)
	p.edit("archive-after: 30d", "max-age: 1y")
	p.shows(p.apply(), "Made 2 changes")
	p.shows(p.apply(), "^The cluster has the grants")
}

func (p *production) changesNothingUnasked() {
	p.succeeds(p.admin("grant", "guest", "--rights", "search", "conv/"))
	p.edit("max-age: 30d", "max-age: 1d", "grants:\n", "grants:\n  - al read conv/\n  - al read conv/x --deny\n")
	wantFailure(p.t, p.try("deploy apply"), 2, "confirm 2 changes with --yes")
	p.shows(p.apply("--dry-run", "--prune", "--replace"), `deny read.*\n.*allow read`, `24h \(now max-age 720h\)`)
	p.shows(p.apply(), "Made 2 changes")
	p.shows(p.admin("policy", "list").stdout+p.admin("grants").stdout, "720h", "guest")
	p.shows(p.apply("--replace"), "Made 1 change", "only with --prune.*guest")
	p.shows(p.apply("--prune"), "Made 1 change")
	p.shows(p.apply(), "^The cluster has the grants")

	// A key that was revoked may have leaked.
	p.succeeds(p.admin("key", "revoke", regexp.MustCompile(`chat-server\.\w+`).FindString(p.admin("key", "list").stdout)))
	wantFailure(p.t, p.try("deploy apply", "--yes"), 1, "was revoked", "--renew chat-server")
	p.write("--renew", "chat-server")
	p.shows(p.apply(), "Made 1 change")
}
