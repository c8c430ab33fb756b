package props_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

func of(d props.Delivery) made { return made{Delivery: d} }

func stating(sinks ...props.Sink) made { return of(props.Delivery{Sinks: sinks}) }

func claiming(claim string, with ...string) made {
	return made{Delivery: props.Delivery{Claims: []string{claim}, With: with}, keyed: true}
}

const (
	late     = "event - alert not-drained note=5m0s"
	faulty   = "send invoices | 7: send invoices; lag orders; event - fault; "
	healed   = faulty + "event - heal; "
	twoSends = "send invoices; send mails"
	sequence = "ask 1/2; row orders $ID s=new; send news s=new; ok 1/2; "
	pays     = "ask 2/2; row orders $ID s=paid; send news s=paid; "
	switches = "row t $ID s=on | *2.1: row t $ID s=off; row t $ID s=on | *2.2: row t $ID s=broken | "
)

// sequences returns a program with the stages of a script whose records 0 and 1 stop early.
func sequences(text string) made {
	m := made{Delivery: ofRequests, handle: scripted(text)}
	d, h := m.test(false)
	m.Stages, _, _ = d.LearnStages([]string{"order", "pay"}, h)
	m.Claims = []string{"all or nothing", "exactly once"}
	return m
}

type group struct {
	made
	cases []string
}

// rules has the smallest program for each rule of the judge, and for the case just beside it. A case is a script, then "=>" and the
// right verdict, and after a colon a part of what the judge must say. The claim is exactly once, unless the program has one.
var rules = []group{
	{made{}, []string{
		// Transactions of calls.
		"call begin; call insert; call commit | 2: call begin; call insert; call rollback => lost",
		"call begin; call insert; call commit | 2: call begin; call insert; call rollback; call begin; call insert; call commit => holds",
		"call begin; call insert; call commit | 2: call begin; call begin; call insert; call rollback; call commit => holds",
		"call begin; call insert => holds: insert: 8 rows",
		"call begin; POST pay; call commit | 2: call begin; POST pay; call rollback; call begin; POST pay; call commit => duplicate",
		// Redirects.
		"POST pay | 2: POST pay; status 302 => lost",
		"POST pay | 2: POST pay; status 302; POST pay => holds",
		"POST pay; status 303 => holds",
		"POST pay; POST form; status 302 | 2: POST pay; status 302; POST form; status 302 => lost: no effect in POST api:80/pay",
		"POST pay | b5: POST pay; status 302 | 2: POST pay; status 302 => lost",
		// Many paths are sinks of their own, unless they come from the records.
		"POST a; POST b; POST c; POST d; POST e; POST f; POST g => holds: POST api:80/g: 8 rows",
		// The message of a server, in a table for the records that it has refused.
		"row paid $ID | *2: refused INVALID_RECORD; row review $ID why=#aaaa0000 | 2: refused INVALID_RECORD; row review $ID why=#bbbb0000 => holds",
		"row paid $ID | *2: refused INVALID_RECORD; row review $ID why=#aaaa0000 | 2: refused INVALID_RECORD => lost",
		"row t $ID s=NEW; send a | 2: refused INVALID_RECORD; row t $ID s=#bbbb0000 => asks: table t where s = 'TEXT'",
		// Requests.
		"once pay k=$ID | 2: once pay k=$ID; once pay k=$ID => holds",
		"once pay k=$ID | *2: once pay k=100 => lost",
		"POST pay dedup_key=7 | 2: POST pay dedup_key=7; POST pay dedup_key=7 => duplicate: dedup_key",
		"PUT orders/$ID | 2: PUT orders/$ID; PUT orders/$ID => holds",
		"POST a; PUT b/$ID | *2: POST a; PUT b/$ID; DELETE b/$ID; PUT b/$ID | 2: POST a; PUT b/$ID; DELETE b/$ID => lost",
		"POST a; PUT b/$ID | *2: POST a; PUT b/$ID; DELETE b/$ID -; PUT b/$ID | 2: POST a; PUT b/$ID; DELETE b/$ID - => lost",
		"PUT orders/$ID | 3: PUT orders/$ID; PUT orders/102 => duplicate lost: was overwritten or removed",
		"bulk _bulk index $ID 1 | 2: bulk _bulk index $ID 1; bulk _bulk index $ID 1 => holds",
		"bulk _bulk script $ID 1 | 2: bulk _bulk script $ID 1; bulk _bulk script $ID 1 => duplicate",
		"bulk _bulk create $ID 1 | 2: bulk _bulk create 101 1 => lost: orders/0@2 has",
		"bulk _bulk index $ID 5 | 2: bulk _bulk index 101 4 => lost: orders/0@2 has",
		"bulk _bulk index $ID 5 | 2: bulk _bulk index 101 5 => lost: orders/0@1 has",
		// Topics.
		"send invoices | 2: aborted invoices => lost",
		"send invoices | 2: send invoices; trim invoices => holds",
		"send invoices | 7: lag orders => holds",
		"send invoices | 7: => lost",
		"send invoices | 2: trim orders; event a/0 life 1 alert gap => holds",
		"send invoices | 1: send invoices; event a/0 life 1 alert gap | 2: trim orders => lost",
		"send invoices | 1: send invoices; trim orders | 2: event a/0 life 1 alert gap => lost",
		"send invoices | 2: event - observe log unknown err=down => holds: doubt: something could not be read",
		"send invoices | 2: | 3: | 4: | 6: | 7: => lost: orders/0@2 to @4, @6 and @7 have",
		"send invoices | 5: aborted orders; as 9 aborted orders; as 9 send invoices; send invoices => aborted: read_uncommitted",
		"send invoices | 5: as 9 aborted orders; send invoices => holds",
		"row sums 1 - n=$N | 5: as 9 aborted orders => aborted",
		// Must and may.
		"send ledger e=debit; send ledger e=credit | 2: send ledger e=debit; send ledger e=debit => duplicate lost: the same row twice",
		"send ledger e=debit; send ledger e=credit | 2: send ledger e=credit; send ledger e=debit => holds",
		"send invoices | *1: send invoices; send invoices | 2: send invoices; send invoices => duplicate",
		"send invoices | b1: send invoices; again; send invoices | 2: send invoices; send invoices => duplicate",
		"send invoices | b1: send invoices; send invoices | 2: send invoices; send invoices => holds",
		"send invoices | b1: send invoices; send invoices | 2: send invoices; send invoices; send invoices => asks",
		"send invoices | b2: | 2: => lost",
		"send invoices | 2: " + strings.Repeat("send invoices;", 8) + " => duplicate: invoices/0@7 and 2 more",
		"names insert $ID $PREV 100 | 2: => lost: 1 row for each record; a row counts for its first ID",
		"names insert $ID $PREV 100 100 100 => holds: a row counts for its first ID",
		"names insert $ID $PREV 100 100 100 | 2: => lost",
		// Dead letters and other sinks.
		"send invoices | 2: send dlq => holds",
		"send invoices | 2: send dlq; send dlq => duplicate",
		"send invoices | 2: send dlq; send invoices => duplicate: and a dead letter",
		"send invoices | 2: send dlq; send notes => holds",
		"send invoices | 2: send deadlines => asks",
		"send invoices | *2: send dlq | 2: send invoices => holds",
		"send invoices | *2: send dlq | 2: => lost: topic invoices: 7 rows for 7 records (inferred: 1 row for each record)",
		"send invoices | *2: send dlq; send invoices => holds",
		"send invoices | b2: send dlq | 2: send dlq; send invoices => duplicate",
		"put raw/$ID | 2: put raw/$ID; get raw/$ID; put all/a; remove raw/$ID => asks: Does objects all/a hold results?",
		"put raw/$ID | 2: put raw/$ID; get raw/$ID; send all; remove raw/$ID => asks: Does topic all hold results?",
		"put raw/$ID | 2: put raw/$ID; put all/a; remove raw/$ID => asks: Does objects all/a hold dead letters?",
		"send invoices | 2: row rejected $ID => asks: Does table rejected hold dead letters?",
		"send invoices | 2: POST parked why=x => asks: question [lost",
		"POST a; send b | *2: POST a; send parked | 2: send parked => asks: question [lost",
		"POST a; send b | *2: POST a; send parked | 2: send parked; send parked => duplicate: question [lost",
		"POST a; send b | *2: POST a; send parked | 3: send b => lost",
		"POST a; send b | *2: POST a; send express | 2: send express => lost",
		"POST a; send failed | 2: send failed => lost",
		"send invoices | 2: POST later why=x => lost: POST api:80/later holds dead letters",
		"send invoices | 2: POST errors => lost",
		"POST a; POST b | 2: POST spare => lost",
		"POST a; POST b | 2: POST spare; POST spare => asks",
		"POST a | *1: POST b | *2: POST b | 2: POST a; POST b => duplicate: a result both in",
		"POST a | *1: PATCH b | *2: PATCH b | 2: POST a; PATCH b => holds",
		"POST a | *1: PUT b/$ID | *2: PUT b/$ID | 2: POST a; PUT b/$ID => holds",
		"send logs | 2: => lost",
		"send invoices; row logs $ID | 2: send invoices => lost",
		"send invoices; send logs | 2: send invoices; send logs; send logs => asks: question [duplicate",
		"send invoices; send g-sums-changelog; send changelog__g--sums | 2: send invoices => holds",
		"send invoices; send h-sums-changelog | 2: send invoices => lost",
		"send invoices; row locks $ID; delete locks $ID | 2: send invoices; row locks $ID => holds",
		"put lake/$ID | 2: garbled lake/9 => holds: doubt: lake/9 has binary data",
		`send a; send alerts; send logs | 2: send a; send logs => asks: "topic a","role":"result"}}],[`,
		// Names.
		"POST v1/users/$WORD | 2: => lost: POST api:80/v1/users/*: 7 rows",
		"POST $WORD | *6: POST x | *7: POST x => holds: POST api:80/xxxxxx: 1 row",
		"put day=mon/feed/part-$ID.json.gz => holds: objects day=*/feed/part-*.json.gz: 8 rows",
		// Links.
		"row parcels $ID t=$LABEL; send labels - t=$LABEL | 2: row parcels $ID t=$LABEL; send dlq - x=$LABEL => duplicate: a dead letter",
		"row orders $ID order_id=$N; send items - order_id=$N | 2: row orders $ID order_id=$N; send dlq - tries=$N => lost",
		"row orders $ID user_id=$N; send items - order_id=$N => holds: but that may be chance",
		// Values.
		"row sums 1 - n=$N | 7: => totals: n is 7; without faults it is 8",
		"row sums 1 - n=$N | 7: send dlq => asks: What must table sums hold",
		"row sums 1 - n=$N | 7: event - fault note=adds-partition => holds",
		"send parts - n=0.25 | 2: => totals: the sum of n is 1.75; without faults it is 2",
		"send invoices; row sums 1 - n=$N | 7: send invoices; row sums 1 - n=9 => totals: question [duplicate",
		"send invoices; send metrics - n=1 | 2: send invoices => asks: question [lost totals",
		"send invoices at=$RUN | 2: send invoices at=7 => holds: not compared: at",
		"send invoices at=$RUN | 2: send invoices => asks: at is empty; without faults it is set",
		"send invoices s=sent at=$RUN | 2: send invoices s=new => asks: May at in topic invoices differ",
		"send invoices attempts=1 | 2: send invoices attempts=2 => asks: attempts may differ after a fault",
		"row ticks $WORD - n=1 | 7: row ticks $WORD - n=1; delete ticks x => asks: May the program delete rows of table ticks",
		"row t $ID s=new; row t $ID s=sold | *1: row t $ID s=free | b1: row t $ID s=sold | b3: row t $ID s=free => holds: not compared: s",
		// Fewer rows without IDs.
		"send a; POST mail - to=ann | 2: send a => asks: 7 requests to POST api:80/mail succeeded, and 8 without faults",
		"send a; POST mail - to=ann | 3: send a => asks: Does each record need a request to POST api:80/mail?",
		`send a; POST mail - to=ann | 4: send a => asks: "same state"]}],[{"if":"","sink":{"name":"POST api:80/mail"`,
		"send a; POST mail - to=ann | 5: send a => asks: These requests have no ID",
		"send a; POST mail - to=ann | *1: send a | 2: send a => asks: Is each request to POST api:80/mail needed?",
		"send a; POST mail - @path=#1 | 2: send a; POST mail - @path=#1; POST mail - @path=#1 => asks: the number of rows is 9;",
		"send a; send b - s=x; send b - s=y | 2: send a => totals: need 2 rows in topic b? topic b has 14 rows, and 16 without",
		// A duplicate of 6 does not make up for the loss of 3, unless the program computes these numbers.
		"input c=$N; send a; POST pay - c=$N | 2: input c=3; send a | 5: input c=6; send a; POST pay - c=6; POST pay - c=6 " +
			"=> asks: the number of rows with c 3 is 0; without faults it is 1",
		"input c=$N; send a; POST pay - c=$N | 2: input c=3; send a | 5: input c=6; send a; POST pay - c=15 => asks: the sum of c is 42",
		"send a; POST count - c=$N | 2: send a | 5: send a; POST count - c=6; POST count - c=6 => asks: the sum of c is 39",
		// What a lost record does have.
		"redis note $ID a=1 b=2; POST mail | 2: POST mail => lost: Each lost record has all its effects in POST api:80/mail",
		"send a; send b; send c | 2: send a; send b => lost: in topic a and topic b. Only topic c lacks one",
		// Stuck.
		"send invoices | 2: | 7: send invoices; event - observe log [orders/1 @0 end=1 {@0}]; " + late + " => lost",
		"send invoices | 7: lag orders; event a/0 life 1 exit - not-done err=boom; " + late + " => stuck: up to @7 of 8; a/0 ended at 0s: boom",
		"send invoices | 7: send invoices; lag orders; " + late + " => stuck",
		"send invoices | 7: send invoices; lag orders; event - fault; " + late + " => holds",
		"send invoices | 7: lag orders; event - fault; " + late + " => stuck",
		"send invoices | 7: send invoices; lag orders; event a/0 life 1 request OffsetCommit 1 group=g [orders/0 @8]; " + late + " => holds",
		"send invoices | 7: send invoices; lag orders; event a/0 life 1 request OffsetCommit 1 group=g [orders/0 @7]; " + late + " => stuck",
		"send invoices | 7: send invoices; lag orders; event - heal; event a/0 life 1 request OffsetCommit 1 group=g [orders/0 @8]; " + late + " => stuck",
		"send invoices | 7: send invoices; lag orders; event - fault; event - heal; event a/0 life 1 exit - not-done err=x; " + late + " => stuck",
		"send invoices | 7: send invoices; lag orders; event a/0 life 1 reply OffsetCommit 1 done group=g [orders/0 @8]; " + late + " => holds",
		faulty + "commit UNKNOWN_MEMBER_ID; event - heal; " + late + " => stuck",
		faulty + "poll a/0; commit NOT_COORDINATOR; event - heal; " + late + " => stuck",
		faulty + "commit NOT_COORDINATOR; poll a/0; event - heal; " + late + " => holds",
		faulty + "commit NOT_COORDINATOR; at 10s; poll a/0; at 39s; " + late + "; at 310s => stuck",
		faulty + "commit NOT_COORDINATOR; at 10s; poll a/0; at 40s; " + late + "; at 310s => holds",
		faulty + late + "; commit UNKNOWN_MEMBER_ID => holds",
		faulty + "commit UNKNOWN_MEMBER_ID; event - heal; poll b/0; " + late + " => holds",
		healed + "commit UNKNOWN_MEMBER_ID; join a/0; " + late + " => holds",
		healed + "commit ILLEGAL_GENERATION; commit ILLEGAL_GENERATION; join a/0; " + late + " => holds",
		healed + "commit UNKNOWN_MEMBER_ID; poll a/0; " + late + " => stuck",
		healed + "commit UNKNOWN_MEMBER_ID; join b/0; " + late + " => stuck",
		healed + "commit OFFSET_METADATA_TOO_LARGE; join a/0; " + late + " => stuck",
		healed + "commit UNKNOWN_MEMBER_ID; join a/0; commit UNKNOWN_MEMBER_ID; join a/0; " + late + " => stuck",
		"send invoices | 7: lag orders; event - fault; event - heal; commit UNKNOWN_MEMBER_ID; join a/0; " + late + " => stuck",
		"send invoices | 7: send invoices; send orders tombstone; lag orders; " + late + " => stuck: orders/0@8 is a tombstone",
	}},
	{made{overlaps: true}, []string{ // one of three runs without faults has a second replica
		"send a; POST pay - c=$N | b1: send a; POST pay - c=2; again; POST pay - c=2 | 2: send a => asks: 7 requests",
		"send a; POST pay - c=$N | b1: send a; POST pay - c=2; again; POST pay - c=2 => holds",
		"send a; POST pay - c=$N | b1: send a; POST pay - c=2; POST pay - c=2 | 2: send a => holds: nothing in it can be compared",
	}},
	{made{strikes: model.Heal}, []string{ // no fault
		"send invoices | *2: => asks: blocks",
		"send invoices | *2: refused INVALID_RECORD => lost",
		"send invoices | *2: sql inbox => asks",
	}},
	{of(props.Delivery{Reads: []string{"retry"}}), []string{
		"send invoices | 2: send retry; lag retry => holds",
		"send invoices | 2: send retry => lost",
		"send invoices | 2: send retry; lag retry; " + late + " => stuck: still waited in topic retry",
	}},
	{of(props.Delivery{Reads: []string{"retry"}, Rest: time.Minute}), []string{
		"send invoices | 2: send retry; lag retry => lost: a/0 last read @2",
		"send invoices | 7: " + late + " => stuck: orders/0@7 has no effect",
		"send invoices | 7: send invoices; " + late + " => holds",
		"send invoices; row offsets 1 - n=$N | 7: send invoices => holds",
		"row outbox $ID; send a; delete outbox $ID | 7: row outbox $ID; send a; " + late + " => holds",
		"send invoices; row offsets $ID | 7: send invoices => lost",
		"row outbox $ID; send invoices; delete outbox $ID | 2: row outbox $ID => lost",
	}},
	{of(props.Delivery{Compacted: true}), []string{"send invoices | 2: trim orders => holds", "send invoices | 2: => lost"}},
	{of(props.Delivery{Filters: true, Sinks: []props.Sink{{Name: "mails", Rows: 1}, {Name: "invoices", Rows: 1}}}), []string{
		twoSends + " | *2: send invoices => holds", twoSends + " | 2: send invoices => lost",
	}},
	{stating(props.Sink{Name: "mails", Rows: 2}), []string{twoSends + " => lost: 1 of 2 rows"}},
	{stating(props.Sink{Name: "m*i*s", Role: props.Ignored}, props.Sink{Name: "*", Role: props.Results}), []string{twoSends + " | 2: send invoices => holds"}},
	{stating(props.Sink{Name: "invoices", Role: props.Results}), []string{twoSends + " | *2: send mails => lost"}},
	{stating(props.Sink{Name: "objects done/*", Role: props.Results}), []string{
		"put tmp/$ID; put done/$ID; remove tmp/$ID | 2: put tmp/$ID => lost",
		"put tmp/$ID; put done/$ID; remove tmp/$ID => holds",
	}},
	{of(props.Delivery{Topic: model.HTTPRequests, Request: "POST /", Rest: time.Minute, Sinks: []props.Sink{{Name: "topic a", Rows: 1}}}), []string{
		"ask; row t $ID; ok => lost: no effect in topic a", "ask; row t $ID; send a; ok => holds",
	}},
	{stating(props.Sink{Name: "api:80/*", Rows: 2}), []string{"POST a; POST b | 2: POST a; POST a => holds: POST api:80/*: 16 rows"}},
	{stating(props.Sink{Name: "*", Varying: []string{"meta"}}), []string{
		"send invoices meta.by=a | 2: send invoices meta.by=b => holds", "send invoices metal=a | 2: send invoices metal=b => asks",
	}},
	{stating(props.Sink{Name: "*", Latest: true}), []string{
		"send invoices | 2: send invoices; send invoices => holds", "row t $ID | 2: row t $ID; row t new => duplicate",
	}},
	{stating(props.Sink{Name: "outbox", Role: props.Temporary}), []string{
		"row outbox $ID; send a; delete outbox $ID | 2: row outbox $ID; send a => left",
		"row outbox $ID; send a; delete outbox $ID | 2: row outbox $ID; send a; " + late + " => holds",
	}},
	{claiming("in order"), []string{
		"send a | 2: | 5: send a; as 2 send a => reordered", "send a | 5: send a; as 2 send a => holds", "send a | 2: | 4: send a; as 2 send a => holds",
	}},
	{claiming("latest wins"), []string{
		"send a | 5: send a; as 2 send a => stale", "send a | 2: | 5: send a; as 2 send a; send a => holds",
		"row t $KEY | 2: row t $KEY; send orders tombstone | 5: row t $KEY; delete t $KEY => stale: is the delete for orders/0@3",
		"row t $KEY | 2: row t $KEY; send orders tombstone | 5: row t $KEY; row t $KEY - deleted=true => stale: is the delete for orders/0@3",
		"put t/$KEY | 2: put t/$KEY; send orders tombstone | 5: put t/$KEY; put t/$KEY - deleted=true => stale: is the delete for orders/0@3",
	}},
	{claiming("at least once"), []string{
		"row t $KEY | 2: => lost", "row t $KEY | 2: sql t => holds", "row t $KEY | 5: sql t => lost",
		"row t $KEY | b1: | 2: => holds", "row t $KEY | b1: | 5: => lost",
		"row t $KEY | 5: row t $KEY; delete t $KEY => lost",
		"put t/$KEY | 5: put t/$KEY; put t/$KEY - deleted=true => lost",
		"put t/$KEY | 5: put t/$KEY; send orders tombstone; put t/$KEY - deleted=true => holds",
		"put t/$KEY | *5: put t/$KEY; send orders tombstone; put t/$KEY - deleted=true => holds",
		"put t/$KEY | 5: put t/$KEY; send orders -; put t/$KEY - deleted=true => lost",
		"put latest/$KEY => holds: objects latest/*: 3 rows for 8 records",
		"send totals - n=$N0 | 2: send totals - n=$N0; send totals - n=$N0 => holds: running totals",
		"send offsets-seen - n=$N | 2: => totals",
	}},
	{made{Delivery: props.Delivery{Claims: []string{"at least once"}}, keyed: true, strikes: model.Heal}, []string{
		"row t $KEY | 2: row t $KEY; send orders tombstone | 5: row t $KEY; event a/0 life 1 pause; delete t $KEY => holds",
		"row t $KEY | 2: row t $KEY; send orders tombstone | 5: row t $KEY; delete t $KEY; event a/0 life 1 pause => lost",
		"put t/$KEY | 2: put t/$KEY; send orders tombstone | 5: put t/$KEY; event a/0 life 1 pause; put t/$KEY - deleted=true => holds",
		"put t/$KEY | 2: put t/$KEY; send orders tombstone | 5: put t/$KEY; put t/$KEY - deleted=true; event a/0 life 1 pause => lost",
	}},
	{claiming("exactly once", model.InputResent), []string{
		twoSends + " | *2: send orders; " + twoSends + " | 2: send orders; send invoices => lost",
		"send a | *2: send a; send orders; send a | 2: send orders; send a => holds",
		"send a | *2: send a; send orders | 2: send a; send orders; send a => holds",
		"send a | *2: send a; send orders; send a | 2: send a; send orders; send a; send a => duplicate",
	}},
	{claiming(props.OncePerEventClaim, model.InputResent), []string{
		"send a | 2: send a; send orders; send a => resent: has 2 effects in topic a, not 1", "send a | 2: send a; send orders => holds",
		"row t $KEY | 5: row t $KEY; as 2 send orders; as 2 row t $KEY => resent: was written again over the later orders/0@5",
		"row sums 1 - n=$N | 7: send orders; row sums 1 - n=9 => totals: Here orders/0@7 came again as orders/0@8",
	}},
	{of(props.Delivery{Entities: true, Claims: []string{"in order"}}), []string{
		"send a s=$STEP | *2.1: | *2.2: send a s=shipped; send a s=paid => reordered: one by one, it is created, then paid, then shipped",
		"send a s=$STEP | *2.1: | *2.2: send a s=shipped; send a s=paid | 2.1: send a s=paid | 2.2: send a s=shipped => holds",
		// The last event adds both rows.
		"send a s=$STEP | *2.1: | *2.2: send a s=shipped; send a s=paid by=shipped => holds",
		"send a s=$STEP | *2.1: | *2.2: send a s=shipped; send a s=paid by=shipped | 2.1: send a s=paid by=shipped | 2.2: send a s=shipped => holds",
	}},
	{of(props.Delivery{Entities: true}), []string{
		// A slow program gets the next event before it has made all writes for one.
		"row t $ID s=$STEP; send a s=$STEP | *2.1: row t $ID s=paid | *2.2: send a s=paid; row t $ID s=shipped; send a s=shipped | " +
			"2.1: send dlq step=paid => duplicate: and a dead letter",
		"row t $ID s=$STEP | *2.1: | *2.2: row t $ID s=shipped; row t $ID s=paid | b2.1: row t $ID s=paid | b2.2: row t $ID s=shipped | " +
			"2.1: row t $ID s=paid | 2.2: row t $ID s=shipped => holds",
		// A program that gathers records gets them together in every run.
		"row t $ID s=$STEP | *2.1: | *2.2: row t $ID s=shipped; row t $ID s=paid => reordered: one by one, it is created, then paid, then shipped",
		// It may go back to a stored value, or use it for the first time.
		"row t $ID s=$STEP | *2.2: row t $ID s=shipped; row t $ID s=paid => holds",
		"row t $ID s=$STEP | *2.1: row t $ID s=created next=paid | *2.2: row t $ID s=shipped; row t $ID s=paid => holds",
		"row t $ID s=$STEP | 2.1: => lost: s never became paid (event 2 of 3",
		"row t $ID s=$STEP | 2.1: send dlq step=$STEP => holds",
		"row t $ID s=$STEP | 2.1: send dlq step=$STEP | 2.2: send dlq step=$STEP => holds",
		"row t $ID s=$STEP | 2.1: send dlq | 2.2: => lost",
		"row t $ID s=$STEP | 2.1: row t $ID s=odd => asks",
		"row t $ID s=$STEP | 2.1: | 2.2: row t $ID s=$STEP; row t $ID s=paid => reordered",
		"row t $ID s=$STEP | b1.1: | 2.1: => holds", "row t $ID s=$STEP | b1.1: | 2.2: => lost",
		"row t $ID s=$STEP | *2.2: delete t $ID | 2.2: => lost: its row was not deleted",
		"row t $ID n=1 | *2.1: row t $ID n=2 | *2.2: row t $ID n=3 | 2.1: send dlq step=$STEP | 2.2: row t $ID n=2 => holds",
		"row t $ID n=1 | *2.1: row t $ID n=2 | *2.2: row t $ID n=3 | 2.1: row t $ID n=3 | 2.2: row t $ID n=4 => asks",
		"row t $ID s=$STEP | 7.2: lag orders => asks",
		"row t $ID s=$STEP | 7.1: | 7.2: row t $ID s=$STEP; lag orders => lost: s never became paid",
		// A serial primary key gives the row another place.
		"row t $ID s=$STEP | *2.2: delete t $ID | 2.1: | 2.2: delete t $ID; row t 9 s=paid => reordered: then (deleted), then paid",
		// It is the first effect of an event that counts.
		"row t $ID s=$STEP | 2.1: row t $ID s=shipped; row t $ID s=paid | 2.2: row t $ID s=shipped; row t $ID s=paid => reordered",
		"row t $ID s=$STEP | 2.0: row t $ID s=paid; row t $ID s=$STEP | 2.1: | 2.2: row t $ID s=$STEP; row t $ID s=paid => asks",
		"row t $ID s=$STEP | 2.0: row t $ID s=paid; row t $ID s=$STEP | 2.1: | 2.2: => lost reordered",
		"row t $ID s=on | *2.1: row t $ID s=off | 2.2: => lost",
		switches + "2.1: row t $ID s=off | 2.2: row t $ID s=broken; row t $ID s=on => reordered",
		switches + "b2.1: | 2.1: | 2.2: row t $ID s=broken; row t $ID s=on => asks",
		// A program that writes only the last event of a batch has lost nothing if an old write comes again.
		"row t $ID s=$STEP | b1.1: | 2.1: | 2.2: row t $ID s=$STEP; row t $ID s=created => asks: s is created, then shipped, then created",
		"row t $ID s=$STEP | 2.1: | 2.2: row t $ID s=$STEP; row t $ID s=created => lost: s never became paid",
		"row t $ID s=$STEP | b1.1: | 2.0: send dlq step=$STEP | 2.2: => lost: no dead letter of its own",
		"row t $ID s=$STEP | b1.1: | 2.1: | 2.2: send dlq step=$STEP => holds",
		"row t $ID s=$STEP | b1.1: | 2.2: row t $ID s=created => lost: s never became shipped",
		"row t $ID s=$STEP | b1.1: | 2.0: | 2.1: | 2.2: row t $ID s=$STEP; row t $ID s=paid => reordered",
	}},
	{of(props.Delivery{Entities: true, Joins: []string{"payments"}}), []string{
		// Each event has an object of its own, so no later event stands for a lost one.
		"put all/$ID-$STEP s=$STEP | 2.0: | 2.2: put all/$ID-$STEP s=$STEP; send dlq step=$STEP => duplicate lost: all/102-shipped and dlq",
		"put all/$ID-$STEP s=$STEP | 2.2: send dlq step=$STEP => holds",
		// The dead letter of one event says nothing about another one.
		"row t $ID s=$STEP | 2.2: send dlq step=$STEP => holds",
		"row t $ID s=$STEP | 2.0: send dlq step=$STEP | 2.2: => lost: no dead letter of its own",
		"row t $ID s=$STEP | 2.0: | 2.2: send dlq step=$STEP => asks: s never became created",
		"row t $ID s=$STEP | *2.2: delete t $ID | 2.0: | 2.1: | 2.2: delete t $ID; send dlq step=$STEP; row t $ID s=paid => duplicate: orders/0@5 has",
	}},
	{of(props.Delivery{Entities: true, Reads: []string{"retry"}}), []string{
		"row t $ID s=$STEP | 2.1: send retry => asks",
		// A program that writes an old value over the last one does not skip older events, so it had no reason to skip "paid".
		"row t $ID s=$STEP | 2.1: send retry | 2.2: row t $ID s=$STEP; row t $ID s=created => lost: s never became paid",
	}},
	{of(props.Delivery{Joins: []string{"payments"}}), []string{
		"send payments cents=5; send a | 2: send payments cents=5; send dlq cents=5 => holds",
		"send a; send payments cents=5 | 2: send payments cents=5; send dlq cents=5 => lost: no dead letter of its own",
		"send payments cents=5; row paid $ID cents=5; send a | 2: send payments cents=5; send dlq step=$STEP => lost: no effect in table paid",
		"send payments cents=5; row paid $ID cents=5; send a | 2: send payments cents=5; row paid $ID cents=5; send dlq step=$STEP => holds",
		"send payments cents=5; send a cents=5 step=$STEP | 2: send payments cents=5; send dlq step=$STEP => holds",
		"send a; send payments cents=5 | 2: send a; send payments cents=5; send dlq cents=5 => holds",
		"send a | 2: event b/0 life 1 request Fetch 9; event b/0 life 1 reply Fetch 9 done [payments/0 {@0 id=102}] => lost: Its partner in payments went to b/0",
	}},
	{of(props.Delivery{Topic: model.HTTPRequests, Request: "POST /", Rest: time.Minute, Claims: []string{"all or nothing"}}), []string{
		"ask; row t $ID; send a; ok | 2: ask; row t $ID => partial", "ask; POST pay; send a; ok | 2: ask; POST pay => holds",
		"ask; row t $ID; send a; ok | 2: ask; ask; ok => lost", "ask; row t $ID; send a; ok | 2: ask; row t $ID; send dlq => holds",
		"ask; row t $ID; send a; send a; ok | 2: ask; row t $ID; send a => partial: too few in topic a",
		"ask; row t $ID; send logs; ok | 2: ask; row t $ID => asks: question [partial",
		"ask; row t $ID; send alerts; send b; ok | 2: ask; row t $ID => partial: none in topic b",
	}},
	{sequences(sequence + pays + "ok 2/2 | 0:" + sequence), prefixed(sequence+pays+"ok 2/2 | 2: ",
		sequence+"ask 2/2 => holds", sequence+pays+"=> holds",
		sequence+"ask 2/2; row orders $ID s=paid => partial: for POST /2/2 (2 of 2)",
		sequence+"ask 2/2; send news s=new => duplicate",
		sequence+"ask 2/2; send news s=paid; ok 2/2 => lost: table orders for POST /2/2",
		"ask 1/2; row orders $ID s=new; ok 1/2; "+pays+" => lost: topic news for POST /1/2",
		"ask 1/2; row orders $ID s=new; ok 1/2; "+pays+"ok 2/2 => lost: topic news for POST /1/2",
		"ask 1/2; send news s=new; ok 1/2; ask 2/2 => lost",
	)},
	{sequences(sequence + pays + "ok 2/2 | 0:" + sequence + "send cancelled | 1: ask 1/2; row orders $ID s=new; ok 1/2"), prefixed(sequence+pays+"ok 2/2 | 2: ",
		sequence+"ask 2/2; send cancelled => holds", "ask 1/2; row orders $ID s=new; ok 1/2; ask 2/2 => holds: sequences that end there differ",
	)},
	{of(props.Delivery{Rest: time.Minute, Pipeline: &props.Pipeline{
		Hops:  []props.Hop{twoHops[0], {Name: "b", Reads: []string{"topic invoices"}}, {Name: "c"}},
		Steps: []props.Step{{Hop: "a", Sink: "topic invoices"}, {Hop: "b", Sink: "table t"}, {Hop: "c", Sink: "topic mails"}},
	}}), prefixed("send invoices; row t $ID; send mails | 2: ",
		"=> lost: has reached a,", "send invoices => lost: has reached b,", "send invoices; row t $ID => lost: has reached c,",
		"send invoices; "+late+" => stuck: b does not finish",
		"send invoices; by b/0 send dlq; by b/0 send dlq => duplicate: b gets the record once, and repeats it",
		"send invoices; row t $ID; "+twoSends+" => holds: a repeats a record, and b absorbs that",
		"send invoices; row t $ID; row t x; "+twoSends+" => duplicate: b does not absorb that",
		"row t $ID; row t x; by b/0 send dlq; send invoices; send invoices => duplicate: b repeats it further",
		"row t $ID; row t x; send mails; "+twoSends+" => duplicate: b repeats a record, and c does not absorb that",
	)},
	{of(props.Delivery{Topic: model.HTTPRequests, Request: "POST /", Rest: time.Minute, Claims: []string{"all or nothing"}, Pipeline: &props.Pipeline{
		Hops:  []props.Hop{{Name: "a", Reads: []string{"POST /"}}, {Name: "b", Reads: []string{"topic invoices"}}},
		Steps: []props.Step{{Hop: "a", Sink: "table t"}, {Hop: "a", Sink: "topic invoices"}, {Hop: "b", Sink: "topic mails"}},
	}}), prefixed("ask; row t $ID; send invoices; send mails; ok | 2: ask",
		" => holds", "; row t $ID; send invoices; send mails => holds", "; row t $ID => partial: none in topic invoices",
		"; row t $ID; send invoices => partial: b gets the record, and loses it",
	)},
}

func prefixed(start string, ends ...string) []string {
	for i := range ends {
		ends[i] = start + ends[i]
	}
	return ends
}

func TestRules(t *testing.T) {
	var all []string
	for _, r := range slices.Concat(rules, meetings) {
		for _, c := range r.cases {
			text, want, _ := strings.Cut(c, "=> ")
			want, says, _ := strings.Cut(want, ": ")
			if r.handle = scripted(text); r.Claims == nil {
				r.Claims = []string{"exactly once"}
			}
			d, h := r.test(false)
			verdict, said := judged(d, h)
			if all = append(all, text+said+learnt(d, h, nil)); verdict != want || !strings.Contains(said, says) {
				t.Errorf("%s\ngot %s%s", c, verdict, said)
			}
		}
	}
	compareSaid(t, "testdata/rules.txt", all)
}

func TestOrders(t *testing.T) {
	for text, want := range map[string]string{
		"send a | 2: | 3: send a; as 2 send a":                         "[[0 1 3 2 4 5 6 7]] true",
		"row t $ID; send a | 1: as 2 send a; row t $ID | 2: row t $ID": "[[0 1 2 3 4 5 6 7]] true",
		"send a | 2:": "[[0 1 2 3 4 5 6 7]] false",
	} {
		if got := fmt.Sprint(props.Delivery.Orders(made{handle: scripted(text)}.test(false))); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}
