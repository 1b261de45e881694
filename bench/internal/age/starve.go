package age

import (
	"context"
	"fmt"
	"regexp"
	"strconv"

	"tidemark/bench/internal/suite"
	"tidemark/bench/process"
)

// starvedBy divides the memory of a starved node. Its store then stands for one that is so many times larger.
const starvedBy = 20

var memoryFlags = []string{"--store-cache", "--store-buffer", "--store-heads", "--id-filter"}

// starve starts the nodes again with little memory.
func (c *cluster) starve(ctx context.Context) error {
	help, err := process.Output(ctx, c.Build.Path, "serve", "--help")
	if err != nil {
		return err
	}
	_, metrics, err := c.Nodes[0].HTTPGet(ctx, "/metrics")
	if err != nil {
		return err
	}
	flags, err := starvedFlags(string(help), metrics)
	if err != nil {
		return err
	}
	c.Say("starving the nodes: %v", flags)
	for _, node := range c.Nodes {
		node.Args = append(node.Args, flags...)
	}
	if _, err := c.Restart(ctx); err != nil {
		return err
	}
	group, err := newCgroup()
	if err != nil {
		c.Say("the page cache is not limited: %v", err)
		return nil
	}
	c.Defer(group.remove)
	c.Record("limit of a node's memory with its page cache", suite.Bytes, float64(group.limit/clusterNodes))
	return group.take(c.Nodes)
}

// starvedFlags takes a limit from a node's metrics if it follows the machine, and from the help of serve otherwise.
func starvedFlags(help, metrics string) (flags []string, err error) {
	for _, flag := range memoryFlags {
		unit := 1.0
		found := regexp.MustCompile(`memory_limit_bytes\{flag="` + flag + `"\} (\S+)`).FindStringSubmatch(metrics)
		if found == nil {
			unit = 1 << 20
			found = regexp.MustCompile(flag + ` .*\(default (\d+)MiB\)`).FindStringSubmatch(help)
		}
		if found == nil {
			return nil, fmt.Errorf("neither the metrics nor the help of serve have a default for %s", flag)
		}
		limit, err := strconv.ParseFloat(found[1], 64)
		if err != nil {
			return nil, err
		}
		flags = append(flags, flag, fmt.Sprintf("%dKiB", int64(limit*unit)/1024/starvedBy))
	}
	return flags, nil
}
