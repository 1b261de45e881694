//go:build linux

package nemesis

import (
	"context"

	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/jepsen/internal/archived"
)

// OfBucket returns the nemeses that harm the bucket of the archive. They work beside those of any mix. None loses or
// damages an object that the bucket has served.
func OfBucket(b *buckettest.Faulty) []Nemesis {
	return []Nemesis{
		ofBucket(b, "bucket-fail", "status 503 for all requests", buckettest.Fail),
		ofBucket(b, "bucket-hang", "no answer to any request", buckettest.Hang),
		ofBucket(b, "bucket-mute", "lost answers to puts and deletes", buckettest.LoseAnswer,
			buckettest.Put, buckettest.Delete),
		ofBucket(b, "bucket-mute-reads", "lost answers to gets and listings", buckettest.LoseAnswer,
			buckettest.Get, buckettest.List),
		ofBucket(b, "bucket-drop", "puts that are acknowledged and not stored", buckettest.Drop, buckettest.Put),
		ofBucket(b, "bucket-damage", "puts that are stored with a flipped bit", buckettest.Damage, buckettest.Put),
	}
}

// BucketOutage returns the nemesis during which appends must go on. It must work alone.
func BucketOutage(b *buckettest.Faulty) Nemesis {
	return ofBucket(b, archived.Outage, "no answer to any request, while all nodes are well", buckettest.Hang)
}

func ofBucket(b *buckettest.Faulty, name, what string, fault buckettest.Fault, kinds ...buckettest.Op) Nemesis {
	heal := func() error {
		b.Set(buckettest.None)
		return nil
	}
	inject := func(_ context.Context, w *World) (Harm, error) {
		b.Set(fault, kinds...)
		return Harm{Target: "bucket", Detail: what, Heal: heal, Whole: without(w)}, nil
	}
	return Nemesis{Name: name, Lane: Buckets, What: what, Inject: inject}
}
