package runcmd

import (
	"context"
	"fmt"
	"strings"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/testbed/localcluster"
)

// searchOffset is how far above --base-port the search server answers queries, and searchAdminOffset operators.
const searchOffset, searchAdminOffset = 7, 9

func (f devFlags) searchAddress() string { return fmt.Sprint("127.0.0.1:", f.basePort+searchOffset) }

func (f devFlags) scheme() string {
	if f.secure {
		return "https://"
	}
	return "http://"
}

// searchURL is empty without --search.
func (f devFlags) searchURL() string {
	if !f.search {
		return ""
	}
	return f.doorScheme() + f.searchAddress()
}

// startSearch lets the pages of the developer, the chat and the nodes call the search server.
func startSearch(ctx context.Context, a *kit.App, cluster *localcluster.Cluster, f devFlags) error {
	if !f.search {
		return nil
	}
	var origins []string
	for _, node := range cluster.Nodes {
		origin := f.scheme() + node.HTTPListen
		origins = append(origins, origin, strings.Replace(origin, "127.0.0.1", "localhost", 1))
	}
	origins = append(origins, f.pageOrigins()...)
	args := append(f.doorArgs("search"),
		"--origins", strings.Join(origins, ","), "--log-level", a.Global.LogLevel, "--log-format", a.Global.LogFormat)
	return cluster.StartSearch(ctx, f.searchAddress(), fmt.Sprint("127.0.0.1:", f.basePort+searchAdminOffset), args...)
}
