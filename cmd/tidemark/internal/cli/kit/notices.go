package kit

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"
)

// Confirm asks the person at the terminal. It returns nil only for a yes.
func (a *App) Confirm(question string) error {
	fmt.Fprintf(a.Err, "%s [y/N] ", Printable(question))
	answer, err := bufio.NewReader(a.In).ReadString('\n')
	if err != nil {
		fmt.Fprintln(a.Err)
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if PlainBool(strings.TrimSpace(answer)) != "true" {
		return errors.New("not confirmed; nothing was changed")
	}
	return nil
}

// Warnf prints a warning to standard error. With --log-format json it is a record of the log.
func (a *App) Warnf(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if a.Global.LogFormat == "json" {
		if logger, err := a.Logger(); err == nil {
			logger.Warn(text)
			return
		}
	}
	fmt.Fprintln(a.Err, "tidemark: warning:", Printable(text))
}

// WarnUnconfirmed names the members that have not confirmed a change of access, if there are any.
func WarnUnconfirmed(a *App, members []string) {
	if len(members) > 0 {
		fmt.Fprintf(a.Err, "not confirmed by %s: a node goes by its old rules until it has caught up\n",
			strings.Join(members, ", "))
	}
}

// NoWildcards explains that the * in a timeline id or a prefix is no wildcard.
func NoWildcards(name string) string {
	before, _, _ := strings.Cut(name, "*")
	return fmt.Sprintf("the * in %q is an ordinary character: timeline ids and prefixes have no wildcards; "+
		"the prefix %q selects every timeline that begins with it", name, before)
}

// MaxNamed bounds the inboxes or files that a notice names one by one.
const MaxNamed = 20
