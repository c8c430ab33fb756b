package draw

//lint:file-ignore SA1019 this tests deprecated names

import (
	"errors"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/props/proptest"
	"github.com/hopcheck/hopcheck/sim/draw"
)

func TestSamePage(t *testing.T) {
	h := proptest.History(t, "1 1s p/0 life 1 crash\n")
	old := Page{History: h, Broken: []props.Broken{{Promise: "p/in"}}, Says: map[string]string{"p/in": "It is so."}}
	page := draw.Page{
		History: h, Broken: []props.Broken{{Property: "p/in"}},
		Properties: []props.Property{{Name: "p/in", Says: "It is so."}},
	}
	var got, want strings.Builder
	if err := errors.Join(old.WriteHTML(&got), page.WriteHTML(&want)); err != nil {
		t.Fatal(err)
	}
	if got.String() != want.String() {
		t.Error("the page differs from that of sim/draw")
	}
}
