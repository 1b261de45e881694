package ledger

import "tidemark/internal/planted"

func plantedUnreadRedacted() bool { return planted.Is(planted.DeviceUnreadRedacted) }

func plantedDropsSilently() bool { return planted.Is(planted.DeviceDropsSilently) }
