package gateway

import (
	"context"
	"slices"
	"time"

	"tidemark"
	"tidemark/messenger/gateway/internal/salvage"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// maxRequests and maxAskedBytes bound the requests of a session that wait for its worker. Version 2 has room for
	// several appends of each conversation.
	maxRequests, maxRequestsV2 = 32, 64
	maxAskedBytes              = 1 << 20
	// unansweredBytes is added to the size of a request without an answer, whose number has no other bound.
	unansweredBytes = 512
)

// request is one request of a device. Only the first of a frame has the size in which that came.
type request struct {
	*pb.DeviceFrame
	size int
	// faults are those of the frame.
	faults salvage.Faults
	// arrived is since Gateway.began.
	arrived time.Duration
	// history is the one in which its writes apply, or zero for any.
	history tidemark.History
	// joined says that it came in one frame with the request before it, and unanswered that it gets no answer.
	joined, unanswered bool
	// showsHistory says that it is a sync_dialogs on which the rest of its frame depends.
	showsHistory bool
}

// decodeRequest returns a frame of a device.
func decodeRequest(format salvage.Format, message []byte) (r request, err error) {
	r.size = len(message)
	r.DeviceFrame, r.faults, err = format.Decode(message)
	return r, err
}

// fault returns why the request could not be decoded, or nil.
func (r request) fault() error { return r.faults[r.DeviceFrame] }

// raisesMarks reports whether the request has the same effect before and after another such, an append or a signal.
func (r request) raisesMarks() bool {
	return r.GetReport() != nil || r.GetAck() != nil && !r.GetAck().GetRewind()
}

// isBatched reports whether the request begins without waiting, and ends by a callback.
func (r request) isBatched() bool { return r.raisesMarks() || r.GetAppend() != nil }

// passesMarks reports whether the request may begin while earlier marks are in flight.
func (r request) passesMarks() bool { return r.isBatched() || r.GetSignal() != nil }

// requestQueue has the requests of a device that have not begun. It is not safe for concurrent use.
type requestQueue struct {
	waiting           []request
	bytes, unanswered int
	// history is the last one that the device has named, and reports the number of its last report.
	history tidemark.History
	reports uint64
	// message, if not nil, ends when an append is added.
	message     context.Context
	messageCame context.CancelFunc
}

func (q *requestQueue) empty() bool { return len(q.waiting) == 0 }

// bind has the writes that are added from now on apply only in a history. It does nothing for nil.
func (q *requestQueue) bind(h *pb.History) error {
	if h == nil {
		return nil
	}
	cluster, err := tidemark.ParseClusterID("history.cluster_id", h.GetClusterId())
	if err == nil && (cluster.IsZero() || h.GetEpoch() == 0) {
		err = tidemark.Invalid("history", "must have the cluster_id and the epoch of an earlier answer")
	}
	if err == nil {
		q.history = tidemark.History{Cluster: cluster, Epoch: h.GetEpoch()}
	}
	return err
}

// add queues a request, unless limit others wait for their answers.
func (q *requestQueue) add(r request, limit int) error {
	if r.unanswered {
		r.size += unansweredBytes
	}
	if !r.unanswered && len(q.waiting)-q.unanswered >= limit || q.bytes+r.size > maxAskedBytes {
		return tidemark.Invalid("frame", "must wait: %d requests or %d bytes are unanswered", limit, maxAskedBytes)
	}
	if report := r.GetReport(); report != nil {
		if report.GetNumber() <= q.reports {
			return tidemark.Invalid("report.number", "is %d; it must be above %d", report.GetNumber(), q.reports)
		}
		q.reports = report.GetNumber()
	}
	r.history = q.history
	q.waiting = append(q.waiting, r)
	q.bytes += r.size
	if r.unanswered {
		q.unanswered++
	}
	if r.GetAppend() != nil && q.message != nil {
		q.messageCame()
		q.message = nil
	}
	return nil
}

// isAwaited reports whether a user may be waiting for one of the requests.
func (q *requestQueue) isAwaited() bool {
	return slices.ContainsFunc(q.waiting, func(r request) bool { return !r.isRoutine() })
}

// messageWaits returns a context that ends once an append is in the queue.
func (q *requestQueue) messageWaits() context.Context {
	if q.message == nil {
		q.message, q.messageCame = context.WithCancel(context.Background())
	}
	message := q.message
	if slices.ContainsFunc(q.waiting, func(r request) bool { return r.GetAppend() != nil }) {
		q.messageCame()
		q.message = nil
	}
	return message
}

// take returns the first request. There must be one.
func (q *requestQueue) take() request {
	first := q.waiting[0]
	q.bytes -= first.size
	if first.unanswered {
		q.unanswered--
	}
	if q.waiting = slices.Delete(q.waiting, 0, 1); q.empty() {
		q.waiting = nil // an idle session keeps no memory for it
	}
	return first
}

// takeJoined returns up to limit further requests of the frame that was taken last, as long as they fit.
func (q *requestQueue) takeJoined(limit int, fits func(request) bool) (joined []request) {
	for len(joined) < limit && !q.empty() && q.waiting[0].joined && fits(q.waiting[0]) {
		joined = append(joined, q.take())
	}
	return joined
}
