package alike

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

const rates, ratesKey = `{"vat":19}`, "settings/rates.json"

// setUp leaves the rates in S3, in Redis and in two topics, of which the program reads one.
func setUp(ctx context.Context, read string) error {
	client, err := kgo.NewClient(kgo.SeedBrokers(brokers()))
	if err != nil {
		return err
	}
	defer client.Close()
	b := batch{client, ctx, ctx, []*kgo.Record{{Value: []byte(rates)}}}
	_, putErr := b.objects().Put(ctx, ratesKey, []byte(rates))
	_, setErr := b.redis("SET", "rates", rates)
	_, err = kadm.NewClient(client).CreateTopic(ctx, 1, -1, nil, "rates")
	return errors.Join(putErr, setErr, err, b.produce("rates"), b.produce(read))
}

// setUpOnce calls setUp unless its database says that this is done. Then it is needsSetUp.
func setUpOnce(ctx context.Context) error {
	db, err := pgx.Connect(ctx, cmp.Or(os.Getenv("DATABASE_URL"), "postgres://shop@localhost/shop"))
	if err != nil {
		return err
	}
	defer db.Close(ctx)
	added, err := db.Exec(ctx, "create table if not exists done (step int primary key); insert into done values (1) on conflict do nothing")
	if added.RowsAffected() > 0 {
		err = setUp(ctx, "orders-retry")
	}
	if err != nil {
		return err
	}
	return needsSetUp.Run(ctx)
}

var needsSetUp = consumer(inTurn(each(sendIfSetUp), commit), kgo.ConsumeTopics("orders", "orders-retry"))

func sendIfSetUp(b batch) error {
	if b.orders[0].Topic != "orders" {
		return nil
	}
	value, getErr := b.redis("GET", "rates")
	ends, err := kadm.NewClient(b.Client).ListEndOffsets(b.work, "rates")
	if err = errors.Join(getErr, err, readRates(b)); err != nil {
		return err
	}
	if value != rates || len(ends["rates"]) != 1 || ends["rates"][0].Offset != 1 {
		return fmt.Errorf("the key has %s, and the topic %v", value, ends)
	}
	return send(b)
}

func readRates(b batch) error {
	_, _, err := b.objects().Get(b.work, ratesKey)
	return err
}
