package engine

import "tidemark/internal/planted"

// plantedLostHashes is a planted bug: the first flush after an image is logged without its hashes. After a crash, the
// filters deny its keys.
func (s *savedFilters) plantedLostHashes() bool {
	return planted.Is(planted.FlushHashesLost) && s.hashBytes() == 0
}
