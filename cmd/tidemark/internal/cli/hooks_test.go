package cli

import (
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/messenger/hooks/signature"
)

var hooksRanges = map[string]ends{
	"batch":             {"0", "1", "1000", "1001"},
	"lease":             {"999ms", "1s", "10m", "10m1ns"},
	"max-backoff":       {"999us", "1ms", "1h", "1h1ns"},
	"request-timeout":   {"999us", "1ms", "10m", "10m1ns"},
	"max-notices":       {"0", "1", "100000000", "100000001"},
	"undelivered-after": {"-1ns", "0s", "24h", "24h1ns"},
	"workers":           {"-1", "0", "16", "17"},
	"channel-rate":      {"0", "1", "1000000", "1000001"},
}

func TestHooksServeAtBothEndsOfEachRange(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	endpoint := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(endpoint.Close)
	line := "hooks serve --events message,undelivered --endpoints " + s.endpoint + " --url " + endpoint.URL +
		" --secret-file " + s.file(signature.NewSecret())
	var names atomic.Int32
	atBothEnds(t, hooksRanges, line+" --name beyond", func(t *testing.T, flag string) {
		admin := freeAddresses(t, 1)[0]
		startServer(t, admin, line, flag, "--hooks-admin-listen", admin, "--name", fmt.Sprint("h", names.Add(1)))
	})
}

func TestHooksRefuseWrongSettings(t *testing.T) {
	t.Parallel()
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	s := shellOfNode(t)
	serve := "hooks serve --name h --url http://127.0.0.1:1 --hooks-admin-listen " + freeAddresses(t, 1)[0] +
		" --endpoints " + s.endpoint + " --secret-file " + s.file(signature.NewSecret())
	for line, want := range map[string]string{
		serve + " --name=":                                         "--name must be 1 to 64",
		serve + " --name a/b":                                      "--name must be 1 to 64",
		serve + " --url ftp://al:hunter2@example.com":              "--url must be an address",
		serve + " --url http://192.0.2.1/hooks":                    "confirm with --insecure",
		serve + " --url-ca ca.crt":                                 "--url-ca needs a --url with https",
		serve + " --events message,typing":                         `--events has "typing"`,
		serve + " --events message,reacted":                        "reacted, which needs undelivered",
		"dev --data-dir=unused --hooks-events corrected":           "needs --hooks",
		serve + " --notify-unread":                                 "needs undelivered in --events",
		"dev --data-dir=unused --hooks-notify-unread":              "needs --hooks",
		serve + " --workers 2":                                     "--workers needs undelivered",
		serve + " --channel-posts topic":                           "--channel-posts needs undelivered",
		serve + " --channel-posts all":                             "there are named, topic, members",
		serve + " --events=":                                       "--events must have",
		serve + " --prefix hooks/h":                                "--prefix must not begin",
		serve + " --secret-file=":                                  "--secret-file must be given",
		serve + " --secret-file " + s.file("hunter2"):              "--secret-file: ",
		"hooks status a/b --endpoints " + s.endpoint:               "the name of a hook must be",
		"dev --data-dir=unused --before-append http://127.0.0.1:1": "needs --gateways",
		"dev --data-dir=unused --hooks localhost:80":               "--hooks must be an address",
	} {
		got := runLine(ended, line)
		if got.status != exit.Usage || !strings.Contains(got.err, want) || strings.Contains(got.err, "hunter2") {
			t.Errorf("%s: status %d, %q; want %q", line, got.status, got.err, want)
		}
	}
}

func TestHooksOverTLS(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	bodies := make(chan string, 100)
	endpoint := httptest.NewTLSServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		bodies <- string(body)
	}))
	t.Cleanup(endpoint.Close)
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: endpoint.Certificate().Raw})
	admin := freeAddresses(t, 1)[0]
	startServer(t, admin, "hooks serve --name tls", "--endpoints", s.endpoint, "--hooks-admin-listen", admin,
		"--url", endpoint.URL, "--url-ca", s.file(string(authority)), "--secret-file", s.file(signature.NewSecret()))
	s.want(0, "append conv/1 hello")
	select {
	case body := <-bodies:
		if !strings.Contains(body, `"body":"hello"`) {
			t.Errorf("the body is %s", body)
		}
	case <-time.After(hangTimeout):
		t.Fatal("no request has come")
	}
	got := runLine(t.Context(), "hooks status -o jsonl --timeout 1m --endpoints "+s.endpoint)
	if !strings.HasPrefix(got.out, `{"name":"tls","status":"`) {
		t.Errorf("the status is %+v", got)
	}
	got = runLine(t.Context(), "hooks status nope --timeout 1m --endpoints "+s.endpoint)
	if got.status != exit.Failed || !strings.Contains(got.err, `there is no hook "nope"`) {
		t.Errorf("the status of an unknown hook is %+v", got)
	}
}
