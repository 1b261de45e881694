package deployment

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/internal/auth/pki"
	"tidemark/internal/files/durable"
	"tidemark/internal/files/textfile"
	"tidemark/messenger/hooks/signature"
)

const authorityLifetime = 10 * 365 * 24 * time.Hour

// renewAll is the name that renews everything.
const renewAll = "all"

// issuer makes the credentials that a directory lacks, and renews those that are due or asked for.
type issuer struct {
	*Deployment
	dir       *Directory
	renew     []string
	authority *pki.Authority
	// unlisted has a note for each certificate with hosts that the file lacks.
	unlisted []string
}

func (i *issuer) asked(name string) bool {
	return slices.Contains(i.renew, name) || slices.Contains(i.renew, renewAll)
}

// due reports whether the last third of a lifetime has begun.
func due(expires time.Time, lifetime time.Duration) bool {
	return !expires.IsZero() && time.Until(expires) < lifetime/3
}

func (i *issuer) openAuthority() (err error) {
	certs := i.dir.in("certs")
	if !exists(certs) {
		if err := i.createAuthority(certs); err != nil {
			return err
		}
	}
	if i.authority, err = pki.OpenAuthority(certs); err != nil {
		return err
	}
	if err := i.checkOwns(i.dir); err != nil {
		return err
	}
	return errors.Join(i.writeTrust("ca.crt"), i.writeTrust("ca.crl"))
}

// createAuthority leaves a whole authority or none.
func (i *issuer) createAuthority(certs string) error {
	if exists(i.dir.in("machines")) || exists(i.dir.in(ledgerFile)) {
		return fmt.Errorf("%s is missing; restore it, because the machines would not trust a new authority", certs)
	}
	unfinished := certs + ".unfinished"
	if err := errors.Join(os.RemoveAll(unfinished), os.Mkdir(unfinished, 0o700)); err != nil {
		return err
	}
	if _, err := pki.NewAuthority(unfinished, i.cluster, authorityLifetime); err != nil {
		return err
	}
	return errors.Join(os.Rename(unfinished, certs), durable.SyncDir(i.dir.path))
}

// writeTrust joins a file of the authority with that of a second one, which exists while the authority changes.
func (i *issuer) writeTrust(name string) error {
	own, err := textfile.Read(i.dir.in("certs", name))
	if err != nil {
		return err
	}
	other, err := textfile.Read(i.dir.in("also-trusted", name))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	_, err = put(i.dir.in(name), append(own, other...))
	return err
}

// keeps reports whether a certificate needs no renewal.
func (i *issuer) keeps(files pki.Files, renewedAs string, hosts ...string) bool {
	expires, err := i.authority.Verify(files, hosts)
	// No certificate outlives its authority.
	lifetime := min(i.certificateLifetime, time.Until(i.authority.Expires()))
	return err == nil && !due(expires, lifetime) && !i.asked(renewedAs)
}

func (i *issuer) adminCertificate() (err error) {
	if i.keeps(i.dir.Admin(), admin) {
		return nil
	}
	if err := i.setAside("client-" + admin); err != nil {
		return err
	}
	_, err = i.authority.IssueClient(admin, i.certificateLifetime)
	return err
}

// pairAt returns the certificate and the key whose paths differ in their extension.
func pairAt(stem string) pki.Files { return pki.Files{Cert: stem + ".crt", Key: stem + ".key"} }

// setAside keeps a certificate that is about to be replaced, because only its file can be revoked.
func (i *issuer) setAside(name string) error {
	old := pairAt(i.dir.in("certs", name))
	if _, invalid := i.authority.Verify(old, nil); invalid != nil {
		return nil
	}
	certificates, err := pki.ReadCertificates(old.Cert)
	if err != nil {
		return err
	}
	kept := pairAt(i.dir.in("certs", "replaced", name, certificates[0].SerialNumber.Text(16)))
	for _, move := range [][2]string{{old.Key, kept.Key}, {old.Cert, kept.Cert}} {
		content, err := os.ReadFile(move[0])
		if err == nil {
			_, err = put(move[1], content)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// validAmong returns the certificates that nodes still accept, of those that a pattern matches below certs.
func (i *issuer) validAmong(pattern string) (paths []string) {
	names, _ := fs.Glob(os.DirFS(i.dir.in("certs")), pattern) // it fails only for a malformed pattern
	for _, name := range names {
		files := pairAt(i.dir.in("certs", strings.TrimSuffix(name, ".crt")))
		if _, invalid := i.authority.Verify(files, nil); invalid == nil {
			paths = append(paths, files.Cert)
		}
	}
	return paths
}

func (i *issuer) certificate(s *server) (pki.Files, error) {
	hosts := append([]string{s.machine.host}, s.hosts...)
	prefix, name, issue := "server-", s.id(), i.authority.IssueServer
	var shared []string
	if s.kind == node {
		prefix, name, issue = "node-", s.machine.name, i.authority.IssueNode
		if host, _, _ := net.SplitHostPort(s.settings.text("advertise")); host != "" && host != s.machine.host {
			hosts = append(hosts, host)
		}
		shared = []string{pki.NodesName(i.cluster)}
	}
	others := i.authority.OtherHosts(prefix+name, hosts)
	if len(others) > 0 {
		i.unlisted = append(i.unlisted, fmt.Sprintf("The certificate of %s keeps %s, which the file does not list. "+
			"List such a name in %s, or remove it with `tidemark cert %s %s --dir %s --drop-host NAME`.", s.id(),
			strings.Join(others, ", "), hostsKey, strings.TrimSuffix(prefix, "-"), name, i.dir.in("certs")))
	}
	files := pairAt(i.dir.in("certs", prefix+name))
	if i.keeps(files, s.machine.name, slices.Concat(hosts, shared)...) {
		return files, nil
	}
	if s.kind == node { // Only nodes read the revocation list, and they accept no other server's certificate.
		if err := i.setAside(prefix + name); err != nil {
			return pki.Files{}, err
		}
	}
	files, err := issue(name, append(hosts, others...), i.certificateLifetime)
	if errors.Is(err, tidemark.ErrInvalid) {
		err = &Mistake{cmp.Or(s.hostsLine, s.machine.line), fmt.Errorf("%s: %w", s.id(), err)}
	}
	return files, err
}

// key makes sure that a holder has a key, and reports whether the cluster has had it.
func (i *issuer) key(h holder) (applied bool, err error) {
	key, err := i.dir.readKey(h.id)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	expires, applied := i.dir.ledger.Keys[key.name]
	if err == nil && !due(expires, cmp.Or(i.keyLifetime, tidemark.MaxKeyLifetime)) && !i.asked(h.renewedAs) {
		return applied, nil
	}
	if i.asked(h.renewedAs) {
		delete(i.dir.ledger.Aged, h.id)
	} else if applied {
		i.dir.ledger.Aged[h.id] = key.name
	}
	if i.dir.ledger.Founders != nil { // Before the first apply there is no ledger.
		if err := i.dir.saveLedger(); err != nil {
			return false, err
		}
	}
	_, err = put(i.dir.keyFile(h.id), []byte(tidemark.NewAPIKey()+"\n"))
	return false, err
}

// signingSecret returns the file of a secret that the backend has too. It is never renewed here for that reason.
func (i *issuer) signingSecret(name string) (path string, err error) {
	if path = i.dir.in("secrets", name+".secret"); !exists(path) {
		_, err = put(path, []byte(signature.NewSecret()+"\n"))
	}
	return path, err
}

// credentials returns the files that a server needs, by their flags.
func (i *issuer) credentials(s *server) (map[string]string, error) {
	files := map[string]string{"ca": i.dir.in("ca.crt"), "token-file": i.dir.keyFile(s.id())}
	var err error
	switch s.kind {
	case node:
		files = map[string]string{"tls-ca": i.dir.in("ca.crt"), "tls-crl": i.dir.in("ca.crl")}
	case gateway:
		if s.settings.text("before-append") != "" && s.settings.text("before-append-secret-file") == "" {
			files["before-append-secret-file"], err = i.signingSecret("before-append")
		}
	case hook:
		if s.settings.text("secret-file") == "" {
			files["secret-file"], err = i.signingSecret(s.principal())
		}
	}
	if err != nil || s.tls == "" {
		return files, err
	}
	if s.settings[s.tls+"-cert"].line+s.settings[s.tls+"-key"].line > 0 {
		if len(s.hosts) > 0 {
			err = mistakef(s.hostsLine, "%s cannot change your own %s-cert; remove one of them", hostsKey, s.tls)
		}
		return files, err
	}
	pair, err := i.certificate(s)
	files[s.tls+"-cert"] = pair.Cert
	files[s.tls+"-key"] = pair.Key
	return files, err
}
