package props_test

import (
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

const (
	relays   = "row o $ID s=NEW; send a; row o $ID s=SENT | 2: row o $ID s=NEW; "
	rejected = "refused INVALID_RECORD; "
	parcel   = "row p $ID t=$LABEL; "
	linked   = parcel + "send labels - t=$LABEL"
	commit   = "event a/0 life 1 request OffsetCommit 1 "
	behind   = "send a | 7: send a; lag orders; "
	changes  = "row t $ID s=$STEP"
)

func (m made) with(sinks ...props.Sink) made {
	m.Sinks = sinks
	return m
}

func parking(state string) made {
	return stating(props.Sink{Name: "o where " + state, Role: props.DeadLetters})
}

// chain returns a pipeline in which a writes one sink, and b reads that and writes another.
func chain(b, between, end string) made {
	return of(props.Delivery{Rest: time.Minute, Pipeline: &props.Pipeline{
		Hops:  []props.Hop{twoHops[0], {Name: b, Reads: []string{between}}},
		Steps: []props.Step{{Hop: "a", Sink: between}, {Hop: b, Sink: end}},
	}})
}

// meetings has cases as in rules, in which two rules meet, or one has an exception.
var meetings = []group{
	{made{}, []string{
		// Servers.
		"call begin; put x/$ID; call commit | 2: call begin; put x/$ID; call rollback => holds",
		"bulk _bulk index - 1 | 2: bulk _bulk index - 1; bulk _bulk index - 1 => duplicate",
		"bulk _bulk create $ID 1 | 2: bulk _bulk delete $ID 1; bulk _bulk create $ID 1 => holds",
		"bulk _bulk index $ID 5 | 2: bulk _bulk index 101 none => lost: orders/0@1 has",
		"fake $ID | 2: fake $ID; fake $ID => holds", "fake $ID | 2: POST rows => lost",
		"fake $ID; event a/0 life 1 return http 1 done key=other:81 note=200 => holds",
		"send a | 2: event a/0 life 1 reply Produce 1 done txn=orders" + model.AbortingID + " [orders/1 @0 {@0 id=109}]; as 9 send a; send a => aborted",
		"row sums 1 - n=$N | 2: event a/0 life 1 reply Produce 1 done txn=orders" + model.AbortingID + " [orders/1 @0 {@0 id=109}] => holds",
		// Bounds.
		"send l e=a; send l e=b | 2: send l e=a; send l e=b; send l e=c => duplicate",
		"send l e=a n=1; send l e=b n=2 | 2: send l e=a n=2; send l e=b n=1 => holds",
		"send a; send b | b1: send a | b3: send a; send b; send b | 2: send a => asks",
		"send a | *2: send a; send dlq | b2: send a; send dlq; send dlq | 2: send a; send dlq => holds",
		"send a; send g-sums | 2: send a => lost",
		"send logs; row tmp $ID; delete tmp $ID | 2: => lost",
		"send a; send logs | 7: send a; lag orders => holds",
		"send a; send logs | 2: send dlq => holds",
		"send logs; row sums 1 - n=$N | 2: => asks", "send logs; row sums 1 - n=$N | b1: send logs; send logs | 2: => lost",
		"send a | 7: send later; lag orders => holds",
		"send a | 2: send a; send dlq; send dead => duplicate",
		"send a; row t $ID | 7: send a; row t $ID; delete t $ID; lag orders => holds",
		"row t $ID | 2: row t $ID; delete t $ID; send later => asks: dead-letter topic",
		"row t $ID | 2: row t $ID; delete t $ID | 3: row t 102 => lost",
		"send a; row t $ID; mongo t | 2: send a; row t $ID; mongo t; delete t $ID; mongo t => holds",
		"send a; row t $WORD - n=1; mongo t | 2: send a; row t $WORD - n=1; mongo t; delete t x; mongo t => holds",
		"send a; row t $WORD - n=1 | 2: send a; row t $WORD - n=1; delete t x => asks: question [lost",
		// Other sinks.
		"POST a kind=bill | 2: POST spare kind=note => lost", "POST a | 2: PUT spare/$ID; DELETE spare/$ID - => lost",
		"POST logs | 2: POST logs-spare => asks", "PUT a/$ID | 2: PUT a/$ID; POST spare => holds",
		"POST a | *1: send b | *2: send b | 2: POST a; send b => duplicate",
		"send a | *1: send b | *2: send b | b3: send a; again; send b | 2: send a; send b => duplicate",
		"send a | *1: send b | *2: send b | *3: send dlq | 2: send a; send b => duplicate",
		"put new/$ID; put old/$ID; remove new/$ID | *7: put new/$ID | 2: put new/$ID => asks",
		"put new/$ID; put old/$ID; remove new/$ID | *7: put new/$ID | 2: put new/$ID; put old/$ID => holds",
		"send a | *1: send b | b2: send b | 2: send b => asks",
		"sealed x/$ID | 2: => lost", "sealed x/$ID | *3: sealed x/9 - | 2: => holds: doubt",
		"send a; garbled x/$N | 2: => lost", "send a; garbled x/$N | *2: => holds: doubt",
		"put x/$ID | b2: garbled x/9 | 2: => holds: doubt",
		// Markers.
		"send a; redis seen $ID value=1 | 2: send a => asks: may be only markers", "send a; redis seen $ID cents=5 | 2: send a => lost",
		"send a; redis seen $ID value=1 | *2: send a => holds", "redis seen $ID value=1 | 2: => lost", "redis set $ID value=1 | 2: => lost",
		"send a; redis set $ID value=1 | 2: send a => lost", "row sums 1 - n=$N; redis set $ID value=1 | 2: => holds: markers or locks",
		"send a; redis count $ID - value=$N | 2: send a => totals", "send a; redis seen $WORD - value=1 | 2: send a => asks",
		"send a; redis lock $WORD - value=1 | 2: send a => holds",
		// Names.
		"POST $WORD | 2: POST dlq => holds", "put x/cafe/$ID => holds: objects x/*/*",
		"put x/ann/$ID | *1: put x/ben/$ID | b1: put x/cy/$ID | 2: put x/eve/$ID => holds: objects x/*/*",
		"put x/ann/$ID | b1: put x/cy/$ID => asks: objects x/ann/*",
		"names insert $ID $PREV | 2: | 3: names insert $ID 102 100 101 => duplicate",
		// Links.
		"row p $ID t=$WORD; send labels - code=$WORD | 2: row p $ID t=$WORD => lost",
		"row p $ID t=$WORD; send labels - t=$WORD | 2: row p $ID t=$WORD => totals: that may be chance",
		"row p $ID code=$WORD; send l - code=$WORD | 2: row p $ID code=x; send l - code=x => holds",
		"row p $ID code=$WORD | *0: row p $ID code=x; send l - code=x => holds: 1 row without IDs",
		parcel + "row newest 1 - t=$LABEL => holds: 1 row without IDs",
		parcel + "row l $WORD - t=$LABEL; row l $WORD - t=$LABEL | 2: " + parcel + " => lost",
		"row orders $ID order_id=$N n=$N; send items - order_id=$N | 2: row orders $ID order_id=$N n=$N; send dlq - order_id=$N => duplicate",
		"row orders $ID key=$N; send items - order_id=$N | 2: row orders $ID key=$N; send dlq - key=$N => duplicate",
		linked + " | 2: " + linked + "; send labels - t=other; " + late + " => holds",
		linked + " | 2: send labels - t=$LABEL; " + parcel + " => holds",
		// Values.
		"send a; row sums 1 - n=$N | 7: send a; row sums 1 - n=-9 => totals: question [lost",
		"row sums 1 - n=$N | 7: unfetched; trim orders => holds", "row sums 1 - n=$N | 7: event - alert ended-early => holds",
		"row sums 1 - n=$N | 7: row sums 1 - n=$N; row sums 2 - n=1 => totals",
		"send a; PUT sum - n=$N | 7: send a => asks: may be lookups",
		"send a; event a/0 life 1 call http 1 key=\"GET api:80/sum\"; PUT sum - n=$N | 7: send a => totals",
		"| *7: key k send sum - n=$N | 3: key k send sum - n=4 => holds",
		"| *7: key k send sum - n=$N | 3: key k send sum - n=4 | 7: key k send sum - n=4 => holds",
		"| *7: key k send sum - n=$N | 7: key k send sum - n=4 => totals",
		"| *7: row sums 1 - n=$N | 7: sql other => totals: gets no committed write",
		"send a at=$RUN | *1: | 1: send a at=1 => holds",
		// Parked rows.
		relays + rejected + "row o $ID s=created => lost", relays + rejected + "row o $ID s=NEW dead=true => asks: dead = true",
		relays + rejected + "row o $ID s=FAILED; send dlq => duplicate",
		// Stuck.
		behind + "event a/0 life 1 pause; " + late + " => holds",
		behind + "event - fault; event - heal; event a/0 life 1 exit - done; " + late + " => holds",
		behind + "event - fault; event - heal; " + commit + "group=g [orders/0 @8]; " + late + " => stuck",
		behind + commit + "group=h [orders/0 @8]; " + late + " => stuck",
		behind + commit + "group=g [orders/0 @8]; " + commit + "group=g [orders/0 @6]; " + late + " => holds",
		behind + "event a/0 life 1 reply OffsetCommit 1 done group=h [orders/0 @8]; " + late + " => stuck",
		behind + "event a/0 life 1 reply OffsetCommit 1 done group=g [orders/0 @8 err=X] [other/0 @8]; " + late + " => stuck",
		behind + "event - alert ended-early => holds",
		"row sums 1 - n=$N | 7: lag orders; event - fault; " + late + " => stuck",
	}},
	{parking("s = 'FAILED'"), prefixed(relays+"row o $ID s=FAILED; ",
		"POST pay; status 422 => holds", "POST pay; status 429 => lost", "POST pay -; status 400 fault => holds", "POST pay -; status 404 => lost",
		"GET seen/$ID; status 404 => lost", "GET user/$ID; status 403 fault => holds", "as 1 refused INVALID_RECORD => lost",
		"| 1: row o $ID s=SENT; send a; POST pay -; status 400 fault => lost", "| *2: row o $ID s=FAILED => holds",
		"| 2: class large; row o $ID s=FAILED => holds",
	)},
	{parking("dead = true and ok = false"), prefixed(relays+rejected+"row o $ID ", "dead=1 ok=0 => holds", "dead=0 ok=0 => lost", "dead=true ok=1 => lost")},
	{parking("n < 0"), prefixed(relays+rejected+"row o $ID ", "n=-1 => holds", "n=0 => lost")},
	{parking("n <= 0"), prefixed(relays+rejected+"row o $ID ", "n=0 => holds", "n=1 => lost")},
	{stating(props.Sink{Name: "o", Rows: 1}), []string{relays + rejected + "row o $ID s=FAILED => lost"}},
	{stating(props.Sink{Name: "o", Role: props.Ignored}), []string{
		relays + rejected + "row o $ID s=FAILED => lost", "send a | 5: as 9 aborted orders; as 9 send o; send a => holds",
		"row o $ID n=1; redis seen $ID value=1 => holds: markers or locks",
	}},
	{made{strikes: model.Heal}, []string{
		relays + rejected + "row o $ID s=FAILED => lost", "send a | *2: unfetched => lost", "send a | *2: class large => lost",
		"send a | *2: as 1 refused INVALID_RECORD => asks", "send a | *2: event a/0 life 1 return get 1 done err=missing [x/0 {id=102}] => asks",
		"send a | *2: event a/0 life 1 reply Produce 1 done [a/0 err=X {id=102}] => lost",
		"fake one => asks: keep only the latest", "send a | 7: send a; as 9 send orders => lost",
	}},
	{made{overlaps: true}, []string{ // two runs with one replica agree, and one with two replicas does not
		"row sums 1 - n=$N | b7: | 7: => totals", "fake k - n=$N | b7: | 7: => totals", "PUT sum - n=$N | b7: | 7: => holds",
		"row leader 1 - n=1 | b7: row leader 1 - n=2 | 7: row leader 1 - n=2 => holds",
		"row sums 1 - n=$N | b7: row sums 2 - n=5 | 7: => holds",
	}},
	{of(props.Delivery{Windows: true}), []string{"| *7: key k send sum - n=$N | 3: key k send sum - n=4 => totals"}},
	{of(props.Delivery{Rest: time.Minute}), []string{
		"put tmp/$ID; send a; remove tmp/$ID | 2: put tmp/$ID => asks", "send a | 7: event - alert ended-early => stuck",
	}},
	{of(props.Delivery{Filters: true}), []string{
		twoSends + " | b2: | 2: send mails => lost", "send a | 7: send a; as 9 send orders => asks",
		"send a; redis seen $ID value=1 | *2: | 2: send a => holds", "put x/$ID | *1: | 3: put x/102 => lost",
	}},
	{of(props.Delivery{With: []string{model.InputUnstorable}}), []string{
		"send a | *2: class " + model.InputUnstorable + " => holds", "send a | *2: class large => lost",
	}},
	{of(props.Delivery{With: []string{model.InputUnreadable}}), []string{
		"row sums 1 - n=$N | 2: send dlq - n=1 => holds", "send a | 2: send dlq => holds", "send a | 2: garbled dlq/1 => holds: doubt",
	}},
	{stating(props.Sink{Name: "a", Rows: 2}), []string{
		"send a e=x; send a e=y | b1: send a e=x | 2: send a e=x; send a e=x => duplicate lost",
	}},
	{stating(props.Sink{Name: "spare", Role: props.Results}), []string{
		"POST a n=1; POST b m=1 | 2: POST b m=1; POST spare m=1 => lost", "POST a n=1 | 2: POST a n=1; POST spare other=1 => holds",
	}},
	{stating(props.Sink{Name: "t", Role: props.Results}, props.Sink{Name: "t", Expires: true}), []string{
		"row t $ID | 2: row t $ID; delete t $ID => holds", "row t $ID | 2: => lost", "row t $WORD - n=1 | 2: row t $WORD - n=1; delete t x => holds",
	}},
	{stating(props.Sink{Name: "objects", Role: props.Ignored}, props.Sink{Name: "topic", Role: props.Ignored}, props.Sink{Name: "*s", Role: props.Ignored}), []string{
		"send a; put x/$ID | 2: send a => holds", "send a; put x/$ID | 2: put x/$ID => lost",
	}},
	{stating(props.Sink{Name: "POST api:80/*", Key: "k"}), []string{
		strings.ReplaceAll("POST a K=$ID | 2: POST a K=$ID; POST a K=$ID => holds: POST api:80/a: 8 rows", "K", model.KeyField("k")),
	}},
	{stating(props.Sink{Name: "dlq", Link: props.NoLink}), []string{linked + " | 2: " + parcel + "send dlq - t=$LABEL => lost"}},
	{stating(props.Sink{Name: "*"}, props.Sink{Name: "*", Latest: true}), []string{
		"POST a | 2: POST a; POST a => holds", "key k send sum - n=$N | 2: => holds", "POST sum - n=$N | 2: POST sum - n=$N; POST sum - n=$N => holds",
		"fake one => holds", "fake one | 2: => lost", "fake one | 7: POST rows => lost",
	}},
	{claiming("at least once"), []string{
		"fake $KEY | 2: => holds", "fake $KEY | 5: => lost", "put x/$KEY.json => holds: objects x/*.json",
		"row t $KEY; called batch | 2: sql batch => holds", "row t $KEY; called t | 2: sql other => lost", "row t $KEY | 2: sql batch => holds",
		"row t one | 2: sql t => holds", "row t one | 7: sql t => lost",
		"put x/$ID | 5: put x/$ID; send orders tombstone; remove x/$ID => holds", "put x/$ID | 5: put x/$ID; send orders -; remove x/$ID => holds",
		"put x/$ID | 2: put x/$ID; remove x/$ID => lost",
		"row t $KEY | b1: | 5: send orders tombstone => holds",
		"row t $KEY | *6: row t $KEY; delete t $KEY | 5: row t $KEY; delete t $KEY => holds",
		"PUT t/$KEY | 5: PUT t/$KEY; DELETE t/$KEY - => holds",
		"row t $KEY n=$N | 5: row t $KEY n=$N; as 2 row t $KEY n=3 => holds: question [duplicate",
		"row t $KEY n=$N | 2: | 5: row t $KEY n=$N; as 2 row t $KEY n=3 => asks",
	}},
	{claiming("at least once", model.InputTombstones), []string{
		"fake $ID | 5: send orders tombstone => holds", "fake $ID | 5: => lost", "send a | 5: send orders tombstone => lost",
	}},
	{claiming("latest wins"), []string{
		"fake $KEY | 5: fake $KEY; as 2 POST rows => holds", "fake $KEY | 5: fake $KEY; as 2 fake $KEY => stale",
		"put x/$KEY | 5: put x/$KEY; as 2 put x/$KEY => stale",
		"row t $KEY | 0: row t $KEY; send orders tombstone | 3: row t $KEY; delete t $KEY | 6: lag orders => holds",
	}},
	{claiming("in order"), []string{"fake $ID | 2: | 5: fake $ID; as 2 fake $ID => reordered", "send a | 5: send dlq; as 2 send dlq; as 1 send dlq => holds"}},
	{claiming("in order").with(props.Sink{Name: "*/rows", Role: props.DeadLetters}), []string{"fake $ID | 2: | 5: fake $ID; as 2 fake $ID => holds"}},
	{claiming("in order").with(props.Sink{Name: "*/rows", Role: props.Ignored}), []string{"fake $ID | 2: | 5: fake $ID; as 2 fake $ID => holds"}},
	{claiming("in order", model.InputResent), []string{"send a | 2: | 5: send a; as 2 send orders; as 2 send a => holds"}},
	{claiming("exactly once", model.InputResent), []string{
		"send a | *2: send orders; send a | 2: send orders; send a; send dlq => holds",
		"send a | *1: send orders; send a; send a => holds: a record has 1 row without faults",
		"send a | b1: send a; send a | *2: send orders; send a | 2: send orders; send a; send a; send a => holds",
	}},
	{claiming("exactly once", model.InputResent).with(props.Sink{Name: "a", Rows: 2}), prefixed("send a; send a | 2: send orders; send a",
		" => lost", "; send a; send a; send a => holds", "; send a; send a; send a; send a => duplicate",
	)},
	{claiming(props.OncePerEventClaim, model.InputResent), []string{"row t $KEY | 5: row t $KEY; send orders; row t $KEY => holds"}},
	{claiming(props.OncePerEventClaim, model.InputResent).with(props.Sink{Name: "a", Latest: true}), prefixed("send a | 5: send a; ",
		"send orders; send a => holds", "as 2 send orders; as 2 send a => resent", "as 2 send orders; key other as 2 send a => holds",
		"as 2 send orders; as 2 send a | 2: => holds",
	)},
	{of(props.Delivery{Entities: true}), []string{
		changes + " | 2.1: send dlq step=$STEP | 2.2: " + changes + "; row t $ID s=paid => duplicate",
		changes + " | 7.1: | 7.2: " + changes + "; row t $ID s=paid; lag orders => asks",
		changes + " | 2.2: " + changes + "; row t $ID s=paid => asks: question [duplicate",
		changes + " | 2.2: row t $ID s=odd => asks", changes + " | 7.1: row t $ID s=odd | 7.2: " + changes + "; lag orders => holds",
		changes + " | b1.1: | 2.0: send dlq step=$STEP | 2.1: => holds", changes + " | b1.1: | 2.0: send dlq step=$STEP | 2.1: | 2.2: => lost",
		changes + " | *2.2: delete t $ID | 2.0: send dlq step=$STEP | 2.1: send dlq step=$STEP | 2.2: => holds",
		changes + " | 2.0: send dlq step=$STEP | 2.1: row t $ID s=odd => holds",
		changes + " n=1 | *2.1: " + changes + " | *2.2: " + changes + " | 2.1: " + changes + " n=1 | 2.2: " + changes + " n=1 => lost: never became empty",
		"row t $ID n=1 | *2.1: row t $ID n=2 | *2.2: row t $ID n=3 | 2.1: | 2.2: row t $ID n=7 => lost",
		"row t $ID n=1 | *2.2: row t $ID n=2 | b2.2: | 2.2: => holds",
		"send a s=$STEP | b1.1: => holds", changes + "; PUT logs/$ID s=$STEP | 2.1: " + changes + " => asks",
	}},
	{of(props.Delivery{Entities: true}).with(props.Sink{Name: "t", Varying: []string{"s"}}), []string{changes + " | 2.1: => holds"}},
	{of(props.Delivery{Entities: true, Reads: []string{"retry"}}), []string{changes + " | 2.0: send dlq step=$STEP | 2.1: send retry => asks"}},
	{of(props.Delivery{Joins: []string{"payments"}}), []string{
		"send a; send payments cents=5 | 2: send a; send payments cents=5; send dlq step=created => duplicate",
		"send payments cents=5; send a cents=5 | 2: send payments cents=5; send a cents=5; send dlq cents=5 => duplicate",
		"send payments cents=5; send a | 2: send payments cents=5; send dlq cents=5; send dlq step=created => holds",
		"send a | *1: send a; as 2 send payments cents=5; as 9 send payments | 2: send dlq cents=5; send dlq => duplicate",
	}},
	{of(props.Delivery{Topic: model.HTTPRequests, Request: "POST /", Rest: time.Minute, Claims: []string{"all or nothing"}}), prefixed("ask; row t $ID; send a; ok | ",
		"2: ask; row t $ID; delete t $ID => holds", "2: ask; row t $ID; send a; delete t $ID; called t => partial",
		"2: ask; row t $ID; send later => holds", "2: ask; row t $ID; "+late+" => stuck: it had taken 8 requests", "*2: ask; ok => asks: blocks",
		`2: ask; ok; event a/0 life 1 note answer not-done [""/0 {id=102}] => lost`,
	)},
	{of(ofRequests), prefixed("ask; send a - t=$LABEL; ok 1/1 t=$LABEL | 2: ask; send a - t=$LABEL", " => holds", "; send a - t=other => asks: belong to no record")},
	{sequences(sequence + pays + "ok 2/2 | 0:" + sequence + " | 1: ask 1/2 | 3:" + sequence + pays + " | 4: ask 1/2; send dlq; ok 1/2"), prefixed(sequence+pays+"ok 2/2 | ",
		"2: ask 1/2; ok 1/2; send later => asks", "2: "+sequence+"ask 1/2; ask 2/2 => holds",
		"2: "+sequence+"ask 2/2; row orders $ID s=paid; send news s=odd => holds",
		"*2: "+sequence+"ask 2/2; row orders $ID s=paid; send news s=new; ok 2/2 => holds",
	)},
	{chain("api", "POST api:80/in", "topic b"), prefixed("POST in; by api/0 send b | 2: ",
		"by api/0 send b => holds", "POST in; POST in; by api/0 send b => holds", "POST in => lost: has reached api",
	)},
	{chain("b", "topic a", "topic b"), prefixed("send a; by b/0 send b | 2: send a; by b/0 send dlq", " => holds", "; by b/0 send b => duplicate")},
	{of(sharing).with(props.Sink{Name: "invoices", Rows: 2}), []string{"send invoices => lost: shares the group", "send dlq | *0: send invoices; send invoices => holds"}},
	{of(saga), []string{"send granted | *1: send sold-out | *5: send sold-out | 2: send sold-out; send sold-out => duplicate"}},
}
