//go:build e2e

package e2e

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"tidemark/testbed/must"
)

var (
	// callRow matches a row of a table that has a call, its request and its answer.
	callRow    = regexp.MustCompile("(?m)^\\| (.+) \\| `(\\w+)` \\| `(\\{.+\\})` \\| `(.+)` \\|$")
	answeredID = regexp.MustCompile(`"message_id":"([^"]+)"`)
)

// Each row of the page's tables is one call, and gets the answer that the row shows.
func TestExistingServerPage(t *testing.T) {
	t.Parallel()
	const name = "docs/build/existing-server.md"
	c, page := start(t, 1), readRoot(t, name)
	c.runConsole(name, 2, "tidemark append", program+" append")
	rows := callRow.FindAllStringSubmatch(page, -1)
	if requests := strings.Count(page, "| `{"); len(rows) != requests || requests < 20 {
		t.Fatalf("found %d rows for %d requests", len(rows), requests)
	}
	for _, row := range rows {
		need, want := row[1], strings.ReplaceAll(row[4], "`", "")
		answer := c.callByHTTP(row[2], row[3])
		if field, value, ok := strings.Cut(want, ": "); ok {
			if !strings.Contains(answer, `"`+field+`":"`+value+`"`) {
				t.Errorf("%s: the answer lacks %s: %s", need, want, answer)
			}
			continue
		}
		var ids []string
		for _, id := range answeredID.FindAllStringSubmatch(answer, -1) {
			ids = append(ids, id[1])
		}
		if got := strings.Join(ids, " "); got != want {
			t.Errorf("%s: the answer has %q, and the page shows %q", need, got, want)
		}
		if row[2] == "ListCursors" {
			wantTimesOfNewestMessages(t, answer)
		}
	}
}

// callByHTTP returns the answer to a call of the timeline service, without white space.
func (c *testCluster) callByHTTP(method, request string) string {
	address := "http://" + c.Nodes[0].HTTPListen + "/tidemark.v1.TimelineService/" + method
	response := must.Get(http.Post(address, "application/json", strings.NewReader(request)))
	defer response.Body.Close()
	body := must.Get(io.ReadAll(response.Body))
	var compact bytes.Buffer
	if err := json.Compact(&compact, body); err != nil || response.StatusCode != http.StatusOK {
		c.t.Fatalf("%s %s: got %s %s", method, request, response.Status, body)
	}
	return compact.String()
}

func wantTimesOfNewestMessages(t *testing.T, answer string) {
	var list struct {
		Cursors []struct {
			Last    string `json:"last_server_time"`
			Preview struct {
				Newest struct {
					Time string `json:"server_time"`
				}
			}
		}
	}
	if err := json.Unmarshal([]byte(answer), &list); err != nil {
		t.Fatal(err)
	}
	for _, cursor := range list.Cursors {
		if cursor.Last == "" || cursor.Last != cursor.Preview.Newest.Time {
			t.Errorf("last_server_time is not that of the newest message: %s", answer)
		}
	}
}
