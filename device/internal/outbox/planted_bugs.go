package outbox

import "tidemark/internal/planted"

func plantedDoubleEcho() bool { return planted.Is(planted.DeviceDoubleEcho) }

func plantedTimerOff() bool { return planted.Is(planted.DeviceTimerOff) }

func plantedSentDropped() bool { return planted.Is(planted.DeviceSentDropped) }

func plantedRecallHidden() bool { return planted.Is(planted.DeviceRecallHidden) }

func plantedLeaveUndone() bool { return planted.Is(planted.DeviceLeaveUndone) }

func plantedDiscardIgnored() bool { return planted.Is(planted.DeviceDiscardIgnored) }

func plantedMergeLoses() bool { return planted.Is(planted.DeviceMergeLoses) }
