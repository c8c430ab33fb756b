package cause

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
	"github.com/hopcheck/hopcheck/sim/internal/util/lazy"
)

// The frameworks that no request names. A relay is none, but it has cures of its own too.
const (
	quix     = "Quix Streams"
	nestJS   = "NestJS"
	smallRye = "SmallRye"
	spring   = "Spring"
	relay    = "a relay"
)

// frameworksByLog has a part of the default log lines of a framework.
var frameworksByLog = []struct{ framework, client, part string }{
	{quix, model.Librdkafka, "] [quixstreams] "},
	{nestJS, model.KafkaJS, "[Nest] "},
	{smallRye, model.JavaClient, "SRMSG182"}, // the codes of its Kafka connector, as in Quarkus
}

// frameworkOf returns what a process has on top of its Kafka client, or "".
func frameworkOf(h *model.History, proc string) string {
	client := h.ClientOf(proc)
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Proc != proc {
			continue
		}
		if name, shown := strings.CutPrefix(e.Setting, model.FrameworkSetting); shown {
			return name
		}
		for _, known := range frameworksByLog {
			if e.Op == model.Print && known.client == client && strings.Contains(e.Note, known.part) {
				return known.framework
			}
		}
	}
	return ""
}

// ofSpring fits the loggers, the stacks and the threads of Spring Kafka. Spring Boot shortens their names.
var ofSpring = lazy.MustCompile(`org\.springframework\.kafka\.|\bo\.s\.(k|kafka)\.|ntainer#\d+-\d+-C-\d`)

// usesSpring reports whether a process has Spring Kafka. Unlike the other frameworks, that keeps no state, and hides no step.
func usesSpring(c *failure, proc string) bool {
	return slices.ContainsFunc(append([]*trace.Run{c.Run}, c.Calm...), func(run *trace.Run) bool {
		return run.LastEvent(func(e *model.Event) bool {
			return e.Op == model.Print && e.Proc == proc && ofSpring().MatchString(e.Note)
		}) != nil
	})
}

func consumerUsesSpring(c *failure) *evidence {
	member := c.Run.LastEvent(func(e *model.Event) bool { return e.Op == "JoinGroup" || e.Op == "ConsumerGroupHeartbeat" })
	return holdsIf(member != nil && usesSpring(c, member.Proc))
}

func produces(s *trace.Step) bool      { return s.Op == "Produce" && s.TxnID == "" }
func inTransaction(s *trace.Step) bool { return s.TxnID != "" }
func mayPass(s *trace.Step) bool       { return !lasts(s) }

const triesForEver = "new DefaultErrorHandler(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS))"

const resumeFlink = "Since Flink 1.20: set execution.checkpointing.dir and " +
	"execution.checkpointing.externalized-checkpoint-retention=RETAIN_ON_CANCELLATION, and start " +
	"with the last checkpoint in execution.state-recovery.path. Or enable high availability."

// frameworkCures come before those of the client. A row with fits is only for such a decisive step, and one with a cure has it in
// place of the usual one. Each row needs a test: see docs/contributing/README.md.
var frameworkCures = []struct {
	framework, cause string
	fits             func(*trace.Step) bool
	cure, setting    string
}{
	{model.Watermill, CommitsFirst, nil, "", "Call msg.Ack() only after the work. With a router, finish the work before the handler returns."},
	{model.Watermill, GoesOn, mayPass, "", "After an error, call msg.Nack(), or return the error to the router. The message then comes again."},
	{model.Watermill, WeakAcks, nil, "", "DefaultSaramaSyncPublisherConfig() has acks=1. Set its Producer.RequiredAcks = sarama.WaitForAll, " +
		"and pass it as OverwriteSaramaConfig."},
	{model.Watermill, StartsAtEnd, nil, "", "In DefaultSaramaSubscriberConfig(), set Consumer.Offsets.Initial = sarama.OffsetOldest, " +
		"and pass it as OverwriteSaramaConfig."},

	{spring, CommitsFirst, nil, "", "The container commits when the listener returns. So finish all work in the listener, " +
		"and not in another thread."},
	{spring, NoWait, nil, "", "Wait for each future before your listener or controller returns, as by KafkaTemplate.send(...).get()."},
	{spring, GivesUp, mayPass, "", "Its DefaultErrorHandler skips a record after its last try. If it makes these tries, define that bean as " +
		triesForEver + "."},
	{spring, GivesUp, lasts, "", "Its DefaultErrorHandler skips a record after its last try. For a dead letter, define that bean as " +
		"new DefaultErrorHandler(new DeadLetterPublishingRecoverer(template)). To stop at such a record, define it as " + triesForEver + "."},
	{spring, WeakAcks, nil, "", "Set spring.kafka.producer.acks=all."},

	{nestJS, NoWait, nil, "", "emit returns an Observable, and await does not wait for that. Write await lastValueFrom(client.emit(...)) in the handler."},

	{quix, NotIdempotent, produces, "Write the results and the offsets in one Kafka transaction.",
		`Give Application processing_guarantee="exactly-once".`},
	{quix, StateBehind, nil, "", "Keep all state in State, and give Application use_changelog_topics=True, which is the default."},

	{model.Flink, NotIdempotent, produces, "Write the results in Kafka transactions, and resume from the last checkpoint.",
		"Give KafkaSink setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE) and setTransactionalIdPrefix, and call enableCheckpointing. " +
			"Set its transaction.timeout.ms=600000: a longer downtime loses results, and brokers refuse more than 15 minutes by default. " +
			resumeFlink},
	{model.Flink, NotIdempotent, inTransaction, "Resume from the last checkpoint: the offsets in Kafka are no part of the transaction.",
		resumeFlink},

	{relay, MarkerFirst, nil, "Write the marker after the work.", "Mark a row, or move your position past it, only after the broker has acknowledged its record."},
	{relay, GoesOn, nil, "After an error, do not count the record as sent.", "Mark a row, or move your position past it, only if its send has got no error. " +
		"Keep a row that the broker refuses for good as a dead letter, for example with the status FAILED."},
	{relay, NotIdempotent, nil, "Put the ID of the event into each record, and let the consumers skip a known ID.",
		`It sends a row again if it dies before it has marked it. So claim only "at least once" for its topic.`},
}
