//go:build gates

package compat

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"tidemark/testbed/localcluster"
)

// facts are what a run of the script has shown: "STEP: status 0", "STEP: .field is string", and so on.
type facts map[string]bool

// Everything that the script shows of the release is still there: in the tree alone, and when its client or its
// servers meet those of the release.
func TestCommandLineAndHTTP(t *testing.T) {
	t.Parallel()
	want := must(loadRecording(t))(t).Facts
	old := released(t, Baseline())
	t.Logf("the release shows %d facts", len(want))
	for name, programs := range map[string]struct{ servers, client string }{
		"tree":             {today(t), today(t)},
		"released client":  {today(t), old},
		"released servers": {old, today(t)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run := runScript(t, programs.servers, programs.client)
			var found []string
			for step, failure := range run.failed {
				t.Logf("%s: status %d\n%s", step, failure.status, failure.stdout)
				found = append(found, fmt.Sprintf("%s: has the status %d", step, failure.status))
			}
			// Some metrics depend on the system and on the version of Go, so the release may lack them here too.
			var here facts
			for fact := range want {
				if run.facts[fact] || run.hasFailed(fact) {
					continue
				}
				isMetric := strings.Contains(fact, "/metrics: ")
				if isMetric && here == nil {
					here = runScript(t, old, old).facts
				}
				if !isMetric || here[fact] {
					found = append(found, "no longer true: "+fact)
				}
			}
			wantOnlyAccepted(t, name, found)
		})
	}
}

// scriptRun is one run of testdata/script.txt, which describes its syntax.
type scriptRun struct {
	*cluster
	servers   string
	variables map[string]string
	facts     facts
	hook      *hook
	// failed has the steps with another status than the script says. All their output is in stdout.
	failed map[string]result
	// step is the line that runs.
	step string
}

func runScript(t *testing.T, servers, client string) *scriptRun {
	r := &scriptRun{servers: servers, facts: facts{}, failed: map[string]result{}}
	r.cluster = describe(t, servers, client, 1, "--retention-interval", "200ms")
	r.useArchive(Baseline(), r.dir)
	check(t, r.Secure())
	r.start()
	r.startCompanions()
	for name, content := range map[string]string{
		"in.jsonl":   `{"timeline":"imp/1","message_id":"i1","sender":"al","body":"x"}` + "\n",
		"bad.jsonl":  "{\n",
		"old.csv":    "timeline,id,sender,text,time\nold/1,1,al,x,1700000000\nold/1,2,bo,y,1700000001\n",
		"peers.json": fmt.Sprintf(`[{"id":"n1","address":%q}]`, r.Nodes[0].RaftListen),
	} {
		check(t, os.WriteFile(filepath.Join(r.dir, name), []byte(content), 0o600))
	}
	for _, r.step = range entries(t, "script.txt") {
		r.do(os.Expand(r.step, func(name string) string { return r.variables[name] }))
	}
	return r
}

// hasFailed reports whether a fact is of a step that has failed, which is one difference by itself.
func (r *scriptRun) hasFailed(fact string) bool {
	for step := range r.failed {
		if strings.HasPrefix(fact, step+": ") {
			return true
		}
	}
	return false
}

func (r *scriptRun) startCompanions() {
	gateway, gatewayURL := r.startGateway()
	addresses := must(localcluster.FreeAddresses(3))(r.t)
	check(r.t, r.StartSearch(within(r.t), addresses[0], addresses[1]))
	node := r.Nodes[0]
	r.variables = map[string]string{
		"DATA": node.DataDir, "HTTP": node.HTTPListen, "RAFT": node.RaftListen, "NODE": r.url(node.HTTPListen),
		"GATEWAY": gatewayURL, "GATEWAY_ADMIN": gateway.AdminListen,
		"SEARCH": r.url(addresses[0]), "SEARCH_ADMIN": addresses[1], "UNUSED": addresses[2], "BACKUPS": r.t.TempDir(),
	}
	r.hook = r.startHook(r.servers, func([]byte) bool { return true })
	r.variables["HOOKS_ADMIN"] = r.hook.admin
}

func (r *scriptRun) note(format string, args ...any) {
	r.facts[r.step+": "+fmt.Sprintf(format, args...)] = true
}

func (r *scriptRun) do(line string) {
	words := strings.Fields(line)
	switch words[0] {
	case "await":
		// What the answers show until then differs from run to run.
		defer func(before facts) { r.facts = before }(r.facts)
		r.facts = facts{}
		eventually(r.t, func() error {
			if _, text := r.call(words[2:]); !strings.Contains(text, words[1]) {
				return fmt.Errorf("%s: got %s", r.step, text)
			}
			return nil
		})
	case "join":
		r.join()
	case "halt":
		check(r.t, r.Node(words[1]).Stop(within(r.t)))
	case "stop":
		check(r.t, r.hook.Stop(within(r.t)))
		check(r.t, r.Stop(within(r.t)))
		r.client = r.servers // the commands for a stopped node come with the node
	default:
		status, text := r.call(words[1:])
		if want := must(strconv.Atoi(words[0]))(r.t); status != want {
			r.failed[r.step] = result{stdout: text, status: status}
		}
	}
}

// join adds a node, and waits until it votes.
func (r *scriptRun) join() {
	node := must(r.Join())(r.t)
	node.Args = append(node.Args, "--disk-reserve", diskReserve, "--archive", archiveIn(r.dir))
	r.variables["RAFT_"+node.ID] = node.RaftListen
	r.variables["LISTEN_"+node.ID] = node.Listen
	r.variables["DATA_"+node.ID] = node.DataDir
	check(r.t, r.Start(within(r.t)))
	eventually(r.t, func() error {
		if members := r.cli("member list"); strings.Count(members, "MEMBER_ROLE_VOTER") != len(r.Nodes) {
			return fmt.Errorf("%s has no vote: %s", node.ID, members)
		}
		return nil
	})
}

// call runs a command or sends a request, notes what it shows, and returns the status and all output.
func (r *scriptRun) call(words []string) (status int, text string) {
	if words[0] == http.MethodGet || words[0] == http.MethodPost {
		return r.request(words[0], words[1], words[2:])
	}
	result := try(r.t, r.dir, nil, r.client, append(r.flags(), words...)...)
	r.noteJSON("", result.stdout)
	return result.status, result.stdout + result.stderr
}

// noteJSON notes the fields of a text and their types, if it is JSON.
func (r *scriptRun) noteJSON(root, text string) {
	values, err := documents(text)
	if err != nil {
		return
	}
	for _, value := range values {
		walk(root, value, anyItem, func(path string, value any) {
			if value != nil && !strings.HasSuffix(path, ".description") {
				r.note("%s is %s", "."+strings.TrimPrefix(path, "."), jsonType(value))
			}
		})
	}
}

// request sends a request as the admin. The words are headers as NAME:VALUE, and then a body in JSON.
func (r *scriptRun) request(method, url string, words []string) (status int, text string) {
	header := http.Header{}
	for len(words) > 0 && !strings.HasPrefix(words[0], "{") {
		name, value, _ := strings.Cut(words[0], ":")
		header.Set(name, value)
		words = words[1:]
	}
	body := strings.NewReader(strings.Join(words, " "))
	request := must(http.NewRequestWithContext(within(r.t), method, url, body))(r.t)
	request.Header = header
	if header.Get("Content-Type") == "" && method == http.MethodPost {
		header.Set("Content-Type", "application/json")
	}
	admin := must(r.Certificates.FirstKey(within(r.t), r.Endpoints()))(r.t)
	if header.Get("Authorization") == "" {
		header.Set("Authorization", "Bearer "+admin.Token)
	}
	transport := &http.Transport{TLSClientConfig: admin.TLS}
	defer transport.CloseIdleConnections()
	response := must(transport.RoundTrip(request))(r.t)
	defer response.Body.Close()
	kind, _, _ := mime.ParseMediaType(response.Header.Get("Content-Type"))
	r.note("the content is %s", kind)
	for name := range response.Header {
		if name != "Content-Length" {
			r.note("has the header %s", name)
		}
	}
	if kind == "text/event-stream" {
		r.noteEvents(response.Body)
		return response.StatusCode, ""
	}
	text = string(must(io.ReadAll(response.Body))(r.t))
	if strings.HasSuffix(url, "/metrics") {
		r.noteMetrics(strings.NewReader(text))
	} else {
		r.noteJSON("", text)
	}
	return response.StatusCode, text
}

// noteEvents notes the events of a stream, up to the first one that says that it has caught up.
func (r *scriptRun) noteEvents(stream io.Reader) {
	event := ""
	lines := bufio.NewScanner(stream)
	for lines.Scan() {
		switch field, value, _ := strings.Cut(lines.Text(), ": "); field {
		case "event":
			event = value
		case "data":
			r.noteJSON(event, value)
			if event == "caught_up" {
				return
			}
		}
	}
	r.t.Error(errors.Join(fmt.Errorf("%s: the stream has not caught up", r.step), lines.Err()))
}

func (r *scriptRun) noteMetrics(page io.Reader) {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	for name, family := range must(parser.TextToMetricFamilies(page))(r.t) {
		r.note("%s is a %v", name, family.GetType())
		for _, metric := range family.GetMetric() {
			for _, label := range metric.GetLabel() {
				r.note("%s has the label %s", name, label.GetName())
			}
		}
	}
}
