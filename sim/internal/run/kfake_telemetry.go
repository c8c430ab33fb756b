package run

import (
	"bytes"
	"net"
)

// kfake asks clients for their metrics, and offers each compression for them. To set these up, franz-go allocates more
// than all the rest of a run. So the offer is taken out on the wire. Unlike a correction, that leaves histories as they are.

// offer is the end of kfake's response to GetTelemetrySubscriptions, from its five codecs on.
var offer = []byte{0, 1, 2, 3, 4, 0, 0, 0x75, 0x30, 0, 0x10, 0, 0, 1, 2, 1, 0}

// beforeOffer is the length of the rest of that response, with its size and header.
const beforeOffer = 36

// listen is the listener of a broker.
func (r *run) listen(network, address string) (net.Listener, error) {
	l, err := r.network.Listen(network, address)
	return plainListener{l}, err
}

type plainListener struct{ net.Listener }

func (l plainListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return plainTelemetry{conn}, err
}

type plainTelemetry struct{ net.Conn }

func (c plainTelemetry) Write(b []byte) (int, error) {
	if len(b) > beforeOffer && bytes.Equal(b[beforeOffer:], offer) {
		b = bytes.Clone(b)
		clear(b[beforeOffer:][:5])
	}
	return c.Conn.Write(b)
}
