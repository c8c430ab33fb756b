// Package input makes the records that a hop gets, and decides when they come. Simulation and live mode both use it.
package input
