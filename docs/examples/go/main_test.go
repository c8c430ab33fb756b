package main

import (
	"testing"

	"github.com/hopcheck/hopcheck/sim"
)

func TestBill(t *testing.T) { sim.CheckHop(t, sim.Hop{Run: bill}) }
