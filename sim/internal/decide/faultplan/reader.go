package faultplan

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Reader shows the requests of a run as a plan sees them, to the search that follows the table.
type Reader struct {
	options  Options
	delivery props.Delivery
}

// NewReader returns a reader for the runs of a campaign, of which one without faults is given.
func NewReader(o Options, baseline *model.History) Reader {
	delivery, _ := props.DeliveryIn(baseline)
	return Reader{o, delivery}
}

// HasSeveralTopics reports whether several topics get input.
func (r Reader) HasSeveralTopics() bool { return len(r.delivery.Streams)+len(r.delivery.Joins) > 0 }

// Request is a write, a commit or a read of a program.
type Request struct{ at target }

// Read returns the requests and the faults of a run. The result does not depend on which runs were read before.
func (r Reader) Read(h *model.History) (all []Request, strikes []schedule.Strike) {
	p := New(r.options)
	p.namer.delivery = r.delivery
	in := p.read(&Trial{}, h)
	for _, s := range in.every {
		all = append(all, Request{target{s, p, in}})
	}
	return all, in.strikes
}

// Event returns the event that sends the request.
func (r Request) Event() *model.Event { return r.at.Event }

// Kind returns the name of its row on the usual path, such as "Produce invoices".
func (r Request) Kind() string { return r.at.kind }

// Commits reports whether it commits offsets or ends a transaction of Kafka.
func (r Request) Commits() bool { return r.at.class == commits }

// Reads reports whether it changes nothing.
func (r Request) Reads() bool { return r.at.class == reads }

// IDs returns those of the records that it is for.
func (r Request) IDs() []string { return r.at.ids }

// IsRetry reports whether it repeats a request that has failed.
func (r Request) IsRetry() bool { return r.at.path == retry }

// AcceptedBefore reports whether it repeats one that has reached the server, which then does not reject it for its content.
func (r Request) AcceptedBefore() bool { return r.at.acceptedBefore() }

// AtShutdown reports whether its process was asked to stop before.
func (r Request) AtShutdown() bool { return r.at.path == atShutdown }

// OfMember reports whether its process is in a consumer group.
func (r Request) OfMember() bool { return r.at.plan.members[r.at.Proc] }

// Points returns where a fault strikes the request and its response, in a run with the same faults before it.
func (r Request) Points() (request, response schedule.Point) {
	request = r.at.nearestPoint()
	response = request
	response.Kind = map[model.Kind]model.Kind{model.Request: model.Reply, model.Call: model.Return}[request.Kind]
	if e := r.at.response(); e != nil && request.Among == "" {
		response.Nth = e.Nth
	}
	return request, response
}

// Restart returns the first request of the next life of its process, if another replica could take over meanwhile.
func (r Request) Restart() *schedule.Point {
	if !r.OfMember() || len(r.at.plan.Replicas(r.at.Proc)) < 2 {
		return nil
	}
	first := schedule.PointOf(r.at.firstRequest())
	first.Life++
	return &first
}

// Replicas returns a process and the others of its program.
func (o Options) Replicas(proc string) []string {
	return slices.DeleteFunc(slices.Clone(o.Procs), func(other string) bool { return program(other) != program(proc) })
}
