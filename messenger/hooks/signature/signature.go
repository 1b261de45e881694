// Package signature signs requests to a backend by the Standard Webhooks specification (standardwebhooks.com), so that
// its libraries verify them.
//
// A secret file has one secret on each line: "whsec_" and 24 to 64 random bytes in base64. Empty lines and lines that
// begin with # are ignored. A request has one signature for each secret, and a receiver accepts it if it knows any of
// them. To rotate, add the new secret to the file, give it to the receiver, and remove the old one.
package signature

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"tidemark/internal/auth/reload"
)

// The headers of a signed request.
const (
	HeaderID        = "Webhook-Id"
	HeaderTimestamp = "Webhook-Timestamp"
	HeaderSignature = "Webhook-Signature"
)

const (
	secretPrefix = "whsec_"
	// The specification sets the size of a secret.
	minSecretBytes = 24
	maxSecretBytes = 64
	// maxSecrets bounds the size of the header and the work for each request. A rotation needs two.
	maxSecrets = 8
)

// keys are the decoded secrets, in the order of their lines.
type keys [][]byte

// A Signer signs requests. It is safe for concurrent use.
type Signer struct {
	file  *reload.Files[keys] // nil if the secrets are fixed
	fixed *keys
}

// Open returns a signer with the secrets of a file. The signer reads the file again when it changes. While the file is
// missing or wrong, the last good secrets stay in force. No error quotes a secret.
func Open(path string) (*Signer, error) {
	file, err := reload.Open(func(_ *keys, texts []string) (*keys, error) {
		parsed, err := parse(texts[0])
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		return parsed, nil
	}, path)
	if err != nil {
		return nil, err
	}
	return &Signer{file: file}, nil
}

// New returns a signer with fixed secrets. text has the format of a secret file.
func New(text string) (*Signer, error) {
	parsed, err := parse(text)
	if err != nil {
		return nil, err
	}
	return &Signer{fixed: parsed}, nil
}

// NewSecret returns a random secret, as a line of a secret file has it.
func NewSecret() string {
	key := make([]byte, sha256.Size)
	rand.Read(key)
	return secretPrefix + base64.StdEncoding.EncodeToString(key)
}

// Sign sets the three headers for a request with this body. id is the same for each attempt at a request. It must not
// contain a full stop, which separates the signed parts: never use a user's text. now is the time of the attempt.
func (s *Signer) Sign(header http.Header, id string, now time.Time, body []byte) {
	current := s.fixed
	if s.file != nil {
		current = s.file.Current()
	}
	timestamp := strconv.FormatInt(now.Unix(), 10)
	signatures := make([]string, len(*current))
	for i, key := range *current {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(id + "." + timestamp + "."))
		mac.Write(body)
		signatures[i] = "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
	}
	header.Set(HeaderID, id)
	header.Set(HeaderTimestamp, timestamp)
	header.Set(HeaderSignature, strings.Join(signatures, " "))
}

// Reload reads the file now, and reports whether its contents are in force. It makes a Signer a reload.Source.
func (s *Signer) Reload() reload.State {
	if s.file == nil {
		return reload.State{}
	}
	return s.file.Reload()
}

func parse(text string) (*keys, error) {
	var parsed keys
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		key, err := decode(line)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w; %s", i+1, err, howToMake)
		}
		parsed = append(parsed, key)
	}
	switch {
	case len(parsed) == 0:
		return nil, errors.New("there is no secret; " + howToMake)
	case len(parsed) > maxSecrets:
		return nil, fmt.Errorf("there are %d secrets, and at most %d are allowed; remove the old ones",
			len(parsed), maxSecrets)
	}
	return &parsed, nil
}

const howToMake = `make one with: echo "whsec_$(openssl rand -base64 32)"`

func decode(secret string) ([]byte, error) {
	encoded, ok := strings.CutPrefix(secret, secretPrefix)
	if !ok {
		return nil, errors.New("the secret does not begin with " + secretPrefix)
	}
	key, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return nil, errors.New("the secret is not base64 after " + secretPrefix)
	}
	if len(key) < minSecretBytes || len(key) > maxSecretBytes {
		return nil, fmt.Errorf("the secret has %d bytes, and needs %d to %d", len(key), minSecretBytes, maxSecretBytes)
	}
	return key, nil
}
