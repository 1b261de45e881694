package dialogs

import "tidemark/internal/planted"

func plantedYieldsToAll() bool { return planted.Is(planted.DeviceYieldsToAll) }
