package sim

import "github.com/hopcheck/hopcheck/sim/internal/run"

// Broker is a Kafka broker in this process that other processes of this machine reach. It answers as the
// brokers of simulations do, in real time.
//
// For Hopcheck's commands.
type Broker struct{ broker *run.Broker }

// NewBroker starts a broker on a free port.
//
// For Hopcheck's commands.
func NewBroker() (*Broker, error) {
	b, err := run.NewBroker()
	if err != nil {
		return nil, err
	}
	return &Broker{b}, nil
}

// Address returns the host and port of the broker.
func (b *Broker) Address() string { return b.broker.Address() }

// End stops the broker and deletes its data.
func (b *Broker) End() { b.broker.End() }
