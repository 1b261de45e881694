package accesscmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

func canCommand(a *kit.App) *cobra.Command {
	var principal, reader string
	cmd := &cobra.Command{
		Use: "can VERBS [TIMELINE]", Short: "Check whether the grants allow something", Args: cobra.RangeArgs(1, 2),
		Long: `Print yes, or print no and end with status 1. Without a TIMELINE, ask about the whole cluster.
If the answer depends on who is a participant, a second line says how.`,
		Example: "  tidemark can read inbox/alice\n  tidemark can append,ack conv/42 --principal bob",
		RunE: func(cmd *cobra.Command, args []string) error {
			wanted, err := tidemark.ParseVerbs("VERBS", strings.Split(args[0], ","))
			if err != nil {
				return &exit.UsageError{Err: err}
			}
			if onUsers := wanted & tidemark.UserVerbs; onUsers != 0 {
				return exit.Usagef(`%v is about users; "tidemark grants" shows who has it`, onUsers)
			}
			timeline := tidemark.TimelineID(strings.Join(args[1:], ""))
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				d, err := c.Access().DecideAs(ctx, tidemark.ReaderID(reader), tidemark.Principal(principal), timeline)
				if err != nil {
					return explainPlaintext(a, err)
				}
				return printDecision(a, &d, wanted, cmp.Or(tidemark.UserOf(reader), principal, "the caller"), timeline)
			})
		},
	}
	cmd.Flags().StringVar(&principal, "principal", "", "ask about this principal's `name`; it needs the verb admin")
	cmd.Flags().StringVar(&reader, "reader", "", "ask about calls that name this `user`, or user#device")
	return cmd
}

// printDecision returns an error unless the decision allows the verbs.
func printDecision(a *kit.App, d *client.Decision, wanted tidemark.Verbs, who string, id tidemark.TimelineID) error {
	verbs := d.Allowed()
	answer, refusal := "yes", error(nil)
	if verbs.Has(tidemark.VerbRevise | tidemark.VerbAppendAs) {
		wanted &^= tidemark.VerbModerate // These two allow a takedown too.
	}
	if !verbs.Has(wanted) {
		answer, refusal = "no", fmt.Errorf("the grants do not allow %v", wanted&^verbs)
	}
	document := map[string]any{"allowed": refusal == nil, "verbs": append([]string{}, verbs.Names()...)}
	why := byParticipation(d, wanted, who, id)
	if why != "" {
		document["reason"] = why
	}
	if p := &d.Participant; p.Role != 0 {
		document["participant"] = kit.ParticipantDocumentOf(p)
	}
	return cmp.Or(a.PrintOne(document, func(t *kit.Table) {
		t.Row(answer)
		if why != "" {
			t.Row(why)
		}
	}), refusal)
}

// byParticipation says how a decision depends on the participation of a principal. It is empty if it does not.
func byParticipation(d *client.Decision, wanted tidemark.Verbs, who string, id tidemark.TimelineID) string {
	conditional, p := wanted&^d.Verbs&d.ParticipantVerbs, &d.Participant
	switch {
	case conditional == 0:
		return ""
	case p.Role == 0:
		return fmt.Sprintf("only participants have %v, and %s is no participant of %s", conditional, who, id)
	case !p.Role.Verbs().Has(conditional):
		return fmt.Sprintf("%s is a %s in %s, and that role lacks %v", who, p.Role, id, conditional&^p.Role.Verbs())
	}
	return fmt.Sprintf("%s is a %s in %s, and sees it from message %d on", who, p.Role, id, p.First)
}
