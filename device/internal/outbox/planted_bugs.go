package outbox

import "tidemark/internal/planted"

func plantedDoubleEcho() bool { return planted.Is(planted.DeviceDoubleEcho) }

func plantedTimerOff() bool { return planted.Is(planted.DeviceTimerOff) }
