package bridge

import (
	"bytes"
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

func TestEachMethodOfDeviceHasACall(t *testing.T) {
	merged := map[string]string{"View": "window", "SetWatch": "watch"}
	for method := range reflect.TypeFor[*device.Device]().Methods() {
		name := cmp.Or(merged[method.Name], jsonName(method.Name))
		if calls[name].run == nil && notices[name].take == nil {
			t.Errorf("native apps cannot call Device.%s; add %q to calls", method.Name, name)
		}
	}
}

func TestEachOptionOfDeviceCanBeSet(t *testing.T) {
	notData := []string{"Config", "Store", "Migrations", "Dial", "Token", "OnEvent"}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[device.Options]()) {
		_, found := reflect.TypeFor[options]().FieldByName(withUnit(field))
		if !found && field.IsExported() && !slices.Contains(notData, field.Name) {
			t.Errorf("native apps cannot set Options.%s", field.Name)
		}
	}
}

func withUnit(field reflect.StructField) string {
	if field.Type == reflect.TypeFor[time.Duration]() {
		return field.Name + "Millis"
	}
	return field.Name
}

func TestTheManualAndKotlinHaveEachCallAndField(t *testing.T) {
	manual := string(must.Get(os.ReadFile("../../../../docs/reference/c-library.md")))
	var kotlin []byte
	for _, path := range must.Get(filepath.Glob("../../../kotlin/src/main/kotlin/tidemark/device/*.kt")) {
		kotlin = append(kotlin, must.Get(os.ReadFile(path))...)
	}
	for name, c := range calls {
		if entry := "`" + name + "(" + strings.ReplaceAll(string(c.signature), " ", ", ") + ")`"; !strings.Contains(manual, entry) {
			t.Errorf("the manual lacks %s", entry)
		}
		if !bytes.Contains(kotlin, []byte(`("`+name+`"`)) {
			t.Errorf("the Kotlin package does not call %s", name)
		}
	}
	for class, value := range map[string]any{
		"Options": options{}, "Content": device.Content{}, "View": device.View{}, "Draft": draft{},
		"Status": device.Status{}, "Timeline": device.Timeline{}, "Window": device.Window{}, "Event": device.Event{},
		"Operation": device.Operation{}, "UnreadThread": device.Thread{}, "Totals": tidemark.UnreadTotals{},
		"Summary": tidemark.MessageSummary{}, "TagCount": tidemark.TagCount{}, "Marks": device.Marks{},
		"Usage": device.Usage{}, "Stats": device.Stats{},
	} {
		source := regexp.MustCompile(`(?s)data class ` + class + `\(.*?\n\)`).Find(kotlin)
		only := shown[reflect.TypeOf(value)]
		for field := range reflect.TypeOf(value).Fields() {
			if !field.IsExported() || only != nil && !slices.Contains(only, field.Name) {
				continue
			}
			name := jsonName(withUnit(field))
			if !strings.Contains(manual, "`"+name+"`") {
				t.Errorf("the manual lacks %s of %s", name, class)
			}
			if name != "tokens" && !bytes.Contains(source, []byte("val "+name+":")) {
				t.Errorf("the Kotlin class %s lacks %s", class, name)
			}
		}
	}
}

func TestEncoding(t *testing.T) {
	want(t, string(encode(device.Window{
		Timeline: device.Timeline{
			ID: "conv/a", Priority: device.OnScreen, NotificationLevel: tidemark.NotifyNothing,
			TimerSeconds: new(uint32(0)), ReadAcked: 7,
		},
		Messages:  []*pb.Message{{SeqId: 7, Type: "\x00"}},
		Summaries: map[uint64]tidemark.MessageSummary{7: {SeqID: 7}},
	})), `{"messages":[{"seqId":"7","type":"\u0000"}],"summaries":{"7":{"seqId":7}},`+
		`"timeline":{"id":"conv/a","notificationLevel":"nothing","priority":"onScreen","timerSeconds":0}}`)
	large := device.Timeline{Channel: true, QuietReactions: true, ReactionKeys: []string{"x"}, ReactionsPerUser: 1}
	want(t, string(encode(large)), `{"channel":true,"quietReactions":true,"reactionKeys":["x"],"reactionsPerUser":1}`)
	goodbye := device.Goodbye{Problem: &pb.Problem{Title: "REPLACED", Detail: "twice"}}
	want(t, string(encode(device.Status{Err: goodbye, ClockOffset: -time.Second})),
		`{"clockOffsetMillis":-1000,"error":{"reason":"REPLACED","message":"REPLACED: twice"}}`)
}

func TestTheLibraryLinksNoNetworkStack(t *testing.T) {
	list := exec.Command("go", "list", "-deps", "-tags", "tidemark_nogrpc", "../..")
	list.Env = append(os.Environ(), "CGO_ENABLED=1") // a list needs no compiler
	list.Stderr = t.Output()
	imports := strings.Fields(string(must.Get(list.Output())))
	want(t, slices.Contains(imports, "tidemark/device"), true)
	banned := regexp.MustCompile(`grpc|websocket|^net/http$|^crypto/tls$`)
	if i := slices.IndexFunc(imports, banned.MatchString); i >= 0 {
		t.Errorf("%s adds megabytes to each app; import it in a file with //go:build !tidemark_nogrpc", imports[i])
	}
}
