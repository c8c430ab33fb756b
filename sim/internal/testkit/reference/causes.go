package reference

import (
	_ "embed"
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/explain/cause"
)

// explanations has a section of Markdown for each cause.
//
//go:embed causes.txt
var explanations string

// causes joins the explanation of each cause with its general cure.
func causes(s *source, p *page) {
	p.text("# Causes of failures\n\nIf Hopcheck recognizes a common mistake, [it prints](../guides/failures.md#the-cause) one of these causes. " +
		"This page gives the general cure. The test may print a more exact cure, such as a setting of your client.")
	cures := make(map[string]string)
	for _, c := range cause.All {
		cures[c.Name] = c.Cure
	}
	for _, section := range strings.Split("\n"+explanations, "\n## ")[1:] {
		title, _, _ := strings.Cut(section, "\n")
		name := strings.ToLower(title[:1]) + title[1:]
		p.text("## %s", strings.TrimSpace(section))
		if cure, ok := cures[name]; ok {
			p.text("**Cure:** %s", cure)
		}
		delete(cures, name)
	}
	if len(cures) > 0 {
		s.fail("sim/internal/testkit/reference/causes.txt needs a section for each of %q", slices.Sorted(maps.Keys(cures)))
	}
}
