package tap

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"net/http"
	"runtime"

	"github.com/hopcheck/hopcheck/model"
)

// ErrLost is the error of a call whose response was lost. The call may have taken effect.
var ErrLost = errors.New("tap: connection lost: the outcome is unknown")

// Refused is the error of a call that was answered with an error, by a fault or by the server.
type Refused struct {
	Code    string
	applied bool // all the same: a fault has replaced the result
}

// Error returns a text with the code.
func (r *Refused) Error() string { return "tap: the store answered " + r.Code }

// Refusal returns the code alone, or "" if the call may have been applied all the same.
func (r *Refused) Refusal() string {
	if r.applied {
		return ""
	}
	return r.Code
}

// Status returns the HTTP status that the code stands for.
func (r *Refused) Status() int { return cmp.Or(statuses[r.Code], http.StatusServiceUnavailable) }

var statuses = map[string]int{
	"throttled": http.StatusTooManyRequests, "internal": http.StatusInternalServerError,
	"conflict": http.StatusConflict, "precondition": http.StatusPreconditionFailed,
	"denied": http.StatusForbidden, "invalid": http.StatusBadRequest, "unauthorized": http.StatusUnauthorized,
}

// Call is a call of a process to something outside it, such as a database.
type Call struct {
	// Event describes the call in the history. Set its Op, such as "insert", and its Key, and more if you like. A
	// schedule names the call by its Op, which must be a schedule.ValidName.
	Event model.Event
	// Apply does the call, such as an INSERT. It can add results to the event. If it returns an error, the outcome
	// is unknown. If the server has refused the call and done nothing, return an error with a method Refusal()
	// string that returns a word for the reason.
	//
	// Apply can still run after the caller has given up, as a request that was sent still arrives. Its context is
	// not cancelled then. So do not read variables that Apply writes if the call has returned an error.
	Apply func(context.Context, *model.Event) error
	// Broke is called if the call or its response is lost or answered with an error by a fault, or if the process
	// dies. End there what belongs to the connection, such as a transaction. Apply has returned by then, or is
	// never called. Broke must not block. It may be nil.
	Broke func()
	// Server names the server that gets the call, if the program has several. The fault "down" stops one of them.
	Server string
	// Quick says that a simulation gives the call the latency of a database, below a millisecond, and not that of
	// an object store.
	Quick bool
	// Connection carries the call. It may be nil.
	Connection *Connection
	// CloseIdle ends that connection. It is set if the server does that when no further call comes: see [Life.CloseIdle].
	CloseIdle func()
	// ApplyPart replaces Apply if a fault refuses some items of a bulk request. It is nil for other calls.
	ApplyPart func(context.Context, *model.Event) error
	// ApplyFirst replaces Apply if a fault lets a database apply only the first n writes of the call. It sets Err of the
	// event if a write has failed. It is nil if the call has no writes that could stay alone.
	ApplyFirst func(ctx context.Context, e *model.Event, n int) error
	// Refuse lets the server make the error with this word of a schedule, and returns it as the program gets it, such as
	// "1205 Lock wait timeout exceeded". The call then has no error. Refuse returns "" if the connection must end instead.
	// It may be nil.
	Refuse func(word string) (seen string)
	// OnlyWord limits Refuse to one word, unless it is "".
	OnlyWord string
}

// deadCalls is how often a goroutine of a dead process may call before it is ended, because a retry loop must not
// outlive the run.
const deadCalls = 100

// Call makes a call for the process and waits for its result. It returns the error of Apply, [ErrLost] if the call
// or its response was lost, a [*Refused] if a fault answered, [ErrDead] if the process is dead, or the error of
// ctx. With an error that is not from Apply, the call may have been applied or not. Call is safe for concurrent
// use. It ends the goroutine of a dead process that calls again and again.
func (l *Life) Call(ctx context.Context, c Call) error {
	if l.calledDead() > deadCalls {
		runtime.Goexit()
	}
	if !l.Alive() {
		return ErrDead
	}
	if l.closesIdle && c.CloseIdle != nil && c.Connection != nil {
		defer l.closeUnlessCalled(c, c.Connection.calls.Add(1))
	}
	call := c.Event
	call.Kind = model.Call
	stream := l.stream()
	result := make(chan error, 2) // one from the call, one from the return: neither may block
	asked := &Crossing{Life: l, Event: call, Stream: stream, Peer: c.Server, Quick: c.Quick, Connection: c.Connection}
	asked.Divisible = c.ApplyFirst != nil
	ret := func(err error) {
		r := call
		r.Kind = model.Return
		r.Outcome, r.Err = outcome(r.Outcome, r.Err, err)
		l.gate.Submit(&Crossing{
			Life: l, Event: r, Stream: stream, Answers: asked, Quick: c.Quick,
			gone: func() bool { return ctx.Err() != nil },
			settle: func(v Verdict) {
				c.broken(v)
				result <- returned(v, err)
			},
		})
	}
	asked.settle = func(v Verdict) {
		c.broken(v)
		switch {
		case v.Do == Pass:
			go func() { ret(c.apply(context.WithoutCancel(ctx), &call, asked)) }()
		case v.Do == Answer && c.Refuse != nil && (c.OnlyWord == "" || c.OnlyWord == v.Code):
			go func() { ret(c.refuse(&call, v.Code)) }()
		case v.Do == Answer:
			ret(&Refused{Code: v.Code})
		default:
			asked.afterLag(func() { result <- returned(v, nil) })
		}
	}
	l.gate.Submit(asked)
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
	}
	select {
	case err := <-result:
		return err // if both are ready, the result counts
	default:
		return ctx.Err()
	}
}

// apply does the call, or the part of it that the gate has allowed.
func (c *Call) apply(ctx context.Context, e *model.Event, asked *Crossing) error {
	switch {
	case asked.Applied > 0:
		return c.ApplyFirst(ctx, e, asked.Applied)
	case asked.Partly && c.ApplyPart != nil:
		return c.ApplyPart(ctx, e)
	}
	return c.Apply(ctx, e)
}

// refuse calls Refuse. The return keeps the word as its Err, and has what the program gets as its Note.
func (c *Call) refuse(e *model.Event, word string) error {
	if e.Note = c.Refuse(word); e.Note == "" {
		return &Refused{Code: word}
	}
	e.Outcome, e.Err = model.NotDone, word
	return nil
}

func (c *Call) broken(v Verdict) {
	if v.Do != Pass && c.Broke != nil {
		c.Broke()
	}
}

// returned is what the process sees of a call that came back with err.
func returned(v Verdict, err error) error {
	switch v.Do {
	case Lose:
		return ErrLost
	case Answer:
		return &Refused{v.Code, true}
	case Drop:
		return ErrDead
	}
	return err
}

// outcome returns the outcome and the error of a return, unless Apply has set them.
func outcome(said model.Outcome, text string, err error) (model.Outcome, string) {
	switch {
	case err == nil && said != model.NoOutcome:
		return said, text
	case err == nil:
		return model.Done, ""
	case errors.Is(err, fs.ErrNotExist):
		return model.Done, "not-found"
	}
	var refused interface{ Refusal() string }
	if errors.As(err, &refused) && refused.Refusal() != "" {
		return model.NotDone, refused.Refusal()
	}
	return model.Unknown, err.Error()
}
