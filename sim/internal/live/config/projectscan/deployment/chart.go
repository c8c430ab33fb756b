package deployment

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
)

// chart is one of Helm, with the values of one installation.
type chart struct {
	tree      *repo.Tree
	name      string
	templates []string
	values    object
	data      configMaps
}

// inChart returns the containers of the chart in a folder, once for each file of values: any of them may be that of production.
func inChart(tree *repo.Tree, dir string, plain configMaps, invalid func(file string, err error)) (all []Container) {
	read := func(file string) object {
		documents, err := parse(tree.Text(file))
		if err != nil {
			invalid(file, err)
		}
		return append(documents, nil)[0]
	}
	c := chart{tree: tree, name: cmp.Or(asText(read(path.Join(dir, "Chart.yaml"))["name"]), path.Base(dir))}
	valuesFiles := []string{path.Join(dir, "values.yaml")}
	for _, file := range tree.Files {
		switch {
		case repo.Within(file, path.Join(dir, "templates")):
			c.templates = append(c.templates, file)
		case !repo.Within(file, dir) || file == valuesFiles[0] || repo.Within(file, path.Join(dir, "ci")):
		case valuesFile.MatchString(file) && tree.Above(path.Dir(file), "Chart.yaml") == dir:
			valuesFiles = append(valuesFiles, file)
		}
	}
	defaults := read(valuesFiles[0])
	for _, values := range valuesFiles {
		c.values, c.data = merged(defaults, read(values)), make(configMaps)
		for _, file := range tree.Containing(c.templates, hasConfigMap) {
			documents, _ := c.resources(file, Unknown) // its variables are then unknown
			c.data.add(documents)
		}
		for name, data := range plain {
			if c.data[name] == nil {
				c.data[name] = data
			}
		}
		for _, file := range tree.Containing(repo.Named(c.templates, re(`^[^_].*\.ya?ml$`)), hasContainer) {
			for _, found := range c.containersOf(file) {
				if tree.IsFile(values) {
					found.File += " with " + repo.Relative(dir, values)
				}
				all = append(all, found)
			}
		}
	}
	return all
}

// containersOf renders a template twice, with two results for the functions that we lack. Its probes count if they are the same.
func (c chart) containersOf(file string) []Container {
	one, err := c.containersWith(file, "")
	other, otherErr := c.containersWith(file, Unknown)
	if cmp.Or(err, otherErr) == nil && slices.EqualFunc(one, other, func(a, b Container) bool { return a.Probe == b.Probe }) {
		for i := range one {
			one[i].takeUnknown(other[i])
		}
		return one
	}
	for i := range one {
		one[i].Env = nil // parts of their values may be missing
	}
	if !strings.Contains(c.tree.Text(c.templates...), "livenessProbe") {
		return one
	}
	return []Container{{File: file, Name: c.name, Probe: Probe{Problem: "its template cannot be read without Helm"}}}
}

// takeUnknown marks what depends on a function that we lack. other is from the rendering in which such a function returns [Unknown].
func (c *Container) takeUnknown(other Container) {
	if c.Times != other.Times {
		c.Times.Unknown = cmp.Or(other.Times.Unknown, "times")
	}
	if c.StartupTimes != other.StartupTimes {
		c.StartupTimes.Unknown = cmp.Or(other.StartupTimes.Unknown, "times")
	}
	if c.Startup != other.Startup {
		c.Startup = Probe{Problem: "its template cannot be read without Helm"}
	}
	c.Env, c.Replicas = other.Env, other.Replicas
}

// unknownLine fits a line that stands for a whole block, such as the labels from a library chart.
var unknownLine = re(`(?m)^ *\` + Unknown + ` *$`)

func (c chart) resources(file, unknown string) ([]object, error) {
	text, err := c.render(file, unknown)
	if err != nil {
		return nil, err
	}
	return parse(unknownLine.ReplaceAllString(text, ""))
}

func (c chart) containersWith(file, unknown string) (all []Container, err error) {
	documents, err := c.resources(file, unknown)
	for _, document := range documents {
		all = append(all, c.data.inResource(file, document)...)
	}
	return all, err
}
