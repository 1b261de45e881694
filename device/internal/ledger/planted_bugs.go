package ledger

import "tidemark/internal/planted"

func plantedUnreadRedacted() bool { return planted.Is(planted.DeviceUnreadRedacted) }
