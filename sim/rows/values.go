package rows

import (
	"encoding/json"
	"strconv"
	"strings"
	"unicode"

	"github.com/hopcheck/hopcheck/sim/tap"
)

// The longest value and the longest name of a field that a history has as text, in bytes. Tokens are longer.
const (
	longestValue = 15
	longestName  = 80
)

// shown returns a text, or its digest if it is long or not printable.
func shown(text string, longest int) string {
	strange := func(c rune) bool { return !unicode.IsPrint(c) || c == unicode.ReplacementChar }
	if len(text) <= longest && !strings.ContainsFunc(text, strange) {
		return text
	}
	return "#" + tap.Digest([]byte(text))[:8]
}

// rounded drops the last digits of a fraction. They depend on the order in which a sum was added up.
func rounded(n json.Number) string {
	f, err := n.Float64()
	if err != nil || !strings.ContainsAny(string(n), ".eE") {
		return string(n)
	}
	return strconv.FormatFloat(f, 'g', 12, 64)
}

// words cuts a line of text into its fields.
func words(line string) []string {
	return strings.FieldsFunc(line, func(c rune) bool { return unicode.IsSpace(c) || strings.ContainsRune(`,;|&="<>`, c) })
}
