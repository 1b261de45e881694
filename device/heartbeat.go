package device

import (
	"time"

	pb "tidemark/rpc/tidemarkv1"
)

// ping keeps the connection alive, and measures the clock as NTP does: the gateway has read its own at some moment of
// the round trip. The first measurement of a connection counts, and then each that is as good or that contradicts.
func (d *Device) ping(s *session, interval time.Duration) {
	for first := true; ; {
		sent, next := time.Now(), time.After(interval)
		request := &pb.DeviceFrame{Request: &pb.DeviceFrame_Ping{Ping: &pb.Ping{}}}
		answer := s.expect(request)
		d.sendWithMarks(s, request)
		select {
		case f := <-answer:
			s.watchdog.measured(time.Since(sent))
			uncertain := time.Since(sent)/2 + time.Millisecond
			offset := time.UnixMilli(f.GetPong().GetClockMillis()).Sub(sent.Round(0).Add(time.Since(sent) / 2))
			d.mu.Lock()
			now := &d.status
			if first || uncertain <= now.ClockError || (offset-now.ClockOffset).Abs() > uncertain+now.ClockError {
				now.ClockOffset, now.ClockError, first = offset, uncertain, false
			}
			// A pong that has waited behind a large frame must not spoil a stored offset that it does not contradict.
			if f.GetPong().GetClockMillis() != 0 && (now.ClockOffset-d.replica.clockOffset()).Abs() > now.ClockError {
				_ = d.doLocked(func(r *Replica, at time.Time) (Output, error) {
					return r.SetClockOffset(at, now.ClockOffset)
				})
			}
			if !now.ClusterAvailable && f.GetPong().GetClusterAvailable() {
				d.live.doubtMarks()
				d.wished.raise()
			}
			now.ClusterAvailable = f.GetPong().GetClusterAvailable()
			d.notify(topic{status: true})
			d.mu.Unlock()
			if !s.awaitPing(sent, interval, f.GetPong().GetClusterAvailable()) {
				return
			}
		case <-next: // a gateway leaves pongs out while the device has much to read
			s.mu.Lock()
			delete(s.waiting, request.GetId())
			s.mu.Unlock()
		case <-s.ctx.Done():
			return
		}
	}
}

// clockOffset returns the stored offset, by which messages are dated and expire.
func (r *Replica) clockOffset() time.Duration {
	return time.Duration(r.ledger.Account.OffsetMillis) * time.Millisecond
}

// awaitPing waits until a ping is due. In version 2, frames in both directions spare it while all is well.
func (s *session) awaitPing(last time.Time, interval time.Duration, available bool) (awake bool) {
	for wait := interval - time.Since(last); s.sleep(wait); {
		s.mu.Lock()
		wait = min(interval-time.Since(s.sentAt), interval-time.Since(s.heardAt), clockLife-time.Since(last))
		due := wait <= 0 || s.troubled || !available || !s.version2
		s.troubled = false
		s.mu.Unlock()
		if due {
			return true
		}
	}
	return false
}

// renew replaces the token each time that half of what is left of it has passed.
func (d *Device) renew(s *session, welcome *pb.Welcome) {
	for left := welcome.ExpiresInMillis; left != nil && d.options.Token != nil; {
		half := *left / 2
		if !s.sleep(max(time.Duration(half)*time.Millisecond, time.Second/10)) {
			return
		}
		left = &half
		if token, err := d.options.Token(s.ctx); err == nil {
			f, _ := s.call(s.ctx, &pb.DeviceFrame{Request: &pb.DeviceFrame_Renew{Renew: token}})
			if f.GetWelcome() != nil {
				left = f.GetWelcome().ExpiresInMillis
			}
		}
	}
}
