package cause

import (
	"cmp"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// addSetting adds the cure for the framework of the program, or else for its client.
func (f *Finding) addSetting(c *failure) {
	if len(f.Steps) == 0 {
		return
	}
	h, proc := c.Run.History, f.Steps[0].Proc
	framework := frameworkOf(h, proc)
	if framework == "" && usesSpring(c, proc) {
		framework = spring
	}
	if write := cmp.Or(c.Missing().First(), c.Extra().First()); write != nil && write.Op == "Produce" && byRelay(c, write) {
		framework = relay
	}
	for _, name := range []string{f.Name, f.Or} {
		for _, row := range frameworkCures {
			if row.framework == framework && row.cause == name && (row.fits == nil || row.fits(f.Steps[0])) {
				if f.Client == "" {
					f.Cure = cmp.Or(row.cure, f.Cure)
				}
				f.Client, f.Setting = framework, strings.TrimSpace(f.Setting+" "+row.setting)
				break
			}
		}
	}
	hidesClient := framework != "" && framework != relay // its users do not call the client
	if f.Client != "" || hidesClient || f.blamesOwnCode {
		return
	}
	for _, name := range []string{f.Name, f.Or} {
		client, setting := ForClient(h, proc, name)
		if commitIsNotAutomatic(c) != nil {
			setting, _, _ = strings.Cut(setting, ifAutomatic)
		}
		if setting != "" {
			f.Client, f.Setting = client, strings.TrimSpace(f.Setting+" "+setting)
		}
	}
}

// ForClient returns the Kafka client of a process as a run shows it, and the setting of that client that cures a cause.
// Both are "" if the client is not known, or if none of its defaults leads to this cause.
func ForClient(h *model.History, proc, cause string) (client, setting string) {
	client = h.ClientOf(proc)
	for _, c := range clientCures {
		if c.client == client && c.cause == cause {
			return client, c.setting
		}
	}
	return "", ""
}

// Settings returns the settings that the tables have for a client or a framework and a cause. A last sentence about automatic
// commits is left out, because not every program gets it. Tests compare the printed cure with them.
func Settings(client, cause string) (all []string) {
	for _, c := range clientCures {
		if c.client == client && c.cause == cause {
			forAll, _, _ := strings.Cut(c.setting, " "+ifAutomatic)
			all = append(all, forAll)
		}
	}
	for _, c := range frameworkCures {
		if c.framework == client && c.cause == cause {
			all = append(all, c.setting)
		}
	}
	return all
}

// ifAutomatic begins the last part of a row, which is only for a program whose client may make the commit.
const ifAutomatic = "If automatic commits are on, "

// clientCures has a row where a default or a usual call of a client is the trap. The wire does not show which calls a
// program makes, so a row says only what the client does. Each row needs a test: see docs/contributing/README.md.
var clientCures = []struct{ client, cause, setting string }{
	{model.FranzGo, CommitsFirst, ifAutomatic + "they take records as soon as you poll again. If other goroutines do the " +
		"work, set kgo.AutoCommitMarks() without DisableAutoCommit, and call MarkCommitRecords after it, in offset order."},
	{model.FranzGo, NoWait, "Produce only buffers a record. Check ProduceSync(ctx, record).FirstErr() before you commit or poll again."},
	{model.FranzGo, NoFlush, "Close drops buffered records. Call Flush before the last commit. Cancel neither its context nor that of Produce."},

	{model.Sarama, NoWait, "An AsyncProducer only buffers a message. Use a SyncProducer with Producer.Return.Successes and " +
		"Producer.Return.Errors true, and check the error of SendMessage before MarkMessage."},
	{model.Sarama, WeakAcks, "The default is WaitForLocal. Set Producer.RequiredAcks = sarama.WaitForAll."},
	{model.Sarama, NoFlush, "An AsyncProducer buffers messages. Before the last commit, call its Close, and check the error."},

	{model.KafkaGo, CommitsFirst, "If you read by ReadMessage, that commits before it returns. Use FetchMessage, and call " +
		"CommitMessages after the work."},
	{model.KafkaGo, NoWait, "With Async: true, WriteMessages only buffers. Leave Async false, and check the error before " +
		"CommitMessages. Set BatchSize: 1, or each call waits a second for more messages."},
	{model.KafkaGo, WeakAcks, "The default of a kafka.Writer is RequireNone. Set RequiredAcks: kafka.RequireAll."},
	{model.KafkaGo, NoFlush, "A Writer with Async: true buffers messages. Before the last commit, call its Close."},

	{model.Librdkafka, CommitsFirst, ifAutomatic + "as by default, they can take a record once the program gets it. Then keep them, " +
		"set enable.auto.offset.store=false, and store the offset after the work (Python: store_offsets, Go: StoreMessage, .NET: StoreOffset)."},
	{model.Librdkafka, NoWait, "produce only buffers a record, and only its delivery report has the error. Flush and check that report " +
		"before you commit. " + ifAutomatic + "set enable.auto.offset.store=false, and store the offset then."},
	{model.Librdkafka, NoFlush, "Buffered records are dropped at exit. Call the producer's flush until none is left, " +
		"before you commit or close the consumer."},

	{model.KafkaPython, CommitsFirst, ifAutomatic + "as by default, they can take records as soon as you ask for more. If the work ends later, " +
		"set enable_auto_commit=False, and call commit() when all of it is done."},
	{model.KafkaPython, NoWait, "send only buffers a record, and flush raises no error if it is refused. " +
		"Call send(...).get() before you commit or read on."},
	{model.KafkaPython, WeakAcks, `Before 3.0, the default is acks=1. Give KafkaProducer acks="all".`},
	{model.KafkaPython, NoFlush, "At exit, the producer waits at most briefly for its buffered records. " +
		"Call producer.flush() before you commit or close the consumer."},

	{model.Aiokafka, CommitsFirst, ifAutomatic + "as by default, a timer commits the records that the program has got. " +
		"Then set enable_auto_commit=False, and await consumer.commit() after all their work."},
	{model.Aiokafka, NoWait, "await send(...) only buffers a record. Await send_and_wait(...) before you commit. " +
		ifAutomatic + "set enable_auto_commit=False, and await consumer.commit() then."},
	{model.Aiokafka, WeakAcks, `The default is acks=1. Give AIOKafkaProducer acks="all".`},

	{model.KafkaJS, CommitsFirst, "If autoCommit is on, a record can be committed as soon as eachMessage or eachBatch ends. " +
		"Await all work in it."},
	{model.KafkaJS, NoWait, "send returns a promise. Write await producer.send(...) in the handler, and let its error leave the handler."},
	{model.KafkaJS, NoFlush, "By default, a whole batch is committed when eachBatch returns. To leave it early, set " +
		"eachBatchAutoResolve: false, and call resolveOffset for each finished record."},

	{model.JavaClient, CommitsFirst, ifAutomatic + "as by default, the next poll can commit records. Then set enable.auto.commit=false, " +
		"and call commitSync() when all their work is done."},
	{model.JavaClient, NoWait, "send only buffers a record, and flush throws nothing if it is refused. Call send(...).get() " +
		"before you commit or poll again."},
	{model.JavaClient, WeakAcks, "Before Kafka 3.0, the default is acks=1. Set acks=all."},
	{model.JavaClient, NoFlush, "Buffered records are dropped at exit. Call producer.flush() before you commit or close the consumer."},
}
