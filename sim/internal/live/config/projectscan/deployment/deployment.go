// Package deployment finds the containers of Kubernetes manifests and Helm charts, with their probes, variables and replicas. It does not know
// which program a container starts.
package deployment

import (
	"path"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
)

// Container is one that keeps running: no job and no init container. Each field but File may be empty.
type Container struct {
	File, Name, Image string
	// Workload is the name of its Deployment or other resource. If that has several containers, a hyphen and Name follow.
	Workload string
	// Command is a text for a shell, with the arguments.
	Command string
	Env     map[string]string
	// Unread describes the sources of further variables, such as "a Secret".
	Unread []string
	// Probe is the liveness probe, and Startup the startup probe. Times has the grace period too.
	Probe, Startup      Probe
	Times, StartupTimes Times
	// Replicas is 0 if the manifest has no number. Listens says that the container has a port.
	Replicas int
	Listens  bool
	// OnlyValues says that it is from Helm values whose template is not in the repository.
	OnlyValues bool
}

var (
	re = repo.Compile

	yamlFile     = re(`\.ya?ml$`)
	valuesFile   = re(`(^|[/._-])values([._/-][^/]*)?\.ya?ml$`)
	hasContainer = re(`livenessProbe|containers"?\s*:|podSpec`)
)

// Containers returns those of a repository. It calls invalid for each file that may have a probe and cannot be parsed.
func Containers(tree *repo.Tree, invalid func(file string, err error)) (all []Container) {
	rendered := make(map[string]bool) // by the folder of a chart
	data := make(configMaps)
	for _, file := range tree.Containing(repo.Named(tree.Files, yamlFile), hasConfigMap) {
		documents, _ := parse(tree.Text(file)) // it may be a template
		data.add(documents)
	}
	for _, file := range repo.Named(tree.Files, re(`^Chart\.yaml$`)) {
		found := inChart(tree, path.Dir(file), data, invalid)
		all, rendered[path.Dir(file)] = append(all, found...), found != nil
	}
	for _, file := range tree.Containing(repo.Named(tree.Files, yamlFile), hasContainer) {
		chart := tree.Above(path.Dir(file), "Chart.yaml")
		isTemplate := chart != "" && repo.Within(file, path.Join(chart, "templates"))
		if isTemplate || rendered[chart] && valuesFile.MatchString(file) {
			continue
		}
		documents, err := parse(tree.Text(file))
		if err != nil && strings.Contains(tree.Text(file), "livenessProbe") {
			invalid(file, err)
		}
		for _, document := range documents {
			if document["kind"] == nil && valuesFile.MatchString(file) {
				all = append(all, inValues(file, document)...)
			} else {
				all = append(all, data.inResource(file, document)...)
			}
		}
	}
	return all
}
