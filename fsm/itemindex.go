package fsm

import (
	"strconv"

	"tidemark"
)

// itemIndex is the index of an item in its command, or whole for the command itself. It names
// fields in errors.
type itemIndex int

// whole stands for the command itself.
const whole itemIndex = -1

// String returns "items[3]", or "" for whole.
func (i itemIndex) String() string {
	if i == whole {
		return ""
	}
	return "items[" + strconv.Itoa(int(i)) + "]"
}

// field returns the API's name of a field of the item, such as "items[3].payload", or "payload" for
// whole.
func (i itemIndex) field(name string) string {
	if i == whole {
		return name
	}
	return i.String() + "." + name
}

// within names the item in a refusal whose *InvalidError has only the field. Other errors pass unchanged.
func (i itemIndex) within(err error) error {
	reason, ok := reasonOf(err).(*tidemark.InvalidError)
	if !ok {
		return err
	}
	named := *reason
	named.Field = i.field(named.Field)
	return refuse(&named)
}
