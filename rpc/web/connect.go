package web

import (
	"bytes"
	"context"
	"io"
	"net/http"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
	"connectrpc.com/connect/v2/connectproto"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"tidemark"
	"tidemark/internal/api/requests"
	pb "tidemark/rpc/tidemarkv1"
)

// Procedures returns the unary calls of the API by their paths. A new call of the API is served without a change here.
func Procedures() map[string]protoreflect.MethodDescriptor {
	procedures := map[string]protoreflect.MethodDescriptor{}
	api := pb.File_rpc_tidemarkv1_timeline_proto.Package()
	protoregistry.GlobalFiles.RangeFilesByPackage(api, func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			service := file.Services().Get(i)
			for j := range service.Methods().Len() {
				if m := service.Methods().Get(j); !m.IsStreamingClient() && !m.IsStreamingServer() {
					procedures["/"+string(service.FullName())+"/"+string(m.Name())] = m
				}
			}
		}
		return true
	})
	return procedures
}

// connectHandler serves Procedures by the protocols Connect and gRPC-Web.
type connectHandler struct {
	*http.ServeMux
	door   *Door
	errors *connecthttp.ErrorWriter
}

func newConnectHandler(d *Door) *connectHandler {
	options := []connecthttp.Option{
		connecthttp.WithCodecs(
			codec{connect.CodecNameProto, proto.Marshal, FromProtobuf}, codec{connect.CodecNameJSON, ToJSON, FromJSON}),
		// A compressed body would take more memory than was counted.
		connecthttp.WithCompressors(), connecthttp.WithReadMaxBytes(maxBodyBytes),
	}
	h := &connectHandler{ServeMux: http.NewServeMux(), door: d, errors: connecthttp.NewErrorWriter(options...)}
	server := connect.NewServer()
	for path, method := range Procedures() {
		server.Register(connect.Method{
			Spec:    connect.Spec{StreamType: connect.StreamTypeUnary, Procedure: path, Schema: method},
			Handler: h.handler(typeOf(method.Input()), typeOf(method.Output())),
		})
	}
	connecthttp.Mount(h.ServeMux, server, options...)
	return h
}

// serve answers a request, or returns why not without having written anything.
func (h *connectHandler) serve(w http.ResponseWriter, r *http.Request, body []byte) error {
	if !isPlainAppend(r) {
		r.Body = io.NopCloser(bytes.NewReader(body))
		h.ServeHTTP(w, r)
		return nil
	}
	request, reply := &pb.AppendRequest{}, &pb.AppendResponse{}
	if err := FromJSON(body, request); err != nil {
		return err
	}
	if err := h.door.options.API.Invoke(r.Context(), r.URL.Path, request, reply); err != nil {
		return err
	}
	encoded, err := ToJSON(reply)
	if err == nil {
		write(w, http.StatusOK, jsonType, encoded)
	}
	return err
}

// isPlainAppend reports whether a request is an append for which the protocol is no more than JSON in and JSON out.
// The library would take a tenth of the leader's time to find that out.
func isPlainAppend(r *http.Request) bool {
	version := r.Header.Get("Connect-Protocol-Version")
	return r.URL.Path == pb.TimelineService_Append_FullMethodName && r.Method == http.MethodPost &&
		r.ContentLength > 0 && r.Header.Get("Content-Type") == jsonType && r.Header.Get("Connect-Timeout-Ms") == "" &&
		(version == "" || version == "1")
}

func typeOf(m protoreflect.MessageDescriptor) protoreflect.MessageType {
	found, err := protoregistry.GlobalTypes.FindMessageByName(m.FullName())
	if err != nil {
		panic(err) // generated code registers each of its messages
	}
	return found
}

func (h *connectHandler) handler(input, output protoreflect.MessageType) connect.ServerFunc {
	return func(ctx context.Context, spec connect.Spec, stream connect.ServerStream) error {
		request, reply := &decoded{message: input.New().Interface()}, output.New().Interface()
		if err := stream.Receive(request); err != nil {
			return err
		}
		err := request.err
		if err == nil {
			err = h.door.options.API.Invoke(ctx, spec.Procedure, request.message, reply)
		}
		if err != nil {
			info, _ := connect.CallInfoForServerContext(ctx)
			return h.errorOf(err, info.ResponseHeader().Set)
		}
		return stream.Send(reply)
	}
}

// errorOf returns the code, message and details that gRPC would send.
func (h *connectHandler) errorOf(err error, setHeader func(name, value string)) *connect.Error {
	problem, told := h.door.problemOf(err)
	headersOf(problem, setHeader)
	converted := connect.NewError(connect.Code(told.Code()), told.Message())
	for _, detail := range told.Details() {
		if m, ok := detail.(proto.Message); ok {
			encoded, _ := connectproto.NewErrorDetail(m) // it was just decoded, and nil is ignored
			converted = converted.WithDetail(encoded)
		}
	}
	return converted
}

// refuse answers a request that has not reached a procedure, in the protocol of the request.
func (h *connectHandler) refuse(w http.ResponseWriter, r *http.Request, err error) {
	_ = h.errors.Write(w, r, h.errorOf(err, w.Header().Set)) // fails only if the client is gone
}

// decoded is a request, or why it cannot be decoded. The library would send that error without a reason.
type decoded struct {
	message proto.Message
	err     error
}

// codec implements connect.Codec.
type codec struct {
	name      string
	marshal   func(proto.Message) ([]byte, error)
	unmarshal func([]byte, proto.Message) error
}

func (c codec) Name() string { return c.name }

func (c codec) MarshalWrite(_ context.Context, to io.Writer, m any) error {
	encoded, err := c.marshal(m.(proto.Message))
	if err == nil {
		_, err = to.Write(encoded)
	}
	return err
}

func (c codec) UnmarshalRead(_ context.Context, from io.Reader, into any) error {
	encoded, err := io.ReadAll(from)
	if request := into.(*decoded); err == nil {
		request.err = c.unmarshal(encoded, request.message)
	}
	return err
}

// FromProtobuf decodes a request. Its error wraps tidemark.ErrInvalid.
func FromProtobuf(body []byte, m proto.Message) error {
	if err := requests.CheckParts(body, m.ProtoReflect().Descriptor()); err != nil {
		return err
	}
	if (proto.UnmarshalOptions{RecursionLimit: requests.MaxDepth}).Unmarshal(body, m) != nil {
		return tidemark.Invalid("request", "cannot be decoded; is it of this API, and all text UTF-8?")
	}
	return nil
}
