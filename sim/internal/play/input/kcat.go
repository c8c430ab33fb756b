package input

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/hopcheck/hopcheck/sim/tap"
)

// withoutStatusLines empties the lines that kcat and kafka-console-consumer print between the records.
func withoutStatusLines(text []byte) []byte {
	kept := make([]byte, 0, len(text))
	for line := range bytes.Lines(text) {
		if bytes.HasPrefix(line, []byte("% ")) || bytes.HasPrefix(line, []byte("Processed a total of ")) {
			line = []byte("\n")
		}
		kept = append(kept, line...)
	}
	return kept
}

// unwrapKcat takes key, headers and value out of a line of kcat -J. It leaves any other sample as it is.
func (t *template) unwrapKcat() error {
	if !bytes.Contains(t.value, []byte(`"payload"`)) {
		return nil
	}
	var line struct{ Topic, Partition, Offset, Key, Headers, Payload json.RawMessage }
	if json.Unmarshal(t.value, &line) != nil || line.Topic == nil || line.Partition == nil || line.Offset == nil || line.Payload == nil {
		return nil
	}
	t.topic, t.keyed, t.key, t.value = string(content(line.Topic)), true, content(line.Key), content(line.Payload)
	if zeroFirst := len(t.value) > 0 && t.value[0] == 0; zeroFirst && markIn(t.value) != "" {
		t.value = bytesOf(line.Payload)
	} else if zeroFirst {
		return errors.New("the value is binary. Give it as JSON, as kcat -s value=avro prints it, and name its schema. Or " + AsBytes)
	}
	switch {
	case len(t.key) == 8 && t.key[0] == 0:
		t.setKey(fmt.Sprint("long:", binary.BigEndian.Uint64(t.key)))
	case len(t.key) == 4 && t.key[0] == 0:
		t.setKey(fmt.Sprint("int:", binary.BigEndian.Uint32(t.key)))
	}
	t.headers = kcatHeaders(line.Headers)
	return nil
}

// kcatHeaders reads names and values in turn, or an object with the value or the values of each name.
func kcatHeaders(text []byte) (all []tap.Header) {
	parts := span{end: len(text)}.children(text)
	for i, part := range parts {
		switch {
		case text[0] == '[' && i%2 == 0:
		case text[0] == '[':
			all = append(all, tap.Header{Key: string(content(parts[i-1].in(text))), Value: content(part.in(text))})
		case text[part.start] == '[':
			for _, one := range part.children(text) {
				all = append(all, tap.Header{Key: part.name, Value: content(one.in(text))})
			}
		default:
			all = append(all, tap.Header{Key: part.name, Value: content(part.in(text))})
		}
	}
	return all
}
