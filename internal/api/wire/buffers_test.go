package wire

import "testing"

// A buffer has the length that was asked for and less than twice the capacity, whatever was put into the pool.
func TestBufferPool(t *testing.T) {
	var pool BufferPool
	for _, length := range []int{0, 1, 2047, 2048, 2049, 33 << 10, 1 << largestTier, 1<<largestTier + 1} {
		pool.Put(new(make([]byte, max(0, length-1))))
		for range 2 {
			buffer := pool.Get(length)
			if len(*buffer) != length || cap(*buffer) > max(2*length-1, 1<<smallestTier) {
				t.Errorf("a buffer for %d bytes has %d, and room for %d", length, len(*buffer), cap(*buffer))
			}
			*buffer = (*buffer)[:0]
			pool.Put(buffer)
		}
	}
}
