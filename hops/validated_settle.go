package hops

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// abortTries bounds the tries to abort one transaction. Each takes up to CallTimeout. After that Run ends with an
// error.
const abortTries = 20

// end ends the transaction, and reports whether it is known to be committed. After an error, it aborts what is left
// of the transaction. An error ends Run.
//
// It sets no deadline: the client sends EndTxn again until the coordinator answers, and a session that has given up
// cannot go on. Nor can it after UNKNOWN_SERVER_ERROR, which leaves the outcome unknown. The next start reads the
// group's offsets.
func (v *Validated) end(ctx context.Context, commit kgo.TransactionEndTry) (bool, error) {
	committed, err := v.session.End(ctx, commit)
	for n := 0; err != nil; n++ {
		isOver := errors.Is(err, kgo.ErrClientClosed) || errors.Is(err, kerr.UnknownServerError)
		if isOver || isFenced(err) || n == abortTries {
			return false, fmt.Errorf("ending a transaction: %w", err)
		}
		v.alert(AlertAborted, "ending a transaction: %v", err)
		if n > 0 {
			v.failed++
			v.rest(ctx)
		}
		err = v.abort(ctx)
	}
	return committed, nil
}

// abort does nothing if the client knows that the transaction is over.
func (v *Validated) abort(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, v.cfg.CallTimeout)
	defer cancel()
	if err := v.session.Client().AbortBufferedRecords(ctx); err != nil {
		return fmt.Errorf("waiting for produces to end: %w", err)
	}
	return v.session.Client().EndTransaction(ctx, kgo.TryAbort)
}

// rewind gets the group's committed offsets from the broker, and sets the position to them. The session has
// rewound already, but only to the commits that it knows. If a commit was applied and its retry has failed, these are too
// old, and records would be copied twice. rewind returns when it succeeds or ctx ends. An error ends Run.
func (v *Validated) rewind(ctx context.Context) error {
	for ctx.Err() == nil {
		before := v.moved()
		offsets, err := v.committed(ctx)
		switch {
		case err == nil && v.setOffsets(offsets, before):
			return nil
		case isFenced(err), errors.Is(err, kgo.ErrClientClosed):
			return err
		}
		v.failed++
		v.rest(ctx)
	}
	return nil
}

// setOffsets sets the positions, unless partitions were revoked or lost since moves was before. If one came back,
// its owner in between may have committed more.
func (v *Validated) setOffsets(offsets map[string]map[int32]kgo.EpochOffset, before int) bool {
	v.assign.Lock()
	defer v.assign.Unlock()
	if v.moves != before {
		return false
	}
	v.session.Client().SetOffsets(offsets) // skips what is not assigned
	return true
}

// gone is called just before partitions are revoked or lost. The session aborts the transaction by itself.
func (v *Validated) gone(context.Context, *kgo.Client, map[string][]int32) {
	v.assign.Lock()
	defer v.assign.Unlock()
	v.moves++
}

func (v *Validated) moved() int {
	v.assign.Lock()
	defer v.assign.Unlock()
	return v.moves
}

// committed returns the group's offsets of all partitions in seen. It fails while an open transaction may still
// change them. Partitions without a commit are left out: the session knows where they start.
func (v *Validated) committed(
	ctx context.Context,
) (map[string]map[int32]kgo.EpochOffset, error) {
	ctx, cancel := context.WithTimeout(ctx, v.cfg.CallTimeout)
	defer cancel()
	client := v.session.Client()
	topic := kmsg.NewOffsetFetchRequestGroupTopic()
	topic.Topic = v.cfg.Input
	topic.Partitions = slices.Sorted(maps.Keys(v.seen))
	ask := kmsg.NewOffsetFetchRequestGroup()
	ask.Group = v.cfg.Group
	ask.Topics = append(ask.Topics, topic)
	if member, generation := client.GroupMetadata(); member != "" {
		ask.MemberID, ask.MemberEpoch = &member, generation
	}
	request := kmsg.NewPtrOffsetFetchRequest()
	request.RequireStable = true
	request.Groups = append(request.Groups, ask)
	reply, err := request.RequestWith(ctx, client)
	if err != nil {
		return nil, fmt.Errorf("asking group %s for its offsets: %w", v.cfg.Group, err)
	}
	if len(reply.Groups) != 1 {
		return nil, fmt.Errorf("asking group %s for its offsets: %d groups in the reply",
			v.cfg.Group, len(reply.Groups))
	}
	return v.offsetsIn(&reply.Groups[0])
}

func (v *Validated) offsetsIn(
	reply *kmsg.OffsetFetchResponseGroup,
) (map[string]map[int32]kgo.EpochOffset, error) {
	err := kerr.ErrorForCode(reply.ErrorCode)
	offsets := make(map[int32]kgo.EpochOffset)
	for _, topic := range reply.Topics {
		for _, p := range topic.Partitions {
			if err == nil {
				err = kerr.ErrorForCode(p.ErrorCode)
			}
			if p.Offset >= 0 {
				offsets[p.Partition] = kgo.EpochOffset{Epoch: p.LeaderEpoch, Offset: p.Offset}
			}
		}
	}
	if err != nil {
		return nil, fmt.Errorf("asking group %s for its offsets: %w", v.cfg.Group, err)
	}
	return map[string]map[int32]kgo.EpochOffset{v.cfg.Input: offsets}, nil
}
