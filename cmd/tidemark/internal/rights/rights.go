// Package rights has the named sets of grants: the least that each kind of caller needs.
package rights

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"tidemark"
	"tidemark/cmd/tidemark/internal/selftest"
	"tidemark/messenger/hooks/hook"
)

// The names of the sets. A frontend calls the cluster in its users' names. A backend's users write through gateways.
const (
	Frontend = "frontend"
	User     = "user"
	Backend  = "backend"
	Gateway  = "gateway"
	Search   = "search"
	Hook     = "hook"
	Backup   = "backup"
	Selftest = "selftest"
)

// Names returns the names of all sets.
func Names() []string {
	return []string{Frontend, User, Backend, Gateway, Search, Hook, Backup, Selftest}
}

// Set is a named set, with what it depends on.
type Set struct {
	Name string
	// Scope is the prefix of the conversations; empty for all timelines.
	Scope string
	// Users is the prefix of the principals that a backend may sign out and erase; empty for none.
	Users string
	// Hook and Events are --name and --events of a hook server. No events stand for the default ones.
	Hook   string
	Events []string
}

// Scoped reports whether the set depends on Scope.
func (s Set) Scoped() bool { return s.Name != Gateway && s.Name != Backup }

const (
	read    = tidemark.VerbRead
	follows = read | tidemark.VerbTail
	manages = read | tidemark.VerbAppend | tidemark.VerbTrim | tidemark.VerbRecipients
)

// For returns the grants that give the set to a subject.
func (s Set) For(subject tidemark.Subject) ([]tidemark.Grant, error) {
	grants, err := s.grants()
	if err != nil {
		return nil, err
	}
	// A server's --prefix conv also selects convoy/1, which a grant on conv does not cover.
	if s.Scope != "" && !strings.HasSuffix(s.Scope, "/") {
		return nil, fmt.Errorf("the prefix %q must end with a slash: grants match whole parts of an id", s.Scope)
	}
	for i := range grants {
		grants[i].Subject = subject
		if err := grants[i].Validate(); err != nil {
			return nil, err
		}
	}
	return grants, nil
}

func (s Set) grants() ([]tidemark.Grant, error) {
	switch s.Name {
	case Frontend:
		return []tidemark.Grant{
			{Verbs: tidemark.AsUserVerbs, Scope: s.Scope, AsUser: true},
			{Verbs: tidemark.VerbAppendAs | tidemark.VerbRecipients, Scope: s.Scope},
			{Verbs: follows | tidemark.VerbAckAny, Scope: tidemark.InboxPrefix},
		}, nil
	case User:
		return []tidemark.Grant{
			{Verbs: tidemark.ParticipantVerbs, Scope: s.Scope, Participants: true},
			{Verbs: follows | tidemark.VerbAck, Scope: "inbox/{sub}"},
			{Verbs: follows | tidemark.VerbAck | tidemark.VerbAppend, Scope: "settings/{sub}", Exact: true},
			{Verbs: read, Scope: "presence/"},
			{Verbs: follows, Scope: "broadcast", Exact: true},
		}, nil
	case Backend:
		grants := []tidemark.Grant{{Verbs: manages | tidemark.VerbRevise | tidemark.VerbModerate, Scope: s.Scope}}
		if s.Users != "" {
			grants = append(grants, tidemark.Grant{Verbs: tidemark.UserVerbs, Scope: s.Users})
		}
		return grants, nil
	case Gateway:
		return []tidemark.Grant{
			{Verbs: follows | tidemark.VerbAudit},
			{Verbs: tidemark.VerbAppend | tidemark.VerbAppendAs, Scope: "presence/"},
		}, nil
	case Search:
		return []tidemark.Grant{{Verbs: read | tidemark.VerbChanges, Scope: s.Scope}}, nil
	case Hook:
		return s.ofHook()
	case Backup:
		return []tidemark.Grant{{Verbs: tidemark.VerbBackup}}, nil
	case Selftest:
		return []tidemark.Grant{{Verbs: selftest.Verbs, Scope: s.Scope}}, nil
	}
	return nil, fmt.Errorf("no set of rights is named %q; there are %s", s.Name, strings.Join(Names(), ", "))
}

func (s Set) ofHook() ([]tidemark.Grant, error) {
	if s.Hook == "" {
		return nil, errors.New("--hook must be given: the --name of the hook server")
	}
	if err := hook.CheckName(s.Hook); err != nil {
		return nil, fmt.Errorf("--hook %w", err)
	}
	for _, event := range s.Events {
		if !slices.Contains(hook.Selectable(), event) {
			return nil, fmt.Errorf("--events has %q; there are %s", event, strings.Join(hook.Selectable(), ", "))
		}
	}
	grants := []tidemark.Grant{{Verbs: manages, Scope: hook.Prefix + s.Hook}}
	switch {
	case slices.Contains(s.Events, hook.TypeUndelivered):
		grants = append(grants,
			tidemark.Grant{Verbs: read | tidemark.VerbChanges | tidemark.VerbAckAny, Scope: s.Scope},
			tidemark.Grant{Verbs: read | tidemark.VerbAckAny, Scope: tidemark.InboxPrefix},
			tidemark.Grant{Verbs: read, Scope: tidemark.SettingsPrefix})
	case !slices.Equal(s.Events, []string{hook.TypePresence}):
		grants = append(grants, tidemark.Grant{Verbs: read | tidemark.VerbChanges, Scope: s.Scope})
	}
	if slices.Contains(s.Events, hook.TypePresence) {
		grants = append(grants, tidemark.Grant{Verbs: tidemark.VerbAudit})
	}
	return grants, nil
}
