package web

import (
	"maps"
	"mime"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Route is an address below /v1. The OpenAPI description is made of the same table that serves them.
type Route struct {
	// Name is that of the operation in the description.
	Name string
	// Method and Path match a request. In Path, "{id}" stands for a timeline id, which may contain slashes.
	Method, Path string
	Summary      string
	// Request is the message that the route fills, and Response the one that it answers with. They are empty,
	// and only stand for their types. A POST has Request as its body. An event stream has no Response.
	Request, Response proto.Message
	// Query names the fields of Request that are parameters, by their paths.
	Query []string
	// Reads adds the parameters ReadParameters.
	Reads bool

	// call is the method of the API.
	call  string
	serve func(*Door, *exchange) error
}

// Routes returns all routes.
func Routes() []Route { return routes }

var routes = withQueryForms([]Route{{
	Name: "postMessage", Method: http.MethodPost, Path: "/v1/timelines/{id}/messages",
	Summary: "Append a message to a timeline. The header Idempotency-Key carries the message id.",
	Request: &pb.AppendRequest{}, Response: &pb.AppendResponse{},
	Query: []string{
		"sender", "type", "client_time", "expected_last_seq_id", "fan_out.recipients", "fan_out.inboxes",
		"advance_sender_cursor", "timer_seconds", "expires_at", "advance_own_line",
	},
	call: pb.TimelineService_Append_FullMethodName, serve: (*Door).serveAppend,
}, {
	Name: "getMessages", Method: http.MethodGet, Path: "/v1/timelines/{id}/messages",
	Summary: "Read one page of a timeline's messages.",
	Request: &pb.ReadRequest{}, Response: &pb.MessagePage{}, Reads: true,
	Query: []string{
		"from_seq_id", "before_seq_id", "newest", "from_time", "direction", "limit", "max_bytes", "reader",
		"without_content", "tags", "without_reactions", "without_replies", "with_summaries", "without_expired",
		"messages_only", "to_seq_id", "to_time", "sender", "from_message_id", "around_message_id", "to_message_id",
		"from_client_time", "to_client_time", "exclude_from", "exclude_to", "without_redacted",
	},
	call: pb.TimelineService_Read_FullMethodName, serve: (*Door).servePage,
}, {
	Name: "getMessage", Method: http.MethodGet, Path: "/v1/timelines/{id}/message",
	Summary: "Get one message by its message id or its SeqId.",
	Request: &pb.GetRequest{}, Response: &pb.GetResponse{}, Reads: true,
	Query: []string{"message_id", "seq_id", "without_content", "reader"},
	call:  pb.TimelineService_Get_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "getTags", Method: http.MethodGet, Path: "/v1/timelines/{id}/tags",
	Summary: "Count the messages that have the given tags, and the reactions and replies to the given messages.",
	Request: &pb.CountTagsRequest{}, Response: &pb.CountTagsResponse{}, Reads: true,
	Query: []string{"tags", "seq_ids", "reader"},
	call:  pb.TimelineService_CountTags_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "followTimeline", Method: http.MethodGet, Path: "/v1/timelines/{id}/events",
	Summary: "Receive a timeline's stored and new messages as Server-Sent Events.",
	Request: &pb.TailSubscription{}, Query: []string{"after_seq_id", "newest", "notify_only", "reader"},
	serve: (*Door).serveEvents,
}, {
	Name: "followTimelines", Method: http.MethodGet, Path: "/v1/events",
	Summary: "Receive the stored and new messages of up to 32 timelines as Server-Sent Events. " +
		"Repeat the parameter timeline for each of them. Give after_seq_id once for each timeline, or not at all.",
	Request: &pb.TailSubscription{}, Query: []string{"timeline", "after_seq_id", "newest", "notify_only", "reader"},
	serve: (*Door).serveEvents,
}, {
	Name: "getTimelines", Method: http.MethodGet, Path: "/v1/timelines",
	Summary: "List the timelines whose ids begin with a prefix.",
	Request: &pb.ListTimelinesRequest{}, Response: &pb.ListTimelinesResponse{}, Reads: true,
	Query: []string{"prefix", "count_only", "order", "page_size", "page_token", "without_content"},
	call:  pb.TimelineService_ListTimelines_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "getParticipants", Method: http.MethodGet, Path: "/v1/participants",
	Summary: "List the participants of a timeline, or the conversations of a user.",
	Request: &pb.ListParticipantsRequest{}, Response: &pb.ListParticipantsResponse{}, Reads: true,
	Query: []string{"timeline", "user", "page_size", "page_token", "kept_deletions"},
	call:  pb.TimelineService_ListParticipants_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "postParticipants", Method: http.MethodPost, Path: "/v1/participants",
	Summary: "Add, change and remove participants of a timeline.",
	Request: &pb.SetParticipantsRequest{}, Response: &pb.SetParticipantsResponse{},
	call: pb.TimelineService_SetParticipants_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "getDialogs", Method: http.MethodGet, Path: "/v1/dialogs",
	Summary: "List a user's dialogs in order of their latest activity, with the unread totals.",
	Request: &pb.ListDialogsRequest{}, Response: &pb.ListDialogsResponse{}, Reads: true,
	Query: []string{"user", "prefix", "page_size", "page_token", "with_previews", "max_bytes", "with_hidden"},
	call:  pb.TimelineService_ListDialogs_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "postDialogs", Method: http.MethodPost, Path: "/v1/dialogs",
	Summary: "Mute, pin, hide and mark conversations for a user.",
	Request: &pb.UpdateDialogsRequest{}, Response: &pb.UpdateDialogsResponse{},
	call: pb.TimelineService_UpdateDialogs_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "postDialogsSync", Method: http.MethodPost, Path: "/v1/dialogs/sync",
	Summary: "Get the changes to a user's dialogs since an earlier sync.",
	Request: &pb.SyncDialogsRequest{}, Response: &pb.SyncDialogsResponse{},
	call: pb.TimelineService_SyncDialogs_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "postUnread", Method: http.MethodPost, Path: "/v1/unread", Summary: "Get the unread totals of many users.",
	Request: &pb.GetUnreadRequest{}, Response: &pb.GetUnreadResponse{},
	call: pb.TimelineService_GetUnread_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "getThreads", Method: http.MethodGet, Path: "/v1/threads",
	Summary: "List the threads that a user follows. By default, the list has only those with unread replies.",
	Request: &pb.ListThreadsRequest{}, Response: &pb.ListThreadsResponse{}, Reads: true,
	Query: []string{"user", "prefix", "timeline", "page_size", "page_token", "with_previews", "max_bytes", "all"},
	call:  pb.TimelineService_ListThreads_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "getBlocks", Method: http.MethodGet, Path: "/v1/blocks", Summary: "List the users that a user has blocked.",
	Request: &pb.ListBlocksRequest{}, Response: &pb.ListBlocksResponse{}, Reads: true, Query: []string{"user"},
	call: pb.TimelineService_ListBlocks_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "postBlocks", Method: http.MethodPost, Path: "/v1/blocks", Summary: "Change which users a user has blocked.",
	Request: &pb.UpdateBlocksRequest{}, Response: &pb.UpdateBlocksResponse{},
	call: pb.TimelineService_UpdateBlocks_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "postErasure", Method: http.MethodPost, Path: "/v1/erasures", Summary: "Start the job that erases a user.",
	Request: &pb.EraseUserRequest{}, Response: &pb.EraseUserResponse{},
	call: pb.TimelineService_EraseUser_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "getErasure", Method: http.MethodGet, Path: "/v1/erasures",
	Summary: "Get the progress of a user's erasure.",
	Request: &pb.GetUserErasureRequest{}, Response: &pb.GetUserErasureResponse{}, Query: []string{"user"},
	call: pb.TimelineService_GetUserErasure_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "postAcks", Method: http.MethodPost, Path: "/v1/acks",
	Summary: "Acknowledge messages by moving a reader's cursors.",
	Request: &pb.AckRequest{}, Response: &pb.AckResponse{},
	call: pb.TimelineService_Ack_FullMethodName, serve: (*Door).servePlain,
}, {
	Name: "postSync", Method: http.MethodPost, Path: "/v1/sync", Summary: "Get the new messages of many timelines.",
	Request: &pb.SyncRequest{}, Response: &pb.SyncResponse{},
	call: pb.TimelineService_Sync_FullMethodName, serve: (*Door).servePlain,
}})

// withQueryForms adds a twin for each route with an id in its path. The twin takes the id as the parameter timeline,
// as /v1/events does. A proxy may decode a path and merge its slashes, but leaves the query alone.
func withQueryForms(all []Route) []Route {
	for _, route := range all {
		if name, hasID := strings.CutPrefix(route.Path, "/v1/timelines/{id}/"); hasID && route.Response != nil {
			route.Name += "ByQuery"
			route.Path = routePrefix + name
			route.Summary += " This form takes the timeline's id in the query, where proxies do not rewrite it."
			route.Query = append([]string{"timeline"}, route.Query...)
			all = append(all, route)
		}
	}
	return all
}

// exchange is one request on a route.
type exchange struct {
	route *Route
	w     http.ResponseWriter
	r     *http.Request
	// timeline is the id in the path, or empty.
	timeline string
	query    url.Values
	body     []byte
}

func (d *Door) route(w http.ResponseWriter, r *http.Request, body []byte) error {
	var allowed []string
	for i := range routes {
		timeline, ok := routes[i].match(r.URL.Path)
		switch {
		case !ok:
		case routes[i].Method == http.MethodGet && methodOf(r) != http.MethodGet:
			allowed = append(allowed, http.MethodGet, http.MethodHead)
		case routes[i].Method != methodOf(r):
			allowed = append(allowed, routes[i].Method)
		case !utf8.ValidString(timeline):
			return tidemark.Invalid("timeline", "must be UTF-8")
		default:
			query, err := d.parseQuery(&routes[i], r.URL.RawQuery)
			if err != nil {
				return err
			}
			return routes[i].serve(d, &exchange{&routes[i], w, r, timeline, query, body})
		}
	}
	if allowed = append(allowed, d.otherMethods(r.URL.Path)...); len(allowed) == 0 {
		return withStatus{http.StatusNotFound, tidemark.Invalid("path", "is no route; %s lists them", openAPIPage)}
	}
	w.Header().Set("Allow", strings.Join(allowed, ", "))
	return withStatus{
		http.StatusMethodNotAllowed, tidemark.Invalid("method", "must be %s", strings.Join(allowed, " or ")),
	}
}

// otherMethods returns the methods of a path that is not among Routes.
func (d *Door) otherMethods(path string) (methods []string) {
	if path == errorsPage || path == openAPIPage {
		return []string{http.MethodGet, http.MethodHead}
	}
	for _, route := range slices.Sorted(maps.Keys(d.options.Others)) {
		if method, ofRoute, _ := strings.Cut(route, " "); ofRoute == path {
			methods = append(methods, method)
		}
	}
	return methods
}

// match reports whether a path is that of the route, and returns the id in it.
func (r *Route) match(path string) (timeline string, ok bool) {
	before, after, hasID := strings.Cut(r.Path, "{id}")
	if !hasID {
		return "", path == r.Path
	}
	rest, begins := strings.CutPrefix(path, before)
	timeline, ends := strings.CutSuffix(rest, after)
	return timeline, begins && ends && timeline != ""
}

func (x *exchange) contentType() string {
	given, _, _ := mime.ParseMediaType(x.r.Header.Get("Content-Type"))
	return given
}

func unsupportedType(allowed string) error {
	return withStatus{http.StatusUnsupportedMediaType, tidemark.Invalid("Content-Type", "must be %s", allowed)}
}

// call adds the path and the query to a request, and sends it to the API.
func (d *Door) call(x *exchange, request, reply proto.Message) error {
	if err := x.fill(request.ProtoReflect()); err != nil {
		return err
	}
	return d.options.API.Invoke(x.r.Context(), x.route.call, request, reply)
}

// servePlain serves a route that is a call of the API as it is.
func (d *Door) servePlain(x *exchange) error {
	request := x.route.Request.ProtoReflect().New().Interface()
	if x.r.Method == http.MethodPost {
		if x.contentType() != jsonType {
			return unsupportedType(jsonType)
		}
		if err := FromJSON(x.body, request); err != nil {
			return err
		}
	}
	reply := x.route.Response.ProtoReflect().New().Interface()
	if err := d.call(x, request, reply); err != nil {
		return err
	}
	return writeJSON(x.w, http.StatusOK, jsonType, reply)
}
