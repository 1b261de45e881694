package messengercmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/datacmd"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

func eraseUserCommand(a *kit.App) *cobra.Command {
	var yes, list bool
	cmd := &cobra.Command{
		Use:   "erase-user USER",
		Short: "Redact all messages of a user, and remove it everywhere",
		Long: `Remove a user from all conversations and recipient sets, redact every message that it has sent, and
delete its dialogs, mutes, cursors and inboxes, for good. It needs the verb erase-user on the user.
The tokens, keys and certificates that the user has now are revoked first.

The cluster does the work, and continues if the command is interrupted. Run it again to wait for the end.

The text leaves the files within --erase-within, or at once with "tidemark erase". The user's name stays as
the sender of its redacted messages, and in grants, revocations and the audit trail.

If settings/USER was trimmed, the command deletes it, because only that ends the trimmed mutes. If it
still has attributes or other settings that the user has not sent, delete it yourself.`,
		Example: `  tidemark erase-user bob --yes
  tidemark erase-user --list`,
		Args: func(cmd *cobra.Command, args []string) error {
			if list {
				return cobra.ExactArgs(0)(cmd, args)
			}
			return cobra.ExactArgs(1)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if list {
				return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
					return listErasures(ctx, a, c)
				})
			}
			if a.Interactive && !yes {
				if err := a.Confirm("This redacts every message of " + args[0] + " for good. Continue?"); err != nil {
					return err
				}
			}
			return eraseUser(cmd.Context(), a, tidemark.Principal(args[0]))
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	cmd.Flags().BoolVar(&list, "list", false, "erase nobody, and list the erasures that have not ended; needs audit")
	return kit.TakesPrincipal(cmd)
}

func listErasures(ctx context.Context, a *kit.App, c *client.Client) error {
	running, err := datacmd.Collect(c.Cluster().UserErasures(ctx))
	if err != nil {
		return err
	}
	return kit.PrintMessages(a, running, func(t *kit.Table) {
		t.Row("USER", "REQUESTED BY", "STARTED", "MESSAGES", "WAITS FOR")
		for _, r := range running {
			e := r.GetErasure()
			t.Row(r.GetUser(), r.GetRequestedBy(), e.GetStartedAt().AsTime(), e.GetMessages(), e.GetOutage())
		}
	})
}

func eraseUser(ctx context.Context, a *kit.App, user tidemark.Principal) error {
	c, err := a.Client()
	if err != nil {
		return err
	}
	defer c.Close()
	bar := a.ProgressOf("searching")
	var done client.UserErased
	err = a.Watch(ctx, func(ctx context.Context, progress func()) (err error) {
		done, err = c.EraseUser(ctx, user, func(now client.UserErased) {
			progress()
			bar.SetPercent(int64(100 * now.Searched / max(now.Total, 1)))
		})
		return err
	})
	bar.Close()
	if err != nil {
		return fmt.Errorf("%w (%d messages are redacted; run the command again for the rest)", err, done.Messages)
	}
	return a.PrintOne(struct {
		User           tidemark.Principal `json:"user"`
		Messages       int64              `json:"messages,string"`
		Participations int64              `json:"participations,string"`
		Cursors        int64              `json:"cursors,string"`
		Recipients     int64              `json:"recipient_sets,string"`
		Inboxes        int64              `json:"inboxes,string"`
	}{user, done.Messages, done.Participations, done.Cursors, done.Recipients, done.Inboxes}, func(t *kit.Table) {
		t.Row("USER", "MESSAGES", "PARTICIPATIONS", "OTHER CURSORS", "OTHER RECIPIENT SETS", "INBOXES")
		t.Row(user, done.Messages, done.Participations, done.Cursors, done.Recipients, done.Inboxes)
	})
}
