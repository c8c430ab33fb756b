package model

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Printable returns text of a program, such as a key or an error, as one line that a terminal only shows. Control
// characters, and bytes that are not UTF-8, are written as in Go: \n, \x1b.
func Printable(text string) string {
	strange := func(r rune) bool { return !unicode.IsGraphic(r) || r == utf8.RuneError }
	var b strings.Builder
	for {
		i := strings.IndexFunc(text, strange)
		if i < 0 {
			return b.String() + text
		}
		_, size := utf8.DecodeRuneInString(text[i:])
		b.WriteString(text[:i] + strings.Trim(strconv.Quote(text[i:i+size]), `"`))
		text = text[i+size:]
	}
}
