package reference

import (
	_ "embed"
	"encoding/json"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// fileRules says in Markdown how hopcheck.yaml is read.
//
//go:embed options.txt
var fileRules string

var (
	// group is a heading of `live exec --help-all`, with the indented lines below it.
	group = regexp.MustCompile(`(?m)^([A-Z][\w ]+):\n((?:  .*\n)+)`)
	// flagLine is a flag of a group, with the form of its value and its description. That may go on in lines that are indented further.
	flagLine = regexp.MustCompile(`(?m)^ {6}--([\w-]+)\S*(?: (\S+))?  +(.*(?:\n {7,}.*)*)`)
)

// schema is the part of a JSON Schema that the page of options needs.
type schema struct {
	Description          string
	Properties           map[string]schema
	AdditionalProperties json.RawMessage
}

func options(s *source, p *page) {
	live := filepath.Join(s.bin, "live")
	p.text("# Flags of `live exec`, and keys of `hopcheck.yaml`\n\nEach name below is a flag, as in `--replicas 2`, and a key of " +
		"[`hopcheck.yaml`](../guides/programs.md#the-file-of-options), as in `replicas: 2`. The flags `--config` and `--only` have no key.\n\n" +
		"The values of `with` and `without` are explained under [faults](schedules.md#lines-for-faults), [input](input.md) and [what a test " +
		"tries](../explanations/campaign.md).")
	for _, g := range group.FindAllStringSubmatch(s.run(live, "exec", "--help-all"), -1) {
		title, flags := g[1], g[2]
		if title == "Other flags" { // those for help
			continue
		}
		rows := [][]string{{"Name", "Meaning"}}
		for _, f := range flagLine.FindAllStringSubmatch(flags, -1) {
			name, form, meaning := f[1], f[2], f[3]
			if strings.Contains(form, "=") && !strings.Contains(meaning, form) { // the reader cannot guess a form such as SINK=N
				meaning = form + ": " + meaning
			}
			rows = append(rows, []string{code(name), strings.ReplaceAll(meaning, "*", `\*`)})
		}
		p.text("## %s", title)
		p.table(rows)
	}
	p.text("%s", strings.TrimSpace(fileRules))

	var file, program schema
	err := json.Unmarshal([]byte(s.run(live, "init", "--json-schema")), &file)
	if err == nil {
		err = json.Unmarshal(file.Properties["programs"].AdditionalProperties, &program)
	}
	if err != nil {
		s.fail("reading the schema of hopcheck.yaml: %w", err)
	}
	p.text("### The keys of a program\nIn [a pipeline](../guides/pipelines.md), each entry of `programs` can have these keys: %s.",
		code(slices.Sorted(maps.Keys(program.Properties))...))
	p.text("`port` is the %s. `from`, `record` and `request` apply only if you test that program alone, with `--only`.",
		program.Properties["port"].Description)
}
