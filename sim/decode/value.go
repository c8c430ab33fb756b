package decode

import (
	"encoding/json"
	"math"
	"strconv"
	"strings"
)

// Line is a line of text in no known format, without its line end.
type Line string

// Bytes is binary data in no known format, as a row or as a field. It may share memory with the input.
type Bytes []byte

// Message is Protobuf that was read without a schema, so it is a guess. The keys are field numbers. A value is a
// [json.Number], a string or [Bytes], or a []any of these if the field is repeated. [Decoder.Inner] opens a
// submessage, and [Packed] a packed field.
type Message map[string]any

// Blob returns the value of a field without a type: a string if it is text, or else a copy as [Bytes].
func Blob(field []byte) any {
	if isText(field) {
		return string(field)
	}
	return append(Bytes(nil), field...)
}

// Float returns the value of a float of 32 or 64 bits: a [json.Number], or the string "NaN", "+Inf" or "-Inf".
func Float(f float64, bits int) any {
	text := strconv.FormatFloat(f, 'f', -1, bits)
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return text
	}
	return Number(text)
}

// maxExponent covers all floats. A number with a larger exponent stays as it was written.
const maxExponent = 400

// Number returns a valid JSON number in the form that rows have: no exponent, and no zeros at the end of a
// fraction. It does not round.
func Number(text string) json.Number {
	if !strings.ContainsAny(text, ".eE") && text != "-0" {
		return json.Number(text)
	}
	digits, negative := strings.CutPrefix(text, "-")
	exponent := 0
	if e := strings.IndexAny(digits, "eE"); e >= 0 {
		var err error
		if exponent, err = strconv.Atoi(digits[e+1:]); err != nil || exponent > maxExponent || exponent < -maxExponent {
			return json.Number(text)
		}
		digits = digits[:e]
	}
	whole, fraction, _ := strings.Cut(digits, ".")
	point := len(whole) + exponent
	digits = strings.Repeat("0", max(0, -point)) + whole + fraction + strings.Repeat("0", max(0, exponent))
	point = max(0, point)
	if text = strings.TrimLeft(digits[:point], "0"); text == "" {
		text = "0"
	}
	if fraction = strings.TrimRight(digits[point:], "0"); fraction != "" {
		text += "." + fraction
	}
	if negative && text != "0" {
		text = "-" + text
	}
	return json.Number(text)
}
