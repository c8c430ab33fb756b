package model

import "strings"

// digestPlaces has the functions by which a simulation calls a program, and the place that each has in a digest. These
// places are part of the format of saved schedules: do not change them when the functions move. If a function gets another
// name, add that name with the same value.
var digestPlaces = map[string]string{
	"sim.Hop.run":               "sim.Hop.run hop.go:202",
	"sim.Hop.serving.func1":     "sim.Hop.serving.func1 hop_requests.go:80",
	"sim.withHealthCheck.func1": "sim.withHealthCheck.func1 hop_health.go:23",

	"hop.Hop.run":               "sim.Hop.run hop.go:202",
	"hop.Hop.serving.func1":     "sim.Hop.serving.func1 hop_requests.go:80",
	"hop.withHealthCheck.func1": "sim.withHealthCheck.func1 hop_health.go:23",
}

// stackInDigest returns the stack of a panic, which is the Note of an [Exit], as [History.Digest] reads it. The calls of
// the program stay as they are.
func stackInDigest(stack string) string {
	calls := strings.Split(stack, CalledFrom)
	for i, call := range calls {
		function, _, _ := strings.Cut(call, " ")
		if fixed, ok := digestPlaces[function]; ok {
			calls[i] = fixed
		}
	}
	return strings.Join(calls, CalledFrom)
}
