package runcmd

import (
	"context"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/cmd/tidemark/internal/devusers"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/testbed/localcluster"
)

// hasUsers reports whether the cluster is set up for an app. It then has its own key for tokens, and no TLS for pages.
func (f devFlags) hasUsers() bool { return f.chat || len(f.users) > 0 }

// parseUsers returns the principals of --users, each once.
func parseUsers(names []string) (users []tidemark.Principal, err error) {
	for _, name := range names {
		user, err := devusers.Parse(name)
		if err != nil {
			return nil, exit.Usagef("--users has %q: %v", name, err)
		}
		users = append(users, user)
	}
	slices.Sort(users)
	return slices.Compact(users), nil
}

func admitUsers(ctx context.Context, cluster *localcluster.Cluster, users []tidemark.Principal) error {
	if len(users) == 0 {
		return nil
	}
	if err := awaitFeatures(ctx, cluster); err != nil {
		return err
	}
	admin, err := cluster.Certificates.AsAdmin.Client(cluster.Endpoints())
	if err != nil {
		return err
	}
	defer admin.Close()
	if err := devusers.Admit(ctx, admin, users); err != nil {
		return fmt.Errorf("set up --users: %w", err)
	}
	return nil
}
