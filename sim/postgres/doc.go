// Package postgres gives a program in a simulation a real PostgreSQL:
//
//	sim.CheckHop(t, sim.Hop{Run: Bill, Services: []sim.Service{postgres.Files("migrations")}})
//
// This package is for users of Hopcheck.
//
// The program keeps its URL, login and TLS settings. Each run begins with the same rows, and the tables that the program
// writes are its sinks. The server starts with the first run and ends with the process: see package server.
package postgres
