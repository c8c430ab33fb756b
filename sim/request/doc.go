// Package request makes the HTTP requests that are the input of a producer. template.go reads a template, and send.go
// sends one request. Simulation and live mode use the same code, with their own ways to connect.
//
// This package is not for users of Hopcheck.
package request
