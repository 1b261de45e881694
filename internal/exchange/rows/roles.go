package rows

import (
	"cmp"
	"fmt"
	"strings"

	"tidemark"
)

var usualRoles = map[string]tidemark.ParticipantRole{
	"viewer": tidemark.Reader, "subscriber": tidemark.Reader,
	"member": tidemark.Writer, "user": tidemark.Writer,
	"admin": tidemark.Moderator, "administrator": tidemark.Moderator,
	"owner": tidemark.Moderator, "creator": tidemark.Moderator,
}

// ParseRoles reads pairs VALUE=ROLE.
func ParseRoles(pairs []string) (map[string]tidemark.ParticipantRole, error) {
	roles := map[string]tidemark.ParticipantRole{}
	for _, pair := range pairs {
		value, name, _ := strings.Cut(strings.ToLower(pair), "=")
		value = strings.TrimSpace(value)
		role, err := tidemark.ParseParticipantRole("role", strings.TrimSpace(name))
		if err != nil || value == "" {
			return nil, fmt.Errorf("%q must be VALUE=ROLE; the roles are reader, writer and moderator", pair)
		}
		roles[value] = role
	}
	return roles, nil
}

func (o *Options) roleOf(value string) (tidemark.ParticipantRole, error) {
	value = strings.ToLower(value)
	if role := cmp.Or(o.Roles[value], usualRoles[value]); role != 0 {
		return role, nil
	}
	role, err := tidemark.ParseParticipantRole("role", value)
	if err != nil {
		return 0, fmt.Errorf("%w, or have one of them in --role-map", err)
	}
	return role, nil
}
