package tidemark

// PresencePrefix and a user's name are the timeline whose grants say who may know whether the user is online. Presence
// itself is never stored.
const PresencePrefix = "presence/"

// These limits apply to what concerns the devices that are connected to gateways.
const (
	// MaxDeviceBytes bounds the name that tells the devices of a user apart.
	MaxDeviceBytes = 64
	// MaxSignalTimelines and MaxSignalBytes bound the timelines and the payload of one signal. The offer of a video
	// call fits.
	MaxSignalTimelines, MaxSignalBytes = 1000, 16 << 10
	// MaxPresenceUsers bounds the users of one question about presence.
	MaxPresenceUsers = 1024
	// MaxUserSessions is the most that gateways may allow one user.
	MaxUserSessions = 1024
	// MaxGatewayWatches bounds the users and timelines that the sessions of one gateway watch.
	MaxGatewayWatches = 500_000
	// MaxListedSessions bounds one list of sessions.
	MaxListedSessions = 1000
)
