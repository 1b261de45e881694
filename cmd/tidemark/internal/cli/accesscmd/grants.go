package accesscmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/rights"
	"tidemark/rpc/tidemarkv1"
)

const grantHelp = `SUBJECT is a principal, or role:NAME. Every principal has the role everyone. Put -- before a
principal that begins with "-", and the flags before that.

VERBS are separated by commas. On timelines: read, inspect, tail, append, append-as, ack, ack-any, revise,
moderate, trim, delete, recipients, policy, import, changes. On the cluster, without a SCOPE: backup, audit,
member, admin. On users: sign-out, erase-user.

SCOPE is a prefix of timeline ids. It matches whole parts only: inbox/al matches inbox/al and inbox/al/x,
but not inbox/alice. The part {sub} stands for the caller. With the verbs on users, SCOPE is a prefix of
principals, such as user:, or with --exact one principal.`

// grantFlags are the flags of grant and revoke.
type grantFlags struct{ exact, deny, everywhere, participants, asUser bool }

func (f *grantFlags) register(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.exact, "exact", false, "SCOPE is one timeline, and nothing below it")
	cmd.Flags().BoolVar(&f.deny, "deny", false, "the grant denies; it wins over all that allow")
	cmd.Flags().BoolVar(&f.everywhere, "everywhere", false, "all timelines, in place of a SCOPE")
	cmd.Flags().BoolVar(&f.participants, "participants", false,
		"the grant holds only where the caller is a participant, and as far as its role goes")
	cmd.Flags().BoolVar(&f.asUser, "as-user", false,
		"in a conversation, the grant gives only the rights of the user whom a call names")
}

// parse returns the grant of SUBJECT VERBS [SCOPE]. A scope that a shell has dropped must not grant everything.
func (f *grantFlags) parse(args []string) (g tidemark.Grant, err error) {
	g = tidemark.Grant{
		Subject: tidemark.Subject(args[0]), Exact: f.exact, Deny: f.deny, Participants: f.participants,
		AsUser: f.asUser,
	}
	if len(args) < 2 {
		return g, exit.Usagef("VERBS must be given")
	}
	if len(args) > 2 {
		g.Scope = args[2]
	}
	if g.Verbs, err = tidemark.ParseVerbs("VERBS", strings.Split(args[1], ",")); err == nil {
		err = g.Validate()
	}
	switch {
	case err != nil:
		return g, &exit.UsageError{Err: err}
	case g.Scope != "" && f.everywhere:
		return g, exit.Usagef("--everywhere goes without a SCOPE")
	case g.Scope == "" && !f.everywhere && g.Verbs&^tidemark.ClusterVerbs != 0:
		return g, exit.Usagef("a SCOPE or --everywhere must be given")
	}
	return g, nil
}

func grantCommand(a *kit.App) *cobra.Command {
	var flags rightsFlags
	cmd := &cobra.Command{
		Use: "grant SUBJECT VERBS [SCOPE]", Short: "Allow or deny verbs to a principal or a role",
		Long: "Add verbs to a grant. Everything is denied unless a grant allows it. A denial of read also\n" +
			"denies tail, changes and inspect. With --rights, leave out VERBS: the subject gets the least that a\n" +
			"user, a backend or a server needs for the conversations in SCOPE. The set frontend replaces the\n" +
			"subject's ordinary read, tail, append, revise and ack-any on that SCOPE.\n\n" + grantHelp,
		Example: `  tidemark grant role:everyone read,tail,ack 'inbox/{sub}'
  tidemark grant role:everyone read,tail,append,revise,ack conv/ --participants
  tidemark grant alice read,append conv/
  tidemark grant alice read conv/board --deny
  tidemark grant backend sign-out,erase-user user:
  tidemark grant carol admin
  tidemark grant search --rights search conv/`,
		Args: func(cmd *cobra.Command, args []string) error {
			if flags.set.Name != "" {
				return cobra.RangeArgs(1, 3)(cmd, args)
			}
			return cobra.RangeArgs(2, 3)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			grants, err := flags.parse(args)
			if err != nil {
				return err
			}
			return grant(a, cmd, grants, flags.set.Name == rights.Frontend)
		},
	}
	flags.register(cmd)
	return kit.TakesPrincipal(cmd)
}

// grant makes some grants of one subject. With supersede, it then revokes the ordinary grants that they stand in for.
func grant(a *kit.App, cmd *cobra.Command, grants []tidemark.Grant, supersede bool) error {
	return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) (err error) {
		var changed client.AccessChanged
		var granted, superseded []string
		for _, g := range grants {
			if changed, err = c.Access().Grant(ctx, g); err != nil {
				return explainPlaintext(a, err)
			}
			granted = append(granted, g.String())
		}
		if supersede {
			have, err := rights.Stored(ctx, c.Access(), grants[0].Subject)
			if err != nil {
				return err
			}
			for _, g := range have.Supersede(rights.Collect(grants)) {
				if changed, err = c.Access().Revoke(ctx, g); err != nil {
					return fmt.Errorf("granted the set, but could not revoke %q; repeat the command: %w", &g, err)
				}
				superseded = append(superseded, g.String())
			}
		}
		return printChange(a, changed, "granted: "+strings.Join(granted, "; "), superseded)
	})
}

func revokeCommand(a *kit.App) *cobra.Command {
	var flags grantFlags
	var credentials bool
	var device string
	cmd := &cobra.Command{
		Use: "revoke SUBJECT [VERBS] [SCOPE]", Short: "Take verbs, or all credentials, from a principal",
		Long: `Remove verbs from a grant: name it as "tidemark grants" lists it, also if --rights has made it. With
--credentials, refuse all certificates, keys and tokens that a principal has now. With --device, sign
one of its devices out for good. All three reach open streams. For an end user, the last two need only
the verb sign-out.

` + grantHelp,
		Example: "  tidemark revoke alice append conv/\n  tidemark revoke alice --credentials\n" +
			"  tidemark revoke alice --device phone",
		Args: cobra.RangeArgs(1, 3),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("device") {
				if credentials || len(args) > 1 || flags != (grantFlags{}) {
					return exit.Usagef("--device goes with a principal alone")
				}
				return signOut(a, cmd, tidemark.Principal(args[0]), device)
			}
			if credentials && (len(args) > 1 || flags != grantFlags{}) {
				return exit.Usagef("--credentials goes with a principal alone")
			}
			if credentials {
				return changeAccess(a, cmd, "revoked: all credentials of "+args[0],
					func(ctx context.Context, c *client.Access) (client.AccessChanged, error) {
						return c.RevokePrincipal(ctx, tidemark.Principal(args[0]))
					})
			}
			g, err := flags.parse(args)
			if err != nil {
				return err
			}
			return changeAccess(a, cmd, "revoked: "+g.String(),
				func(ctx context.Context, c *client.Access) (client.AccessChanged, error) { return c.Revoke(ctx, g) })
		},
	}
	flags.register(cmd)
	cmd.Flags().BoolVar(&credentials, "credentials", false, "refuse all credentials that the principal has now")
	cmd.Flags().StringVar(&device, "device", "", "sign the device with this `name` out for good")
	return kit.TakesPrincipal(cmd)
}

func signOut(a *kit.App, cmd *cobra.Command, user tidemark.Principal, device string) error {
	done := fmt.Sprintf("signed out: device %s of %s; tokens without its name in the claim of --jwt-device-claim "+
		"still work under another device's name", device, user)
	return changeAccess(a, cmd, done,
		func(ctx context.Context, c *client.Access) (client.AccessChanged, error) {
			return c.SignOut(ctx, user, device)
		})
}

// changeAccess makes one change, and says that it is done. Of a new key it prints the key alone, so that a shell
// can write it into a file.
func changeAccess(
	a *kit.App, cmd *cobra.Command, done string,
	change func(context.Context, *client.Access) (client.AccessChanged, error),
) error {
	return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		changed, err := change(ctx, c.Access())
		if err != nil && changed.Key == "" {
			return explainPlaintext(a, err)
		}
		return cmp.Or(err, printChange(a, changed, done, nil))
	})
}

// printChange says that a change is done, and names the grants that it has superseded.
func printChange(a *kit.App, changed client.AccessChanged, done string, superseded []string) error {
	kit.WarnUnconfirmed(a, changed.Unconfirmed)
	document := struct {
		Key         string   `json:"key,omitempty"`
		Unconfirmed []string `json:"unconfirmed_members,omitempty"`
		Superseded  []string `json:"superseded,omitempty"`
	}{changed.Key, changed.Unconfirmed, superseded}
	return a.PrintOne(document, func(t *kit.Table) {
		t.Row(cmp.Or(changed.Key, done))
		for _, g := range superseded {
			t.Row("revoked, because these grants supersede it: " + g)
		}
	})
}

// explainPlaintext replaces the refusal of a call that was made without TLS. Its usual advice, to sign in, cannot work
// on a node without certificates.
func explainPlaintext(a *kit.App, err error) error {
	if len(a.Global.Credentials.Given()) > 0 || os.Getenv(kit.TokenVariable) != "" ||
		!errors.Is(err, tidemark.ErrUnauthenticated) {
		return err
	}
	return errors.New("grants, roles and keys need TLS, and this node has answered without it: it lets everybody " +
		"do everything; give the nodes certificates (see `tidemark cert --help`, or try `tidemark dev --secure`), " +
		"and then connect with --ca and the credentials of an admin")
}

func grantsCommand(a *kit.App) *cobra.Command {
	var revoked bool
	cmd := &cobra.Command{
		Use: "grants [SUBJECT]", Short: "List grants", Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if revoked {
				return listAccess(a, cmd, tidemarkv1.AccessKind_ACCESS_KIND_REVOCATIONS, args,
					"PRINCIPAL", "NOT BEFORE")
			}
			return listAccess(a, cmd, tidemarkv1.AccessKind_ACCESS_KIND_GRANTS, args, "SUBJECT", "EFFECT", "VERBS",
				"SCOPE")
		},
	}
	cmd.Flags().BoolVar(&revoked, "revoked", false, "list the principals whose credentials were revoked instead")
	return kit.TakesPrincipal(cmd)
}

// listAccess prints the records of a kind: all, or those of the owner in args.
func listAccess(a *kit.App, cmd *cobra.Command, kind tidemarkv1.AccessKind, args []string, heads ...any) error {
	return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		messages, rows := []proto.Message{}, [][]any{heads}
		for record, err := range c.Access().Records(ctx, kind, strings.Join(args, "")) {
			if err != nil {
				return explainPlaintext(a, err)
			}
			message, row := accessRow(record)
			messages, rows = append(messages, message), append(rows, row)
		}
		return kit.PrintMessages(a, messages, func(t *kit.Table) {
			for _, row := range rows {
				t.Row(row...)
			}
		})
	})
}

func accessRow(r *tidemarkv1.AccessRecord) (proto.Message, []any) {
	if g := r.GetGrant(); g != nil {
		effect, scope := "allow", cmp.Or(g.GetScope(), "(everywhere)")
		if g.GetDeny() {
			effect = "deny"
		}
		if g.GetExact() {
			scope += " (exact)"
		}
		if g.GetParticipants() {
			scope += " (participants)"
		}
		if g.GetAsUser() {
			scope += " (as user)"
		}
		return g, []any{g.GetSubject(), effect, strings.Join(g.GetVerbs(), ","), scope}
	}
	if k := r.GetKey(); k != nil {
		return k, []any{
			k.GetName(), k.GetPrincipal(), optionalTime(k.GetIssuedAt()), optionalTime(k.GetExpiresAt()),
			optionalTime(k.GetPreviousExpiresAt()),
		}
	}
	if assigned := r.GetRoleAssignment(); assigned != nil {
		return assigned, []any{assigned.GetPrincipal(), assigned.GetRole()}
	}
	return r.GetRevocation(), []any{r.GetRevocation().GetPrincipal(), optionalTime(r.GetRevocation().GetNotBefore())}
}

// optionalTime returns the zero time for one that is missing, which a table shows as a dash.
func optionalTime(t *timestamppb.Timestamp) time.Time {
	if t == nil {
		return time.Time{}
	}
	return t.AsTime()
}

func roleCommand(a *kit.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "role", Short: "Assign roles to principals",
		Long: `A principal has the grants of its roles. A role exists by being named: grant to role:NAME.`,
	}
	type change func(*client.Access, context.Context, tidemark.Principal, tidemark.Role) (client.AccessChanged, error)
	run := func(done string, do change) func(*cobra.Command, []string) error {
		return func(cmd *cobra.Command, args []string) error {
			return changeAccess(a, cmd, fmt.Sprintf(done, args[0], args[1]),
				func(ctx context.Context, c *client.Access) (client.AccessChanged, error) {
					return do(c, ctx, tidemark.Principal(args[0]), tidemark.Role(args[1]))
				})
		}
	}
	cmd.AddCommand(
		&cobra.Command{
			Use: "assign PRINCIPAL ROLE", Short: "Give a principal a role", Args: cobra.ExactArgs(2),
			RunE: run("%s has the role %s", (*client.Access).AssignRole),
		},
		&cobra.Command{
			Use: "unassign PRINCIPAL ROLE", Short: "Take a role from a principal", Args: cobra.ExactArgs(2),
			RunE: run("%s no longer has the role %s", (*client.Access).UnassignRole),
		},
		&cobra.Command{
			Use: "list [PRINCIPAL]", Short: "List who has which role", Args: cobra.MaximumNArgs(1),
			RunE: func(cmd *cobra.Command, args []string) error {
				return listAccess(a, cmd, tidemarkv1.AccessKind_ACCESS_KIND_ROLE_ASSIGNMENTS, args, "PRINCIPAL", "ROLE")
			},
		},
	)
	return kit.TakesPrincipal(cmd)
}

func whoAmICommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use: "whoami", Short: "Show who the cluster takes you for", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				me, err := c.Access().WhoAmI(ctx)
				if err != nil {
					return err
				}
				verbs := strings.Join(me.GetVerbs(), ",")
				if held, _ := tidemark.ParseVerbs("verbs", me.GetVerbs()); held.Has(tidemark.AllVerbs) {
					verbs = "all"
				}
				return kit.PrintMessage(a, me, func(t *kit.Table) {
					t.Row("PRINCIPAL", "SIGNED IN BY", "EXPIRES", "ROLES", "VERBS EVERYWHERE")
					t.Row(me.GetPrincipal(), strings.TrimSpace(me.GetMethod()+" "+me.GetKey()),
						optionalTime(me.GetExpiresAt()),
						cmp.Or(strings.Join(me.GetRoles(), ","), "-"), cmp.Or(verbs, "-"))
				})
			})
		},
	}
}
