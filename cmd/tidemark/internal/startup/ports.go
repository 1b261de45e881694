package startup

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/reload"
)

// Ports are the settings of a server in front of the cluster: a gateway, or a search server.
type Ports struct {
	// Listen serves callers, and AdminListen operators, each as HOST:PORT.
	Listen, AdminListen string
	// Cert and Key are the files of the certificate for Listen; empty for no TLS.
	Cert, Key string
	// MinTLS is the oldest version of TLS at Listen: 1.2, or 1.3, which empty means too.
	MinTLS string
	// Insecure confirms that Listen may be beyond loopback without TLS, or although the cluster lets anybody in.
	Insecure bool
}

// Role is how the Ports of one kind of server differ from those of another.
type Role struct {
	// Flags is the X of --X-listen, --X-cert, --X-key and --X-min-tls. AdminFlag sets AdminListen.
	Flags, AdminFlag string
	// IfOpen says what callers could do if the cluster let anybody in.
	IfOpen string
	// HTTP2 serves HTTP/2 too, with and without TLS, as gRPC needs.
	HTTP2 bool
}

func (r Role) flag(name string) string { return "--" + r.Flags + "-" + name }

// Check returns whether only loopback protects the server. secure says that the cluster has certificates.
func (p *Ports) Check(r Role, secure bool) (localOnly bool, err error) {
	listen := r.flag("listen")
	err = errors.Join(CheckAddress(listen, p.Listen, false), CheckAddress(r.AdminFlag, p.AdminListen, false))
	local := IsLoopback(p.Listen)
	switch {
	case err != nil:
	case (p.Cert == "") != (p.Key == ""):
		err = exit.Usagef("%s and %s must be given together", r.flag("cert"), r.flag("key"))
	case tlsVersions[p.MinTLS] == 0:
		err = exit.Usagef("%s must be 1.2 or 1.3; it is %q", r.flag("min-tls"), p.MinTLS)
	case p.MinTLS == "1.2" && p.Cert == "":
		err = exit.Usagef("%s needs %s: without a certificate the port has no TLS", r.flag("min-tls"), r.flag("cert"))
	case local || p.Insecure:
	case !secure:
		err = exit.Usagef("%s %s is not on loopback, and without certificates in the cluster %s; "+
			"sign in to a secure cluster, or confirm with --insecure", listen, p.Listen, r.IfOpen)
	case p.Cert == "":
		err = exit.Usagef("%s %s is not on loopback, and tokens would cross the network in the clear; "+
			"give %s, or confirm with --insecure if a proxy encrypts", listen, p.Listen, r.flag("cert"))
	}
	return local && !secure, err
}

// OpenCertificate reads Cert and Key. It returns nil if the port has no TLS.
func (p *Ports) OpenCertificate(r Role) (*reload.Files[tls.Certificate], error) {
	if p.Cert == "" {
		return nil, nil
	}
	certificate, err := pki.OpenKeyPair(p.Cert, p.Key)
	if err != nil {
		return nil, CredentialsError(fmt.Errorf("%s and %s: %w", r.flag("cert"), r.flag("key"), err))
	}
	return certificate, nil
}

// tlsVersions are the values of Ports.MinTLS.
var tlsVersions = map[string]uint16{"": tls.VersionTLS13, "1.3": tls.VersionTLS13, "1.2": tls.VersionTLS12}

// suitesOfTLS12 have forward secrecy and authenticated encryption, as all suites of TLS 1.3 do.
var suitesOfTLS12 = []uint16{
	tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
	tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
	tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, tls.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
}

// secured returns a listener that speaks TLS. Callers show no certificates, and the server's may be of any authority.
func (p *Ports) secured(l net.Listener, r Role, certificate *reload.Files[tls.Certificate]) net.Listener {
	protocols := []string{"http/1.1"}
	if r.HTTP2 {
		protocols = []string{"h2", "http/1.1"}
	}
	return tls.NewListener(l, &tls.Config{
		MinVersion: tlsVersions[p.MinTLS], CipherSuites: suitesOfTLS12, NextProtos: protocols,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return certificate.Current(), nil },
	})
}
