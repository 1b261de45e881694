package cli

import (
	"os"
	"strings"

	"github.com/spf13/pflag"

	"tidemark"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/pki"
	"tidemark/internal/signin"
)

// tokenVariable may hold an API key or a JSON Web Token. No flag does, because other users see command lines.
const tokenVariable = "TIDEMARK_TOKEN"

// credentialFlags say how a command signs in.
type credentialFlags struct {
	files     pki.Files
	tokenFile string
	tls       bool
}

func (c *credentialFlags) register(flags *pflag.FlagSet) {
	flags.StringVar(&c.files.CA, "ca", "", "connect by TLS, and trust the authorities in this `file`")
	flags.BoolVar(&c.tls, "tls", false, "connect by TLS, and trust the authorities of the system")
	flags.StringVar(&c.files.Cert, "cert", "", "sign in with the certificate in this `file`")
	flags.StringVar(&c.files.Key, "cert-key", "", "`file` with the private key of --cert")
	flags.StringVar(&c.tokenFile, "token-file", "",
		"sign in with the API key or JSON Web Token in this `file`, or set "+tokenVariable)
}

// read reads the files. Any credential turns TLS on.
func (c *credentialFlags) read() (credentials signin.Credentials, err error) {
	if credentials.Token, err = c.token(); err != nil {
		return credentials, err
	}
	if (c.files.Cert == "") != (c.files.Key == "") {
		return credentials, exit.Usagef("--cert and --cert-key must be given together")
	}
	if c.tls || c.files != (pki.Files{}) || credentials.Token != "" {
		if credentials.TLS, err = c.files.ClientConfig(); err != nil {
			return credentials, &exit.UsageError{Err: err}
		}
	}
	return credentials, nil
}

func (c *credentialFlags) token() (string, error) {
	if c.tokenFile == "" {
		return strings.TrimSpace(os.Getenv(tokenVariable)), nil
	}
	text, err := os.ReadFile(c.tokenFile)
	token := strings.TrimSpace(string(text))
	switch {
	case err != nil && (tidemark.IsAPIKey(c.tokenFile) || strings.HasPrefix(c.tokenFile, "eyJ")): // `{"` in base64
		return "", exit.Usagef("--token-file names a file; put the token itself into %s", tokenVariable)
	case err != nil:
		return "", exit.Usagef("--token-file: %w", err)
	case token == "":
		return "", exit.Usagef("--token-file %s is empty", c.tokenFile)
	}
	return token, nil
}
