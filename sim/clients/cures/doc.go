// Package cures tests the cures of sim/internal/explain/cause for the Kafka clients for Go. Each client has one program, which writes
// an invoice for each order. It can make one mistake, or have the cure that Hopcheck prints for it.
package cures
