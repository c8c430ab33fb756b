package tests_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/aws"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
)

// login has a program log in and produce a record. It returns the run, and what the program got.
func login(t *testing.T, as sasl.Mechanism) (*sim.Result, error) {
	t.Helper()
	got := errors.New("the program did not run")
	w := alone(1, func(ctx context.Context, env sim.Env) error {
		client, err := kgo.NewClient(
			kgo.SeedBrokers("kafka.example.com:9092"), kgo.DefaultProduceTopic("out"), kgo.SASL(as),
		)
		if err != nil {
			return err
		}
		defer client.Close()
		if got = client.Ping(ctx); got == nil { // producing would try again and again
			got = client.ProduceSync(ctx, kgo.StringRecord("hello")).FirstErr()
		}
		return wait(ctx, env)
	})
	w.Topics = []sim.Topic{{Name: "out", Partitions: 1}}
	res := under(t, w)
	return res, got
}

// TestLogin has programs log in with names, passwords and tokens of their own.
func TestLogin(t *testing.T) {
	t.Setenv("AWS_REGION", "eu-central-1")
	for _, as := range []sasl.Mechanism{
		plain.Auth{User: "orders", Pass: "secret"}.AsMechanism(),
		oauth.Auth{Token: "token"}.AsMechanism(),
		aws.Auth{AccessKey: "key", SecretKey: "secret"}.AsManagedStreamingIAMMechanism(),
		scram.Auth{User: "a=b,c", Pass: "admin"}.AsSha256Mechanism(),
		scram.Auth{User: "orders", Zid: "orders", Pass: "admin"}.AsSha512Mechanism(),
		scram.Auth{User: "orders", Pass: "admin", IsToken: true}.AsSha512Mechanism(),
	} {
		if _, err := login(t, as); err != nil {
			t.Errorf("%s: %v", as.Name(), err)
		}
	}
}

// TestWrongPassword has the program, and who reads the history, learn which password SCRAM accepts.
func TestWrongPassword(t *testing.T) {
	for _, as := range []sasl.Mechanism{
		scram.Auth{User: "orders", Pass: "secret"}.AsSha256Mechanism(),
		scram.Auth{User: "orders", Pass: "secret"}.AsSha512Mechanism(),
	} {
		res, err := login(t, as)
		if !errors.Is(err, kerr.SaslAuthenticationFailed) ||
			!strings.Contains(err.Error(), "password: admin") {
			t.Errorf("%s: %v", as.Name(), err)
		}
		alerts := events(res.History, "one/0", model.Alert)
		if len(alerts) == 0 || !strings.Contains(alerts[0].Note, "password: admin") {
			t.Errorf("%s: alerts: %v", as.Name(), alerts)
		}
	}
}
