package rpc_test

import (
	"encoding/base64"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark"
	"tidemark/housekeeping/lookout"
	"tidemark/internal/auth/signin"
	"tidemark/rpc"
	"tidemark/testbed/rpctest"
)

// ruleCluster makes the calls of callRules and partRules.
type ruleCluster struct {
	*secureCluster
	methods map[string]protoreflect.MethodDescriptor
	// door is a follower, if there is one. That decides by itself, and the leader again about what it forwards.
	door *rpctest.Node
	// callers has the principals by their grants.
	callers map[string]*ruleCaller
	filled  bool
}

type ruleCaller struct {
	name   string
	grants []tidemark.Grant
	conn   *grpc.ClientConn
	// hasOwn says that conv/own/NAME exists.
	hasOwn bool
}

// startRuleCluster returns a cluster without timelines.
func startRuleCluster(t *testing.T) *ruleCluster {
	return startRuleClusterWith(t, 1, rpctest.Options{})
}

func startRuleClusterWith(t *testing.T, nodes int, options rpctest.Options) *ruleCluster {
	change := options.Server
	options.Server = func(id string, o *rpc.Options) {
		o.Lookout = lookoutWithADeadline(t, o)
		if change != nil {
			change(id, o)
		}
	}
	c := &ruleCluster{
		secureCluster: startSecureWith(t, nodes, options), methods: apiMethods(), callers: map[string]*ruleCaller{},
	}
	c.door = append(c.Followers(), c.Leader())[0]
	return c
}

// lookoutWithADeadline knows of a key that expires soon. It does not run, so it consults no other member.
func lookoutWithADeadline(t *testing.T, o *rpc.Options) *lookout.Lookout {
	soon := lookout.Deadline{Kind: lookout.Token, Name: "secret-key", Expires: time.Now().Add(time.Minute)}
	return lookout.New(lookout.Options{
		NodeID: o.NodeID, Cluster: o.Node.(lookout.Cluster),
		History:     func() tidemark.History { return o.Store.Applied().History },
		Files:       func() []lookout.Deadline { return nil },
		Keys:        func() []lookout.Deadline { return []lookout.Deadline{soon} },
		Withdrawn:   func(lookout.Deadline) bool { return false },
		BackupsFile: filepath.Join(t.TempDir(), "backups.json"), Logger: o.Logger,
	})
}

// do makes a call as the admin, which must succeed as a whole.
func (c *ruleCluster) do(method, request string) {
	c.t.Helper()
	if c.callers["admin"] == nil {
		c.callers["admin"] = &ruleCaller{name: "admin", conn: c.Leader().Dial(c.Certificates.AsAdmin)}
	}
	must(firstAnswer(c.t, c.callers["admin"].conn, c.methods[method], request))(c.t)
}

// fill creates what the rules protect. Whatever no request names has "secret" in it.
func (c *ruleCluster) fill() {
	for _, id := range []string{"conv/1", "conv/2", "conv/group"} {
		c.do("SetParticipants", `{"timeline": "`+id+`", "add": [{"user": "bob"}, {"user": "secret-member"}]}`)
		c.do("Append", `{"timeline": "`+id+`", "message_id": "first", "sender": "secret-member", "type": "secret-type",
			"attributes": {"secret": "secret"}, "fan_out": {"recipients": true}}`)
	}
	c.do("UpdateBlocks", `{"user": "bob", "block": ["secret-enemy"]}`)
	c.do("Ack", `{"reader": "secret-member", "items": [{"timeline": "conv/1", "read_seq_id": 1}]}`)
	c.do("SetPolicy", `{"policy": {"prefix": "conv/secret/", "max_messages": 99}}`)
	c.signIn("secret-service", tidemark.Grant{Verbs: tidemark.VerbRead | tidemark.VerbAppendAs, Scope: "conv/"})
	c.filled = true
}

// fillOwn creates conv/own/NAME. The caller has sent its first four messages, of which 2 and 4 list conv/2, and 3 lists
// an inbox. Message 5 is of another sender.
func (c *ruleCluster) fillOwn(caller *ruleCaller) {
	if caller.hasOwn {
		return
	}
	caller.hasOwn = true
	c.do("AppendBatch", strings.ReplaceAll(`{"atomic": true, "items": [
		{"timeline": "conv/own/ME", "message_id": "1", "sender": "ME"},
		{"timeline": "conv/own/ME", "message_id": "2", "sender": "ME", "fan_out": {"inboxes": ["conv/2"]}},
		{"timeline": "conv/own/ME", "message_id": "3", "sender": "ME", "fan_out": {"inboxes": ["inbox/bob"]}},
		{"timeline": "conv/own/ME", "message_id": "4", "sender": "ME", "fan_out": {"inboxes": ["conv/2"]}},
		{"timeline": "conv/own/ME", "message_id": "5", "sender": "secret-member"}]}`, "ME", caller.name))
}

func (c *ruleCluster) caller(name string, credentials signin.Credentials) *ruleCaller {
	return &ruleCaller{name: name, conn: c.door.Dial(credentials)}
}

// callerWith returns the principal that has these grants and no others.
func (c *ruleCluster) callerWith(grants ...tidemark.Grant) *ruleCaller {
	key := fmt.Sprint(grants)
	if c.callers[key] == nil {
		c.callers[key] = c.newCaller(grants...)
	}
	return c.callers[key]
}

// newCaller is callerWith for a principal that nothing else uses.
func (c *ruleCluster) newCaller(grants ...tidemark.Grant) *ruleCaller {
	name := fmt.Sprint("caller-", len(c.callers))
	caller := c.caller(name, c.signIn(tidemark.Principal(name), grants...))
	caller.grants = grants
	c.callers[name] = caller
	return caller
}

// The verdicts on a call, besides UNAUTHENTICATED and INVALID_ARGUMENT.
const (
	allowedCall = "allowed"
	refusedCall = "PERMISSION_DENIED"
)

func verdictIf(allowed bool) string {
	if allowed {
		return allowedCall
	}
	return refusedCall
}

// ruleAnswer is all that a caller learns from a call.
type ruleAnswer struct {
	caller  *ruleCaller
	rule    callRule
	verdict string
	// text is the answer, or the status with its details, as JSON. It lacks how far the node has applied the log.
	text string
	err  error
}

func (a ruleAnswer) String() string {
	var grants []string
	for _, g := range a.caller.grants {
		grants = append(grants, g.String())
	}
	return fmt.Sprintf("%s %q calls %s %s: %s %.600s",
		a.caller.name, grants, a.rule.method, a.rule.request, a.verdict, a.text)
}

func (c *ruleCluster) ask(caller *ruleCaller, rule callRule) ruleAnswer {
	c.t.Helper()
	if c.filled && strings.Contains(rule.request, "conv/own/ME") {
		c.fillOwn(caller)
	}
	applied := c.door.Store.Applied()
	seen := base64.StdEncoding.EncodeToString(tidemark.Position{History: applied.History, Index: applied.Index}.Token())
	request := strings.NewReplacer("ME", caller.name, "DOOR", c.door.ID, "SEEN", seen).Replace(rule.request)
	out, err := firstAnswer(c.t, caller.conn, c.methods[rule.method], request)
	a := ruleAnswer{caller: caller, rule: rule, verdict: allowedCall, err: err}
	switch {
	case err != nil:
		a.text = string(must(protojson.Marshal(status.Convert(err).Proto()))(c.t))
	case rule.method == "Backup" || rule.readsTheTrail(): // what they hold may say anything
		return a
	default:
		for _, name := range []protoreflect.Name{"position", "applied_index", "staleness_millis"} {
			if field := out.Descriptor().Fields().ByName(name); field != nil {
				out.Clear(field)
			}
		}
		a.text = string(must(protojson.Marshal(out))(c.t))
	}
	for _, refusal := range []string{refusedCall, "UNAUTHENTICATED", "INVALID_ARGUMENT"} {
		if strings.Contains(a.text, refusal) {
			a.verdict = refusal
		}
	}
	return a
}

// wantSameWhenFilled repeats calls that were made before fill. Their answers must not tell that anything exists now.
func (c *ruleCluster) wantSameWhenFilled(before []ruleAnswer) {
	c.t.Helper()
	for _, was := range before {
		if now := c.ask(was.caller, was.rule); now.text != was.text {
			c.t.Errorf("%s\nwithout timelines, it was %s", now, was.text)
		}
	}
}
