package main

import "fmt"

// kind is a kind of mistake.
type kind struct {
	name   string
	handle func(*process, batch) error
	relay  func(*process) error // one poll of a second program, if there is one
	breaks string               // the kind of property
	parks  string               // the topic for orders that have failed, if there is one
	cannot string               // a sink that does not fit, and is replaced by the web service
}

// The properties that a mistake can break. Each decides what the test claims.
const (
	lost      = "lost"      // at least once
	duplicate = "duplicate" // exactly once
	unsettled = "rule"      // each order is charged, and has an invoice or a refund
)

var kinds = []kind{
	// The main path.
	{name: "commits-first", handle: commitsFirst, breaks: lost},
	{name: "does-not-wait", handle: doesNotWait, breaks: lost},
	{name: "shared-buffer", handle: sharedBuffer, breaks: lost},
	// The error path.
	{name: "dead-letter-unchecked", handle: deadLetterUnchecked, breaks: lost, parks: deadLetters},
	{name: "retry-topic-commits-first", handle: retryTopicCommitsFirst, breaks: lost, parks: retries},
	{name: "refund-unchecked", handle: refundUnchecked, breaks: unsettled},
	// The retry budget.
	{name: "drops-after-tries", handle: dropsAfterTries, breaks: lost},
	{name: "new-key-for-retry", handle: newKeyForRetry, breaks: duplicate, cannot: topic},
	// The shutdown.
	{name: "shutdown-skips", handle: shutdownSkips, breaks: lost},
	{name: "shutdown-hides-error", handle: shutdownHidesError, breaks: lost},
	// The relay.
	{name: "relay-marks-first", handle: toOutbox, relay: marksFirst, breaks: lost, cannot: table},
	{name: "relay-passes-number", handle: toOutbox, relay: passesNumber, breaks: lost, cannot: table},
}

// variant is what differs between the programs of a kind, beside the client.
type variant struct {
	sink            string
	batch, replicas int
}

// The sinks.
const topic, web, table = "topic", "web", "table"

var (
	variants = []variant{{topic, 1, 1}, {web, 5, 1}, {table, 3, 1}, {topic, 5, 2}, {web, 1, 2}}
	clients  = []string{"franz-go", "sarama", "kafka-go"}
)

type program struct {
	kind
	variant
	client string
	wrong  bool
	live   bool // `live exec` plays it too
}

// programs returns each wrong program, followed by its correction. The clients and the choice for `live exec` rotate.
func programs() (all []program) {
	for k, kind := range kinds {
		for v, variant := range variants {
			if variant.sink == kind.cannot {
				variant.sink = web
			}
			client := clients[(k+v)%len(clients)]
			first, second := v == k%len(variants), v == (k+1)%len(variants)
			all = append(all,
				program{kind: kind, variant: variant, client: client, wrong: true, live: first || second},
				program{kind: kind, variant: variant, client: client, live: first && k%2 == 1})
		}
	}
	return all
}

// String returns a name such as "commits-first.sarama.web.batch5.x1.wrong", where x1 is one replica.
func (p program) String() string {
	form := "corrected"
	if p.wrong {
		form = "wrong"
	}
	return fmt.Sprintf("%s.%s.%s.batch%d.x%d.%s", p.name, p.client, p.sink, p.batch, p.replicas, form)
}

func (p program) hasDatabase() bool { return p.sink == table || p.relay != nil }

func named(name string) (program, error) {
	for _, p := range programs() {
		if p.String() == name {
			return p, nil
		}
	}
	return program{}, fmt.Errorf("no program is %q: want a name such as %s", name, programs()[0])
}
