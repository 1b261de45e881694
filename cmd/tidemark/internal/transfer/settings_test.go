package transfer_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/settings"
	pb "tidemark/rpc/tidemarkv1"
)

// noSettings are the other fields of a change. A new field counts as a setting until it is named here.
var noSettings = []string{"Add", "Remove", "ExpectedVersion", "Messenger", "AddedBy"}

// oneSetting is a change that names one field, and the conversation that it makes of a new one with one participant.
type oneSetting struct {
	field  string
	change tidemark.ParticipantChange
	want   tidemark.Conversation
}

func (o *oneSetting) timeline() tidemark.TimelineID { return tidemark.TimelineID("conv/" + o.field) }

// eachSetting gives each setting another value than its default.
func eachSetting(t *testing.T) (all []oneSetting) {
	for field := range reflect.TypeFor[tidemark.ParticipantChange]().Fields() {
		if slices.Contains(noSettings, field.Name) {
			continue
		}
		one := oneSetting{field: field.Name, want: tidemark.Conversation{
			Count: 1, AlwaysFanOut: true, ReadersReact: true, CollapsedThreads: true, PrivateDeletions: true,
			QuietReactions: true, ReactionLimits: tidemark.ReactionLimits{PerUser: 8}, ChannelAbove: 10_000,
		}}
		one.change.Add = []tidemark.Join{{User: "ann"}}
		value := reflect.New(field.Type.Elem())
		reflect.ValueOf(&one.change).Elem().FieldByIndex(field.Index).Set(value)
		if field.Name == "FanOut" {
			one.want.WithoutFanOut, one.want.AlwaysFanOut, one.want.ReadersReact = true, false, false
		} else {
			wanted := reflect.ValueOf(&one.want).Elem().FieldByName(field.Name)
			if wanted.IsZero() {
				value.Elem().SetBool(true)
			}
			wanted.Set(value.Elem())
		}
		all = append(all, one)
	}
	const versionAndCount = 2
	if fields := reflect.TypeFor[tidemark.Conversation]().NumField(); len(all) != fields-versionAndCount {
		t.Fatalf("a change has %d settings, and a conversation %d", len(all), fields-versionAndCount)
	}
	return all
}

func (s *site) hasSettings(where string, all []oneSetting) {
	s.Helper()
	for _, one := range all {
		got, err := s.c.Conversation(s.Context(), one.timeline())
		if got.Version = 0; err != nil || got != one.want {
			s.Errorf("%s %s: got %+v, %v; want %+v", one.field, where, got, err, one.want)
		}
	}
}

// The SDK, the API, the log, the store, the export and the imports each have an encoding of the settings.
func TestEachSettingReachesTheStoreAndSurvivesAnExport(t *testing.T) {
	from, all := newSite(t), eachSetting(t)
	for _, one := range all {
		from.must(from.c.SetParticipants(t.Context(), one.timeline(), one.change))
		from.must(from.c.Append(t.Context(), client.Draft{Timeline: one.timeline(), Payload: []byte("text")}))
	}
	from.hasSettings("in the store", all)
	file := string(exportAll(t.Context(), t, from.c))
	eachWay(t, func(to *site, way string) {
		to.Log(to.load(way, file))
		to.hasSettings("after the import", all)
	})
}

func TestEachSettingHasOneRow(t *testing.T) {
	t.Parallel()
	inAPI := new(pb.SetParticipantsRequest).ProtoReflect().Descriptor().Fields()
	for _, one := range eachSetting(t) {
		rows := slices.Collect(settings.Named(&one.change))
		if len(rows) != 1 {
			t.Errorf("%s has %d rows in settings.All", one.field, len(rows))
			continue
		}
		row := rows[0]
		field := inAPI.ByName(protoreflect.Name(row.Field))
		if field == nil || !field.HasPresence() || !strings.EqualFold(field.JSONName(), one.field) {
			t.Errorf("%s is not the optional field %s of the API", one.field, row.Field)
		}
	}
}
