package accesscmd

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/devusers"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/examples/chat"
)

const tokenHelp = `Print a JSON Web Token with which NAME signs in as user:NAME. It is for a cluster of
"tidemark dev --secure" with --users or --chat, whose key it reads from --data-dir. It calls no server.

With --signing-key, it uses your own key. The issuer is always chat, and the audience tidemark.
In production, your backend or identity provider issues the tokens: see docs/build/sign-in.md.`

// maxTokenLife is longer than anybody develops with one token.
const maxTokenLife = 365 * 24 * time.Hour

type signingFlags struct {
	dataDir, keyFile, device string
	life                     time.Duration
}

type tokenJSON struct {
	Token     string             `json:"token"`
	Principal tidemark.Principal `json:"principal"`
	Expires   time.Time          `json:"expires"`
}

func tokenCommand(a *kit.App) *cobra.Command {
	var f signingFlags
	cmd := &cobra.Command{
		Use:   "token NAME",
		Short: "Sign a user's token for development",
		Long:  tokenHelp,
		Example: `  tidemark token ann > ann.token
  tidemark token ann --device phone --valid-for 5m --signing-key token.key`,
		Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error { return runToken(a, f, args[0]) },
	}
	flags := cmd.Flags()
	flags.StringVar(&f.dataDir, "data-dir", kit.DevDataDir, "data `directory` of the local cluster")
	flags.StringVar(&f.keyFile, "signing-key", "", "sign with the private Ed25519 key in this PEM `file` instead")
	flags.StringVar(&f.device, "device", "", "`name` of the token's device, for the claim sid")
	flags.DurationVar(&f.life, "valid-for", 24*time.Hour, "time until the token expires, 1s to 8760h")
	return cmd
}

func runToken(a *kit.App, f signingFlags, name string) error {
	user, err := devusers.Parse(name)
	if err != nil {
		return exit.Usagef("%v", err)
	}
	if f.life < time.Second || f.life > maxTokenLife {
		return exit.Usagef("--valid-for must be 1s to 8760h; it is %v", f.life)
	}
	key, err := chat.ReadKey(cmp.Or(f.keyFile, kit.SigningKeyFile(f.dataDir)))
	if errors.Is(err, fs.ErrNotExist) && f.keyFile == "" {
		return fmt.Errorf(`%s has no key for tokens: run "tidemark dev --secure --users %s" first, `+
			"or give --data-dir or --signing-key", f.dataDir, name)
	}
	if err != nil {
		return err
	}
	expires := time.Now().Add(f.life).UTC().Truncate(time.Second)
	token, err := devusers.Token(key, user, f.device, expires)
	if err != nil {
		return err
	}
	if a.Global.Output != kit.OutputTable {
		return a.PrintJSON(tokenJSON{Token: token, Principal: user, Expires: expires})
	}
	_, err = fmt.Fprintln(a.Out, token)
	return err
}
