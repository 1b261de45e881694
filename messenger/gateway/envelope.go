package gateway

import (
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// protocol is the version that a device speaks. Only the edge of a session knows it: all frames become the same
// requests.
type protocol uint8

const (
	version1 protocol = iota
	version2
)

func (p protocol) maxRequests() int {
	if p == version1 {
		return maxRequests
	}
	return maxRequestsV2
}

func hasRiders(f *pb.DeviceFrame) bool {
	return len(f.GetFrames()) > 0 || f.GetReport() != nil || f.GetHistory() != nil
}

// check refuses a frame that no device of this version sends.
func (p protocol) check(f *pb.DeviceFrame) error {
	switch {
	case p == version1 && (hasRiders(f) || f.GetOpen() != nil || f.GetAfter() != 0 || f.GetAcceptEcho()):
		return tidemark.Invalid("frame", "has a field of version 2; connect with the subprotocol %s or %s, or at %s",
			JSONProtocolV2, ProtobufProtocolV2, streamPathV2)
	case len(f.GetFrames()) > maxRequestsV2:
		return tidemark.Invalid("frames", "has %d requests; limit is %d", len(f.GetFrames()), maxRequestsV2)
	case slices.ContainsFunc(f.GetFrames(), hasRiders):
		return tidemark.Invalid("frames", "must have no frames, report or history of their own")
	case f.GetHello() != nil && f.GetReport() != nil:
		return tidemark.Invalid("report", "must wait for the welcome")
	}
	return nil
}

// unpack appends the requests of a frame in the order in which they are done. It takes the report out of the frame.
func (p protocol) unpack(requests []request, f *pb.DeviceFrame) []request {
	onlyCarries := f.GetId() == 0 && f.GetRequest() == nil && hasRiders(f)
	if f.GetReport() != nil {
		requests = append(requests, request{DeviceFrame: &pb.DeviceFrame{Report: f.GetReport()}, unanswered: true})
		f.Report = nil
	}
	if !onlyCarries {
		requests = append(requests, p.requestOf(f))
	}
	for _, part := range f.GetFrames() {
		at := len(requests)
		if f.GetHello() != nil && part.GetPing() != nil { // it measures the clock, and must not wait for appends
			at = 1
		}
		requests = slices.Insert(requests, at, p.requestOf(part))
	}
	return requests
}

func (p protocol) requestOf(f *pb.DeviceFrame) request {
	return request{DeviceFrame: f, unanswered: p == version2 && f.GetId() == 0 && f.GetSignal() != nil}
}

const (
	// maxEnvelopeBytes keeps large frames out of envelopes. Each session would copy and compress those anew.
	maxEnvelopeBytes = 32 << 10
	// framesField is the number of GatewayFrame.frames.
	framesField = 35
)

// comesAlone reports whether the frame is for the device's transport, which looks into no envelope.
func (f *frame) comesAlone() bool { return f.isOfTransport() || f.content.GetCheckpoint() != 0 }

// pack puts consecutive frames into envelopes, so a device wakes once and stores them in one transaction.
func (p protocol) pack(frames []*frame) (packed []*frame) {
	if p == version1 || len(frames) == 1 {
		return frames
	}
	for len(frames) > 0 {
		n, size := 0, 0
		for n < len(frames) && !frames[n].comesAlone() && size+frames[n].size <= maxEnvelopeBytes {
			size += frames[n].size
			n++
		}
		if n > 1 {
			packed = append(packed, &frame{parts: frames[:n], size: size - (n-1)*frameOverhead})
		} else {
			packed = append(packed, frames[0])
		}
		frames = frames[max(n, 1):]
	}
	return packed
}

// appendEnvelope joins the encodings of frames, which other sessions may share.
func appendEnvelope(b []byte, parts []*frame, text bool) ([]byte, error) {
	separator := `{"frames":[`
	for _, part := range parts {
		payload, err := part.sharedPayload(text)
		if err != nil {
			return nil, err
		}
		if text {
			b = append(append(b, separator...), payload...)
			separator = ","
		} else {
			b = protowire.AppendBytes(protowire.AppendTag(b, framesField, protowire.BytesType), payload)
		}
	}
	if text {
		b = append(b, "]}"...)
	}
	return b, nil
}
