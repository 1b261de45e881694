package tidemark

// PriorityAttribute is the key of the attribute of a timeline that has its Priority. The cluster stores it as it does
// any other attribute. Devices fetch and consume timelines of a higher priority first.
const PriorityAttribute = "tidemark.priority"

// Priority is a value of PriorityAttribute.
type Priority string

// The priorities. A timeline without a valid one has NormalPriority.
const (
	HighPriority   Priority = "high"
	NormalPriority Priority = "normal"
	LowPriority    Priority = "low"
)

// Validate returns an *InvalidError that names field, unless p is one of the three priorities.
func (p Priority) Validate(field string) error {
	if p != HighPriority && p != NormalPriority && p != LowPriority {
		return Invalid(field, "is %.32q; it must be %s, %s or %s", string(p), HighPriority, NormalPriority, LowPriority)
	}
	return nil
}
