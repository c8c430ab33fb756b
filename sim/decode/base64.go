package decode

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"regexp"
	"unicode/utf8"
)

// base64 reads a word in base64. Many plain words are valid base64, so the content must be something that does not
// come about by chance.
func (s *scan) base64(in input) (bool, error) {
	data := fromBase64(in.data)
	if data == nil {
		return false, nil
	}
	padded := in.data[len(in.data)-1] == '='
	if tellingText(data, padded) || tellingMessage(data, padded) && !readable.Match(in.data) {
		return true, within("base64", s.unpacked(in, data))
	}
	if in.depth >= s.maxDepth() && signed(data) {
		return true, s.tooManyLayers()
	}
	if len(data) < 16 && signed(data) { // too short to be more than the first bytes
		return false, nil
	}
	found, err := s.certain(input{data: data, depth: in.depth + 1, field: true})
	return found, within("base64", err)
}

// signed reports whether data has the first bytes of a binary format.
func signed(data []byte) bool {
	for _, c := range compressions {
		if hasPrefix(data, c.magic) {
			return true
		}
	}
	return refuse(data) != nil
}

// wrappedBase64 reads base64 in lines of 64 or 76 characters, as PEM, MIME and the base64 command write it.
func (s *scan) wrappedBase64(in input) (bool, error) {
	in.data = bytes.TrimSpace(in.data)
	width := bytes.IndexAny(head(in.data), "\r\n")
	if width != 64 && width != 76 {
		return false, nil
	}
	// Lines that are each encoded by themselves can have this width too.
	second, _, _ := bytes.Cut(bytes.TrimSpace(in.data[width:]), []byte("\n"))
	if len(bytes.TrimSpace(second)) > width || bytes.HasPrefix(second, in.data[:3]) && wholeRow(fromBase64(in.data[:width])) {
		return false, nil
	}
	in.data = bytes.Join(bytes.Fields(in.data), nil)
	return s.base64(in)
}

// wholeRow reports whether data can be one row, and not only the beginning of something.
func wholeRow(data []byte) bool {
	if len(data) > 0 && opens(data[0]) {
		return json.Valid(data)
	}
	return !isText(data) || !bytes.Contains(data, []byte("\n"))
}

// fromBase64 returns nil unless the word is base64, in the standard or the URL alphabet, with or without padding.
func fromBase64(word []byte) []byte {
	bare := bytes.TrimRight(word, "=")
	if len(word) < 8 || len(bare) < len(word) && len(word)%4 != 0 {
		return nil
	}
	encoding := standardBase64
	var upper, lower bool
	for _, c := range bare {
		switch {
		case 'A' <= c && c <= 'Z':
			upper = true
		case 'a' <= c && c <= 'z':
			lower = true
		case c == '-' || c == '_':
			encoding = urlBase64
		case (c < '0' || c > '9') && c != '+' && c != '/':
			return nil
		}
	}
	if !upper || !lower && len(bare) == len(word) { // numbers, UUIDs, hashes and most names
		return nil
	}
	data, err := encoding.AppendDecode(nil, bare)
	if err != nil {
		return nil
	}
	return data
}

var standardBase64, urlBase64 = base64.RawStdEncoding.Strict(), base64.RawURLEncoding.Strict()

func tellingText(data []byte, padded bool) bool {
	if !isText(data) {
		return false
	}
	if padded || len(data) >= 24 || opens(data[0]) && json.Valid(data) {
		return true
	}
	return len(data) >= 10 && utf8.RuneCount(data) == len(data) && !bytes.ContainsAny(data, "\x7f^`~\\")
}

func tellingMessage(data []byte, padded bool) bool {
	const early = 8 // the first field of a real message has a low number
	parts, s := split(data)
	return s.ordered && firstField(parts[0]) <= early && (s.telling || padded && firstField(parts[0]) == 1)
}

// readable finds what names and IDs often have, and base64 seldom.
var readable = regexp.MustCompile(`^\D*\d{8,}\D*$|^[A-Z]+[a-z]{7,}\d*$`)
