package web

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// patience bounds each request of a test.
const patience = time.Minute

// site is a door of one node, behind a real HTTP server.
type site struct {
	*httptest.Server
	t    *testing.T
	door *Door
}

func open(t *testing.T, node *rpctest.Node, o Options) *site {
	t.Helper()
	o.API = node.Server.InProcess()
	return serve(t, o)
}

func serve(t *testing.T, o Options) *site {
	t.Helper()
	door, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	return &site{Server: bubble.StartHTTP(t, door, nil), t: t, door: door}
}

// alone returns the door of a cluster of one node.
func alone(t *testing.T) *site {
	return open(t, rpctest.Start(t, 1, rpctest.Options{}).Leader(), Options{})
}

// begin sends a request such as "GET /v1/…" with headers such as "Accept: text/plain".
func (s *site) begin(line, body string, headers ...string) *http.Response {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	s.t.Cleanup(cancel)
	method, path, _ := strings.Cut(line, " ")
	request, err := http.NewRequestWithContext(ctx, method, s.URL+path, strings.NewReader(body))
	if err != nil {
		s.t.Fatal(err)
	}
	for _, header := range headers {
		if name, value, _ := strings.Cut(header, ": "); name == "Host" {
			request.Host = value
		} else {
			request.Header.Add(name, value)
		}
	}
	response, err := s.Client().Do(request)
	if err != nil {
		s.t.Fatalf("%s: %v", line, err)
	}
	return response
}

// answer is a whole response.
type answer struct {
	*http.Response
	t    *testing.T
	body string
}

func (s *site) do(line, body string, headers ...string) answer {
	s.t.Helper()
	response := s.begin(line, body, headers...)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		s.t.Fatalf("%s: %v", line, err)
	}
	return answer{response, s.t, string(text)}
}

const (
	asJSON = "Content-Type: application/json"
	asText = "Content-Type: text/plain"
)

// call does a call of the TimelineService that must succeed.
func (s *site) call(method, request string) {
	s.t.Helper()
	s.do("POST /tidemark.v1.TimelineService/"+method, request, asJSON).want(http.StatusOK, nil)
}

// append appends messages whose payloads are their ids.
func (s *site) append(timeline string, ids ...string) {
	s.t.Helper()
	for _, id := range ids {
		s.do("POST "+timelinePath(timeline)+"/messages", id, asText, KeyHeader+": "+id).want(http.StatusCreated, nil)
	}
}

// want checks the status, and decodes the body unless into is nil.
func (a answer) want(status int, into proto.Message) answer {
	a.t.Helper()
	if a.StatusCode != status {
		a.t.Fatalf("%s %s: got %s %s, want %d", a.Request.Method, a.Request.URL, a.Status, a.body, status)
	}
	if into != nil {
		if err := protojson.Unmarshal([]byte(a.body), into); err != nil {
			a.t.Fatalf("%s: %v", a.body, err)
		}
	}
	return a
}

func (a answer) problem(status int, reason string) *pb.Problem {
	a.t.Helper()
	p := &pb.Problem{}
	a.want(status, p)
	if p.GetTitle() != reason || int(p.GetStatus()) != status || a.Header.Get("Content-Type") != ProblemType {
		a.t.Errorf("%s: got %s as %s, want %s", a.Request.URL, a.body, a.Header.Get("Content-Type"), reason)
	}
	return p
}

// eventReader reads an event stream as a browser does.
type eventReader struct {
	t     *testing.T
	body  io.Closer
	lines *bufio.Scanner
	// id and retry are the last ones that came.
	id, retry string
}

// follow opens an event stream.
func (s *site) follow(path string, headers ...string) *eventReader {
	s.t.Helper()
	response := s.begin("GET "+path, "", append(headers, "Accept: "+EventsType)...)
	if response.StatusCode != http.StatusOK || response.Header.Get("Content-Type") != EventsType {
		body, _ := io.ReadAll(response.Body)
		s.t.Fatalf("%s: %s %s", path, response.Status, body)
	}
	return &eventReader{t: s.t, body: response.Body, lines: bufio.NewScanner(response.Body)}
}

// block reads up to the next empty line.
func (r *eventReader) block() (name, data string) {
	r.t.Helper()
	for r.lines.Scan() {
		switch field, value, _ := strings.Cut(r.lines.Text(), ": "); field {
		case "":
			return name, data
		case "event":
			name = value
		case "data":
			data = value
		case "id":
			r.id = value
		case "retry":
			r.retry = value
		}
	}
	r.t.Fatalf("the stream has ended: %v", r.lines.Err())
	return "", ""
}

// next decodes the next event with a name. It passes over caught_up, and fails at any other.
func (r *eventReader) next(want string, into proto.Message) {
	r.t.Helper()
	for {
		switch name, data := r.block(); name {
		case want:
			if err := protojson.Unmarshal([]byte(data), into); err != nil {
				r.t.Fatal(err)
			}
			return
		case "", "caught_up":
		default:
			r.t.Fatalf("got %s %s, want %s", name, data, want)
		}
	}
}

func (r *eventReader) message() string {
	r.t.Helper()
	m := &pb.Message{}
	r.next("message", m)
	return string(m.GetPayload())
}
