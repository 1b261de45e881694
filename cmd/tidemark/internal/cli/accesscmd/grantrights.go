package accesscmd

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/rights"
)

// rightsFlags are the flags of grant, which takes verbs or a named set of rights.
type rightsFlags struct {
	verbs grantFlags
	set   rights.Set
}

func (f *rightsFlags) register(cmd *cobra.Command) {
	f.verbs.register(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.set.Name, "rights", "",
		"grant a named `set` in place of VERBS: "+strings.Join(rights.Names(), ", "))
	flags.StringVar(&f.set.Users, "users", "", "with --rights backend, the `prefix` of the users to sign out and erase")
	flags.StringVar(&f.set.Hook, "hook", "", "with --rights hook, the `name` of the hook")
	flags.StringSliceVar(&f.set.Events, "events", nil,
		"with --rights hook, its `types` of events, if not the default ones")
}

// parse returns the grants of SUBJECT VERBS [SCOPE], or with --rights those of SUBJECT [SCOPE].
func (f *rightsFlags) parse(args []string) ([]tidemark.Grant, error) {
	set := f.set
	switch {
	case set.Users != "" && set.Name != rights.Backend:
		return nil, exit.Usagef("--users needs --rights backend")
	case (set.Hook != "" || set.Events != nil) && set.Name != rights.Hook:
		return nil, exit.Usagef("--hook and --events need --rights hook")
	case set.Name == "":
		g, err := f.verbs.parse(args)
		return []tidemark.Grant{g}, err
	case len(args) > 2 || f.verbs != grantFlags{everywhere: f.verbs.everywhere}:
		return nil, exit.Usagef("--rights goes without VERBS, --exact, --deny, --participants and --as-user")
	case tidemark.Subject(args[0]) == tidemark.Everyone.Subject() && set.Name != rights.User:
		return nil, exit.Usagef("%s includes every user, so it takes only --rights user", args[0])
	}
	set.Scope = strings.Join(args[1:], "")
	grants, err := set.For(tidemark.Subject(args[0]))
	switch {
	case err != nil:
		return nil, &exit.UsageError{Err: err}
	case !set.Scoped() && set.Scope != "":
		return nil, exit.Usagef("--rights %s goes without a SCOPE", set.Name)
	case set.Scoped() && (set.Scope != "") == f.verbs.everywhere:
		return nil, exit.Usagef("--rights %s needs either a SCOPE, such as conv/, or --everywhere", set.Name)
	}
	return grants, nil
}

// ParseGrants returns the grants that `tidemark grant` would make of its arguments and flags. users is the default of
// --users.
func ParseGrants(args []string, users string) ([]tidemark.Grant, error) {
	var flags rightsFlags
	cmd := new(cobra.Command)
	flags.register(cmd)
	if err := cmd.ParseFlags(args); err != nil {
		return nil, err
	}
	if args = cmd.Flags().Args(); len(args) < 1 || len(args) > 3 {
		return nil, errors.New("a grant must be SUBJECT VERBS [SCOPE], with no spaces within VERBS, " +
			"or SUBJECT --rights SET [SCOPE]")
	}
	if flags.set.Name == rights.Backend && !cmd.Flags().Changed("users") {
		flags.set.Users = users
	}
	return flags.parse(args)
}
