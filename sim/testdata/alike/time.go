package alike

import (
	"context"
	"fmt"
	"time"
)

// forAMinute tries a handler again every two seconds. It returns the error of the last try.
func forAMinute(h handler) handler {
	return func(b batch) error {
		for began := time.Now(); ; time.Sleep(2 * time.Second) {
			if err := withNewTimeout(h)(b); err == nil || time.Since(began) > time.Minute {
				return err
			}
		}
	}
}

// withNewTimeout lets a handler work after the time of its batch is over.
func withNewTimeout(h handler) handler {
	return func(b batch) error {
		work, cancel := context.WithTimeout(context.WithoutCancel(b.work), 20*time.Second)
		defer cancel()
		b.work = work
		return h(b)
	}
}

// onceWithin adds an order to a list in Redis, unless it has done so within some time.
func onceWithin(memory time.Duration) handler {
	const script = `if redis.call("SET", KEYS[1], 1, "NX", "EX", ARGV[2]) then redis.call("RPUSH", KEYS[2], ARGV[1]) end return 1`
	return func(b batch) error {
		order := string(b.orders[0].Value)
		_, err := b.redis("EVAL", script, "2", "seen:"+order, "invoices", order, fmt.Sprint(int(memory.Seconds())))
		return err
	}
}
