package console

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"tidemark/testbed/must"
)

// lateBody holds up a read after its end until resume is closed, as a busy machine may.
type lateBody struct {
	io.ReadCloser
	resume <-chan struct{}
	ended  bool
}

func (b *lateBody) Read(p []byte) (int, error) {
	if b.ended {
		<-b.resume
	}
	n, err := b.ReadCloser.Read(p)
	b.ended = err != nil
	return n, err
}

func TestRemotePassesOnAQuickAnswerWhole(t *testing.T) {
	answer := strings.Repeat("x", 8<<20) // more than the sockets hold
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(w, r.Body)
		io.WriteString(w, answer)
	}))
	defer node.Close()
	handler := must.Get(Remote(Options{}, []string{node.URL}, nil))
	begun := make(chan struct{})
	console := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r = r.Clone(r.Context())
		r.Body = &lateBody{ReadCloser: r.Body, resume: begun}
		handler.ServeHTTP(w, r)
	}))
	defer console.Close()

	url := console.URL + "/nodes/0/tidemark.v1.ClusterService/Status"
	response, err := console.Client().Post(url, "application/json", strings.NewReader("{}"))
	close(begun)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if got, err := io.ReadAll(response.Body); err != nil || string(got) != "{}"+answer {
		t.Errorf("the page gets %d bytes of the answer: %v", len(got), err)
	}
}
