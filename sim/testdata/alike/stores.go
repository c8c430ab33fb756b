package alike

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim/testdata/inbox"
	"github.com/hopcheck/hopcheck/sim/testdata/toy"
)

// withInbox marks each order in a table of PostgreSQL, and adds it to a balance.
func withInbox(atomic bool) Program {
	return Program{func(ctx context.Context) error {
		return inbox.Run(ctx, brokers(), cmp.Or(os.Getenv("DATABASE_URL"), "postgres://shop@localhost/shop"), atomic)
	}}
}

// addToSum keeps the sum of all orders of each partition in an object.
func addToSum(b batch) error {
	for _, r := range b.orders {
		var sum struct{ Cents int }
		key := fmt.Sprintf("sums/partition-%d", r.Partition)
		text, _, err := b.objects().Get(b.work, key)
		if err == nil {
			err = json.Unmarshal(text, &sum)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if _, err := b.objects().Put(b.work, key, fmt.Appendf(nil, `{"Cents":%d}`, sum.Cents+12)); err != nil {
			return err
		}
	}
	return nil
}

// noteWithoutID writes a dead letter that does not say which order it is about.
func noteWithoutID(b batch) error {
	return b.ProduceSync(b.work, &kgo.Record{Topic: "orders.dlq", Value: []byte("an order has no address")}).FirstErr()
}

func toToy(b batch) error {
	return toy.Insert(b.work, cmp.Or(os.Getenv("TOY_ADDR"), "localhost:7411"), string(b.orders[0].Value))
}

func setKey(b batch) error {
	r := b.orders[0]
	_, err := b.redis("SET", fmt.Sprintf("invoice:%d:%d", r.Partition, r.Offset), string(r.Value))
	return err
}

// unlessMarked marks an order in Redis, and then handles it if it had no mark.
func unlessMarked(h handler) handler {
	return func(b batch) error {
		fresh, err := b.redis("SETNX", "seen:"+string(b.orders[0].Value), "1")
		if err != nil || fresh == ":0" {
			return err
		}
		return h(b)
	}
}

// toSensor adds an order to the key of its sensor, and creates that if it is missing. tooLate is called if another replica has
// created it meanwhile.
func toSensor(tooLate handler) handler {
	return func(b batch) error {
		known, err := b.redis("EXISTS", b.sensor())
		if err != nil {
			return err
		}
		if known == ":1" {
			return addReading(b)
		}
		created, err := b.redis("SETNX", b.sensor(), string(b.orders[0].Value)+"\n")
		if err == nil && created == ":0" {
			return tooLate(b)
		}
		return err
	}
}

func addReading(b batch) error {
	_, err := b.redis("APPEND", b.sensor(), string(b.orders[0].Value)+"\n")
	return err
}

func (b batch) sensor() string {
	var order struct{ Sensor int }
	_ = json.Unmarshal(b.orders[0].Value, &order) // the test writes JSON
	return fmt.Sprint("sensor:", order.Sensor)
}

// missing is the response of Redis for a value that is not there.
const missing = "$-1"

// redis sends a command whose response is one line, or a text of one line. This module has no client for Redis.
func (b batch) redis(words ...string) (string, error) {
	conn, err := new(net.Dialer).DialContext(b.work, "tcp", cmp.Or(os.Getenv("REDIS_ADDR"), "localhost:6379"))
	if err != nil {
		return "", err
	}
	defer conn.Close()
	defer context.AfterFunc(b.work, func() { _ = conn.Close() })()
	command := fmt.Appendf(nil, "*%d\r\n", len(words))
	for _, w := range words {
		command = fmt.Appendf(command, "$%d\r\n%s\r\n", len(w), w)
	}
	if _, err := conn.Write(command); err != nil {
		return "", err
	}
	response := bufio.NewReader(conn)
	line, err := response.ReadString('\n')
	if strings.HasPrefix(line, "$") && !strings.HasPrefix(line, missing) {
		line, err = response.ReadString('\n')
	}
	if strings.HasPrefix(line, "-") {
		err = errors.New(line)
	}
	return strings.TrimSpace(line), err
}
