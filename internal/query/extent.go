package query

import "tidemark"

// Extent has the sizes of a timeline that decide how much work a command on it is.
type Extent struct {
	// First and Last are those of its head.
	First, Last tidemark.SeqID
	// Archived says that some of its entries are in the archive, or were.
	Archived bool
	// Recipients is the size of its recipient set. Formers counts the ended participations that redactions reach.
	Recipients, Participants, Formers int
	// Room is how many participants can join before the conversation may become a channel.
	Room int
	// Cursors and Remains are zero unless they were asked for. Remains says that an earlier deletion has left work.
	Cursors int
	Remains bool
	// References counts the deliveries of the messages that were asked for, but not of archived ones.
	References int
}
