package stream

import "tidemark/internal/planted"

func plantedStateLate() bool { return planted.Is(planted.DeviceStateLate) }

func plantedWaitsForList() bool { return planted.Is(planted.DeviceWaitsForList) }
