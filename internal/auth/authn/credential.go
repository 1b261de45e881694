// Package authn decides who a caller is: by the certificate of its connection, an API key, or a JSON Web
// Token. It verifies all of them locally and never waits, so a door can ask before it reads a request.
//
// Package access decides what the caller may do.
package authn

import (
	"encoding/binary"
	"errors"

	"tidemark"
)

// Method is the way in which a caller has proved who it is. Nodes send the values to each other: never
// renumber them.
type Method uint8

const (
	// Anonymous is a caller without credentials on a node that allows that. It may do everything but
	// change access.
	Anonymous Method = iota
	// Certificate, Key and Token prove a principal.
	Certificate
	Key
	Token
	// Joiner is the certificate of a node on a client port. The node may only ask to become a member.
	Joiner
	// Member is a member on the port between members, when it speaks for itself.
	Member
	methods
)

// String returns the name of the method in the audit trail and the API.
func (m Method) String() string {
	return [methods]string{"anonymous", "certificate", "key", "token", "node", "member"}[m]
}

// Credential is what is left of a proof after it was verified. It holds no secret.
type Credential struct {
	Method Method
	// Name is a principal, or the id of a Joiner or a Member. That of a Key follows from Hash.
	Name string
	// Issued is what a revocation of the principal goes by. Expires is the first moment at which the
	// credential is refused; 0 for never.
	Issued, Expires tidemark.Time
	Hash            tidemark.KeyHash
	// From is the address of the caller's connection.
	From string
}

// Encode returns the credential for a call that a node passes on to the leader:
//
//	method u8  issued i64  expires i64  hash 32 bytes  length u8  name  from
func (c *Credential) Encode() string {
	b := binary.BigEndian.AppendUint64([]byte{byte(c.Method)}, uint64(c.Issued))
	b = append(binary.BigEndian.AppendUint64(b, uint64(c.Expires)), c.Hash[:]...)
	return string(append(b, byte(len(c.Name)))) + c.Name + c.From
}

var errMalformed = errors.New("the forwarded credential is malformed")

func decodeCredential(encoded string) (c Credential, err error) {
	const fixed = 1 + 8 + 8 + len(c.Hash) + 1
	if len(encoded) < fixed || Method(encoded[0]) >= methods || len(encoded) < fixed+int(encoded[fixed-1]) {
		return c, errMalformed
	}
	head, nameEnd := []byte(encoded[:fixed]), fixed+int(encoded[fixed-1])
	return Credential{
		Method:  Method(head[0]),
		Issued:  tidemark.Time(binary.BigEndian.Uint64(head[1:])),
		Expires: tidemark.Time(binary.BigEndian.Uint64(head[9:])),
		Hash:    tidemark.KeyHash(head[17:]), Name: encoded[fixed:nameEnd], From: encoded[nameEnd:],
	}, nil
}
