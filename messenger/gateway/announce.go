package gateway

import pb "tidemark/rpc/tidemarkv1"

// largeFrameBytes is the size above which a frame is announced to a device that has asked for that.
const largeFrameBytes = 8 << 10

// writeAnnounced is link.write with coming_bytes before each large frame. An announcement ends its write, because a
// device can read nothing of a TLS record until it has all of it.
func writeAnnounced(l link, frames []*frame) (written int, _ error) {
	as, from := asJSON, 0
	if c, isSocket := l.(*socket); isSocket {
		as = c.encoding
	}
	for i, f := range frames {
		size := f.sizeIfLarge(as)
		if size == 0 {
			continue
		}
		coming := newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_ComingBytes{ComingBytes: uint32(size)}})
		n, err := l.write(append(frames[from:i:i], coming))
		if written += n; err != nil {
			return written, err
		}
		from = i
	}
	n, err := l.write(frames[from:])
	return written + n, err
}

// sizeIfLarge returns the size of a large frame before compression, and otherwise 0. An error of the encoding comes
// again when the frame is written.
func (f *frame) sizeIfLarge(as encoding) int {
	parts, err := f.encoded(as)
	size := int(f.encodings[as].inflated)
	if err == nil && size == 0 && len(parts[0]) > largeFrameBytes {
		payload, _ := f.sharedPayload(as.isText())
		size = len(payload)
	}
	if size <= largeFrameBytes {
		return 0
	}
	return size
}
