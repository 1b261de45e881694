//go:build e2e

package e2e

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"tidemark/client"
	"tidemark/internal/auth/signin"
	"tidemark/internal/exchange"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

const chatSample = root + "/testdata/irc-sample.jsonl.gz"

// startSearch starts the search server, or starts it again, and returns a client of it.
func (c *testCluster) startSearch(args ...string) pb.SearchServiceClient {
	c.t.Helper()
	addresses := must.Get(localcluster.FreeAddresses(2))
	c.t.Cleanup(func() { localcluster.ReleaseAddresses(addresses...) })
	if err := c.StartSearch(testContext(c.t, patience), addresses[0], addresses[1], args...); err != nil {
		c.t.Fatal(err)
	}
	server, conn := c.Search, must.Get(c.credentials.Dial(addresses[0]))
	c.t.Cleanup(func() { _, _ = conn.Close(), server.Kill() })
	return pb.NewSearchServiceClient(conn)
}

// awaitIndex returns when the index has all that was acknowledged before the call.
func awaitIndex(t *testing.T, service pb.SearchServiceClient) {
	t.Helper()
	called := time.Now()
	eventually(t, 5*patience, func() error {
		age := time.Since(called)
		answer, err := service.Search(t.Context(), &pb.SearchRequest{Timeline: "none"})
		if err == nil && (answer.GetRebuilding() || answer.GetLag().AsDuration() > age) {
			return fmt.Errorf("the index is behind: %v", answer)
		}
		return err
	})
}

// chatBatches reads the file of TIDEMARK_CHAT, or the sample.
func chatBatches(t *testing.T) (batches [][]client.Draft) {
	const size = 500
	export := must.Get(exchange.Open(cmp.Or(os.Getenv("TIDEMARK_CHAT"), chatSample)))
	defer export.Close()
	for n := 0; ; n++ {
		d, _, err := export.Next()
		if errors.Is(err, io.EOF) {
			return batches
		} else if err != nil {
			t.Fatal(err)
		}
		if n%size == 0 {
			batches = append(batches, nil)
		}
		batches[n/size] = append(batches[n/size],
			client.Draft{Timeline: d.Timeline, ID: d.ID, Sender: d.Sender, Payload: d.Payload})
	}
}

// A chat is appended while a search server follows. The server is killed twice and the leader once, each right after
// an append that the index has yet to get. In the end the index has each message once, and words find the same
// messages as a regular expression.
func TestSearchFailover(t *testing.T) {
	c, batches := start(t, 3), chatBatches(t)
	cl, ctx := c.client(), testContext(t, 15*patience)
	service := c.startSearch()
	awaitIndex(t, service)
	for i, batch := range batches {
		must.Get(cl.AppendBatch(ctx, batch))
		var err error
		switch i {
		case len(batches) / 4, len(batches) * 3 / 4:
			err = c.Search.Kill()
			service = c.startSearch()
		case len(batches) / 2:
			err = c.leader(cl).Kill()
		case len(batches)/4 - 2, len(batches)*3/4 - 2: // the next server has a stored position to continue from
			awaitIndex(t, service)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	awaitIndex(t, service)
	for _, word := range []string{"", "ubuntu", "kernel", "sudo", "panic", "привет", "nobodysaysthis"} {
		pattern, want := regexp.MustCompile(`(?i)(^|[^\pL\p{Nd}])`+word+`($|[^\pL\p{Nd}])`), map[string]int{}
		for _, batch := range batches {
			for _, d := range batch {
				if word == "" || pattern.Match(d.Payload) {
					want[string(d.Timeline)+" "+string(d.ID)] = 1
				}
			}
		}
		got := map[string]int{}
		for r, more := (&pb.SearchRequest{Query: word, PageSize: 100}), true; more; more = r.PageToken != "" {
			answer := must.Get(service.Search(ctx, r))
			for _, hit := range answer.GetHits() {
				got[hit.GetTimeline()+" "+hit.GetMessageId()]++
			}
			r.PageToken = answer.GetNextPageToken()
		}
		if t.Logf("%q is in %d messages", word, len(want)); !maps.Equal(got, want) {
			t.Errorf("%q finds %d messages, not the same %d once each", word, len(got), len(want))
		}
	}
	_, metrics, err := localcluster.Get(ctx, signin.Credentials{}.HTTPClient(nil), c.Search.AdminListen, "/metrics")
	if !strings.Contains(string(metrics), "\ntidemark_search_builds_total 0\n") {
		t.Errorf("the last server has not continued from the stored position: %v\n%s", err, metrics)
	}
}

// The commands of the two pages on search print what they show.
func TestSearchPage(t *testing.T) {
	c := start(t, 1)
	service, shell := c.startSearch("--attributes-interval", "50ms"), c.shell()
	commands := transcripts(readRoot(t, "docs/build/search.md") + readRoot(t, "docs/reference/search.md"))
	if len(commands) < 10 {
		t.Fatalf("the page has only %d commands", len(commands))
	}
	t.Setenv("TIDEMARK_SEARCH_URL", "http://"+c.Search.Listen)
	local := strings.NewReplacer("127.0.0.1:7407", c.Search.Listen, "127.0.0.1:7409", c.Search.AdminListen,
		"build/index", filepath.Join(c.dir, "rebuilt"))
	for _, command := range commands {
		awaitIndex(t, service)
		eventually(t, patience, func() error { // attributes come by their own interval
			printed, err := shell(local.Replace(command.line))
			if err == nil && settled(printed) != settled(command.output) {
				return fmt.Errorf("$ %s\nprints\n%s\nand the page shows\n%s", command.line, printed, command.output)
			}
			return err
		})
	}
}

func TestSearchWithTLS(t *testing.T) {
	c := describe(t, 1)
	if err := c.Secure(); err != nil {
		t.Fatal(err)
	}
	c.startAll()
	c.useKey()
	c.cli("", "append", "conv/1", "hello")
	awaitIndex(t, c.startSearch())
	if out := c.cli("", "search", "hello", "--search-url", "https://"+c.Search.Listen); !strings.Contains(out, "[hello]") {
		t.Error(out)
	}
	c.stopAll()
}

func TestSearchIsClosedBeyondLoopback(t *testing.T) {
	serve := []string{"search", "serve", "--search-listen", "0.0.0.0:1"}
	wantFailure(t, tidemark(t, "", serve...), 2, "anybody could find every message")
	wantFailure(t, tidemark(t, "", append(serve, "--tls")...), 2, "in the clear")
}

func TestSearchBench(t *testing.T) {
	out := start(t, 1).cli("", "bench", "search", chatSample,
		"--messages", "500", "--timelines", "5", "--rate", "100", "--warmup", "0", "--duration", "300ms")
	for _, want := range []string{"a phrase", "lag at", "INDEX BYTES/MESSAGE"} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is not in\n%s", want, out)
		}
	}
}
