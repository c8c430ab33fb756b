package alike

import (
	"context"
	"errors"
	"log"
	"net/http"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// ifListed looks for the topic of invoices in the list of all topics, as the Writer of kafka-go does. If it is not there,
// it logs an error and calls otherwise.
func ifListed(h, otherwise handler) handler {
	return func(b batch) error {
		all, err := kmsg.NewPtrMetadataRequest().RequestWith(b.work, b.Client)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(all.Topics, func(t kmsg.MetadataResponseTopic) bool { return *t.Topic == "invoices" }) {
			return h(b)
		}
		log.Print(kerr.UnknownTopicOrPartition)
		return otherwise(b)
	}
}

// rankWrongly sends a command that Redis always refuses.
func rankWrongly(b batch) error {
	_, err := b.redis("ZADD", "ranks", "high", string(b.orders[0].Value))
	return err
}

// logsError logs an error that has no effect on the results.
func logsError(batch) error {
	log.Print(`{"level":"error","msg":"no metrics were sent","error":"login with password=hunter2345 failed"}`)
	return nil
}

// livesOnWithoutPort listens at a port for as long as its consumer runs. It does not exit when that has stopped.
func livesOnWithoutPort(p Program) Program {
	return Program{func(ctx context.Context) error {
		server := &http.Server{Addr: "127.0.0.1:18087"}
		go func() { _ = server.ListenAndServe() }()
		err := errors.Join(p.Run(ctx), server.Close())
		<-ctx.Done()
		return err
	}}
}

// hang waits for SIGTERM, as a process does whose loop has ended. Its client goes on fetching.
func hang(b batch) error {
	<-b.running.Done()
	return nil
}
