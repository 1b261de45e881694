package fsm

// setPolicy applies one SetPolicy.
func (t *transition) setPolicy(c *SetPolicy) (SetPolicyResult, error) {
	p := &c.Policy
	if p.Prefix != "" {
		if err := checkName(p.Prefix, t.names().timeline, whole, "prefix"); err != nil {
			return SetPolicyResult{}, err
		}
	}
	if n := len(p.AckedBy); n > rule5PolicyReaders {
		return SetPolicyResult{}, invalid("acked_by", "has %d readers; limit is %d readers", n, rule5PolicyReaders)
	}
	for _, reader := range p.AckedBy {
		if err := checkName(string(reader), t.names().reader, whole, "acked_by"); err != nil {
			return SetPolicyResult{}, err
		}
	}
	others, err := t.batch.CountPolicies(p.Prefix)
	if err != nil {
		return SetPolicyResult{}, err
	}
	if !p.Empty() && others >= rule5Policies {
		return SetPolicyResult{}, invalid("prefix",
			"would be that of policy %d; limit is %d policies", others+1, rule5Policies)
	}
	return SetPolicyResult{}, t.batch.SetPolicy(p)
}
