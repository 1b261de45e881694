package staging

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"tidemark"
)

// Users turns the users of a source into those of the cluster. The zero value changes none.
type Users struct {
	// Prefix goes before each user, also before those of Names.
	Prefix string
	// Names has the new names of some users.
	Names map[string]string
}

// AddName gives a user of the source a new name. Prefix must be set before.
func (u *Users) AddName(old, name string) error {
	if u.Names == nil {
		u.Names = map[string]string{}
	}
	switch before := u.Names[old]; {
	case before != "" && before != name:
		return fmt.Errorf("%q has the name %q already", old, before)
	case u.Prefix != "" && strings.HasPrefix(name, u.Prefix):
		return fmt.Errorf("%q would get --user-prefix a second time", name)
	}
	u.Names[old] = name
	return tidemark.Principal(u.Prefix + name).ValidateUser("the new name")
}

// Name returns the name of a user without the prefix.
func (u Users) Name(user string) string { return cmp.Or(u.Names[user], user) }

// Principal returns what a user or a sender USER#DEVICE is called in the cluster. Nobody stays nobody.
func (u Users) Principal(user string) string {
	if user == "" {
		return ""
	}
	if owner, device, ok := strings.Cut(user, "#"); ok && u.Names[user] == "" {
		return u.Prefix + u.Name(owner) + "#" + device
	}
	return u.Prefix + u.Name(user)
}

// mention also matches code in backticks, which mentions nobody. Neither does an address of mail or of the web.
var mention = regexp.MustCompile("(?s)```.*?```|`[^`\n]*`|" + `[\pL\pN/]?@[\pL_](?:[\pL\pN_.-]*[\pL\pN_])?`)

// Rename gives each @user in a text its new name. It returns the mentioned users that are in Names or in known.
func (u Users) Rename(text string, known map[string]bool) (renamed string, users []string) {
	if len(u.Names)+len(known) == 0 || !strings.Contains(text, "@") {
		return text, nil
	}
	renamed = mention.ReplaceAllStringFunc(text, func(match string) string {
		user, ok := strings.CutPrefix(match, "@")
		if !ok || u.Names[user] == "" && !known[user] {
			return match
		}
		users = append(users, user)
		return "@" + u.Name(user)
	})
	return renamed, users
}

// maxListBytes leaves most of the attributes' room to others.
const maxListBytes = 1 << 10

// ListOf returns the sorted principals of some users, with spaces between them.
func (s *Stage) ListOf(users []string) string {
	var principals []string
	for _, user := range users {
		principals = append(principals, s.Users().Principal(user))
	}
	slices.Sort(principals)
	list := ""
	for _, principal := range slices.Compact(principals) {
		if len(list)+len(principal) > maxListBytes {
			s.LeftOut.Add("mentions that do not fit into the attributes", 1)
			continue
		}
		list += " " + principal
	}
	return strings.TrimSpace(list)
}

// Users returns those of the options. Add applies them to senders, participants, tags and the attribute Mentions.
func (s *Stage) Users() Users { return s.options.Users }

// invertNames sets bearers, and counts the names under which several users will share their conversations.
func (s *Stage) invertNames() {
	s.bearers = map[string][]string{}
	first := ""
	for _, user := range slices.Sorted(maps.Keys(s.Users().Names)) {
		name := s.Users().Name(user)
		s.bearers[name] = append(s.bearers[name], user)
		if len(s.bearers[name]) == 2 {
			first = cmp.Or(first, name)
			s.Remarks.Add(fmt.Sprintf("names that --user-map gives to several users, such as %.40q", first), 1)
		}
	}
}

// mapUsers fails for a user whom the map lacks, and whose name it gives to another.
func (s *Stage) mapUsers(e *Entry) error {
	u := s.Users()
	if u.Prefix == "" && u.Names == nil {
		return nil
	}
	user := cmp.Or(e.Sender, string(e.Join.User))
	owner, _, _ := strings.Cut(user, "#")
	if u.Names != nil && user != "" && u.Names[user] == "" && u.Names[owner] == "" && !s.unmapped[owner] {
		if others := s.bearers[owner]; len(others) > 0 {
			return fmt.Errorf("--user-map gives %q the name of the user %q, and each would read the other's "+
				"conversations; rename that one too, or add the line %[2]s,%[2]s if they are one", others[0], owner)
		}
		s.unmapped[owner] = true
		s.firstUnmapped = cmp.Or(s.firstUnmapped, owner)
		s.Remarks.Add(fmt.Sprintf("users whom --user-map does not rename, such as %.40q", s.firstUnmapped), 1)
	}
	e.Sender = u.Principal(e.Sender)
	e.Join.User = tidemark.Principal(u.Principal(string(e.Join.User)))
	for i, attribute := range e.Attributes {
		if attribute.Key == Mentions {
			e.Attributes[i].Value = s.ListOf(strings.Fields(attribute.Value))
		}
	}
	return nil
}
