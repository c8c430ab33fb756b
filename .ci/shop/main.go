// Shop runs a command with HOPCHECK_BROKERS set to a broker in memory that has three orders, and invoices for two of
// them. The test of an installed `live audit` uses it.
package main

import (
	"context"
	"log"
	"os"
	"os/exec"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	broker := kfake.MustCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders", "invoices")).ListenAddrs()[0]
	client, err := kgo.NewClient(kgo.SeedBrokers(broker))
	if err != nil {
		log.Fatal(err)
	}
	for topic, ids := range map[string][]string{"orders": {"o-1", "o-2", "o-3"}, "invoices": {"o-1", "o-3"}} {
		for _, id := range ids {
			r := &kgo.Record{Topic: topic, Value: []byte(id), Timestamp: time.Now().Add(-time.Hour)}
			if err := client.ProduceSync(context.Background(), r).FirstErr(); err != nil {
				log.Fatal(err)
			}
		}
	}
	cmd := exec.Command(os.Args[1], os.Args[2:]...)
	cmd.Env = append(os.Environ(), "HOPCHECK_BROKERS="+broker)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Run(); cmd.ProcessState == nil {
		log.Fatal(err)
	}
	os.Exit(cmd.ProcessState.ExitCode())
}
