package program

import (
	"errors"
	"net"
	"net/http"
	"os"

	"github.com/hopcheck/hopcheck/cmd/live/internal/switchboard"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/s3"
)

// firstFile is the descriptor of the first inherited listener: see [Servers.Fronts]. noFile asks for new ones.
const firstFile, noFile = 3, 0

// serve listens for the program, as a broker and as an S3 server. It returns their addresses, which stay the same
// after a restart, but see [BesideEnv]. It serves connections until this process ends.
func (c Command) serve(env sim.Env) (kafka, store net.Addr, err error) {
	brokers, err := c.brokers(env)
	if err != nil {
		return nil, nil, err
	}
	objects := s3.Handler{Store: env.Objects, Uploads: new(s3.Uploads)}
	serveKafka := func(l net.Listener) { brokers.serve(l, c.Target.Brokers[0]) }
	serveS3 := func(l net.Listener) { _ = http.Serve(l, objects) }
	listen := func(file int, ready func()) (kafka, store net.Addr, err error) {
		k, kafkaErr := c.listen(file)
		s, storeErr := c.listen(file + 1)
		if err := errors.Join(kafkaErr, storeErr); err != nil {
			return nil, nil, err
		}
		go func() {
			ready()
			go serveKafka(k)
			serveS3(s)
		}()
		return k.Addr(), s.Addr(), nil
	}
	if err := errors.Join(c.join(Port(c.Ports.Kafka), serveKafka), c.join(Port(c.Ports.S3), serveS3)); err != nil {
		return nil, nil, err
	}
	kafka, store, err = listen(firstFile+2*env.Incarnation.Replica, awaitOld)
	if err != nil || old() == 0 {
		return kafka, store, err
	}
	return listen(noFile, func() {})
}

// join serves the connections of the program to a port in its source, unless that is "".
func (c Command) join(port string, serve func(net.Listener)) error {
	if port == "" || c.Board == "" {
		return nil
	}
	l, err := switchboard.Join(c.Board, port)
	if err == nil {
		go serve(l)
	}
	return err
}

// listen returns an inherited listener, or a new one. A test gets a new one, because its addresses may change.
func (c Command) listen(file int) (net.Listener, error) {
	if c.Test || file < firstFile {
		return net.Listen("tcp", anyPort)
	}
	f := os.NewFile(uintptr(file), "listener")
	defer f.Close()
	return net.FileListener(f)
}
