//go:build e2e

package e2e

import (
	"crypto/tls"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	tm "tidemark"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// The procedures of the manual work with what a deployment has generated, as the production page says.
func TestProceduresWithADeployment(t *testing.T) {
	t.Parallel()
	p := startProduction(t)
	must.Get(p.backend().SetParticipants(testContext(t, patience), "conv/1", tm.ParticipantChange{
		Messenger: true, Add: []tm.Join{{User: "user:ann"}, {User: "user:bob"}},
	}))
	p.carries("hello")
	p.callsSearchServers()
	p.admitsProxiesAndMonitoring()
	p.runsTheAdminsCommands()
	p.runsTheSelftest()
	p.runsCommandsOnTheMachines()
	p.replacesANode()
	p.restores()
}

func (p *production) callsSearchServers() {
	server, key := "https://"+p.address("edge1", 7407), p.dir+"/deployment/secrets/admin.token"
	for command, want := range map[string]string{"search hello": `conv/1`, "erase": `7407 +yes`} {
		args := append(strings.Fields(command), "--search-url", server)
		wantFailure(p.t, p.admin(args...), 1, "secrets/admin.token", "key create")
		p.shows(p.succeeds(p.admin(append(args, "--token-file", key)...)), want)
	}
}

// A proxy checks one name for all servers behind it.
func (p *production) admitsProxiesAndMonitoring() {
	accepts := func(name, address string) bool {
		config := p.tls()
		config.ServerName, config.NextProtos = name, []string{"h2", "http/1.1"}
		conn, err := tls.Dial("tcp", address, config)
		return err == nil && conn.Close() == nil
	}
	const nodes = "nodes.chat.tidemark.internal"
	gateways := regexp.MustCompile(`proxy_ssl_name (\S+);`).FindStringSubmatch(readRoot(p.t, "docs/operate/proxies.md"))[1]
	for _, machine := range []string{"n1", "n2", "n3", "far1"} {
		if !accepts(nodes, p.address(machine, 7402)) {
			p.t.Errorf("%s lacks the name of the nodes", machine)
		}
	}
	for _, machine := range []string{"edge1", "edge2"} {
		if at := p.address(machine, 7405); !accepts(gateways, at) || accepts(nodes, at) {
			p.t.Errorf("%s lacks the name of the gateways, or has that of the nodes", machine)
		}
	}
	certs := p.dir + "/deployment/certs"
	p.succeeds(p.admin("cert", "client", "prometheus", "--dir", certs))
	files := pki.Files{CA: certs + "/../ca.crt", Cert: certs + "/client-prometheus.crt", Key: certs + "/client-prometheus.key"}
	scraper := signin.Credentials{TLS: must.Get(files.ClientConfig())}.HTTPClient(nil)
	status, _, err := localcluster.Get(testContext(p.t, patience), scraper, p.address("far1", 7402), "/metrics")
	if err != nil || status != 200 {
		p.t.Errorf("a scrape gets %d, %v", status, err)
	}
}

func (p *production) runsTheAdminsCommands() {
	for _, line := range []string{
		"audit --state", "audit --cursors --settings", "explain conv/1 --message-id hello", "verify conv/1",
		"read _audit/admin", "verify _audit/admin", "diagnose " + p.dir + "/report.tar.gz", "hooks status",
		"key list", "member drain n2", "member resume n2", "clock reset --yes",
		"backup " + p.dir + "/drill.tmb --endpoints " + p.address("far1", 7400),
		"bench append --duration 200ms --callers 2",
		"policy set conv/ --max-age 90d --dry-run", "append conv/2 secret --sender eve",
		"redact conv/2 1 --sender eve", "trim conv/2 --keep 0", "delete conv/2 --yes",
		"revoke user:eve --credentials", "erase-user user:eve",
	} {
		args := strings.Fields(line)
		eventually(p.t, patience, func() error { // A node may not keep up for a moment.
			if got := p.admin(args...); got.status != 0 {
				return fmt.Errorf("%s: %s%s", line, got.stdout, got.stderr)
			}
			return nil
		})
	}
}

// The page on partitions gives the test a key of its own. The admin's settings do as well.
func (p *production) runsTheSelftest() {
	key := p.dir + "/selftest.token"
	writeFile(p.t, key, []byte(p.succeeds(p.admin("key", "create", "selftest", "--principal", "selftest"))))
	p.succeeds(p.admin("grant", "selftest", "--rights", "selftest", "selftest/"))
	for _, flags := range [][]string{nil, {"--token-file", key}} {
		args := append([]string{"selftest", "--duration", "1s", "--report", p.t.TempDir()}, flags...)
		p.shows(p.succeeds(p.admin(args...)), `\b0 lost`)
	}
	p.shows(p.apply("--prune"), "key +selftest")
}

// on runs a command with the paths of a machine.
func (p *production) on(machine, line string) string {
	p.t.Helper()
	return p.succeeds(tidemark(p.t, "", strings.Fields(p.rooted(machine, line)+" --timeout=1m")...))
}

func (p *production) stop(machine, unit string) {
	orFail(p.t, p.process(machine, unit).Kill())
	delete(p.processes, [2]string{machine, unit})
}

func (p *production) runsCommandsOnTheMachines() {
	p.on("n1", "health --config /etc/tidemark/tidemark.yaml")
	drain := regexp.MustCompile(`tidemark (gateway drain .*) 1m`).FindStringSubmatch(readRoot(p.t, "docs/operate/servers.md"))
	p.shows(p.on("edge2", drain[1]+" 0s"), "closed 0 sessions")
	for place := range p.processes {
		if place[1] != "tidemark" {
			p.stop(place[0], place[1])
		}
	}
	p.on("edge1", "search rebuild --config /etc/tidemark-search/search.yaml")
}

func (p *production) awaitVoters(n int) {
	eventually(p.t, 2*patience, func() error {
		list := p.admin("member", "list").stdout
		if len(regexp.MustCompile(`(?m)^n\d +true`).FindAllString(list, -1)) != n {
			return fmt.Errorf("the members are\n%s", list)
		}
		return nil
	})
}

func (p *production) moveDataAside(machine string) {
	orFail(p.t, os.Rename(p.path(machine, "/var/lib/tidemark/data"), p.t.TempDir()+"/data"))
}

func (p *production) replacesANode() {
	p.stop("n2", "tidemark")
	untilAllAnswer(p.t, func() result { return p.admin("member", "remove", "n2") })
	p.moveDataAside("n2")
	p.apply()
	p.write()
	p.install("n1", "n2", "n3")
	p.start("n2", "tidemark")
	p.awaitVoters(3)
}

// After the replacement, no node's own settings name the members.
func (p *production) restores() {
	p.succeeds(p.admin("backup", p.dir+"/full.tmb"))
	p.succeeds(p.admin("append", "conv/1", "lost"))
	for place := range p.processes {
		p.stop(place[0], place[1])
	}
	for _, machine := range []string{"n1", "n2", "n3"} {
		p.moveDataAside(machine)
		p.on(machine, "restore "+p.dir+"/full.tmb --config /etc/tidemark/restore.yaml")
		p.start(machine, "tidemark")
	}
	p.allReady()
	p.awaitVoters(3)
	if read := p.succeeds(p.admin("read", "conv/1")); !strings.Contains(read, "hello") || strings.Contains(read, "lost") {
		p.t.Errorf("the restored cluster has\n%s", read)
	}
	p.shows(p.apply(), "^The cluster has the grants")
}
