package age

import (
	"context"
	"fmt"
	"regexp"
	"strconv"

	"tidemark/bench/process"
)

// starvedBy divides the memory of a starved node. Its store then stands for one that is so many times larger.
const starvedBy = 20

var memoryFlags = []string{"--store-cache", "--store-buffer", "--store-heads", "--id-filter"}

// starve starts the nodes again with little memory.
func (c *cluster) starve(ctx context.Context) error {
	help, err := process.Output(ctx, c.Binary, "serve", "--help")
	if err != nil {
		return err
	}
	_, metrics, err := c.nodes.Nodes[0].HTTPGet(ctx, "/metrics")
	if err != nil {
		return err
	}
	flags, err := starvedFlags(string(help), metrics)
	if err != nil {
		return err
	}
	c.say("starving the nodes: %v", flags)
	for _, node := range c.nodes.Nodes {
		node.Args = append(node.Args, flags...)
	}
	if c.cgroup, err = newCgroup(); err != nil {
		c.say("the page cache is not limited: %v", err)
	}
	_, err = c.restart(ctx)
	return err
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
