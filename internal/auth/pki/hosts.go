package pki

import (
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
)

// OtherHosts returns the hosts that a certificate in the authority's directory has beyond the listed ones and
// NodesName. A renewal adds them, or their callers would fail. base is node-ID or server-NAME. A certificate that is
// missing or damaged has no hosts.
func (a *Authority) OtherHosts(base string, listed []string) []string {
	certificates, err := ReadCertificates(filepath.Join(a.dir, url.PathEscape(base)+".crt"))
	if err != nil {
		return nil
	}
	hosts := certificates[0].DNSNames
	for _, ip := range certificates[0].IPAddresses {
		hosts = append(hosts, ip.String())
	}
	return WithoutHosts(hosts, append(slices.Clip(listed), NodesName(a.cluster())))
}

// WithoutHosts returns the hosts that are not among the dropped ones, however each is spelled.
func WithoutHosts(hosts, dropped []string) []string {
	return slices.DeleteFunc(slices.Clone(hosts), func(host string) bool {
		ip := net.ParseIP(host)
		return slices.ContainsFunc(dropped, func(other string) bool {
			return strings.EqualFold(host, other) || (ip != nil && ip.Equal(net.ParseIP(other)))
		})
	})
}
