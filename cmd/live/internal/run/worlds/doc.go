// Package worlds finds the worlds of sim/worlds and the mutants of sim/mutants for runs on
// real servers, and names what such a run makes: see [Names].
package worlds
