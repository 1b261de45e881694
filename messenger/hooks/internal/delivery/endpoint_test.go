package delivery

import (
	"testing"
	"time"
)

func TestRetryAfterIsBounded(t *testing.T) {
	for _, header := range []string{"3601", "99999999999999999999999", "Fri, 31 Dec 9999 23:59:59 GMT"} {
		if got := retryAfter(header); got != time.Hour {
			t.Errorf("%s is %v", header, got)
		}
	}
}
