package client

// Target returns what gRPC dials for an endpoint.
var Target = target

// Blamed returns how many of the given nodes the client has ever taken for bad.
func (c *Client) Blamed() (n int) {
	c.nodes.mu.Lock()
	defer c.nodes.mu.Unlock()
	for _, node := range c.nodes.given {
		if !node.badSince.IsZero() {
			n++
		}
	}
	return n
}

// Reasons returns the conclusion that the client draws from each reason.
func Reasons() map[string]string {
	names := map[verdict]string{final: "final", notApplied: "not applied", unknown: "unknown"}
	out := make(map[string]string)
	for reason, meaning := range reasons {
		out[reason] = names[meaning.verdict]
	}
	return out
}
