package pki

import (
	"errors"
	"os"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/testbed/must"
)

func TestOnlyNodesGetTheNameOfTheNodes(t *testing.T) {
	const name = "nodes.chat.tidemark.internal"
	a := newAuthority(t, "chat")
	for _, hosts := range [][]string{nil, {"10.0.0.1"}, {name}} {
		c := must.Get(ReadCertificates(must.Get(a.IssueNode("n1", hosts, time.Hour)).Cert))[0]
		if !slices.Equal(c.DNSNames, []string{name}) {
			t.Errorf("a node with the hosts %q has the names %q", hosts, c.DNSNames)
		}
	}
	for _, host := range []string{name, "Nodes.CHAT.tidemark.internal", "*.chat.tidemark.internal"} {
		if _, err := a.IssueServer("g", []string{"g.example", host}, time.Hour); !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("a server with the host %s: %v", host, err)
		}
	}
	if _, err := os.Stat(a.files("server-g").Key); err == nil {
		t.Error("a refusal has left a key")
	}
	for _, files := range []Files{
		must.Get(a.IssueServer("g", []string{"g.chat.tidemark.internal", "*.tidemark.internal"}, time.Hour)),
		must.Get(a.IssueClient(name, time.Hour)),
	} {
		if _, err := a.Verify(files, []string{name}); err == nil {
			t.Errorf("%s is valid for the name of the nodes", files.Cert)
		}
	}
}
