package projectscan

import (
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/deployment"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
)

// This file gives a program the variables and the replicas that it has in Kubernetes.

var (
	forProduction = re(`(?i)(^|[^a-z])(prod|production|prd)([^a-z]|$)`)
	forOtherStage = re(`(?i)(^|[^a-z])(dev|development|local|test|staging|stage|qa|uat)([^a-z]|$)`)
)

// inProduction returns the containers of a program whose files name no stage, and those whose files name production. Other stages
// count only if there is nothing else.
func (r *repository) inProduction(p *program) (likely, surely []deployment.Container) {
	all := slices.DeleteFunc(slices.Clone(r.pods[p]), p.hasOtherRole)
	surely = repo.Where(all, func(c deployment.Container) bool { return forProduction.MatchString(c.File) })
	likely = repo.Where(all, func(c deployment.Container) bool {
		return !forProduction.MatchString(c.File) && !forOtherStage.MatchString(c.File)
	})
	if likely == nil && surely == nil {
		return all, nil
	}
	return likely, surely
}

// takeManifests runs when each program has the variables of its other files.
func (r *repository) takeManifests(p *program) {
	likely, surely := r.inProduction(p)
	containers := slices.Concat(likely, surely)
	if containers == nil {
		return
	}
	variables := agreedVariables(likely)
	maps.Copy(variables, agreedVariables(surely))
	if r.takeVariables(p, variables) {
		for _, c := range containers {
			p.envFrom = append(p.envFrom, c.File)
		}
	}
	for _, c := range containers {
		if c.Unread != nil {
			r.Note("In %s, %s has further variables from %s. Add to `env` those that it needs.",
				c.File, p.name, strings.Join(repo.Unique(c.Unread), " and "))
		}
	}
	slices.Reverse(containers)
	if i := slices.IndexFunc(containers, func(c deployment.Container) bool { return c.Replicas > 0 }); i >= 0 {
		listens := slices.ContainsFunc(containers, func(c deployment.Container) bool { return c.Listens })
		r.takeReplicas(p, containers[i], listens || p.source.Has(takesHTTP))
	}
}

// agreedVariables returns those of all containers. A value is unknown if two disagree about it.
func agreedVariables(containers []deployment.Container) map[string]string {
	all := make(map[string]string)
	for _, c := range containers {
		for name, value := range c.Env {
			if earlier, found := all[name]; found && earlier != value {
				value = deployment.Unknown
			}
			all[name] = value
		}
	}
	return all
}

// takeVariables reports whether it has taken any. A manifest is from production, so it counts as private. Its values replace those of
// other files, because the test is to judge what is deployed. Its addresses do not: the others lead to the servers of the repository.
func (r *repository) takeVariables(p *program, variables map[string]string) (hasTaken bool) {
	var omitted []string
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		value := variables[name]
		if !isVariable.MatchString(name) || ofContainer.MatchString(name) || ofImage.MatchString(name) || value == "" {
			continue
		}
		if strings.Contains(name, ".") && strings.Contains(p.Libraries, "spring") {
			name = asVariable(name)
		}
		text, isShown := private.shown(name, value)
		_, hasOther := p.env[name]
		isAddress := addressName.MatchString(asVariable(name)) || withHosts(name, text, func(string) string { return "" }) != text
		switch {
		case hasOther && (isAddress || text == standIn):
		case !isShown:
			omitted = append(omitted, name)
		case addressName.MatchString(asVariable(name)) && isBareHost.MatchString(text) && r.isReal(text):
			p.env[name], p.replaced, hasTaken = thisMachine, append(p.replaced, name), true
		default:
			p.env[name], hasTaken = text, true
		}
	}
	if omitted != nil {
		r.Note("In Kubernetes, %s also has these variables. Their values are unknown or may be secret, and are not copied: %s.",
			p.name, strings.Join(omitted, ", "))
	}
	return hasTaken
}

// isBareHost fits the name of a service of a cluster. Elsewhere, a name without a dot or a port does not count as a host.
var isBareHost = listOf(`[a-z][a-z\d-]{3,}`)

// mostReplicas are enough for each kind of rebalance. Each further one makes a test slower.
const mostReplicas = 3

func (r *repository) takeReplicas(p *program, c deployment.Container, listens bool) {
	switch {
	case c.Replicas == 1 || p.replicas > 1:
	case listens:
		r.Note("replicas: %s has %d in %s, but one here, because they would share its port. If it can run without that port, add `replicas: 2`.",
			p.name, c.Replicas, c.File)
	default:
		p.replicas, p.replicasBasis = min(c.Replicas, mostReplicas), from(c.File)
		if c.Replicas > mostReplicas {
			p.replicasBasis += ", which has more"
		}
	}
}
