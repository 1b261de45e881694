package switchboard

import (
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/api/blockset"
	pb "tidemark/rpc/tidemarkv1"
)

// Gateways apply blocks, so a signal costs the leader no look-up. The board keeps none: it notes whose blocks a gateway
// lacks, and reads them just before it sends.

const (
	// maxBlockLists bounds the users of one response whose blocks come for sessions, and those whose come for presence.
	// Together they take at most 1 MiB.
	maxBlockLists = 64
	// maxJudgedUsers bounds the conversations whose signals are judged for a gateway that applies no blocks.
	maxJudgedUsers = 32
)

// BlockStore is where a board reads blocks. Each change of them must reach DialogsChanged, as news of the user without
// a timeline.
type BlockStore interface {
	Blocks(user tidemark.Principal) (blocks tidemark.Blocks, applied uint64, err error)
	HasBlocked(user tidemark.Principal, sender string) (bool, error)
	DialogUsers(id tidemark.TimelineID, after tidemark.Principal, limit int) ([]tidemark.Principal, error)
}

// SetBlocks must precede the first Serve. Without it nobody is blocked.
func (b *Board) SetBlocks(store BlockStore) { b.blocks = store }

// PresenceFor is Presence as a user sees it. Those who have blocked that user are offline.
func (b *Board) PresenceFor(viewer tidemark.Principal, users []string) (*pb.GetPresenceResponse, error) {
	reply := b.Presence(users)
	for _, p := range reply.GetUsers() {
		if p.GetDevices() == 0 || viewer == "" || b.blocks == nil {
			continue
		}
		blocked, err := b.blocks.HasBlocked(tidemark.Principal(p.GetUser()), string(viewer))
		if err != nil {
			return nil, err
		}
		if blocked {
			p.Devices = 0
		}
	}
	return reply, nil
}

// noteBlockers has the changes of blocks so far sent to the gateways that they concern. The caller holds mu.
func (b *Board) noteBlockers() {
	for user := range b.desk.takeBlockers() {
		for _, s := range b.users[user] {
			s.line.owe(s.line.changedBlocks, user)
		}
		b.presenceChanged(user)
	}
}

func (l *line) owe(blocks map[string]struct{}, user string) {
	if l.keepsPrivacy {
		blocks[user] = struct{}{}
		l.notify()
	}
}

// takeBlocks names the users whose blocks go with a response. The caller holds mu.
func (b *Board) takeBlocks(l *line, response *pb.AttachResponse) {
	for _, owed := range []map[string]struct{}{l.changedBlocks, l.firstBlocks} {
		for user := range owed {
			if len(response.Blocks) == maxBlockLists {
				l.notify()
				break
			}
			delete(owed, user)
			told := &pb.UserBlocks{User: user}
			for _, s := range b.users[user] {
				if l.holds(s) {
					told.Sessions = append(told.Sessions, s.id)
				}
			}
			response.Blocks = append(response.Blocks, told)
		}
	}
	if len(l.changedBlocks) > 0 { // a signal may be lost, but must not pass a block
		response.Signals = nil
		response.Returned = nil
	}
}

// fillBlocks reads the blocks that a response names, and adds those for its presence.
func (b *Board) fillBlocks(response *pb.AttachResponse) error {
	for _, p := range response.GetPresence() {
		if p.GetDevices() > 0 {
			response.Blocks = append(response.Blocks, &pb.UserBlocks{User: p.GetUser()})
		}
	}
	for _, told := range response.GetBlocks() {
		blocks, _, err := b.blocks.Blocks(tidemark.Principal(told.GetUser()))
		if err != nil {
			return err
		}
		told.Hashes = blockset.Of(blocks.Users)
	}
	response.Blocks = slices.DeleteFunc(response.Blocks, func(told *pb.UserBlocks) bool {
		return len(told.GetHashes())+len(told.GetSessions()) == 0
	})
	return nil
}

// applyBlocks completes a response for a gateway that applies blocks. For any other it drops what it can.
func (b *Board) applyBlocks(l *line, response *pb.AttachResponse) error {
	b.mu.Lock()
	keepsPrivacy := l.keepsPrivacy
	b.mu.Unlock()
	switch {
	case b.blocks == nil:
	case keepsPrivacy:
		return b.fillBlocks(response)
	default:
		narrowSignals(response, func(sender, timeline string) bool {
			unwanted, err := b.isUnwanted(l, sender, timeline)
			return unwanted || err != nil
		})
	}
	return nil
}

// isUnwanted reports whether a signal would reach users at a gateway, and all of them have blocked its sender.
func (b *Board) isUnwanted(l *line, sender, timeline string) (unwanted bool, _ error) {
	users, err := b.audienceOf(timeline)
	if err != nil || len(users) > maxJudgedUsers {
		return false, err
	}
	b.mu.Lock()
	users = slices.DeleteFunc(users, func(user tidemark.Principal) bool {
		return user.Owns(sender) || !slices.ContainsFunc(b.users[string(user)], l.holds)
	})
	b.mu.Unlock()
	for _, user := range users {
		if unwanted, err = b.blocks.HasBlocked(user, sender); !unwanted {
			break
		}
	}
	return unwanted, err
}

func (b *Board) audienceOf(timeline string) ([]tidemark.Principal, error) {
	if owner, isInbox := strings.CutPrefix(timeline, tidemark.InboxPrefix); isInbox {
		user, _, _ := strings.Cut(owner, "/")
		return []tidemark.Principal{tidemark.Principal(user)}, nil
	}
	return b.blocks.DialogUsers(tidemark.TimelineID(timeline), "", maxJudgedUsers+1)
}
