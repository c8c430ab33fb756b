// Package input makes the records that a hop gets, and decides when they come. Simulation and live mode both use it.
//
// Read samples.go first: it has what a user states. file.go and kcat.go read samples, template.go puts marks where the
// ID belongs, and a [Source] fills them in. streams.go says which topics are independent, and entities.go joins samples that
// share an ID. A [Plan] adds times and unusual records, and later.go those that close windows.
package input
