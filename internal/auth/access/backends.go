package access

import "tidemark"

// BackendVerbs are those that end users do not have.
const BackendVerbs = tidemark.VerbAppendAs | tidemark.VerbAckAny | tidemark.VerbChanges | tidemark.VerbImport |
	tidemark.VerbInspect | tidemark.ClusterVerbs
