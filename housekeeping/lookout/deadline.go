package lookout

import (
	"cmp"
	"crypto/x509"
	"log/slog"
	"strings"
	"time"
	"unicode"

	"tidemark"
	"tidemark/internal/auth/pki"
)

const day = 24 * time.Hour

// Kind is a kind of credential. The values are in the API and in metrics.
type Kind string

// DESIGN.md describes the kinds.
const (
	NodeCertificate   Kind = "node-certificate"
	ServerCertificate Kind = "server-certificate"
	ClientCertificate Kind = "client-certificate"
	Authority         Kind = "authority"
	RevocationList    Kind = "revocation-list"
	APIKey            Kind = "api-key"
	RotatedKey        Kind = "rotated-key"
	Token             Kind = "token"
)

var kinds = []Kind{
	NodeCertificate, ServerCertificate, ClientCertificate, Authority, RevocationList, APIKey, RotatedKey, Token,
}

// maxNameBytes bounds Name and Holder.
const maxNameBytes = 256

// Deadline is the end of a credential.
type Deadline struct {
	Kind Kind   `json:"kind"`
	Name string `json:"name"`
	// Holder is the node or server that has it in a file; empty for the credentials of callers.
	Holder string `json:"holder,omitempty"`
	// Issued is zero if it is not known.
	Issued  time.Time `json:"issued,omitzero"`
	Expires time.Time `json:"expires"`
}

// OfCertificate returns the deadline of a certificate.
func OfCertificate(kind Kind, holder string, c *x509.Certificate) Deadline {
	name := cmp.Or(c.Subject.CommonName, strings.Join(c.DNSNames, " "), c.Subject.String())
	return Deadline{Kind: kind, Name: FitName(name), Holder: holder, Issued: c.NotBefore, Expires: c.NotAfter}
}

// FitName returns as much of a text as can be a Name or a Holder.
func FitName(text string) string {
	text = strings.ToValidUTF8(text[:min(len(text), maxNameBytes)], "")
	return strings.Join(strings.FieldsFunc(text, unicode.IsControl), " ")
}

// IsNear reports whether it is time to warn.
func (d Deadline) IsNear(now time.Time) bool { return now.After(d.nearFrom()) }

// nearFrom returns when the warning begins. Programs renew short-lived credentials when a fifth or more of their life
// is left, so only the last sixth counts for those kinds.
func (d Deadline) nearFrom() time.Time {
	lead := pki.ExpiryWarning
	if d.Kind == ClientCertificate || d.Kind == Token || d.Kind == RevocationList {
		lead = min(lead, d.Expires.Sub(d.Issued)/6)
	}
	return d.Expires.Add(-lead)
}

// Warn writes the deadline to a log.
func (d Deadline) Warn(logger *slog.Logger) {
	logger.Warn("a credential expires soon, or has expired; renew it",
		"kind", d.Kind, "name", d.Name, "holder", d.Holder, "expires", d.Expires.UTC())
}

// maxReported bounds one report of a server.
const maxReported = 16

// ValidateReport returns a *tidemark.InvalidError unless a server may report the deadlines.
func ValidateReport(all []Deadline) error {
	if len(all) > maxReported {
		return tidemark.Invalid("deadlines", "has %d items; limit is %d", len(all), maxReported)
	}
	for _, d := range all {
		switch {
		case d.Kind != ServerCertificate && d.Kind != Authority && d.Kind != Token:
			return tidemark.Invalid("deadlines.kind", "must be %s, %s or %s", ServerCertificate, Authority, Token)
		case d.Name != FitName(d.Name):
			return tidemark.Invalid("deadlines.name", "must be at most %d bytes of printable text", maxNameBytes)
		case d.Holder == "" || d.Holder != FitName(d.Holder):
			return tidemark.Invalid("deadlines.holder", "must be 1 to %d bytes of printable text", maxNameBytes)
		case d.Expires.IsZero():
			return tidemark.Invalid("deadlines.expires_at", "must be given")
		}
	}
	return nil
}

func earliestFirst(a, b Deadline) int {
	return cmp.Or(a.Expires.Compare(b.Expires),
		cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Holder, b.Holder))
}
