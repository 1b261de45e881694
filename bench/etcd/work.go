package etcd

import (
	"context"
	"fmt"

	clientv3 "go.etcd.io/etcd/client/v3"

	"tidemark/bench/system"
	"tidemark/testbed/measure"
)

const (
	// connections is the number of connections. One is slower.
	connections = 4
	// txnPuts is the number of puts in a transaction that fills timelines. The limit of etcd is
	// 128.
	txnPuts = 100
	fillers = 64
)

// key returns the key of a message. name is the message's id, or its number in the timeline.
func key(n int, name string) string { return fmt.Sprintf("tl/%d/%s", n, name) }

func numbered(message int) string { return fmt.Sprintf("%08d", message) }

// Fill implements system.Cluster.
func (c *cluster) Fill(ctx context.Context, work *system.Work) error {
	clients, closeAll, err := connect(1, c.leader)
	if err != nil {
		return err
	}
	defer closeAll()
	return system.FillInBatches(ctx, work, txnPuts, fillers, func(ctx context.Context, message, first, last int) error {
		var puts []clientv3.Op
		for n := first; n <= last; n++ {
			puts = append(puts, clientv3.OpPut(key(n, numbered(message)), string(measure.Payload(system.Payload))))
		}
		_, err := clients[0].Txn(ctx).Then(puts...).Commit()
		return err
	})
}

// Open implements system.Cluster.
func (c *cluster) Open(_ context.Context, work *system.Work, way string) (*system.Driver, error) {
	endpoints := []string{c.leader}
	if way == waySerializable {
		endpoints = c.endpoints
	}
	clients, closeAll, err := connect(connections, endpoints...)
	if err != nil {
		return nil, err
	}
	d := &system.Driver{Close: closeAll}
	switch way {
	case wayPut:
		d.Call = func(ctx context.Context, caller int) error {
			_, err := clients[caller%connections].Put(ctx, key(work.AnyTimeline(), system.NewID().String()),
				string(measure.Payload(system.Payload)))
			return err
		}
	case wayLinearizable:
		d.Call = readPage(work, clients)
	case waySerializable:
		d.Call = readPage(work, clients, clientv3.WithSerializable())
	default:
		closeAll()
		return nil, system.UnknownWay(work, way)
	}
	return d, nil
}

func readPage(
	work *system.Work, clients []*clientv3.Client, options ...clientv3.OpOption,
) func(context.Context, int) error {
	return func(ctx context.Context, caller int) error {
		n := work.AnyTimeline()
		all := append([]clientv3.OpOption{
			clientv3.WithRange(clientv3.GetPrefixRangeEnd(key(n, ""))), clientv3.WithLimit(system.Page),
		}, options...)
		reply, err := clients[caller%connections].Get(ctx, key(n, numbered(work.AnyPage())), all...)
		if err == nil && len(reply.Kvs) != system.Page {
			err = fmt.Errorf("a page has %d messages", len(reply.Kvs))
		}
		return err
	}
}
