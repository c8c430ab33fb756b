package registry

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/twmb/avro"

	"github.com/hopcheck/hopcheck/sim/decode"
	values "github.com/hopcheck/hopcheck/sim/decode/avro"
)

type avroCodec struct {
	schema *avro.Schema
	raw    bool // the schema is "bytes", which Confluent's serializers write without a length
}

var stringOrComment = regexp.MustCompile(`(?s)"(?:[^"\\]|\\.)*"|//[^\r\n]*|/\*.*?\*/`)

// withoutComments replaces the comments in JSON by spaces. Avro's parser for Java allows them.
func withoutComments(text string) string {
	return stringOrComment.ReplaceAllStringFunc(text, func(found string) string {
		if found[0] == '"' {
			return found
		}
		return strings.Repeat(" ", len(found))
	})
}

func compileAvro(parts []part) (c avroCodec, err error) {
	var known avro.SchemaCache
	for _, p := range parts {
		if c.schema, err = known.Parse(withoutComments(p.text), avro.WithLaxNames(nil)); err != nil {
			return c, err
		}
	}
	c.raw = c.schema.Root().Type == "bytes"
	return c, nil
}

func (c avroCodec) decode(payload []byte) (value any, err error) {
	if c.raw {
		return decode.Blob(payload), nil
	}
	rest, err := c.schema.Decode(payload, &value)
	if err != nil {
		return nil, err
	}
	if len(rest) > 0 {
		return nil, fmt.Errorf("%d bytes follow the record", len(rest))
	}
	return values.Value(value), nil
}

// encode takes Avro's own JSON, and plain JSON with dates and decimals as people write them.
func (c avroCodec) encode(sample []byte) ([]byte, error) {
	value, err := jsonCodec{}.decode(sample)
	if err != nil {
		return nil, err
	}
	if text, ok := value.(string); ok && c.raw {
		return []byte(text), nil
	}
	payload, err := c.schema.Encode(value)
	var own any
	if err != nil && c.schema.DecodeJSON(sample, &own, avro.TaggedUnions()) == nil {
		return c.schema.Encode(own)
	}
	return payload, err
}
