// Package tidemark does the workloads of the comparison on nodes of Tidemark, by its SDK and, for appends, also by the
// generated API.
package tidemark

import (
	"tidemark/bench/system"
	"tidemark/testbed/localcluster"
)

// The ways.
const (
	WaySDK          = "SDK"
	wayUnary        = "unary gRPC"
	wayLinearizable = "linearizable"
	wayLocal        = "local"
)

// Description describes Tidemark.
var Description = system.Description{
	Name: "tidemark", Title: "Tidemark", Nodes: 3,
	Ways: map[system.Kind][]string{
		system.Append:    {WaySDK, wayUnary},
		system.Pipelined: {WaySDK},
		system.Steady:    {WaySDK},
		system.FanOut:    {WaySDK},
		system.Read:      {wayLinearizable, wayLocal},
		system.Tail:      {WaySDK},
		system.Day:       {WaySDK},
	},
}

// Servers implements system.Servers for running nodes.
type Servers struct {
	*localcluster.Cluster
	// Driver is the path of the binary that simulates a day.
	Driver string
}

// PIDs implements system.Servers.
func (c *Servers) PIDs() []int {
	pids := make([]int, len(c.Nodes))
	for i, node := range c.Nodes {
		pids[i] = node.PID()
	}
	return pids
}
