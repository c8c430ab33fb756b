package props_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/props"
)

// optionalSinks has scripts that lose a record. After "=>" stands the sink that the failure offers to ignore, if any.
var optionalSinks = []group{
	{made{}, []string{
		"redis attempt $ID a=1 b=2; POST mail | 2: POST mail => keys attempt:*",
		"row orders $ID cents=5; row audit $ID | 2: row orders $ID cents=5 | 5: row orders $ID cents=5 => table audit",
		"send orders-processed; put copies/$ID | 2: send orders-processed => objects copies/*",
		"send a; send b; send b | 2: send a; send b => topic b",
		"row outbox $ID; send a; row audit $ID | 2: row outbox $ID; send a => table audit",
		"row audit $ID; send a | 2: send a | 5: row audit $ID; send dlq => table audit",
		"row audit $ID; send a | 2: send a | 7: row audit $ID; lag orders => table audit",
		// One statement would accept too little, or too much.
		"send a; send b | 2: send a | 3: =>",
		"send a; send b | 2: send a | 3: send b =>",
		"send a; send b; send c | 2: send a =>",
		"send a; send a; send b | 2: send a =>",
		"send a; send b | *5: send b | 2: send a =>",
		"POST a; POST a/b | 2: POST a/b =>",
		"send a; send b; row sums 1 - n=$N | 7: send a =>",
		"row t $ID s=new; send a; row t $ID s=sent | 2: row t $ID s=new =>",
		"send a; send p t=$LABEL; send p; send l - t=$LABEL | 2: send a; send p t=$LABEL; send l - t=$LABEL =>",
		// The other sink does not show that the work was done.
		"redis attempt $ID a=1 b=2; POST mail | 2: redis attempt $ID a=1 b=2 =>",
		"redis k $ID value=1; POST mail | 2: redis k $ID value=1 =>",
		"row inbox $ID body=x; POST mail | 2: row inbox $ID body=x =>",
		"row t $ID at=$RUN; POST mail | 2: row t $ID at=$RUN =>",
		"put seen/$ID; POST mail | 2: put seen/$ID =>",
		"send logs; POST mail | 2: send logs =>",
		// An outbox shows that its events are needed.
		"row t $ID n=1; row outbox $ID n=1; send a | 2: row t $ID n=1; row outbox $ID n=1 =>",
		"row t $ID n=1; row outbox $ID n=1 | 2: row t $ID n=1 =>",
	}},
	{stating(props.Sink{Name: "invoices", Role: props.Results}), prefixed(twoSends+" | 2: ",
		"send invoices => topic mails", "send mails =>",
	)},
	{stating(props.Sink{Name: "*", Role: props.Results}), []string{twoSends + " | 2: send invoices =>"}},
	{of(props.Delivery{Reads: []string{"later"}}), []string{"send later; send a | 2: send later =>"}},
	{of(ofRequests), []string{"ask; row t $ID n=1; send a; ok | 2: ask; row t $ID n=1; ok =>"}},
	{of(props.Delivery{Rest: time.Minute, Pipeline: &props.Pipeline{
		Hops:  []props.Hop{twoHops[0], {Name: "b", Reads: []string{"topic invoices"}}},
		Steps: []props.Step{{Hop: "a", Sink: "topic invoices"}, {Hop: "b", Sink: "table audit"}, {Hop: "b", Sink: "topic mails"}},
	}}), prefixed(twoSends+"; row audit $ID | 2: ", twoSends+" => table audit", "send invoices; row audit $ID =>")},
}

// TestOptionalSinks also adds each offered statement, with which the run must hold.
func TestOptionalSinks(t *testing.T) {
	for _, g := range optionalSinks {
		for _, c := range g.cases {
			text, want, _ := strings.Cut(c, "=>")
			g.handle = scripted(text)
			d, h := g.test(false)
			lost := props.Judge(h, []props.Property{props.Lost(d)})
			if len(lost) == 0 {
				t.Errorf("%s: nothing is lost", c)
				continue
			}
			offered := ""
			if offer := lost[0].Unless; offer != nil {
				offered = offer.Sink.Name
				verdict, said := judged(g.test(false, *offer))
				if verdict != "holds" {
					t.Errorf("%s: with the statement: %s%s", c, verdict, said)
				}
			}
			if offered != strings.TrimSpace(want) {
				t.Errorf("%s: it offers %q", c, offered)
			}
		}
	}
}
