package cases

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"log"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/registry"
	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"
)

// Wrong: a failed lookup of the schema is taken for an undecodable record, which is skipped.
func registryHop(wrong bool) sim.Hop {
	run := func(ctx context.Context) error {
		reg, err := sr.NewClient(sr.URLs("http://schema-registry:8081"))
		if err != nil {
			return err
		}
		schemas := map[int]*avro.Schema{}
		return each(ctx, func(cl *kgo.Client, r *kgo.Record) error {
			if len(r.Value) < 5 {
				return dead(ctx, cl, r)
			}
			id := int(binary.BigEndian.Uint32(r.Value[1:]))
			if schemas[id] == nil {
				s, err := reg.SchemaByID(ctx, id)
				if err != nil {
					if wrong {
						log.Print("cannot decode, skipping: ", err)
						return nil
					}
					return err
				}
				if schemas[id], err = avro.Parse(s.Schema); err != nil {
					return err
				}
			}
			var order map[string]any
			if _, err := schemas[id].Decode(r.Value[5:], &order); err != nil {
				return dead(ctx, cl, r)
			}
			v, _ := json.Marshal(order)
			return settle(ctx, cl, r, send(ctx, cl, "invoices", r.Key, v))
		})
	}
	return sim.Hop{Run: run, Input: []sim.Samples{{Value: `{"id":"{id}","cents":5}`}},
		Services: []sim.Service{registry.New(registry.Schema{File: "order.avsc"})}}
}

func TestRegistryWrong(t *testing.T) { sim.CheckHop(t, registryHop(true)) }
func TestRegistryRight(t *testing.T) { sim.CheckHop(t, registryHop(false)) }
