package bridge

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/device"
)

// shown has the fields that apps get, for the types that also have the replica's bookkeeping.
var shown = map[reflect.Type][]string{
	reflect.TypeFor[device.Timeline](): strings.Fields(`ID Priority Intervals Floor Complete Announced Read Delivered
		Unread ActivityMillis Listed Newest NewestBlocked Attributes Role Left Hidden Direct Muted MutedUntilMillis
		NotificationLevel Pinned MarkedUnread DialogAttributes UnreadMentions NextMention TimerSeconds CollapsedThreads
		UnreadReplies UnreadThreads Channel QuietReactions ReactionKeys ReactionsPerUser PendingNewest Failed`),
	reflect.TypeFor[device.Operation](): strings.Fields(`Kind ID Timeline Target Type Payload Attributes ClientTime
		ExpectedRevision TimerSeconds State SeqID Reason Detail Attempts Maybe ExpiresAt`),
}

var priorities = []string{device.Background: "background", device.Followed: "followed", device.OnScreen: "onScreen"}

// encode writes the types of package device in the manner of protobuf's JSON: names are in lowerCamelCase, and fields
// with the zero value are left out. Their own JSON tags are the format of the store, which apps must not depend on.
func encode(value any) []byte {
	text, err := json.Marshal(plain(reflect.ValueOf(value)))
	if err != nil {
		m, _ := value.(message)
		return encode(message{Type: "error", ID: m.ID, Error: &failure{"INTERNAL", err.Error()}})
	}
	return text
}

type protobufJSON struct{ proto.Message }

func (p protobufJSON) MarshalJSON() ([]byte, error) { return protojson.Marshal(p.Message) }

func plain(v reflect.Value) any {
	if !v.IsValid() {
		return nil
	}
	switch value := v.Interface().(type) {
	case error:
		return failureOf(value)
	case proto.Message:
		return protobufJSON{value}
	case []byte:
		return value
	case device.Priority:
		return priorities[min(value, device.OnScreen)]
	case tidemark.NotificationLevel:
		return value.String()
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return plain(v.Elem())
	case reflect.Struct:
		return plainFields(v)
	case reflect.Slice:
		items := make([]any, v.Len())
		for i := range items {
			items[i] = plain(v.Index(i))
		}
		return items
	case reflect.Map:
		entries := map[string]any{}
		for entry := v.MapRange(); entry.Next(); {
			entries[fmt.Sprint(entry.Key())] = plain(entry.Value())
		}
		return entries
	}
	return v.Interface()
}

func plainFields(v reflect.Value) map[string]any {
	fields := map[string]any{}
	only := shown[v.Type()]
	for i := range v.NumField() {
		value := v.Field(i)
		if value.IsZero() || !value.CanInterface() {
			continue
		}
		name := v.Type().Field(i).Name
		if duration, ok := reflect.TypeAssert[time.Duration](value); ok {
			fields[jsonName(name)+"Millis"] = duration.Milliseconds()
		} else if only == nil || slices.Contains(only, name) {
			fields[jsonName(name)] = plain(value)
		}
	}
	return fields
}

func jsonName(name string) string {
	switch name {
	case "Err":
		return "error"
	case "ID", "URL":
		return strings.ToLower(name)
	}
	return strings.ToLower(name[:1]) + strings.Replace(name[1:], "ID", "Id", 1)
}
