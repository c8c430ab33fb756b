package story_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms/delta"
)

// The programs of this file write to a lake.

func toLake(claim sim.Claim, do func(*testprograms.Job)) sim.Hop {
	return sim.Hop{Run: testprograms.Polling(do), Record: testprograms.NewParcel, Records: 12, Claims: []sim.Claim{claim}}
}

func ignoresFailedCommit(cure string) sim.Hop {
	return toLake(sim.AtLeastOnce, func(j *testprograms.Job) {
		written := false
		delta.Change(j, func(d *delta.Table) string {
			defer func() { written = j.Err == nil }()
			return d.Append()
		})
		if written && cure == uncured && j.Ctx.Err() == nil {
			j.Err = nil
		}
	})
}

func appendsAgain(cure string) sim.Hop {
	change := map[string]func(*delta.Table) string{
		uncured:                                  (*delta.Table).Append,
		"Keep the offsets in the table's commit": (*delta.Table).AppendOnce,
		"merge by the ID":                        delta.MergeBy(func(p testprograms.Parcel) string { return p.ID }),
	}[cure]
	return toLake(sim.ExactlyOnce, func(j *testprograms.Job) { delta.Change(j, change) })
}

// trustsOldOffsets commits the same actions again if another writer has come first.
func trustsOldOffsets(cure string) sim.Hop {
	return toLake(sim.ExactlyOnce, func(j *testprograms.Job) {
		actions := ""
		delta.Change(j, func(d *delta.Table) string {
			if actions == "" || cure != uncured {
				actions = d.AppendOnce()
			}
			return actions
		})
	})
}

func checksThenPuts(cure string) sim.Hop {
	return toLake(sim.AtLeastOnce, func(j *testprograms.Job) {
		if cure != uncured {
			delta.Change(j, (*delta.Table).Append)
			return
		}
		add := delta.Load(j).Append()
		d := delta.Load(j)
		j.Put(d.NextKey(), d.Entry(add))
	})
}

func cleansUp(cure string) sim.Hop {
	return toLake(sim.AtLeastOnce, func(j *testprograms.Job) {
		name := delta.NewFile()
		if j.Failed(func() { delta.Change(j, func(d *delta.Table) string { return d.Write(name, j.Parcels) }) }) {
			if cure == uncured {
				j.Remove(delta.Folder + "/" + name)
			}
			j.Err = errors.New("the commit has failed")
		}
	})
}

func numbersItsFiles(cure string) sim.Hop {
	h := toLake(sim.AtLeastOnce, func(j *testprograms.Job) {
		j.Memory["files"]++
		name := fmt.Sprintf("part-%d.parquet", j.Memory["files"])
		if cure != uncured {
			name = delta.NewFile()
		}
		delta.Change(j, func(d *delta.Table) string { return d.Write(name, j.Parcels) })
	})
	h.Replicas = 1
	return h
}

// overwritesAtFirst creates its table by the first write after each start.
func overwritesAtFirst(cure string) sim.Hop {
	h := toLake(sim.AtLeastOnce, func(j *testprograms.Job) {
		j.Memory["polls"]++
		delta.Change(j, func(d *delta.Table) string {
			if j.Memory["polls"] == 1 && cure == uncured {
				return d.RemoveAll() + d.Append()
			}
			return d.Append()
		})
	})
	h.Replicas = 1
	return h
}

// renewsCheckpoint writes the files of Spark's checkpoint and of its file sink. Its checkpoint has whole batches in place of offsets.
func renewsCheckpoint(cure string) sim.Hop {
	h := toLake(sim.AtLeastOnce, nil)
	h.Replicas, h.Without = 1, []string{"deploy"} // a query has one driver
	h.Run = func(ctx context.Context) error {
		checkpoint := "lake/job"
		if cure == uncured {
			checkpoint += "/0" + rand.Text()
		}
		return testprograms.Polling(func(j *testprograms.Job) {
			if j.Get(checkpoint+"/metadata") == "" {
				j.Put(checkpoint+"/metadata", "{}")
			}
			for n, isNew := 0, false; !isNew; n++ {
				key := fmt.Sprint(checkpoint, "/offsets/", n)
				batch := j.Get(key)
				if isNew = batch == ""; isNew {
					batch = lines(j.Parcels)
					j.Put(key, batch)
				}
				toFileSink(j, n, batch)
			}
		})(ctx)
	}
	return h
}

func toFileSink(j *testprograms.Job, n int, batch string) {
	entry, file := fmt.Sprint("lake/parcels/_spark_metadata/", n), "lake/parcels/part-0"+rand.Text()+".json"
	if j.Get(entry) == "" {
		j.Put(file, batch)
		j.Put(entry, fmt.Sprintf("v1\n{\"path\":\"s3a://%s\",\"size\":%d,\"action\":\"add\"}", file, len(batch)))
	}
}

func namesAtRandom(cure string) sim.Hop {
	h := toLake(sim.ExactlyOnce, func(j *testprograms.Job) { j.Put("lake/raw/0"+rand.Text(), lines(j.Parcels)) })
	if cure != uncured {
		h.Run = landsOnce
	}
	return h
}

func lines(all []testprograms.Parcel) (text string) {
	for _, p := range all {
		text += testprograms.AsJSON(p) + "\n"
	}
	return text
}

// landsOnce has input without gaps, so the lines of an object say where it ends.
func landsOnce(ctx context.Context) error {
	client, err := testprograms.Member()
	if err != nil {
		return err
	}
	defer client.CloseAllowingRebalance()
	j, next := &testprograms.Job{Ctx: ctx}, map[int32]int64{}
	for ; ctx.Err() == nil && j.Err == nil; client.AllowRebalance() {
		client.PollFetches(ctx).EachPartition(func(p kgo.FetchTopicPartition) {
			for i, first := range p.Records {
				if first.Offset >= next[p.Partition] {
					next[p.Partition] = land(j, p.Records[i:])
				}
			}
			last := &kgo.Record{Topic: p.Topic, Partition: p.Partition, Offset: next[p.Partition] - 1, LeaderEpoch: -1}
			if len(p.Records) > 0 {
				j.Try(func() error { return client.CommitRecords(ctx, last) })
			}
		})
	}
	return j.Err
}

// land returns the offset after the object that begins with the first of some records.
func land(j *testprograms.Job, all []*kgo.Record) int64 {
	key, body := fmt.Sprintf("lake/raw/%s/%d/%d", all[0].Topic, all[0].Partition, all[0].Offset), ""
	for _, r := range all {
		body += string(r.Value) + "\n"
	}
	j.Try(func() error {
		_, _, err := sim.EnvOf(j.Ctx).Objects.PutIf(j.Ctx, key, []byte(body), "")
		return err
	})
	return all[0].Offset + int64(strings.Count(j.Get(key), "\n"))
}

func extendsObject(cure string) sim.Hop { return extending(cure != uncured, cure != uncured) }

func extendsOldObject(cure string) sim.Hop { return extending(true, cure != uncured) }

// extending has one object for each partition, whose lines end with their offsets. It skips known offsets, or checks each put by a condition.
func extending(skips, checks bool) sim.Hop {
	h := toLake(sim.ExactlyOnce, func(j *testprograms.Job) {
		for _, p := range j.Parcels {
			j.Try(func() error { return addLine(j.Ctx, p, skips, checks) })
		}
	})
	h.Replicas = 1
	return h
}

func addLine(ctx context.Context, p testprograms.Parcel, skips, checks bool) error {
	store, key, end := sim.EnvOf(ctx).Objects, fmt.Sprint("lake/raw/", p.In), fmt.Sprintf(`"offset":%d}`, p.At)
	for {
		body, etag, err := store.Get(ctx, key)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if skips && strings.Contains(string(body), end) {
			return nil
		}
		body = fmt.Appendf(nil, "%s{\"id\":%q,%s\n", body, p.ID, end)
		if !checks {
			_, err := store.Put(ctx, key, body)
			return err
		}
		if done, _, err := store.PutIf(ctx, key, body, etag); done || err != nil {
			return err
		}
	}
}
