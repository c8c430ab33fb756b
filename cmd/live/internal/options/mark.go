package options

import (
	"errors"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Mark is the value that `live init` writes where it does not know one. [Read] refuses a file that still has it.
const Mark = "<fill in>"

// marks returns an error for each marked line below a node.
func (r *reader) marks(n *yaml.Node) error {
	var all []error
	for i, inner := range n.Content {
		if inner.Value == Mark && n.Kind == yaml.MappingNode && i%2 == 1 {
			all = append(all, r.wrong(inner, "fill in %s%s", n.Content[i-1].Value, strings.Replace(inner.LineComment, "#", ":", 1)))
		}
		all = append(all, r.marks(inner))
	}
	return errors.Join(all...)
}
