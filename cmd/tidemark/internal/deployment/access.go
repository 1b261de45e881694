package deployment

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"tidemark"
	"tidemark/cmd/tidemark/internal/rights"
	"tidemark/cmd/tidemark/internal/yamlfile"
	"tidemark/internal/auth/authn"
)

// admin is the principal of the operator's certificate.
const admin = "admin"

const usersFlag = "jwt-principal-prefix"

func (d *Deployment) usersPrefix() string {
	return authn.PrefixOf(d.servers[0].settings.text(usersFlag))
}

func (d *Deployment) readKeys(e entry) error {
	principals, err := names(e)
	for _, p := range principals {
		if err := tidemark.Principal(p.Key).Validate("keys"); err != nil {
			return &Mistake{p.Line, err}
		}
		switch {
		case !validName.MatchString(strings.ReplaceAll(p.Key, ":", "-")):
			return checkName(p)
		case slices.Contains(d.principals(), p.Key):
			return mistakef(p.Line, "the principal %s has credentials already; choose another name", p.Key)
		}
		d.services = append(d.services, p.Key)
	}
	return err
}

func (d *Deployment) readGrants(e entry) error {
	items := []*yaml.Node{e.Value}
	if e.Value.Kind == yaml.SequenceNode {
		items = e.Value.Content
	}
	for _, item := range items {
		line, ok := grantLine(yamlfile.Resolved(item))
		if !ok {
			return mistakef(item.Line, `grants must be a list of lines such as "- alice read conv/"`)
		}
		args, ok := words(line)
		if !ok {
			return mistakef(item.Line, "a grant has a quote that does not end")
		}
		grants, err := d.commands.Grants(args, d.usersPrefix())
		if err != nil {
			return &Mistake{item.Line, err}
		}
		d.grants = append(d.grants, grants...)
		if i := slices.IndexFunc(grants, d.isForUnknown); i >= 0 {
			d.warnings = append(d.warnings, fmt.Sprintf("Line %d has a grant for %q, which is not a user, a server "+
				"or an entry of keys. Check the name, unless you issue its credentials yourself.",
				item.Line, grants[i].Subject))
		}
	}
	return nil
}

// isForUnknown reports whether nothing in the file lets the subject of a grant sign in. That is no mistake, because
// the operator may issue a certificate. Other commands assign roles, so any role may exist.
func (d *Deployment) isForUnknown(g tidemark.Grant) bool {
	_, isRole := g.Subject.Role()
	users := d.usersPrefix()
	isUser := users != "" && strings.HasPrefix(string(g.Subject), users)
	return !isRole && !isUser && !slices.Contains(d.principals(), string(g.Subject))
}

// grantLine returns the text of a grant. YAML takes one with a word such as user: for a key and its value.
func grantLine(n *yaml.Node) (string, bool) {
	if n.Kind == yaml.MappingNode && len(n.Content) == 2 {
		key, rest := n.Content[0], n.Content[1]
		isLine := strings.Contains(key.Value, " ") && rest.Kind == yaml.ScalarNode && key.Style|rest.Style == 0
		return key.Value + ": " + rest.Value, isLine
	}
	return n.Value, n.Kind == yaml.ScalarNode
}

var (
	quotedPart = regexp.MustCompile(`"([^"]*)"|'([^']*)'`)
	shellWord  = regexp.MustCompile(`(` + quotedPart.String() + `|[^\s"'])+`)
)

// words splits a line that may be copied from a shell, with the quotes that it needs there. It reports whether each
// quote ends.
func words(line string) (all []string, ok bool) {
	for _, word := range shellWord.FindAllString(line, -1) {
		all = append(all, quotedPart.ReplaceAllString(word, "$1$2"))
	}
	return all, strings.TrimSpace(shellWord.ReplaceAllString(line, "")) == ""
}

func (d *Deployment) readPolicies(e entry) error {
	prefixes, err := children(e)
	for _, prefix := range prefixes {
		entries, err := keywords(prefix)
		if err != nil {
			return err
		}
		conditions, err := d.readSettings(entries, "policy set", nil)
		if err != nil {
			return err
		}
		policy, err := d.commands.Policy(prefix.Key, conditions.flags())
		if err != nil {
			return &Mistake{conditions.lineOf(err, prefix.Line), err}
		}
		if policy.ArchiveAfter > 0 && d.servers[0].settings.text("archive") == "" {
			return mistakef(conditions["archive-after"].line, "archive-after needs archive among the settings of nodes")
		}
		d.policies = append(d.policies, policy)
	}
	return err
}

// admitServers adds the grants of the admin and of each server.
func (d *Deployment) admitServers() error {
	d.grants = append(d.grants, tidemark.Grant{Subject: admin, Verbs: tidemark.VerbAdmin})
	for _, s := range d.servers {
		if s.kind == node {
			if err := d.checkUsers(s.settings); err != nil {
				return err
			}
			continue
		}
		set := rights.Set{Name: s.kind.name, Scope: s.settings.text("prefix"), Hook: s.hook}
		if events := s.settings.text("events"); events != "" {
			set.Events = strings.Split(events, ",")
		}
		grants, err := set.For(tidemark.Subject(s.principal()))
		if err != nil {
			return &Mistake{s.settings.lineOf(err, cmp.Or(s.settings["prefix"].line, s.line)), err}
		}
		d.grants = append(d.grants, grants...)
	}
	return nil
}

// checkUsers refuses settings with which a user's token could sign in as the admin or as a server.
func (d *Deployment) checkUsers(ofNode settings) error {
	if ofNode.text(usersFlag) == authn.NoPrefix {
		return nil // each principal has an API key, so the nodes refuse its tokens
	}
	line := cmp.Or(ofNode[usersFlag].line, ofNode["jwt-issuer"].line)
	for _, principal := range d.principals() {
		if line > 0 && strings.HasPrefix(principal, ofNode.text(usersFlag)) {
			return mistakef(line,
				`a user's token could sign in as %s; give users a prefix of their own, as in %s: "user:"`,
				principal, usersFlag)
		}
	}
	return nil
}

// holder has one API key. Each machine has its own, so that losing one costs no other its key.
type holder struct {
	id, principal string
	// renewedAs is the name by which an operator asks for a new key.
	renewedAs string
}

func (d *Deployment) holders() []holder {
	// Search servers and the console take no certificate. admin.yaml does not name this key: it would override the
	// certificate, which also works before the first apply and on a node without data.
	all := []holder{{admin, admin, admin}}
	for _, s := range d.servers {
		if s.kind != node {
			all = append(all, holder{s.id(), s.principal(), s.machine.name})
		}
	}
	for _, name := range d.services {
		all = append(all, holder{name, name, name})
	}
	return all
}

// principals returns all that get credentials.
func (d *Deployment) principals() (all []string) {
	for _, h := range d.holders() {
		all = append(all, h.principal)
	}
	return all
}
