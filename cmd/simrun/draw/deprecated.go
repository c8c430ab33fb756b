// Package draw forwards to sim/draw.
//
// This package is not for users of Hopcheck.
//
// Deprecated: Use package sim/draw.
package draw

import (
	"cmp"
	"io"
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/draw"
)

// Page is [draw.Page], with Says instead of Properties.
type Page struct {
	History         *model.History
	World, Schedule string
	Judged          bool
	Broken          []props.Broken
	// Says has the sentence of each property, by its name.
	Says map[string]string
}

// WriteHTML calls [draw.Page.WriteHTML].
func (p Page) WriteHTML(w io.Writer) error { return p.page().WriteHTML(w) }

// WriteMermaid calls [draw.Page.WriteMermaid].
func (p Page) WriteMermaid(w io.Writer) error { return p.page().WriteMermaid(w) }

func (p Page) page() draw.Page {
	page := draw.Page{History: p.History, World: p.World, Schedule: p.Schedule, Judged: p.Judged}
	for _, b := range p.Broken {
		//lint:ignore SA1019 callers of this package set the older field
		b.Property = cmp.Or(b.Property, b.Promise)
		page.Broken = append(page.Broken, b)
	}
	for _, name := range slices.Sorted(maps.Keys(p.Says)) {
		page.Properties = append(page.Properties, props.Property{Name: name, Says: p.Says[name]})
	}
	return page
}
