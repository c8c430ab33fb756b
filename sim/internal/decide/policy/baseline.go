package policy

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// Baseline has what the runs without faults have shown for one input. The zero value is empty. It is safe for concurrent use.
type Baseline struct {
	mu sync.Mutex
	// firstPassReference judges the first run of a schedule, and fullReference a run with findings. Each is nil until a run needs it.
	firstPassReference, fullReference *props.Reference
	// A simulated baseline keeps only references, by the orders of their runs.
	referencesByRecordOrders map[string]*props.Reference
	inputFingerprint         string
	// A real baseline keeps its runs, because they are slow.
	realRuns          []*model.History
	runsByRecordOrder map[string]*model.History
	// extendBaselineLock is full while a schedule has the check [confirm.NewBaseline]. Many runs have the same question, so they take turns.
	extendBaselineLock chan struct{}
}

// NewBaseline returns one whose full reference is known, because another process has simulated its runs.
func NewBaseline(full *props.Reference) *Baseline {
	return &Baseline{firstPassReference: full, fullReference: full}
}

// FullReference returns the reference of all runs, or nil if no run has needed it.
func (b *Baseline) FullReference() *props.Reference {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.fullReference
}

func (b *Baseline) isFullReference(r *props.Reference) bool {
	return r == b.FullReference()
}

// RealRuns returns the runs of a baseline that is not simulated, with their reference.
func (b *Baseline) RealRuns() ([]*model.History, *props.Reference) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.realRuns), b.fullReference
}

// SetRealRuns replaces these runs, and learns their reference.
func (b *Baseline) SetRealRuns(d props.Delivery, runs []*model.History) {
	reference := d.Learn(runs...)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.realRuns = runs
	b.fullReference = reference
}

// ErrInterrupted is the error of a run whose context has ended while it waited for another one.
var ErrInterrupted = errors.New("interrupted")

// lockToExtend takes extendBaselineLock, unless ctx ends first.
func (b *Baseline) lockToExtend(ctx context.Context) error {
	b.mu.Lock()
	if b.extendBaselineLock == nil {
		b.extendBaselineLock = make(chan struct{}, 1)
	}
	b.mu.Unlock()
	select {
	case b.extendBaselineLock <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ErrInterrupted
	}
}

// loadOrCreate returns an entry of a map in a baseline. If that is missing, create makes it, without the lock.
func loadOrCreate[V any](b *Baseline, cache *map[string]*V, key string, create func() (*V, error)) (*V, error) {
	b.mu.Lock()
	value := (*cache)[key]
	b.mu.Unlock()
	if value != nil {
		return value, nil
	}
	value, err := create()
	if err != nil {
		return nil, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if *cache == nil {
		*cache = make(map[string]*V)
	}
	(*cache)[key] = value
	return value, nil
}

// resetIfInputChanged empties a simulated baseline if an earlier run has had other records. It reports whether it does.
func (b *Baseline) resetIfInputChanged(fingerprint string) (wasReset bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.inputFingerprint == "" || b.inputFingerprint == fingerprint {
		b.inputFingerprint = fingerprint
		return false
	}
	b.inputFingerprint = ""
	b.firstPassReference, b.fullReference, b.referencesByRecordOrders = nil, nil, nil
	return true
}

// inputFingerprint names the records of a run, whatever their order.
func inputFingerprint(h *model.History, d props.Delivery) string {
	var all []string
	for e := range d.Inputs(h) {
		all = append(all, e.Record.Key+e.Record.Digest)
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

// BaselineCache is a cache of simulated baselines: a campaign tries many faults with one input. The zero value is empty. It is not
// safe for concurrent use.
type BaselineCache struct{ byInput map[string]*Baseline }

// ForInput returns the baseline of the input with a name. It is empty at first.
func (all *BaselineCache) ForInput(name string) *Baseline {
	const maxInputs = 32
	if b := all.byInput[name]; b != nil {
		return b
	}
	if all.byInput == nil || len(all.byInput) == maxInputs {
		all.byInput = make(map[string]*Baseline)
	}
	all.byInput[name] = new(Baseline)
	return all.byInput[name]
}
