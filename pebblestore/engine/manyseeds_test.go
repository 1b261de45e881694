//go:build !race

package engine

import "testing"

func TestModelOfManySeeds(t *testing.T) { testModel(t, seedsWithRaceDetector, 40) }

func TestReadersBesideManyCommits(t *testing.T) { testReadersBesideWriter(t, 6000) }
