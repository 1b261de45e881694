package kubetest

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

// release is the release "chat" in a namespace, and the machine of its operator.
type release struct {
	t *testing.T
	*machines
	namespace string
	secure    bool
	// appended is the number of acknowledged messages in conv/1. The payload of each is its SeqId.
	appended int
}

func newRelease(t *testing.T, m *machines, namespace string, secure bool) *release {
	r := &release{t: t, machines: m, namespace: namespace, secure: secure}
	check(t, os.MkdirAll(r.dir(), 0o755))
	check(t, os.Symlink(filepath.Join(repository, "deploy"), filepath.Join(r.dir(), "deploy")))
	return r
}

func (r *release) dir() string  { return filepath.Join(work, "operators", r.namespace) }
func (r *release) host() string { return "chat." + r.namespace + ".svc.cluster.local" }

// try runs a script of the operator, in which the namespace is called im, as in the manual.
func (r *release) try(script string) (string, error) {
	ctx, cancel := context.WithTimeout(r.t.Context(), patience)
	defer cancel()
	script = regexp.MustCompile(`\bim\b`).ReplaceAllString(script, r.namespace)
	cmd := exec.CommandContext(ctx, "sh", "-ec", script)
	cmd.Dir, cmd.WaitDelay = r.dir(), time.Second
	cmd.Env = append(environment(), "TIDEMARK_ENDPOINTS="+r.host()+":7400", "TIDEMARK_TIMEOUT=2m")
	if r.secure {
		cmd.Env = append(cmd.Env, "TIDEMARK_CA=certs/ca.crt",
			"TIDEMARK_CERT=certs/client-admin.crt", "TIDEMARK_CERT_KEY=certs/client-admin.key")
	}
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

func (r *release) run(script string) string {
	r.t.Helper()
	out, err := r.try(script)
	if err != nil {
		state, _ := r.try("kubectl -n im get pods,pvc,jobs,events")
		r.t.Fatalf("%s\n%v: %s\n\n%s\n\nThe logs are in %s.", script, err, out, state, logs)
	}
	return out
}

// refuses runs a script that must fail and say why.
func (r *release) refuses(script, why string) {
	r.t.Helper()
	if out, err := r.try(script); err == nil || !strings.Contains(out, why) {
		r.t.Fatalf("%s\nwant a failure with %q, got %v: %s", script, why, err, out)
	}
}

// manual returns the blocks of shell commands directly below a heading of docs/operate/kubernetes.md.
func (r *release) manual(heading string) (blocks []string) {
	r.t.Helper()
	page := string(must(os.ReadFile(filepath.Join(repository, "docs/operate/kubernetes.md"))))
	_, section, _ := strings.Cut(page, "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1) {
		blocks = append(blocks, block[1])
	}
	if blocks == nil {
		r.t.Fatalf("the manual has no commands below %q", heading)
	}
	return blocks
}

// pods returns the pods of one instance, such as chat or chat-gateway, in the order of their names.
func (r *release) pods(instance string) []pod {
	r.t.Helper()
	path := "/api/v1/namespaces/" + r.namespace + "/pods?labelSelector=app.kubernetes.io/instance=" + instance
	pods, err := list[pod](r.api, path)
	check(r.t, err)
	return pods
}

// uids identifies the pods of the nodes.
func (r *release) uids() (uids []string) {
	for _, p := range r.pods("chat") {
		uids = append(uids, p.Metadata.UID)
	}
	return uids
}

func (r *release) log(podName string) string {
	text, _ := os.ReadFile(filepath.Join(logs, r.namespace+"."+podName+".log")) // A pod may not have started.
	return string(text)
}

// waitForVoters waits until all three pods are voters.
func (r *release) waitForVoters() {
	r.t.Helper()
	voter := regexp.MustCompile(`(?m)^chat-\d +true `)
	eventually(r.t, func() error {
		if out, err := r.try("tidemark member list"); len(voter.FindAllString(out, -1)) != 3 {
			return fmt.Errorf("want three voters, got %v: %s", err, out)
		}
		return nil
	})
}

// request calls the HTTP API for the messages of conv/1, on a new connection to the service.
func (r *release) request(method, query, message string, answer any) error {
	client, scheme := &http.Client{Transport: &http.Transport{}, Timeout: callTimeout}, "http"
	if r.secure {
		certs := filepath.Join(r.dir(), "certs")
		admin := must(tls.LoadX509KeyPair(certs+"/client-admin.crt", certs+"/client-admin.key"))
		client, scheme = must(clientTrusting(certs+"/ca.crt", admin)), "https"
	}
	defer client.CloseIdleConnections()
	url := scheme + "://" + r.host() + ":7402/v1/timelines/conv/1/messages" + query
	request := must(http.NewRequest(method, url, strings.NewReader(message)))
	if !r.secure {
		request.Host = "localhost:7402" // On loopback, a node without certificates refuses other names.
	}
	if message != "" {
		request.Header.Set("Content-Type", "text/plain")
		request.Header.Set("Idempotency-Key", message)
	}
	return exchange(client, request, answer)
}

// appendNext tries once to append the next message. Another call after an error is a retry with the same id.
func (r *release) appendNext() error {
	err := r.request(http.MethodPost, "", strconv.Itoa(r.appended+1), nil)
	if err == nil {
		r.appended++
	}
	return err
}

func (r *release) append(messages int) {
	r.t.Helper()
	for range messages {
		eventually(r.t, r.appendNext)
	}
}

// underAppends runs a change while a client appends, and then checks all messages.
func (r *release) underAppends(change func()) (appends, retries int) {
	r.t.Helper()
	before := r.appended
	ctx, stop := context.WithCancel(r.t.Context())
	defer stop()
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
			if err := r.appendNext(); err != nil {
				retries++
				report(r.namespace+" append", err)
			}
		}
	}()
	change()
	stop()
	<-stopped
	if r.appended == before {
		r.t.Fatal("no append succeeded during the change")
	}
	r.append(1) // The last attempt may have an unknown outcome.
	r.checkMessages()
	return r.appended - before, retries
}

// checkMessages fails unless the cluster has exactly the acknowledged messages, in their order.
func (r *release) checkMessages() {
	r.t.Helper()
	read := 0
	for more := true; more; {
		var page struct {
			Messages []struct{ Payload []byte }
			HasMore  bool `json:"has_more"`
		}
		query := fmt.Sprint("?from_seq_id=", read+1)
		eventually(r.t, func() error { return r.request(http.MethodGet, query, "", &page) })
		for _, m := range page.Messages {
			if read++; string(m.Payload) != strconv.Itoa(read) {
				r.t.Fatalf("message %d is %q", read, m.Payload)
			}
		}
		more = page.HasMore
	}
	if read != r.appended {
		r.t.Fatalf("the cluster has %d messages, want %d", read, r.appended)
	}
}
