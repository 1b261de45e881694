package accesscmd

import (
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/auth/pki"
)

const year = 365 * 24 * time.Hour

func certCommand(a *kit.App) *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "cert",
		Short: "Make certificates for a cluster",
		Long: `Make an authority, and certificates for nodes, servers and clients, if you have no other source.
These commands work on files, and need no cluster. Keep ca.key away from the nodes: with it, anybody
can become a node or an admin.`,
		Example: `  tidemark cert ca --cluster chat
  tidemark cert node n1 --host 10.0.0.1 --host n1.example.com
  tidemark cert client admin`,
	}
	cmd.PersistentFlags().StringVar(&dir, "dir", "certs", "`directory` of the authority, and of what it issues")
	cmd.AddCommand(certCACommand(a, &dir), certNodeCommand(a, &dir), certClientCommand(a, &dir),
		certServerCommand(a, &dir), certRevokeCommand(a, &dir))
	return cmd
}

func certCACommand(a *kit.App, dir *string) *cobra.Command {
	var cluster string
	var lifetime time.Duration
	cmd := &cobra.Command{
		Use: "ca", Short: "Make an authority", Args: cobra.NoArgs,
		Long: "Write ca.crt, ca.key and the revocation list ca.crl. An authority that exists is never replaced.",
		RunE: func(*cobra.Command, []string) error {
			if cluster == "" {
				return exit.Usagef("--cluster must be given: a name for the cluster in its certificates, such as chat")
			}
			authority, err := pki.NewAuthority(*dir, cluster, lifetime)
			if err != nil {
				return err
			}
			return printIssued(a, authority.Files())
		},
	}
	cmd.Flags().StringVar(&cluster, "cluster", "",
		"`name` of the cluster; it stays the same when the authority changes")
	cmd.Flags().DurationVar(&lifetime, "lifetime", 10*year, "how long the authority is valid")
	return cmd
}

func certNodeCommand(a *kit.App, dir *string) *cobra.Command {
	cmd := issueForHostsCommand(a, dir, "node", (*pki.Authority).IssueNode)
	cmd.Use, cmd.Short = "node NODE-ID", "Issue the certificate of a node"
	cmd.Long = `Write node-NODE-ID.crt and .key, in place of older ones, whose hosts the certificate keeps. A running
node reads the files by itself. Beside each --host, the certificate has the name that all nodes share:
` + pki.NodesName("CLUSTER") + "."
	return cmd
}

func certServerCommand(a *kit.App, dir *string) *cobra.Command {
	cmd := issueForHostsCommand(a, dir, "server", (*pki.Authority).IssueServer)
	cmd.Use, cmd.Short = "server NAME", "Issue the certificate of a gateway or a search server"
	cmd.Long = `Write server-NAME.crt and .key, for --device-cert or --search-cert. They replace older ones, whose hosts
the certificate keeps. Its holder can neither join the cluster nor sign in to it.`
	return cmd
}

// issueForHostsCommand is issueCommand for a node or a server, as kind says.
func issueForHostsCommand(
	a *kit.App, dir *string, kind string,
	issue func(*pki.Authority, string, []string, time.Duration) (pki.Files, error),
) *cobra.Command {
	var hosts, dropped []string
	cmd := issueCommand(a, dir, func(ca *pki.Authority, name string, lifetime time.Duration) (pki.Files, error) {
		others := ca.OtherHosts(kind+"-"+name, hosts)
		if absent := pki.WithoutHosts(dropped, others); len(absent) > 0 {
			return pki.Files{}, exit.Usagef("--drop-host %s is not in the certificate, or is a --host", absent[0])
		}
		all := append(hosts, pki.WithoutHosts(others, dropped)...)
		if len(all) == 0 {
			return pki.Files{}, exit.Usagef("--host must be given: a name or address by which callers reach it")
		}
		return issue(ca, name, all, lifetime)
	})
	cmd.Flags().StringArrayVar(&hosts, "host", nil,
		"DNS `name` or IP address by which callers reach the "+kind+"; may be repeated")
	cmd.Flags().StringArrayVar(&dropped, "drop-host", nil,
		"DNS `name` or IP address of the older certificate that the new one must not have; may be repeated")
	return cmd
}

func certClientCommand(a *kit.App, dir *string) *cobra.Command {
	cmd := issueCommand(a, dir, func(ca *pki.Authority, name string, lifetime time.Duration) (pki.Files, error) {
		return ca.IssueClient(tidemark.Principal(name), lifetime)
	})
	cmd.Use, cmd.Short = "client PRINCIPAL", "Issue the certificate of a principal"
	cmd.Long = `Write client-PRINCIPAL.crt and .key, in place of older ones. The principal may do what its grants
allow. In a cluster without an admin, the certificate of "admin" is that of the first one.`
	return kit.TakesPrincipal(cmd)
}

func issueCommand(
	a *kit.App, dir *string, issue func(ca *pki.Authority, name string, lifetime time.Duration) (pki.Files, error),
) *cobra.Command {
	var lifetime time.Duration
	cmd := &cobra.Command{
		Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			authority, err := pki.OpenAuthority(*dir)
			if err != nil {
				return err
			}
			files, err := issue(authority, args[0], lifetime)
			if err != nil {
				return err
			}
			return printIssued(a, files)
		},
	}
	cmd.Flags().DurationVar(&lifetime, "lifetime", year, "how long the certificate is valid")
	return cmd
}

func printIssued(a *kit.App, files pki.Files) error {
	issued, err := pki.ReadCertificates(files.Cert)
	if err != nil {
		return err
	}
	document := struct {
		Name    string    `json:"name"`
		Cert    string    `json:"cert"`
		Key     string    `json:"key"`
		Expires time.Time `json:"expires"`
	}{issued[0].URIs[0].String(), files.Cert, files.Key, issued[0].NotAfter}
	return a.PrintOne(document, func(t *kit.Table) {
		t.Row("NAME", "CERTIFICATE", "KEY", "EXPIRES")
		t.Row(document.Name, document.Cert, document.Key, document.Expires)
	})
}

func certRevokeCommand(a *kit.App, dir *string) *cobra.Command {
	return &cobra.Command{
		Use: "revoke FILE", Short: "Add a certificate to the revocation list", Args: cobra.ExactArgs(1),
		Long: `Add the certificate in FILE to ca.crl. Then copy ca.crl to the --tls-crl of every node. The nodes
close the connections of that certificate, and refuse new ones.`,
		RunE: func(_ *cobra.Command, args []string) error {
			authority, err := pki.OpenAuthority(*dir)
			if err != nil {
				return err
			}
			certificates, err := pki.ReadCertificates(args[0])
			if err != nil {
				return err
			}
			if err := authority.Revoke(certificates[0]); err != nil {
				return err
			}
			list := authority.Files().CRL
			return a.PrintOne(map[string]string{"crl": list}, func(t *kit.Table) {
				t.Row("Copy " + list + " to every node.")
			})
		},
	}
}
