package chat

import (
	"compress/gzip"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/rpc/rpctest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func serve(b *Backend, method, url, body string, header ...string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(method, url, strings.NewReader(body)), httptest.NewRecorder()
	if len(header) > 0 {
		r.Header.Set(header[0], header[1])
	}
	b.ServeHTTP(w, r)
	return w
}

// conversations returns the last SeqID of each conversation of a user.
func conversations(t *testing.T, c *client.Client, user tidemark.ReaderID) (lasts []tidemark.SeqID) {
	for cursor, err := range c.ReaderCursors(t.Context(), user) {
		lasts = append(lasts, must(cursor, err).Last)
	}
	return lasts
}

const site = "http://127.0.0.1:7408"

func TestBackend(t *testing.T) {
	c := must(client.New(rpctest.Start(t, 1, rpctest.Options{}).Addresses()))
	defer c.Close()
	b := must(New(t.Context(), c, []string{"ws://127.0.0.1:7405"}, ""))
	post := func(path, body string) (result string) {
		t.Helper()
		w := serve(b, "POST", site+path, body)
		if err := json.Unmarshal(w.Body.Bytes(), &result); err != nil {
			t.Fatalf("%s %s: %d %s", path, body, w.Code, w.Body)
		}
		return result
	}

	post("/api/sign-in", `{"user": "zoë"}`)
	before := conversations(t, c, "zoë")
	post("/api/sign-in", `{"user": "zoë"}`)
	must(New(t.Context(), c, nil, ""))
	if after := conversations(t, c, "zoë"); len(before) != 5 || !slices.Equal(before, after) {
		t.Errorf("the groups end at %v, and after a second start and sign-in at %v; want the same five", before, after)
	}

	direct := post("/api/conversations", `{"members": ["ann", "bob"]}`)
	if again := post("/api/conversations", `{"members": ["bob", "ann"]}`); again != direct {
		t.Errorf("two people have the direct conversations %s and %s", direct, again)
	}
	group := post("/api/conversations", `{"title": "Lunch", "members": ["ann"]}`)
	post("/api/members", `{"conversation": "`+group+`", "members": ["cy"]}`)
	first := must(c.Get(t.Context(), tidemark.TimelineID(group), aboutSeq))
	if got, want := string(first.Payload), `{"title":"Lunch","members":["ann","cy"]}`; got != want {
		t.Errorf("the group is about %s; want %s", got, want)
	}
	sent := must(c.Append(t.Context(), client.Draft{Timeline: first.Timeline}, client.FanOut()))
	if listed := conversations(t, c, "cy"); sent.Inboxes != 2 || len(listed) != 1 {
		t.Errorf("a message reaches %d inboxes, and the new member lists %v; want 2 and one", sent.Inboxes, listed)
	}

	for _, refused := range []struct {
		url, body string
		header    []string
		want      int
	}{
		{site + "/api/sign-in", `{"user": "a#b"}`, nil, http.StatusBadRequest},
		{site + "/api/sign-in", `{`, nil, http.StatusBadRequest},
		{site + "/api/conversations", `{"members": ["a", "b", "c"]}`, nil, http.StatusBadRequest},
		{site + "/api/members", `{"conversation": "` + direct + `", "members": ["cy"]}`, nil, http.StatusBadRequest},
		{site + "/api/members", `{"conversation": "conv/none", "members": ["cy"]}`, nil, http.StatusNotFound},
		{site + "/api/sign-in", `{"user": "a"}`, []string{"Sec-Fetch-Site", "cross-site"}, http.StatusForbidden},
		{"http://rebound.example:7408/api/sign-in", `{"user": "a"}`, nil, http.StatusForbidden},
	} {
		if w := serve(b, "POST", refused.url, refused.body, refused.header...); w.Code != refused.want {
			t.Errorf("%+v: got %d %s", refused, w.Code, w.Body)
		}
	}
	w := serve(b, "GET", site+"/", "")
	if policy := w.Header().Get("Content-Security-Policy"); w.Code != 200 || !strings.HasSuffix(policy, ":7405") {
		t.Errorf("the page has status %d and the policy %q", w.Code, policy)
	}
}

func TestSeedIsRealChat(t *testing.T) {
	type line struct{ Sender, Body string }
	file := must(os.Open("../../testdata/irc-sample.jsonl.gz"))
	defer file.Close()
	sample := map[line]bool{}
	for lines := json.NewDecoder(must(gzip.NewReader(file))); ; {
		var l line
		if err := lines.Decode(&l); err == io.EOF {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		sample[l] = true
	}
	var seeds []seed
	if err := json.Unmarshal(seedJSON, &seeds); err != nil {
		t.Fatal(err)
	}
	for _, s := range seeds {
		for _, m := range s.Messages {
			if !sample[line{m.Sender, m.Body}] || !slices.Contains(s.Members, m.Sender) {
				t.Errorf("message %s is not in the sample, or not from a member", m.ID)
			}
		}
	}
}
