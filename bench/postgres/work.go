package postgres

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"tidemark/bench/system"
	"tidemark/testbed/measure"
)

const (
	// A message id that exists violates the unique index. That rolls the counter back too, so no
	// number is lost.
	insert = `
WITH head AS (INSERT INTO timeline VALUES ($1, 1)
	ON CONFLICT (name) DO UPDATE SET last = timeline.last + 1 RETURNING last)
INSERT INTO message (timeline, seq, id, sender, payload) SELECT $1, last, $2, $3, $4 FROM head RETURNING seq, at`
	selectPage = `SELECT seq, id, sender, payload, at FROM message
	WHERE timeline = $1 AND seq >= $2 ORDER BY seq LIMIT $3`

	fillTimelines = `INSERT INTO timeline SELECT 'tl/' || n, $1::bigint FROM generate_series(0, $2::int - 1) n`
	fillMessages  = `
INSERT INTO message (timeline, seq, id, sender, payload)
SELECT 'tl/' || n, m, gen_random_uuid(), 'bench',
	decode((SELECT string_agg(md5(random()::text || n || m || k), '') FROM generate_series(1, $3::int / 16) k), 'hex')
FROM generate_series(1, $1::int) m, generate_series(0, $2::int - 1) n
ORDER BY m, n`
)

// poolSize is the largest number of connections. 256 are no faster, and have longer tails and twice the memory.
const poolSize = 64

func timeline(n int) string { return "tl/" + strconv.Itoa(n) }

// Fill implements system.Cluster. It writes in the order of the messages' numbers, so each timeline
// is spread over the table as if messages had arrived in turn.
func (c *cluster) Fill(ctx context.Context, work *system.Work) error {
	if err := c.execute(ctx, fillTimelines, work.Backlog, work.Timelines); err != nil {
		return err
	}
	if err := c.execute(ctx, fillMessages, work.Backlog, work.Timelines, system.Payload); err != nil {
		return err
	}
	// Otherwise autovacuum and the checkpointer would do this during the run.
	if err := c.execute(ctx, "VACUUM ANALYZE"); err != nil {
		return err
	}
	return c.execute(ctx, "CHECKPOINT")
}

// Open implements system.Cluster.
func (c *cluster) Open(ctx context.Context, work *system.Work, way string) (*system.Driver, error) {
	pool, err := connect(ctx, c.primary, way, min(work.Callers, poolSize))
	if err != nil {
		return nil, err
	}
	d := &system.Driver{Close: pool.Close}
	switch way {
	case wayInsert:
		d.Call = func(ctx context.Context, _ int) error {
			var seq int64
			var at time.Time
			return pool.QueryRow(
				ctx, insert, timeline(work.AnyTimeline()), [16]byte(system.NewID()), "bench",
				measure.Payload(system.Payload),
			).Scan(&seq, &at)
		}
	case waySelect:
		d.Call = func(ctx context.Context, _ int) error { return readPage(ctx, work, pool) }
	case wayDay:
		d.Call, err = c.openDay(ctx, work, pool)
	default:
		err = system.UnknownWay(work, way)
	}
	if err != nil {
		pool.Close()
		return nil, err
	}
	return d, nil
}

// connect returns a pool with all connections open, because each takes the server some
// milliseconds.
func connect(ctx context.Context, address, way string, connections int) (*pgxpool.Pool, error) {
	config, err := pgxpool.ParseConfig(url(address))
	if err != nil {
		return nil, err
	}
	if way == wayDay {
		// Each statement has one good plan. Planning it again for each call would cost more than running it.
		config.ConnConfig.RuntimeParams["plan_cache_mode"] = "force_generic_plan"
	}
	config.MaxConns = int32(connections)
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return nil, err
	}
	taken := make([]*pgxpool.Conn, 0, connections)
	for err == nil && len(taken) < connections {
		var connection *pgxpool.Conn
		if connection, err = pool.Acquire(ctx); err == nil {
			taken = append(taken, connection)
		}
	}
	for _, connection := range taken {
		connection.Release()
	}
	if err != nil {
		pool.Close()
		return nil, err
	}
	return pool, nil
}

// row is one row of a page.
type row struct {
	Seq     int64
	ID      [16]byte
	Sender  string
	Payload []byte
	At      time.Time
}

func readPage(ctx context.Context, work *system.Work, pool *pgxpool.Pool) error {
	rows, err := pool.Query(ctx, selectPage, timeline(work.AnyTimeline()), work.AnyPage(), system.Page)
	if err != nil {
		return err
	}
	got := 0
	for rows.Next() {
		if _, err := pgx.RowToStructByPos[row](rows); err != nil {
			rows.Close()
			return err
		}
		got++
	}
	if err := rows.Err(); err != nil {
		return err
	}
	if got != system.Page {
		return fmt.Errorf("a page has %d messages", got)
	}
	return nil
}
