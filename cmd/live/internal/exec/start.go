package exec

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"sync"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/disk"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/netpolicy"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sandbox"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sockets"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/switchboard"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/trust"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// StartTimeout is the default time until a program must read a topic: a JVM on a busy machine needs half of it.
const StartTimeout = time.Minute

// Start has what all runs need to start the program and to let it connect: the isolation, the ports and the certificates.
type Start struct {
	Timeout time.Duration
	Ports   programs.Ports
	CAFile  string // where the program looks for the CA, "" if it asks its environment
	// Isolation is "" for the best one, until Open. The user sets Allow and Refuse of Guard.
	Isolation sandbox.Level
	Guard     netpolicy.Guard
	// WhyRealClock is "" if the clock jumps.
	WhyRealClock string
	// Choices say what else the test has chosen for the user. They are printed before the first run.
	Choices []string

	whyIsolation string // why it is no better one, as " (reason)", or ""

	warn     func(text string)
	announce func() // prints the clock, the isolation and Choices, once
	trust    trust.Folder
	noTLS    bool
	withheld []string // see withhold
	quick    quickStarts
	board    *switchboard.Board
	created  string   // the file of the [disk.Journal]
	taken    set      // usual ports at which something else listens
	volumes  []string // the absolute paths of --state
	note     func(text string)
	files    *disk.Watch // for state elsewhere; it may be nil
	// uncheckedState has the places of each --state until [Program.checkVolumes], and emptyState its warnings.
	uncheckedState [][]string
	emptyState     []string

	mu     sync.Mutex
	parent *sandbox.Keeper // see parentOfCommands
}

// Open prepares the runs of a program. warn gets what the user must know before the end, and note what is only for
// the log. stop is called if the test must end: see [Program.Refused]. Call end after the last run.
func (t *Program) Open(warn, note func(text string), stop context.CancelFunc) (end func(), err error) {
	s := &t.Start
	t.reportTo(warn, note, stop)
	if end, err = s.open(); err != nil {
		return nil, err
	}
	if err = t.isolate(); err == nil && t.Port != "" && s.Isolation != sandbox.OwnNetwork {
		err = exit.Failed(programs.AwaitFree("", t.Port))
	}
	if err == nil {
		err = t.openState()
	}
	if err == nil {
		err = t.prepareClock()
	}
	if err != nil {
		end()
		return nil, err
	}
	t.openQuickStarts()
	if !s.isolated() && s.Ports.KafkaTaken() {
		warn(fmt.Sprintf("warning: something else listens at port %d. If the program has that port in its source or its "+
			"configuration, it will read and write there, and not in this test", s.Ports.Kafka))
	}
	return end, nil
}

func (t *Program) reportTo(warn, note func(text string), stop func()) {
	s := &t.Start
	s.warn, s.Guard.Say, s.Guard.Stop, s.Guard.OwnDatabase = warn, warn, stop, t.Sink != "" || t.Reset != ""
	s.Guard.Dial, s.note, t.shared.board.Say, t.shared.board.Note = netpolicy.Dial, note, warn, note
}

// isolated reports whether each connection of the program is decided before it is made.
func (s *Start) isolated() bool { return s.Isolation != sandbox.None }

func (s *Start) open() (end func(), err error) {
	if s.Timeout <= 0 {
		return nil, exit.Wrong("--start-timeout: want more than 0")
	}
	if s.trust, err = trust.New(); err != nil {
		return nil, exit.Failed(err)
	}
	if s.CAFile != "" {
		if err := s.trust.CopyTo(s.CAFile); err != nil {
			s.trust.Remove()
			return nil, exit.Wrong("--ca-file: %w", err)
		}
	}
	if s.board, err = switchboard.Open(); err != nil {
		s.trust.Remove()
		return nil, exit.Failed(err)
	}
	s.created = filepath.Join(s.board.Dir, "created")
	return func() { s.close(); s.trust.Remove() }, nil
}

func (s *Start) close() {
	if s.quick.close(); s.parent != nil {
		s.parent.Close()
	}
	s.board.Close()
}

// parentOfCommands returns the process that starts commands such as --sink outside the network of a run. It ends all
// their children with the test. Most tests need none.
func (s *Start) parentOfCommands() (_ *sandbox.Keeper, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.parent == nil {
		s.parent, err = sandbox.KeepPrograms(s.board.Dir)
	}
	return s.parent, err
}

// commands returns the IDs of the processes below that one.
func (s *Start) commands() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.parent == nil {
		return nil
	}
	return sockets.Family(s.parent.Pid)
}

// listen returns those of Ports that the switchboard has.
func (s *Start) listen() programs.Ports {
	if s.isolated() {
		return programs.Ports{}
	}
	ports := s.Ports
	for _, port := range []*uint16{&ports.Kafka, &ports.S3} {
		if *port != 0 && !s.board.Listen(programs.Port(*port)) {
			*port = 0
		}
	}
	return ports
}

// yield makes the next concession to a program that refuses our certificate.
func (s *Start) yield() error {
	switch {
	case !s.trust.Insists():
		return s.trust.Insist()
	case !s.noTLS:
		s.noTLS = true
		s.warn("warning: the program does not accept the CA of the test, so KAFKA_SECURITY_PROTOCOL now asks it to use no TLS")
		return nil
	}
	return errUntrusted
}

func (s *Start) connectIn() time.Duration { return cmp.Or(s.Timeout, StartTimeout) }

// finishIn is the time until a program must have processed all records.
func (s *Start) finishIn() time.Duration {
	return max(2*s.Timeout, byClock(2*StartTimeout, engine.LongWait))
}
