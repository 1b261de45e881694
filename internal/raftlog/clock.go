package raftlog

import "errors"

// ErrClockUnknown is the doubt about the cluster clock while voters have yet to report their time, and none that has is
// wrong. On a leader it ends with the next answers, so it is no reason to alarm an operator.
var ErrClockUnknown = errors.New("this node does not know the cluster clock yet")
