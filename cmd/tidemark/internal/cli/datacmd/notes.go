package datacmd

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

// This file has the notes on calls that succeed, but probably not as the user has meant them. A note goes to standard
// error, and changes neither the output nor the exit status.

const (
	// checkedEntries is how many entries of a timeline a script appends before it stops asking for participants.
	checkedEntries = 10
	// noteTimeout is how long a note may delay a command that has done its work.
	noteTimeout = time.Second
)

// noteUndelivered tells the user if an append without fan-out has reached none of the participants of its timeline.
//
// The answer to an append does not say whether there are participants, so that takes a second call. A script must not
// pay for it with each message. It asks only at the start of a timeline, which is where a wrong setup shows.
func noteUndelivered(ctx context.Context, a *kit.App, c *client.Client, result *client.AppendResult, reaction bool) {
	if result.Inboxes > 0 || result.Duplicate || !a.Interactive && result.SeqID > checkedEntries {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, noteTimeout)
	defer cancel()
	// A caller that may only append gets an error here, and no note.
	conv, err := c.Conversation(ctx, result.Timeline, client.SessionAt(result.Position))
	if err != nil || conv.Count == 0 || conv.WithoutFanOut || conv.AlwaysFanOut || reaction && conv.QuietReactions {
		return
	}
	fmt.Fprintf(a.Err, "note: the message is stored, but it reached no participant's inbox\n"+
		"  Append with --fan-out, or have every later message delivered: tidemark participants --messenger %s\n",
		shellArgument(string(result.Timeline)))
}

var plainWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

// shellArgument quotes a name as the last argument of a command that the user may paste into a shell. The name must
// not be taken for a flag.
func shellArgument(name string) string {
	word := name
	if !plainWord.MatchString(name) {
		word = "'" + strings.ReplaceAll(name, "'", `'\''`) + "'"
	}
	if strings.HasPrefix(name, "-") {
		return "-- " + word
	}
	return word
}
