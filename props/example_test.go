package props_test

import (
	"fmt"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// A property is made for topics and groups by their names. It can judge any history, also one from a file.
func Example() {
	const run = `
1 1s landing/0 life 1 request OffsetCommit 1 group=landing [progress/0 @2]
2 1s landing/0 life 1 reply OffsetCommit 1 done group=landing [progress/0 @2]
3 2s landing/0 life 1 crash
4 9s - observe log [progress/0 @0 end=2 {@0 id=ev-1} {@1 id=ev-2}]
5 9s - observe log [progress.dlq/0 @0 end=0]
6 9s - observe commit group=landing [progress/0 @2]
7 9s - observe object key=progress/0/0 [progress/0 {@0 id=ev-1}]
`
	h, err := model.Read(strings.NewReader(run))
	if err != nil {
		fmt.Println(err)
		return
	}
	noLoss := props.NoLoss("progress", "landing", "progress.dlq")
	for _, b := range props.Judge(h, []props.Property{noLoss, props.CommitMonotonic("landing")}) {
		fmt.Println(b.Property, b.Seqs)
		fmt.Println(b.Witness)
	}
	// Output:
	// no-loss/progress [4 6]
	// progress/0@1 (id ev-2) is in neither object nor dead letter, and the committed offset of landing is 2
}

// Every property brings a history that breaks it.
func ExampleIdentity() {
	p := props.Identity("orders")
	fmt.Println(p.Name)
	fmt.Println(p.Says)
	fmt.Print(p.Breaks)
	// Output:
	// identity/orders
	// Every id in the log of orders is one that an application asked for.
	// 1 1s player/0 life 1 note ask [""/-1 {id=ev-1}]
	// 2 9s - observe log [orders/0 @0 end=2 {@0 id=ev-1} {@1 id=ev-1-again}]
}

// docs/guides/worlds.md refers to this one.

var fewAlerts = props.Property{
	Name: "few-alerts/all",
	Says: "No run calls an operator.",
	Check: func(h *model.History) []props.Broken {
		var found props.Findings
		for _, e := range h.Events() {
			if e.Kind == model.Alert {
				found.Add(e.Proc+" called: "+e.Note, e.Seq)
			}
		}
		return found
	},
}

// A property of your own reads the history and names the events that break it.
func ExampleProperty() {
	h, err := model.Read(strings.NewReader("1 1s billing/0 life 1 alert disk note=full\n"))
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, b := range props.Judge(h, []props.Property{fewAlerts}) {
		fmt.Println(b.Witness, b.Seqs)
	}
	// Output: billing/0 called: full [1]
}
