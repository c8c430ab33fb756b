package deployment

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
)

var (
	// skippedKind and skippedKey fit the places whose containers do not keep a program running.
	skippedKind = re(`^(|Job|CronJob|CustomResourceDefinition|Kafka\w*|\w*Policy)$`)
	skippedKey  = re(`(?i)^(init|extra|ephemeral)Containers$|sidecar|jobs?$`)
	parameter   = re(`\$\{\{(\w+)\}\}|\$\{(\w+)\}`)
)

// inResource returns the containers of a resource of any kind.
func (data configMaps) inResource(file string, resource object) (all []Container) {
	kind := asText(resource["kind"])
	if skippedKind.MatchString(kind) || at(resource, "metadata", "annotations", "helm.sh/hook") != nil {
		return nil
	}
	if kind == "Template" || strings.HasSuffix(kind, "List") {
		parameters := byName(resource["parameters"], "value")
		for _, item := range slices.Concat(asList(resource["objects"]), asList(resource["items"])) {
			all = append(all, data.inResource(file, asObject(withParameters(item, parameters)))...)
		}
		return all
	}
	all = data.below(place{file: file}, resource["spec"])
	for i := range all {
		all[i].Workload = asText(at(resource, "metadata", "name"))
		if len(all) > 1 {
			all[i].Workload += "-" + cmp.Or(all[i].Name, "unnamed")
		}
	}
	return all
}

// inValues returns the containers that Helm values seem to describe. Those without a probe may get one from their template.
func inValues(file string, values object) (all []Container) {
	for _, c := range configMaps(nil).below(place{file: file, name: path.Base(path.Dir(file))}, values) {
		if c.Probe != (Probe{}) {
			c.OnlyValues = true
			all = append(all, c)
		}
	}
	return all
}

// withParameters replaces those of an OpenShift Template in place. One without a short default stays.
func withParameters(value any, parameters map[string]string) any {
	const longest = 200
	switch v := value.(type) {
	case object:
		for key := range v {
			v[key] = withParameters(v[key], parameters)
		}
	case []any:
		for i := range v {
			v[i] = withParameters(v[i], parameters)
		}
	case string:
		return parameter.ReplaceAllStringFunc(v, func(reference string) string {
			text, found := parameters[repo.Last(parameter, reference)]
			if !found || len(text) > longest || len(v) > 10*longest {
				return reference
			}
			return text
		})
	}
	return value
}

// byName returns one field of the items of a list, by their names.
func byName(list any, field string) map[string]string {
	all := make(map[string]string)
	for _, item := range asList(list) {
		if value := at(item, field); value != nil {
			all[asText(at(item, "name"))] = asText(value)
		}
	}
	return all
}

// structuralKey fits the keys that do not say which container is below them.
var structuralKey = re(`^(spec|podSpec|template|containers?|deployment|values|probes)$`)

// place has what a container gets from the nearest keys above it.
type place struct {
	file, name      string
	grace, replicas any
}

// below finds containers by their keys, because each custom resource has them in another place.
func (data configMaps) below(in place, value any) (all []Container) {
	for _, item := range asList(value) {
		all = append(all, data.below(in, item)...)
	}
	keys := asObject(value)
	in.name = cmp.Or(asText(keys["name"]), in.name)
	if keys[graceKey] != nil {
		in.grace = keys[graceKey]
	}
	if keys["replicas"] != nil {
		in.replicas = keys["replicas"]
	}
	_, statesProbe := keys["livenessProbe"] // a patch removes it with null
	if statesProbe || asText(keys["image"]) != "" {
		all = append(all, data.container(in, keys))
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if inner := in; structuralKey.MatchString(key) {
			all = append(all, data.below(inner, keys[key])...)
		} else if !skippedKey.MatchString(key) {
			inner.name = key
			all = append(all, data.below(inner, keys[key])...)
		}
	}
	return all
}

func (data configMaps) container(in place, keys object) Container {
	c := Container{
		File: in.file, Name: in.name, Image: cmp.Or(asText(keys["image"]), asText(at(keys, "image", "repository"))),
		Command: repo.Quoted(append(texts(keys["command"]), texts(keys["args"])...)...), Env: data.variablesOf(keys),
		Probe: probeOf(keys, "livenessProbe"), Times: timesOf(keys["livenessProbe"]),
		Startup: probeOf(keys, "startupProbe"), StartupTimes: timesOf(keys["startupProbe"]),
	}
	c.Unread = data.unreadBy(keys)
	c.Times.takeGrace(in.grace, keys)
	c.Replicas, _ = strconv.Atoi(asText(in.replicas))
	c.Listens = len(asList(keys["ports"])) > 0 || cmp.Or(c.Probe.Port, c.Startup.Port, probeOf(keys, "readinessProbe").Port) != ""
	return c
}

func texts(list any) (all []string) {
	for _, item := range asList(list) {
		all = append(all, asText(item))
	}
	return all
}

func probeOf(container object, key string) Probe {
	probe := asObject(container[key])
	port := func(handler any) string {
		stated := asText(at(handler, "port"))
		return cmp.Or(byName(container["ports"], "containerPort")[stated], stated)
	}
	get, socket, command := probe["httpGet"], probe["tcpSocket"], texts(at(probe, "exec", "command"))
	switch {
	case len(probe) == 0 || asText(probe["enabled"]) == "false":
		return Probe{}
	case len(asList(at(get, "httpHeaders"))) > 0:
		return Probe{Problem: "it sends headers"}
	case get != nil:
		scheme := cmp.Or(strings.ToLower(asText(at(get, "scheme"))), "http")
		return networkProbe(scheme, asText(at(get, "host")), port(get), asText(at(get, "path")))
	case socket != nil:
		return networkProbe("", asText(at(socket, "host")), port(socket), "")
	case command != nil:
		return CommandProbe(repo.Quoted(command...), byName(container["env"], "value"))
	case probe["grpc"] != nil:
		return Probe{Problem: usesGRPC}
	}
	return Probe{Problem: "it has no httpGet, tcpSocket or exec"}
}
