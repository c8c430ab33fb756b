package main

import (
	"fmt"
	"time"
)

// commitsFirst loses its batch if it dies after the commit.
func commitsFirst(p *process, b batch) error {
	return inTurn(func() error { return each(b.orders, p.invoice) }, b.commit, p.wrong)
}

// doesNotWait leaves a write to the background after 2 s, and commits. It loses the order if that write never arrives.
func doesNotWait(p *process, b batch) error {
	return b.commitAfter(func(o order) error {
		done := make(chan error, 1)
		p.tasks.Go(func() error {
			err := p.invoice(o)
			done <- err
			return err
		})
		var impatient <-chan time.Time
		if p.wrong {
			impatient = time.After(2 * time.Second)
		}
		select {
		case err := <-done:
			return err
		case <-impatient:
			return nil
		}
	})
}

// sharedBuffer collects the orders of all partitions, and flushes each second. It writes outside the lock, so one
// partition finds the buffer empty and commits, while another one still writes its orders.
func sharedBuffer(p *process, b batch) error {
	p.mu.Lock()
	p.buffer = append(p.buffer, b.orders...)
	p.mu.Unlock()
	time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
	if err := p.flush(); err != nil {
		return err
	}
	return b.commit()
}

func (p *process) flush() error {
	p.mu.Lock()
	taken := p.buffer
	p.buffer = nil
	if p.wrong {
		p.mu.Unlock()
	}
	err := each(taken, p.invoice)
	if p.wrong {
		p.mu.Lock()
	}
	if err != nil {
		p.buffer = append(taken, p.buffer...)
	}
	p.mu.Unlock()
	return err
}

// deadLetterUnchecked loses an order if its invoice and its dead letter both fail.
func deadLetterUnchecked(p *process, b batch) error {
	return b.commitAfter(func(o order) error {
		if p.invoice(o) == nil {
			return nil
		}
		return ignoredIf(p.wrong, p.produce(deadLetters, o))
	})
}

// retryTopicCommitsFirst moves a failed order to a retry topic. Only there, it commits before it writes.
func retryTopicCommitsFirst(p *process, b batch) error {
	if b.topic == retries {
		return commitsFirst(p, b)
	}
	return b.commitAfter(func(o order) error {
		if p.invoice(o) == nil {
			return nil
		}
		return p.produce(retries, o)
	})
}

// refundUnchecked takes a charge back if the invoice fails. It keeps the money if the refund fails too.
func refundUnchecked(p *process, b batch) error {
	return b.commitAfter(func(o order) error {
		if err := p.write("charges", o, ""); err != nil {
			return err
		}
		if p.invoice(o) == nil {
			return nil
		}
		return ignoredIf(p.wrong, p.write("refunds", o, ""))
	})
}

// dropsAfterTries goes on with the next order when its budget is used up.
func dropsAfterTries(p *process, b batch) error {
	return b.commitAfter(func(o order) error {
		return ignoredIf(p.wrong, retry(func(int) error { return p.invoice(o) }))
	})
}

// newKeyForRetry has the number of the try in its idempotency key. So it repeats a write whose response was lost.
func newKeyForRetry(p *process, b batch) error {
	return b.commitAfter(func(o order) error {
		return retry(func(try int) error {
			key := o.key()
			if p.wrong {
				key += fmt.Sprint("-", try)
			}
			return p.write("invoices", o, key)
		})
	})
}

// shutdownSkips writes nothing after SIGTERM, but commits its whole batch.
func shutdownSkips(p *process, b batch) error {
	return b.commitAfter(func(o order) error {
		if p.stopping() {
			return ignoredIf(p.wrong, p.running.Err())
		}
		return p.invoice(o)
	})
}

// shutdownHidesError finishes its batch after SIGTERM, but takes each error for a harmless part of the shutdown.
func shutdownHidesError(p *process, b batch) error {
	return b.commitAfter(func(o order) error {
		err := p.invoice(o)
		return ignoredIf(p.wrong && p.stopping(), err)
	})
}

// commitAfter commits if do succeeds for each order.
func (b batch) commitAfter(do func(order) error) error {
	if err := each(b.orders, do); err != nil {
		return err
	}
	return b.commit()
}

func each[T any](all []T, do func(T) error) error {
	for _, one := range all {
		if err := do(one); err != nil {
			return err
		}
	}
	return nil
}

// inTurn takes two steps, until an error.
func inTurn(first, second func() error, swapped bool) error {
	if swapped {
		first, second = second, first
	}
	if err := first(); err != nil {
		return err
	}
	return second()
}

func ignoredIf(ignored bool, err error) error {
	if ignored {
		return nil
	}
	return err
}

// retry has a budget of 7 tries, with 63 s between the first and the last.
func retry(do func(try int) error) error {
	for try := 0; ; try++ {
		if err := do(try); err == nil || try == 6 {
			return err
		}
		time.Sleep(time.Second << try)
	}
}
