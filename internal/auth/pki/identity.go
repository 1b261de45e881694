// Package pki is the TLS of a node: what a certificate says, certificates that are read again when
// their files change, the handshakes of all three ports, and a small certificate authority.
//
// A certificate names its holder by a subject alternative name (SAN):
//
//	tidemark://CLUSTER/node/NODE    a node
//	tidemark://CLUSTER/client/NAME  the principal NAME
//	tidemark://CLUSTER/server/NAME  nobody: it only serves the callers of a gateway or a search server
//	any other URI                   the principal with that URI as its name
//	a DNS name                      the member with that host in its Raft address, or else the
//	                                principal with that name
//
// CLUSTER is a name that the operator chooses. It keeps clusters apart that share an authority.
package pki

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"
)

const (
	scheme     = "tidemark"
	nodePath   = "/node/"
	clientPath = "/client/"
	serverPath = "/server/"
)

// Identity is the holder of a certificate.
type Identity struct {
	// Name is the id of a node if Node is set, and a principal otherwise.
	Name string
	Node bool
	// NotBefore and NotAfter bound the validity of the certificate.
	NotBefore, NotAfter time.Time
	// ChainExpires is when the certificate, or one above it, expires. No handshake with it succeeds after that.
	ChainExpires time.Time
}

// claim is what the tidemark URI of a certificate says.
type claim struct {
	cluster, name string
	node          bool
}

// claimOf returns the zero claim for a certificate without a tidemark URI.
func claimOf(c *x509.Certificate) (found claim, err error) {
	for _, uri := range c.URIs {
		if uri.Scheme != scheme {
			continue
		}
		if found != (claim{}) {
			return found, errors.New("the certificate has several tidemark URIs")
		}
		if strings.HasPrefix(uri.Path, serverPath) {
			return found, fmt.Errorf("the certificate is that of the server %q, which is no node and no principal", uri)
		}
		found.cluster = uri.Host
		if name, ok := strings.CutPrefix(uri.Path, nodePath); ok {
			found.name, found.node = name, true
		} else if name, ok := strings.CutPrefix(uri.Path, clientPath); ok {
			found.name = name
		}
		if found.cluster == "" || found.name == "" || uri.User != nil || uri.RawQuery != "" || uri.Fragment != "" {
			return found, fmt.Errorf("the certificate has the URI %q, not tidemark://CLUSTER/node/NODE or "+
				"tidemark://CLUSTER/client/NAME", uri)
		}
	}
	return found, nil
}

func (c claim) uri() *url.URL {
	if c.node {
		return &url.URL{Scheme: scheme, Host: c.cluster, Path: nodePath + c.name}
	}
	return &url.URL{Scheme: scheme, Host: c.cluster, Path: clientPath + c.name}
}

// Members returns the Raft address of each member by its id.
type Members func() map[string]string

// identify returns the holder of a verified certificate, as a node of the cluster sees it. cluster is
// empty if the node's own certificate has no tidemark URI.
func identify(c *x509.Certificate, cluster string, members Members) (Identity, error) {
	id := Identity{NotBefore: c.NotBefore, NotAfter: c.NotAfter}
	claimed, err := claimOf(c)
	switch {
	case err != nil:
		return id, err
	case claimed != claim{} && claimed.cluster != cluster:
		return id, fmt.Errorf("the certificate is for the cluster %q, and that of this node for %q",
			claimed.cluster, cluster)
	case claimed != claim{}:
		id.Name, id.Node = claimed.name, claimed.node
		return id, nil
	}
	switch named := membersNamed(c, members); {
	case len(named) > 1:
		return id, fmt.Errorf("the DNS names of the certificate are those of several members, %q", named)
	case len(named) == 1:
		id.Name, id.Node = named[0], true
	case len(c.URIs) > 0:
		id.Name = c.URIs[0].String()
	case len(c.DNSNames) > 0:
		id.Name = c.DNSNames[0]
	default:
		return id, errors.New("the certificate has neither a URI nor a DNS name")
	}
	return id, nil
}

// membersNamed returns the members whose hosts are DNS names of the certificate. Wildcards do not count:
// one would name all members. Nor does a certificate that is only good for a client.
func membersNamed(c *x509.Certificate, members Members) (ids []string) {
	if len(c.DNSNames) == 0 || !slices.Contains(c.ExtKeyUsage, x509.ExtKeyUsageServerAuth) {
		return nil
	}
	for id, address := range members() {
		host, _, _ := net.SplitHostPort(address)
		host = strings.TrimSuffix(host, ".")
		if slices.ContainsFunc(c.DNSNames, func(name string) bool {
			return name != "" && strings.EqualFold(name, host)
		}) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// ErrNamesNoNode is wrapped by errors about a certificate that is made for a node's host, but cannot identify a node.
var ErrNamesNoNode = errors.New("the other nodes would refuse this certificate")

// checkRecognized returns why other nodes would not take a certificate for that of the node at a Raft address.
func checkRecognized(c *x509.Certificate, nodeID, address string) error {
	if claimed, _ := claimOf(c); claimed.node || address == "" {
		return nil
	}
	if len(membersNamed(c, func() map[string]string { return map[string]string{nodeID: address} })) > 0 {
		return nil
	}
	host, _, _ := net.SplitHostPort(address)
	remedy := fmt.Sprintf("issue one for each node, with the URI tidemark://CLUSTER/node/%s, or with the host "+
		"of its Raft address as a DNS name", nodeID)
	switch {
	case !slices.Contains(c.ExtKeyUsage, x509.ExtKeyUsageServerAuth):
		return fmt.Errorf("%w: it lacks the extended key usage serverAuth; %s", ErrNamesNoNode, usagesRemedy)
	case slices.ContainsFunc(c.DNSNames, func(name string) bool { return strings.HasPrefix(name, "*.") }):
		return fmt.Errorf("%w: a wildcard does not tell one node from another; %s", ErrNamesNoNode, remedy)
	}
	return fmt.Errorf("the DNS names of the certificate, %q, lack the host %q of the node's Raft address; %s",
		c.DNSNames, host, remedy)
}
