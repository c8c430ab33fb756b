package deployment

import "maps"

// Unknown is in the value of a variable that the repository does not show, or that is from a Secret. No Secret is ever read.
const Unknown = "$unknown"

var hasConfigMap = re(`kind"?\s*:\s*["']?ConfigMap\b`)

// configMaps has the data of each ConfigMap, by its name.
type configMaps map[string]map[string]string

// add takes the ConfigMaps among some resources. A value is unknown if two with the same name disagree about it.
func (data configMaps) add(resources []object) {
	for _, resource := range resources {
		if asText(resource["kind"]) != "ConfigMap" {
			continue
		}
		name := asText(at(resource, "metadata", "name"))
		if data[name] == nil {
			data[name] = make(map[string]string)
		}
		for key, value := range asObject(resource["data"]) {
			if earlier, found := data[name][key]; found && earlier != asText(value) {
				value = Unknown
			}
			data[name][key] = asText(value)
		}
	}
}

// variablesOf returns those of a container. As in Kubernetes, env replaces envFrom, and a later source an earlier one.
func (data configMaps) variablesOf(container object) map[string]string {
	variables := make(map[string]string)
	for _, source := range asList(container["envFrom"]) {
		for key, value := range data[asText(at(source, "configMapRef", "name"))] {
			variables[asText(at(source, "prefix"))+key] = value
		}
	}
	for _, variable := range asList(container["env"]) {
		if source := at(variable, "valueFrom"); source != nil {
			reference := at(source, "configMapKeyRef")
			value, found := data[asText(at(reference, "name"))][asText(at(reference, "key"))]
			if !found {
				value = Unknown
			}
			variables[asText(at(variable, "name"))] = value
		}
	}
	maps.Copy(variables, byName(container["env"], "value"))
	return variables
}

func (data configMaps) unreadBy(container object) (sources []string) {
	for _, source := range asList(container["envFrom"]) {
		if name := asText(at(source, "configMapRef", "name")); at(source, "secretRef") != nil {
			sources = append(sources, "a Secret")
		} else if data[name] == nil {
			sources = append(sources, "a ConfigMap that was not found")
		}
	}
	return sources
}
