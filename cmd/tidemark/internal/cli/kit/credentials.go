package kit

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"tidemark"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
)

// TokenVariable may hold an API key or a JSON Web Token. No flag does, because other users see command lines.
const TokenVariable = "TIDEMARK_TOKEN"

// CredentialFlags say how a command signs in.
type CredentialFlags struct {
	files     pki.Files
	tokenFile string
	tls       bool
}

func (c *CredentialFlags) register(flags *pflag.FlagSet) {
	flags.StringVar(&c.files.CA, "ca", "", "connect by TLS, and trust the authorities in this `file`")
	flags.BoolVar(&c.tls, "tls", false, "connect by TLS, and trust the authorities of the system")
	flags.StringVar(&c.files.Cert, "cert", "", "sign in with the certificate in this `file`")
	flags.StringVar(&c.files.Key, "cert-key", "", "`file` with the private key of --cert")
	flags.StringVar(&c.tokenFile, "token-file", "",
		"sign in with the API key or JSON Web Token in this `file`, or set "+TokenVariable)
}

// Given returns the flags that are set.
func (c *CredentialFlags) Given() (flags []string) {
	for flag, set := range map[string]bool{
		"--tls": c.tls, "--ca": c.files.CA != "", "--cert": c.files.Cert != "", "--cert-key": c.files.Key != "",
		"--token-file": c.tokenFile != "",
	} {
		if set {
			flags = append(flags, flag)
		}
	}
	slices.Sort(flags)
	return flags
}

// Read returns credentials that follow their files. Any credential turns TLS on.
func (c *CredentialFlags) Read() (signin.Credentials, error) {
	if (c.files.Cert == "") != (c.files.Key == "") {
		return signin.Credentials{}, exit.Usagef("--cert and --cert-key must be given together")
	}
	token := strings.TrimSpace(strings.TrimPrefix(os.Getenv(TokenVariable), "\ufeff"))
	if len(c.Given()) == 0 && token == "" {
		return signin.Credentials{}, nil
	}
	credentials, err := signin.Open(c.files, c.tokenFile)
	if err != nil {
		return credentials, c.usageError(err)
	}
	if c.tokenFile == "" {
		credentials.Token = token
	}
	return credentials, nil
}

// usageError never quotes a token that was given in place of its file.
func (c *CredentialFlags) usageError(err error) error {
	unreadable, ok := errors.AsType[*fs.PathError](err)
	switch {
	case !ok || unreadable.Path != c.tokenFile:
		return &exit.UsageError{Err: err}
	case tidemark.IsAPIKey(c.tokenFile) || strings.HasPrefix(c.tokenFile, "eyJ"): // `{"` in base64
		return exit.Usagef("--token-file names a file; put the token itself into %s", TokenVariable)
	}
	return exit.Usagef("--token-file: %w", err)
}
