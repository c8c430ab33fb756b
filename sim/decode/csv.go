package decode

import (
	"bytes"
	"encoding/csv"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// csv emits a map for each line after the header, if there certainly is a header.
func (s *scan) csv(in input) (bool, error) {
	data := bytes.TrimLeft(in.data, "\r\n")
	if len(data) == 0 || opens(data[0]) {
		return false, nil
	}
	named := in.extension() == ".csv" || in.extension() == ".tsv" || s.Raw
	if named && !bytes.Contains(data, []byte("\n")) { // line ends of old spreadsheets
		data = bytes.ReplaceAll(data, []byte("\r"), []byte("\n"))
		in.data = data
	}
	first, rest, _ := bytes.Cut(data, []byte("\n"))
	if !named && len(bytes.TrimSpace(rest)) == 0 {
		return false, nil
	}
	names, comma := s.header(string(bytes.TrimSuffix(first, []byte("\r"))), named)
	if names == nil {
		return false, nil
	}
	if !named && eachRecord(bytes.NewReader(in.data), in.data, comma, func([]string) error { return nil }) != nil {
		return false, nil // plain text, after all
	}
	return true, eachRecord(bytes.NewReader(in.data), in.data, comma, s.cells(names))
}

// cells returns a function that emits the cells of a line as a row with these names.
func (s *scan) cells(names []string) func([]string) error {
	return func(cells []string) error {
		row := make(map[string]any, len(names))
		for i, name := range names {
			if !s.Raw && isNumber([]byte(cells[i])) {
				row[name] = Number(cells[i])
			} else {
				row[name] = cells[i]
			}
		}
		return s.emit(row)
	}
}

// eachRecord skips the header, its repetitions in a file that was appended to, and lines of empty cells. Data is
// the text, or its beginning.
func eachRecord(text io.Reader, data []byte, comma rune, each func(cells []string) error) error {
	source := &csvSource{text: text}
	r := csv.NewReader(source)
	r.Comma, r.TrimLeadingSpace = comma, comma != '\t'
	// If no cell begins with a quote, quotes are plain characters, as in JSON that was printed into a cell.
	r.LazyQuotes = bytes.IndexByte(data, '"') > 0 &&
		!slices.ContainsFunc([]string{"\n", " ", "\t", string(comma)}, func(before string) bool {
			return bytes.Contains(data, []byte(before+`"`))
		})
	header, err := r.Read()
	r.ReuseRecord = true
	for err == nil {
		var cells []string
		source.inRow = 0
		cells, err = r.Read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if errors.Is(err, csv.ErrFieldCount) && strings.TrimSpace(slices.Max(cells)) == "" {
			err = nil
		} else if err == nil && !slices.Equal(cells, header) && slices.Max(cells) != "" {
			err = each(cells)
		}
	}
	return err
}

var (
	idColumn    = regexp.MustCompile(`(^|[_. ])(?i:id|uuid)$|[a-z](Id|ID)$`)
	usualColumn = regexp.MustCompile(`(?i)^(key|value|topic|partition|offset|name|type|status|time|timestamp|date|` +
		`order|customer|account|user|amount|cents|price|quantity|total|count|sum|balance)$`)
)

// header returns the names of the columns and their separator, or nil if the line may be data. Only this line
// decides, so that the answer does not depend on the rows of a batch. Named: the data is expected to be CSV.
func (s *scan) header(line string, named bool) (names []string, comma rune) {
	comma = ','
	for _, c := range ";\t|" {
		if strings.Count(line, string(c)) > strings.Count(line, string(comma)) {
			comma = c
		}
	}
	if !named && !strings.ContainsRune(line, comma) || strings.Contains(line, "\r") {
		return nil, 0
	}
	r := csv.NewReader(strings.NewReader(line))
	r.Comma, r.TrimLeadingSpace = comma, comma != '\t'
	names, err := r.Read()
	if err != nil {
		return nil, 0
	}
	asked, plausible, evidence := false, true, 0
	seen := map[string]bool{}
	for i, name := range names {
		name = strings.TrimSpace(name)
		if seen[name] && (name != "" || s.Fields == nil) {
			return nil, 0 // a map would lose a cell
		}
		names[i], seen[name] = name, true
		asked = asked || s.Fields != nil && s.asksFor(name)
		switch {
		case !columnName(name) || !named && strings.Contains(name, " "):
			plausible = false
		case idColumn.MatchString(name):
			evidence += 2
		case usualColumn.MatchString(name):
			evidence++
		}
	}
	if !asked && (!plausible || evidence < 2) {
		return nil, 0
	}
	return names, comma
}

// columnName reports whether a cell can be the name of a column. A cell that begins with a digit, or has more than
// two, is taken for a value.
func columnName(cell string) bool {
	digits := 0
	for i, c := range cell {
		if unicode.IsDigit(c) && i > 0 {
			digits++
		} else if !unicode.IsLetter(c) && c != '_' && (i == 0 || !strings.ContainsRune(" .-()/%", c)) {
			return false
		}
	}
	return digits <= 2
}
