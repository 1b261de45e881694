package staging

import (
	"cmp"
	"slices"
	"strings"
)

// Source says which conversation of another system a timeline holds, beyond what its id says. It is stored with the
// timeline, so its form must not change: a kind such as "telegram group", and for a private conversation " of " and its
// users. The empty Source says nothing.
type Source string

const (
	usersMark = " of "
	// unknownUser stands for a user whom the export does not name.
	unknownUser = "?"
)

// PrivateSource returns the Source of a conversation that belongs to some users. An empty one is unknown.
func PrivateSource(kind string, users ...string) Source {
	names := make([]string, len(users))
	for i, user := range users {
		names[i] = cmp.Or(user, unknownUser)
	}
	return Source(kind + usersMark + strings.Join(names, " "))
}

// Private reports whether the conversation belongs to some users. Other users may have another one with the same id.
func (s Source) Private() bool { return strings.Contains(string(s), usersMark) }

// Users returns the users of a private conversation.
func (s Source) Users() []string {
	_, users, _ := strings.Cut(string(s), usersMark)
	return strings.Fields(users)
}

// Certain reports whether s tells its conversation from all others with the same id.
func (s Source) Certain() bool { return s != "" && !slices.Contains(s.Users(), unknownUser) }

// Is reports whether both are certainly one conversation.
func (s Source) Is(other Source) bool { return s == other && s.Certain() }

// MayBe reports whether both differ in unknown users at most.
func (s Source) MayBe(other Source) bool {
	kind, _, _ := strings.Cut(string(s), usersMark)
	otherKind, _, _ := strings.Cut(string(other), usersMark)
	return kind == otherKind && slices.EqualFunc(s.Users(), other.Users(), func(a, b string) bool {
		return a == b || a == unknownUser || b == unknownUser
	})
}
