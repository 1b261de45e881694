package fsm

import (
	"bytes"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark"
	"tidemark/fsm/fsmpb"
	"tidemark/internal/query"
	"tidemark/testbed/crashfs"
)

func seq(n uint64) *tidemark.SeqID {
	s := tidemark.SeqID(n)
	return &s
}

var (
	fullAppend = Append{
		Draft: tidemark.Draft{
			Timeline:   "conv/42",
			ID:         "0190-a",
			Sender:     "alice#phone",
			Type:       "text/plain",
			Payload:    []byte("Grüße\x00\xff"),
			Attributes: tidemark.Attributes{{Key: "lang", Value: "de"}, {Key: "reply-to", Value: ""}},
			ClientTime: 1_700_000_000_123_456_789,
		},
		Expected: seq(300),
	}
	leastAppend = Append{Draft: tidemark.Draft{Timeline: "t", ID: "m", ClientTime: tidemark.NoTime}}
	zeroAppend  = Append{Draft: tidemark.Draft{Timeline: "t", ID: "m", ClientTime: -1}, Expected: seq(0)}
	someAck     = Ack{Reader: "bob", Items: []AckItem{
		{Timeline: "conv/1", Delivered: seq(7), Read: seq(0)},
		{Timeline: "conv/2", Read: seq(1 << 40)},
		{Timeline: "conv/3"},
	}}
	fannedAppend = Append{
		Draft:         tidemark.Draft{Timeline: "conv/7", ID: "m", Sender: "alice", ClientTime: tidemark.NoTime},
		FanOut:        tidemark.FanOut{Recipients: true, Inboxes: []tidemark.TimelineID{"inbox/b", "inbox/a"}},
		AdvanceSender: true,
	}
	someRewind = Ack{Reader: "bob#phone", Items: []AckItem{{Timeline: "conv/1", Delivered: seq(0), Floor: seq(9)}}, Rewind: true}
	someOfAll  = Ack{Reader: "bob", Items: []AckItem{{Timeline: "conv/1", Read: seq(3)}}, Partial: true}
	someLevel  = RaiseLevel{Level: 3}
	someSet    = SetRecipients{Timeline: "conv/7", Change: tidemark.RecipientChange{Replace: true, Add: []tidemark.TimelineID{"inbox/a", "inbox/b"}}}
	someChange = SetRecipients{Timeline: "conv/7", Change: tidemark.RecipientChange{
		Add: []tidemark.TimelineID{"inbox/c"}, Remove: []tidemark.TimelineID{"inbox/a", "inbox/d"}, ExpectedVersion: new(uint64),
	}}
	someTrim   = Trim{Timeline: "conv/7", First: 300}
	someUpdate = UpdateTimeline{Timeline: "conv/7", Set: tidemark.Attributes{{Key: "topic", Value: "tides"}, {Key: "z", Value: ""}}, Remove: []string{"a", "b"}}
	somePolicy = SetPolicy{tidemark.Policy{
		Prefix: "conv/", MaxAge: 90 * 24 * time.Hour, MaxMessages: 10_000, MaxBytes: 1 << 20, AckedByAll: true, AckedBy: []tidemark.ReaderID{"b", "a"}, KeepAtLeast: 5,
	}}
	someImport = Import{Timeline: "conv/7", First: 300, Previous: tidemark.Digest{1, 15: 2}, Items: []ImportItem{
		{Draft: tidemark.Draft{ID: "a", Sender: "alice", Payload: []byte("x"), ClientTime: tidemark.NoTime}, ServerTime: 1_700_000_000_000_000_001},
		{Draft: tidemark.Draft{ID: "b", ClientTime: 5}, ServerTime: 1_700_000_000_000_000_001, Digest: tidemark.Digest{3, 15: 4}},
	}}
	revisedImport = Import{Timeline: "conv/7", First: 300, Items: []ImportItem{
		{
			Draft: tidemark.Draft{ID: "a", Payload: []byte("y"), ClientTime: tidemark.NoTime}, ServerTime: 1_700_000_000_000_000_001,
			Revision: &tidemark.Revision{Number: 2, Time: 1_700_000_000_000_000_003, Original: tidemark.ContentHash{5, 31: 6}},
		},
		{
			Draft: tidemark.Draft{ID: "b", ClientTime: tidemark.NoTime}, ServerTime: 1_700_000_000_000_000_001,
			Revision: &tidemark.Revision{Number: 1, Time: 1_700_000_000_000_000_003, Redacted: true, Original: tidemark.ContentHash{7}},
		},
		{
			Draft: tidemark.Draft{ID: "c", Sender: "alice", ClientTime: tidemark.NoTime}, ServerTime: 1_700_000_000_000_000_002,
			Revises: &tidemark.Revises{SeqID: 300, Number: 1, Content: tidemark.ContentHash{8, 31: 9}, Superseded: true},
		},
		{
			Draft: tidemark.Draft{ID: "d", ClientTime: tidemark.NoTime}, ServerTime: 1_700_000_000_000_000_003,
			Revises: &tidemark.Revises{SeqID: 301, Number: 1, Redacted: true},
		},
	}}
	compactedImport = Import{Timeline: "conv/7", First: 300, Items: []ImportItem{
		{Draft: tidemark.Draft{ClientTime: tidemark.NoTime}, ServerTime: 1_700_000_000_000_000_001, Digest: tidemark.Digest{3, 15: 4}, Revises: &tidemark.Revises{Compacted: true}},
	}}
	emptiedImport = Import{Timeline: "conv/7", First: 300, Previous: tidemark.Digest{1, 15: 2}, PreviousTime: 1_700_000_000_000_000_001}
	someEdit      = Revise{Draft: tidemark.Draft{
		Timeline: "conv/7", ID: "edit-1", Sender: "alice#phone", Type: "text", Attributes: tidemark.Attributes{{Key: "lang", Value: "en"}}, Payload: []byte("x"), ClientTime: tidemark.NoTime,
	}, SeqID: 300, Expected: revisionNumber(0)}
	someRecall = Revise{Draft: tidemark.Draft{Timeline: "conv/7", ID: "recall-1", ClientTime: tidemark.NoTime}, SeqID: 301, Expected: revisionNumber(2), Redact: true}
	someForget = TrimChanges{First: 300}
	someName   = NameCluster{tidemark.ClusterID{1, 15: 2}}
	someExact  = SetPolicy{tidemark.Policy{Prefix: "a", MaxAge: 5, MaxMessages: 6, Exact: true, FirstLimit: true}}
	someUpkeep = SetPolicy{tidemark.Policy{Prefix: "conv/", CursorMaxIdle: 90 * 24 * time.Hour, CompactRevisionsAfter: time.Hour}}
	someLeave  = DeleteCursors{Cursors: []CursorName{{"conv/1", "bob#phone"}, {"conv/2", "bob#phone"}}, IdleSince: tidemark.NoTime}
	someIdle   = DeleteCursors{Cursors: []CursorName{{"conv/1", "bob"}}, IdleSince: 1_700_000_000_000_000_001}
	someTidy   = Tidy{Timeline: "conv/7", First: 300, Last: 1299, Compact: true}
	someGrant  = ChangeAccess{AccessChange: tidemark.AccessChange{Action: tidemark.GrantVerbs, Grant: tidemark.Grant{
		Subject: "role:staff", Verbs: tidemark.VerbRead | tidemark.VerbChanges, Scope: "inbox/{sub}", Exact: true,
		Deny: true,
	}}, FirstAdmin: "admin"}
	someKey = ChangeAccess{AccessChange: tidemark.AccessChange{
		Action: tidemark.RotateKey, Principal: "alice", Name: "laptop", Hash: tidemark.KeyHash{1, 31: 2},
		Lifetime: time.Hour, Overlap: time.Minute,
	}}
	someRevocation = ChangeAccess{
		AccessChange: tidemark.AccessChange{Action: tidemark.RevokePrincipal, Principal: "eve"},
		Author:       Author{Principal: "root", Issued: 5, Key: tidemark.KeyHash{3, 31: 4}}, WallTime: 6,
	}
	someAct = Act{
		ID: "a1", Who: "alice", How: "key", From: "10.0.0.9:4711", Node: "n1", Action: "trim", Detail: "conv/7",
		Outcome: "done", Command: someTrim.Encode(),
	}
	someJoins = SetParticipants{Timeline: "conv/7", Change: tidemark.ParticipantChange{
		Add:    []tidemark.Join{{User: "bob"}, {User: "alice", Role: tidemark.Moderator, First: 1}},
		Remove: []tidemark.Principal{"eve"}, FanOut: new(false), PrivateReadMarks: new(true),
		ExpectedVersion: new(uint64),
	}, Message: &fannedAppend}
	someRemoval = SetParticipants{
		Timeline: "conv/7", Change: tidemark.ParticipantChange{Remove: []tidemark.Principal{"eve"}},
	}
	participantAppend = Append{Draft: fannedAppend.Draft, FanOut: tidemark.FanOut{Recipients: true}, Participant: true}
	participantAck    = Ack{Reader: "bob", Items: []AckItem{{Timeline: "conv/1", Read: seq(3), Participant: true}}}
	boundAppend       = Append{Draft: fannedAppend.Draft, AdvanceSender: true, BoundCursors: true}
	boundAck          = Ack{Reader: "bob#a", Items: []AckItem{{Timeline: "conv/1", Read: seq(3), BoundCursors: true}}}
	participantRecall = Revise{Draft: someRecall.Draft, SeqID: 301, Redact: true, Participant: true}
	participantGrant  = ChangeAccess{AccessChange: tidemark.AccessChange{
		Action: tidemark.GrantVerbs,
		Grant:  tidemark.Grant{Subject: "role:everyone", Verbs: tidemark.VerbRead, Scope: "conv/", Participants: true},
	}}
	appendAsUser = Append{Draft: fannedAppend.Draft, AsUser: true}
	ackAsUser    = Ack{Reader: "bob", Items: []AckItem{{Timeline: "conv/1", Read: seq(3), Binding: query.InConversations}}}
	recallAsUser = Revise{Draft: someRecall.Draft, SeqID: 301, Redact: true, AsUser: true}
	partialEdit  = Revise{Draft: someRecall.Draft, SeqID: 301, Partial: &PartialEdit{true, true, []string{"a", "b"}}}
	oneLimit     = SetParticipants{Timeline: "c", KeepLimit: true}
	dialogAsUser = UpdateDialogs{User: "bob", Items: []DialogItem{{Binding: query.InConversations}}}
	grantAsUser  = ChangeAccess{AccessChange: tidemark.AccessChange{
		Action: tidemark.GrantVerbs, Grant: tidemark.Grant{Subject: "frontend", Verbs: tidemark.VerbRead, AsUser: true},
	}}
	revokingErasure = EraseUser{User: "bob", WallTime: 6}
	goldenTime      = time.Unix(1_800_000_000, 5)
)

// golden has every command, with its bytes in testdata/v1. Such bytes are in logs, and every later
// version reads them. If a test fails here, never change the bytes: add a new entry version.
var golden = []struct {
	name    string
	encoded []byte
	command command
}{
	{"append", fullAppend.Encode(), command{kind: kindAppend, append: fullAppend}},
	{"append-least", leastAppend.Encode(), command{kind: kindAppend, append: leastAppend}},
	{"append-zero", zeroAppend.Encode(), command{kind: kindAppend, append: zeroAppend}},
	{"append-batch", AppendBatch{Items: []Append{leastAppend, fullAppend}}.Encode(),
		command{kind: kindAppendBatch, batch: AppendBatch{Items: []Append{leastAppend, fullAppend}}}},
	{"ack", someAck.Encode(), command{kind: kindAck, ack: someAck}},
	{"noop", Noop{}.Encode(), command{kind: kindNoop}},
	{"append-fan-out", fannedAppend.Encode(), command{kind: kindAppend, append: fannedAppend}},
	{"ack-rewind", someRewind.Encode(), command{kind: kindAck, ack: someRewind}},
	{"ack-partial", someOfAll.Encode(), command{kind: kindAck, ack: someOfAll}},
	{"raise-level", someLevel.Encode(), command{kind: kindRaiseLevel, raiseLevel: someLevel}},
	{"set-recipients", someSet.Encode(), command{kind: kindSetRecipients, setRecipients: someSet}},
	{"trim", someTrim.Encode(), command{kind: kindTrim, trim: someTrim}},
	{"delete-timeline", DeleteTimeline{Timeline: "conv/7"}.Encode(), command{kind: kindDelete, deleteTimeline: DeleteTimeline{Timeline: "conv/7"}}},
	{"delete-timeline-expected", DeleteTimeline{"conv/7", seq(0)}.Encode(), command{kind: kindDelete, deleteTimeline: DeleteTimeline{"conv/7", seq(0)}}},
	{"update-timeline", someUpdate.Encode(), command{kind: kindUpdate, updateTimeline: someUpdate}},
	{"set-policy", somePolicy.Encode(), command{kind: kindSetPolicy, setPolicy: somePolicy}},
	{"import", someImport.Encode(), command{kind: kindImport, imp: someImport}},
	{"import-revised", revisedImport.Encode(), command{kind: kindImport, imp: revisedImport}},
	{"import-compacted", compactedImport.Encode(), command{kind: kindImport, imp: compactedImport}},
	{"import-emptied", emptiedImport.Encode(), command{kind: kindImport, imp: emptiedImport}},
	{"revise-edit", someEdit.Encode(), command{kind: kindRevise, revise: someEdit}},
	{"revise-redact", someRecall.Encode(), command{kind: kindRevise, revise: someRecall}},
	{"trim-changes", someForget.Encode(), command{kind: kindTrimChanges, trimChanges: someForget}},
	{"name-cluster", someName.Encode(), command{kind: kindNameCluster, nameCluster: someName}},
	{"set-policy-upkeep", someUpkeep.Encode(), command{kind: kindSetPolicy, setPolicy: someUpkeep}},
	{"delete-cursors", someLeave.Encode(), command{kind: kindDeleteCursors, deleteCursors: someLeave}},
	{"delete-cursors-idle", someIdle.Encode(), command{kind: kindDeleteCursors, deleteCursors: someIdle}},
	{"settle", Settle{Index: 4711}.Encode(), command{kind: kindSettle, settle: Settle{Index: 4711}}},
	{"settle-partly", someSettling.Encode(), command{kind: kindSettle, settle: someSettling}},
	{"clean-up", someCleanUp.Encode(), command{kind: kindCleanUp, cleanUp: &someCleanUp}},
	{"update-dialogs", someDialogs.Encode(), command{kind: kindUpdateDialogs, updateDialogs: &someDialogs}},
	{"tend-dialogs", someChore.Encode(), command{kind: kindTendDialogs, tendDialogs: &someChore}},
	{"erase-user", someErasure.Encode(), command{kind: kindEraseUser, eraseUser: &someErasure}},
	{"erase-user-revoking", revokingErasure.Encode(), command{kind: kindEraseUser, eraseUser: &revokingErasure}},
	{"record-erasure", someRecord.Encode(), command{kind: kindRecordErasure, recordErasure: &someRecord}},
	{"count-erased", someCounted.Encode(), command{kind: kindCountErased, countErased: &someCounted}},
	{"acks", someAcks.Encode(), command{kind: kindAcks, acks: &someAcks}},
	{"acks_all_tags", importedMarks.Encode(), command{kind: kindAcks, acks: &importedMarks}},
	{"append_timed", someTimed.Encode(), command{kind: kindAppend, append: someTimed}},
	{"import_terms", someTerms.Encode(), command{kind: kindImport, imp: someTerms}},
	{"expire", someExpire.Encode(), command{kind: kindExpire, expire: &someExpire}},
	{"update_blocks", someBlocks.Encode(), command{kind: kindUpdateBlocks, updateBlocks: &someBlocks}},
	{"tend-users", TendUsers{ForgetBefore: 1}.Encode(), command{kind: kindTendUsers, tendUsers: &TendUsers{1}}},
	{"set-participants-dialogs", someJoin.Encode(), command{kind: kindParticipants, participants: &someJoin}},
	{"update-dialogs-tags", someTagMarks.Encode(), command{kind: kindUpdateDialogs, updateDialogs: &someTagMarks}},
	{"set-participants-tags", someTagSettings.Encode(), command{kind: kindParticipants, participants: &someTagSettings}},
	{"update-dialogs-threads", someFollowing.Encode(), command{kind: kindUpdateDialogs, updateDialogs: &someFollowing}},
	{"ack-main-line", someMainRead.Encode(), command{kind: kindAck, ack: someMainRead}},
	{"set-participants-messenger", someMessenger.Encode(), command{kind: kindParticipants, participants: &someMessenger}},
	{"set-participants-large", someLarge.Encode(), command{kind: kindParticipants, participants: &someLarge}},
	{"tidy", someTidy.Encode(), command{kind: kindTidy, tidy: someTidy}},
	{"change-access-grant", someGrant.Encode(), command{kind: kindChangeAccess, changeAccess: &someGrant}},
	{"change-access-key", someKey.Encode(), command{kind: kindChangeAccess, changeAccess: &someKey}},
	{"change-access-revocation", someRevocation.Encode(),
		command{kind: kindChangeAccess, changeAccess: &someRevocation}},
	{"act", someAct.Encode(), command{kind: kindAct, act: &someAct}},
	{"set-recipients-change", someChange.Encode(), command{kind: kindSetRecipients, setRecipients: someChange}},
	{"set-participants", someJoins.Encode(), command{kind: kindParticipants, participants: &someJoins}},
	{"set-participants-removal", someRemoval.Encode(), command{kind: kindParticipants, participants: &someRemoval}},
	{"append-participant", participantAppend.Encode(), command{kind: kindAppend, append: participantAppend}},
	{"ack-participant", participantAck.Encode(), command{kind: kindAck, ack: participantAck}},
	{"append-as-user", appendAsUser.Encode(), command{kind: kindAppend, append: appendAsUser}},
	{"ack-as-user", ackAsUser.Encode(), command{kind: kindAck, ack: ackAsUser}},
	{"revise-as-user", recallAsUser.Encode(), command{kind: kindRevise, revise: recallAsUser}},
	{"revise-partial", partialEdit.Encode(), command{kind: kindRevise, revise: partialEdit}},
	{"set-participants-one-limit", oneLimit.Encode(), command{kind: kindParticipants, participants: &oneLimit}},
	{"update-dialogs-as-user", dialogAsUser.Encode(), command{kind: kindUpdateDialogs, updateDialogs: &dialogAsUser}},
	{"change-access-as-user", grantAsUser.Encode(), command{kind: kindChangeAccess, changeAccess: &grantAsUser}},
	{"append-bound", boundAppend.Encode(), command{kind: kindAppend, append: boundAppend}},
	{"ack-bound", boundAck.Encode(), command{kind: kindAck, ack: boundAck}},
	{"revise-participant", participantRecall.Encode(), command{kind: kindRevise, revise: participantRecall}},
	{"change-access-participants", participantGrant.Encode(),
		command{kind: kindChangeAccess, changeAccess: &participantGrant}},
	{"set-policy-exact", someExact.Encode(), command{kind: kindSetPolicy, setPolicy: someExact}},
	{"set-policy-archive", someArchiving.Encode(), command{kind: kindSetPolicy, setPolicy: someArchiving}},
	{"archive", someArchive.Encode(), command{kind: kindArchive, archive: &someArchive}},
	{"thaw", someThaw.Encode(), command{kind: kindThaw, thaw: &someThaw}},
	{"thaw-lost", Thaw{Object: someObject, Lost: true}.Encode(),
		command{kind: kindThaw, thaw: &Thaw{Object: someObject, Lost: true}}},
	{"tend-archive-claim", someClaim.Encode(), command{kind: kindTendArchive, tendArchive: &someClaim}},
	{"tend-archive", someTending.Encode(), command{kind: kindTendArchive, tendArchive: &someTending}},
}

func revisionNumber(number uint64) *uint64 { return &number }

func readGolden(t *testing.T, name string, encoded []byte) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "v1", name+".hex"))
	if err != nil {
		t.Fatalf("%v; this build encodes it as\n%s", err, wrapHex(encoded))
	}
	data, err := hex.DecodeString(strings.Join(strings.Fields(string(text)), ""))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func wrapHex(data []byte) string {
	text := hex.EncodeToString(data)
	var lines strings.Builder
	for len(text) > 64 {
		lines.WriteString(text[:64] + "\n")
		text = text[64:]
	}
	return lines.String() + text + "\n"
}

func TestGoldenCommands(t *testing.T) {
	t.Parallel()
	for _, g := range golden {
		data := readGolden(t, g.name, g.encoded)
		if !bytes.Equal(g.encoded, data) {
			t.Errorf("%s: encoded as\n%swant\n%s", g.name, wrapHex(g.encoded), wrapHex(data))
		}
		var decoded command
		if err := decodeCommand(data, &decoded); err != nil {
			t.Errorf("%s: %v", g.name, err)
		}
		if !reflect.DeepEqual(decoded, g.command) {
			t.Errorf("%s: decoded as %+v, want %+v", g.name, decoded, g.command)
		}
	}
}

func TestGoldenEntry(t *testing.T) {
	t.Parallel()
	commands := [][]byte{fullAppend.Encode(), Noop{}.Encode(), someAck.Encode()}
	encoded := AppendEntry(nil, goldenTime, commands)
	data := readGolden(t, "entry", encoded)
	if !bytes.Equal(encoded, data) {
		t.Errorf("encoded as\n%swant\n%s", wrapHex(encoded), wrapHex(data))
	}
	decoded, err := decodeEntry(data, nil)
	if err != nil {
		t.Fatal(err)
	}
	want := entry{leaderTime: tidemark.Time(goldenTime.UnixNano()), commands: commands}
	if !reflect.DeepEqual(decoded, want) {
		t.Errorf("decoded as %+v, want %+v", decoded, want)
	}
}

// The codec is written by hand. The generated code tells whether it follows command.proto.
func TestEncodingIsThatOfTheDefinition(t *testing.T) {
	t.Parallel()
	for _, g := range golden {
		var message fsmpb.Command
		checkCanonical(t, g.name, g.encoded, &message)
	}
	var message fsmpb.Entry
	checkCanonical(t, "entry", AppendEntry(nil, goldenTime, [][]byte{{}, Noop{}.Encode()}), &message)
}

func checkCanonical(t *testing.T, name string, encoded []byte, message proto.Message) {
	t.Helper()
	if err := proto.Unmarshal(encoded, message); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	again, err := proto.MarshalOptions{Deterministic: true}.Marshal(message)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	if !bytes.Equal(again, encoded) {
		t.Errorf("%s: the generated code encodes it as\n%swe as\n%s", name, wrapHex(again), wrapHex(encoded))
	}
}

func TestAppendEntryKeepsTimesInRange(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ in, want time.Time }{
		{goldenTime, goldenTime},
		{time.Time{}, tidemark.MinTime},
		{tidemark.MaxTime.AddDate(100, 0, 0), tidemark.MaxTime},
	} {
		decoded, err := decodeEntry(AppendEntry(nil, c.in, nil), nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := decoded.leaderTime.Go(); !got.Equal(c.want) {
			t.Errorf("%v became %v, want %v", c.in, got, c.want)
		}
	}
}

// Every message of command.proto must be refused if it has an unknown field: a replica that ignores
// the field differs from one that obeys it. The messages come from the definition, so the test also
// covers new ones.
func TestUnknownFieldsAreRefusedInEveryMessage(t *testing.T) {
	t.Parallel()
	seen := make(map[protoreflect.FullName]bool)
	for _, g := range golden {
		var message fsmpb.Command
		if err := proto.Unmarshal(g.encoded, &message); err != nil {
			t.Fatal(err)
		}
		visitMessages(message.ProtoReflect(), func(m protoreflect.Message) {
			name := m.Descriptor().FullName()
			m.SetUnknown(protowire.AppendVarint(protowire.AppendTag(nil, 99, protowire.VarintType), 1))
			data, err := proto.MarshalOptions{Deterministic: true}.Marshal(&message)
			if err != nil {
				t.Fatal(err)
			}
			var decoded command
			if err := decodeCommand(data, &decoded); err == nil {
				t.Errorf("%s: an unknown field in %s was accepted", g.name, name)
			}
			m.SetUnknown(nil)
			seen[name] = true
		})
	}
	messages := fsmpb.File_fsm_fsmpb_command_proto.Messages()
	for i := range messages.Len() {
		if name := messages.Get(i).FullName(); !seen[name] && name != "tidemark.fsm.v1.Entry" {
			t.Errorf("%s is in no golden command", name)
		}
	}
}

func visitMessages(m protoreflect.Message, visit func(protoreflect.Message)) {
	visit(m)
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.IsList() && f.Message() != nil:
			for i := range v.List().Len() {
				visitMessages(v.List().Get(i).Message(), visit)
			}
		case f.Message() != nil:
			visitMessages(v.Message(), visit)
		}
		return true
	})
}

func TestRefusedEncodings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, data string
		is         error
		says       string
	}{
		{"empty entry", "", tidemark.ErrCorrupt, "entry cannot be decoded"},
		{"no version", "110000000000000000", tidemark.ErrCorrupt, "does not begin with its version"},
		{"version 0", "0800110000000000000000", tidemark.ErrNewerFormat, "entry has version 0, and this build knows only 1"},
		{"version 2", "0802ffffffff", tidemark.ErrNewerFormat, "entry has version 2, and this build knows only 1"},
		{"no time", "0801", tidemark.ErrCorrupt, "has no leader time"},
		{"cut time", "080111000000", tidemark.ErrCorrupt, "entry cannot be decoded"},
		{"time as varint", "08011001", tidemark.ErrNewerFormat, "entry has the unknown field 2 of wire type 0"},
		{"version twice", "08010801110000000000000000", tidemark.ErrCorrupt, "field 1 of entry stands twice or out of order"},
		{"command before time", "08011a00110000000000000000", tidemark.ErrCorrupt, "field 2 of entry stands twice or out of order"},
		{"field 4", "08011100000000000000002001", tidemark.ErrNewerFormat, "entry has the unknown field 4 of wire type 0"},
		{"command longer than the entry", "0801110000000000000000" + "1a05aa", tidemark.ErrCorrupt, "entry cannot be decoded"},
	} {
		data, err := hex.DecodeString(c.data)
		if err != nil {
			t.Fatal(err)
		}
		_, err = decodeEntry(data, nil)
		checkRefused(t, c.name, err, c.is, c.says)
	}
	for _, c := range []struct {
		name, data string
		is         error
		says       string
	}{
		{"empty command", "", tidemark.ErrCorrupt, "command cannot be decoded"},
		{"kind 127", "fa0700", tidemark.ErrNewerFormat, "command has the unknown kind 127"},
		{"kind as varint", "0801", tidemark.ErrNewerFormat, "command has the unknown field 1 of wire type 0"},
		{"two kinds", "22002a00", tidemark.ErrCorrupt, "command has more than one kind"},
		{"noop with a field", "22020801", tidemark.ErrNewerFormat, "noop has the unknown field 1 of wire type 0"},
		{"timeline twice", "0a060a01610a0162", tidemark.ErrCorrupt, "field 1 of append stands twice or out of order"},
		{"a flag that is 2", "1a021802", tidemark.ErrNewerFormat, "ack has the unknown field 3 of wire type 0"},
		{"a level of 33 bits", "2a06088080808010", tidemark.ErrNewerFormat, "raise_level has the unknown field 1 of wire type 0"},
		{"a duration of 64 bits", "520b10ffffffffffffffffff01", tidemark.ErrNewerFormat, "set_policy has the unknown field 2 of wire type 0"},
		{"a digest of 1 byte", "5a031a01aa", tidemark.ErrNewerFormat, "import has the unknown field 3 of wire type 2"},
		{"a cluster id of 1 byte", "7a030a01aa", tidemark.ErrCorrupt, "the id of a cluster has 1 bytes, not 16"},
		{"a first index of 0", "72020800", tidemark.ErrNewerFormat, "trim_changes has the unknown field 1 of wire type 0"},
		{"group", "0b0c", tidemark.ErrNewerFormat, "command has the unknown field 1 of wire type 3"},
		{"end of group", "0c", tidemark.ErrCorrupt, "command cannot be decoded"},
		{"field number 0", "0200", tidemark.ErrCorrupt, "command cannot be decoded"},
	} {
		data, err := hex.DecodeString(c.data)
		if err != nil {
			t.Fatal(err)
		}
		checkRefused(t, c.name, decodeCommand(data, new(command)), c.is, c.says)
	}
}

func checkRefused(t *testing.T, name string, err, is error, says string) {
	t.Helper()
	if !errors.Is(err, is) || !strings.Contains(err.Error(), says) {
		t.Errorf("%s: got %v, want %v that says %q", name, err, is, says)
	}
}

// A node with a full disk accepts commands that free space, and nothing else.
func TestGrows(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	for _, command := range []interface{ Encode() []byte }{
		Trim{Timeline: "t", First: 2}, DeleteTimeline{Timeline: "t"}, SetPolicy{}, Ack{Reader: "bob"}, DeleteCursors{}, TrimChanges{First: 1}, Tidy{Timeline: "t"},
		someRemoval,
	} {
		if b.grows(command.Encode()) {
			t.Errorf("%T is said to add to what is stored", command)
		}
	}
	for _, command := range []interface{ Encode() []byte }{
		Append{}, AppendBatch{}, Revise{}, SetRecipients{}, UpdateTimeline{}, Import{}, someJoins,
	} {
		if !b.grows(command.Encode()) {
			t.Errorf("%T is said to add nothing to what is stored", command)
		}
	}
}

var (
	someTimed = Append{OwnLine: true, Draft: tidemark.Draft{
		Timeline: "conv/1", ID: "m", ClientTime: tidemark.NoTime, Timer: tidemark.Timer{Given: true, At: 9},
	}}
	someTerms = Import{Timeline: "conv/1", First: 2, Items: []ImportItem{{
		Draft: tidemark.Draft{ID: "m", ClientTime: tidemark.NoTime}, ExpiresAt: 9, Thread: 1, Silent: true,
		Revision: &tidemark.Revision{Number: 1, Expired: true}, Revises: &tidemark.Revises{Number: 1, Expired: true},
	}}}
	someExpire = Expire{Timeline: "conv/1", SeqID: 2, Due: 9}
	someBlocks = UpdateBlocks{User: "ann", BlockChange: tidemark.BlockChange{
		Block: []tidemark.Principal{"bob", "cy"}, Unblock: []tidemark.Principal{"dee"},
	}}
)

var someCounted = CountErased{User: "bob", Command: DeleteTimeline{Timeline: "inbox/bob"}.Encode()}

var importedMarks = Acks{Acks: []Ack{someAck}, AllTags: true}

var someAcks = Acks{Acks: []Ack{someAck, {Reader: "ann", Partial: true}}}
