package cases

import (
	"context"
	"errors"
	"log"
	"net/http"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

var web = &http.Client{Timeout: 20 * time.Second}

// batches polls at most max records (0: all), handles them, and commits them. An error ends the process.
func batches(ctx context.Context, max int, handle func(*kgo.Client, []*kgo.Record) error) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	defer cl.Close()
	for {
		f := cl.PollRecords(ctx, max)
		if ctx.Err() != nil {
			return nil
		}
		if err := f.Err(); err != nil {
			return err
		}
		rs := f.Records()
		if len(rs) == 0 {
			continue
		}
		if err := handle(cl, rs); err != nil {
			return err
		}
		if err := cl.CommitRecords(ctx, rs...); err != nil {
			log.Print("commit: ", err)
		}
	}
}

func each(ctx context.Context, handle func(*kgo.Client, *kgo.Record) error) error {
	return batches(ctx, 100, func(cl *kgo.Client, rs []*kgo.Record) error {
		for _, r := range rs {
			if err := handle(cl, r); err != nil {
				return err
			}
		}
		return nil
	})
}

func dead(ctx context.Context, cl *kgo.Client, r *kgo.Record) error {
	return cl.ProduceSync(ctx, &kgo.Record{Topic: "orders-dlq", Key: r.Key, Value: r.Value}).FirstErr()
}

// settle turns a final refusal of the record into a dead letter.
func settle(ctx context.Context, cl *kgo.Client, r *kgo.Record, err error) error {
	if badRow(err) || errors.Is(err, kerr.InvalidRecord) || errors.Is(err, kerr.MessageTooLarge) || errors.Is(err, kerr.RecordListTooLarge) {
		return dead(ctx, cl, r)
	}
	return err
}

func badRow(err error) bool {
	var e *pgconn.PgError
	return errors.As(err, &e) && (strings.HasPrefix(e.Code, "22") || strings.HasPrefix(e.Code, "23"))
}

func send(ctx context.Context, cl *kgo.Client, topic string, key, value []byte) error {
	return cl.ProduceSync(ctx, &kgo.Record{Topic: topic, Key: key, Value: value}).FirstErr()
}

const dsn = "postgres://app:app@db:5432/shop?sslmode=disable"

func connect(ctx context.Context, dsn string) (*pgx.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	return pgx.Connect(ctx, dsn)
}

func exec(ctx context.Context, db *pgx.Conn, sql string, args ...any) (pgconn.CommandTag, error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	return db.Exec(ctx, sql, args...)
}
