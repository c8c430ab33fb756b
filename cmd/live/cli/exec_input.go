package cli

import (
	"github.com/tidwall/gjson"

	"github.com/hopcheck/hopcheck/cmd/live/internal/campaign"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
)

// templates reads values of records from a file with a JSON object on each line, and puts [campaign.IDMark] into a field.
func templates(path, field string) (all []string, err error) {
	lines, err := readValues(path)
	for i, line := range lines {
		if !gjson.ValidBytes(line) {
			return nil, exit.Wrong("%s:%d is no JSON", path, i+1)
		}
		found := gjson.GetBytes(line, field)
		mark := campaign.IDMark
		switch found.Type {
		case gjson.String:
			mark = `"` + mark + `"`
		case gjson.Number:
		default:
			return nil, exit.Wrong("%s:%d has no text or number in a field %s", path, i+1, field)
		}
		all = append(all, string(line[:found.Index])+mark+string(line[found.Index+len(found.Raw):]))
	}
	return all, err
}
