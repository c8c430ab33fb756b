package decode

import (
	"encoding/binary"
	"encoding/json"
	"math"
	"strconv"
)

// Packed returns a field as packed Protobuf varints, or nil if it cannot be read so. All ASCII text can.
func Packed(field []byte) (numbers []any) {
	for len(field) > 0 {
		v, n := varint(field)
		if n == 0 {
			return nil
		}
		numbers, field = append(numbers, integer(int64(v))), field[n:]
	}
	return numbers
}

// protobuf returns the messages in data, or nil if it is neither a message nor a length-delimited stream.
func protobuf(data []byte) (messages []any) {
	if isText(head(data)) && !printableMessage(data) {
		return nil
	}
	whole := inspect(data)
	parts, each := delimited(data)
	switch {
	case each.ordered && (!whole.ordered || each.telling && !whole.telling), each.valid && !whole.valid:
		whole = each
	case whole.valid:
		parts = [][]byte{data}
	}
	if !whole.valid || !(whole.ordered && whole.telling) && nearlyText(data) {
		return nil
	}
	for _, part := range parts {
		messages = append(messages, message(part))
	}
	return messages
}

// printableMessage reports whether text may be a message that has only printable bytes by chance. Such a message
// begins with a string whose tag or length is the byte of a line end.
func printableMessage(text []byte) bool {
	f, rest, ok := nextField(text)
	if !ok || f.wire != wireBytes || text[1] == '{' || text[1] == '[' {
		return false
	}
	if hasPrefix(f.data, "\n") {
		return text[0] == '\n' && inspect(f.data).ordered
	}
	for _, c := range f.data {
		if c <= ' ' {
			return false
		}
	}
	return text[1] == '\n' || text[0] == '\n' && len(rest) == 0
}

// signs say how much data looks like a message.
type signs struct {
	valid   bool
	ordered bool // valid, with fields in the order of their numbers, as nearly all encoders write them
	telling bool // it has text or a large number, which random bytes seldom have
}

func inspect(data []byte) signs {
	const levels = 4 // of submessages in which a telling field counts
	return inspectTo(data, levels)
}

func inspectTo(data []byte, levels int) signs {
	s := signs{valid: len(data) > 0, ordered: len(data) > 0}
	for last := (field{}); len(data) > 0; {
		f, rest, ok := nextField(data)
		if !ok || f.number == last.number && f.wire != last.wire {
			return signs{}
		}
		s.ordered = s.ordered && f.number >= last.number
		s.telling = s.telling || f.wire == wireVarint && f.bits >= 1<<28 ||
			len(f.data) >= 6 && (isText(head(f.data)) || levels > 0 && inspectTo(f.data, levels-1).telling)
		last, data = f, rest
	}
	return s
}

// delimited splits messages that each follow their length, and returns the signs that all of them have.
func delimited(data []byte) (parts [][]byte, all signs) {
	all = signs{true, true, true}
	for len(data) > 0 {
		size, n := varint(data)
		if n == 0 || size > uint64(len(data)-n) {
			return nil, signs{}
		}
		part := data[n : n+int(size)]
		s := inspect(part)
		if !s.valid {
			return nil, signs{}
		}
		all.ordered, all.telling = all.ordered && s.ordered, all.telling && s.telling
		parts, data = append(parts, part), data[n+len(part):]
	}
	return parts, all
}

// message reads data that is valid.
func message(data []byte) Message {
	m := Message{}
	for len(data) > 0 {
		var f field
		f, data, _ = nextField(data)
		key := strconv.FormatUint(f.number, 10)
		switch before := m[key].(type) {
		case nil:
			m[key] = f.value()
		case []any:
			m[key] = append(before, f.value())
		default:
			m[key] = []any{before, f.value()}
		}
	}
	return m
}

// The wire types. Groups are not read.
const (
	wireVarint  = 0
	wireFixed64 = 1
	wireBytes   = 2
	wireFixed32 = 5
)

// maxField is far below what Protobuf allows. Higher numbers are rare in schemas, and usual in random bytes.
const maxField = 18999

type field struct {
	number, wire, bits uint64
	data               []byte
}

func nextField(data []byte) (f field, rest []byte, ok bool) {
	tag, n := varint(data)
	f.number, f.wire, data = tag>>3, tag&7, data[n:]
	switch {
	case f.number == 0 || f.number > maxField:
	case f.wire == wireVarint:
		f.bits, n = varint(data)
		return f, data[n:], n > 0
	case f.wire == wireFixed64 && len(data) >= 8:
		f.bits = binary.LittleEndian.Uint64(data)
		return f, data[8:], true
	case f.wire == wireFixed32 && len(data) >= 4:
		f.bits = uint64(binary.LittleEndian.Uint32(data))
		return f, data[4:], true
	case f.wire == wireBytes:
		if size, n := varint(data); n > 0 && size <= uint64(len(data)-n) {
			f.data = data[n : n+int(size)]
			return f, data[n+len(f.data):], true
		}
	}
	return f, nil, false
}

// value takes a field of fixed size for a float if that has a usual magnitude.
func (f field) value() any {
	switch f.wire {
	case wireBytes:
		return Blob(f.data)
	case wireFixed64:
		if v := math.Float64frombits(f.bits); math.Abs(v) > 1e-9 && math.Abs(v) < 1e19 {
			return Float(v, 64)
		}
	case wireFixed32:
		if v := float64(math.Float32frombits(uint32(f.bits))); math.Abs(v) > 1e-4 && math.Abs(v) < 1e7 {
			return Float(v, 32)
		}
	}
	return integer(int64(f.bits))
}

// varint returns a number and its size, or 0, 0 unless data begins with a varint in its shortest form.
func varint(data []byte) (uint64, int) {
	v, n := binary.Uvarint(data)
	if n <= 0 || n > 1 && data[n-1] == 0 {
		return 0, 0
	}
	return v, n
}

func integer(v int64) json.Number { return json.Number(strconv.FormatInt(v, 10)) }
