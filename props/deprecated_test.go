package props_test

import (
	"testing"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/props/proptest"
)

func TestDeprecatedOwnHistories(t *testing.T) {
	proptest.Own(t, []proptest.Case{
		{props.Drains(in, landing), proptest.One(
			"the last record of learning.progress/0 is at 1, and landing has committed 1", 1, 2)},
		{props.AllAnswered(), proptest.One("id ev-1 was asked for and never answered done", 1)},
		{props.AckedOffsetsUnique(in), proptest.One(
			"learning.progress/0@0 was acked for id ev-1 and again for id ev-1", 3, 4)},
		{props.OneOwner(), proptest.One("validated/0 life 1 committed a transaction of v-0 as producer 1 "+
			"epoch 0 after validated/1 life 1 had been given producer 1 epoch 1", 4, 5, 6)},
		{props.SeenOnce(out, "reader"), proptest.One("in/0@5 (id ev-1) was seen at "+
			"learning.progress.validated/0@0 by reader/0 and at "+
			"learning.progress.validated/1@0 by reader/0", 1, 2)},
	})
}

func TestDrainsEdges(t *testing.T) {
	proptest.Edges(t, props.Drains("t", "g"), []proptest.Edge{
		{"never committed", "1 9s - observe log [t/0 @0 end=1 {@0 id=a}]\n",
			[]string{"the last record of t/0 is at 0, and g has no commit"}},
		{"caught up with the end", `
1 9s - observe log [t/0 @0 end=3 {@0 id=a} {@1 aborted id=b} {@2 abort}]
2 9s - observe commit group=g [t/0 @3]
`, nil},
		{"retention took all", "1 9s - observe log [t/0 @4 end=4]\n", nil},
		{"one of two partitions lags", `
1 9s - observe log [t/0 @0 end=1 {@0 id=a}]
2 9s - observe log [t/1 @0 end=2 {@0 id=b} {@1 id=c}]
3 9s - observe commit group=g [t/0 @1]
4 9s - observe commit group=g [t/1 @1]
`, []string{"the last record of t/1 is at 1, and g has committed 1"}},
		{"the offset could not be read", `
1 9s - observe log [t/0 @0 end=1 {@0 id=a}]
2 9s - observe commit group=g err=COORDINATOR_NOT_AVAILABLE
`, nil},
	})
}

func TestAllAnsweredEdges(t *testing.T) {
	proptest.Edges(t, props.AllAnswered(), []proptest.Edge{
		{"told once however often it asks", `
1 1s p/0 life 1 note ask [""/-1 {id=a}]
2 2s p/0 life 2 note ask [""/-1 {id=a}]
`, []string{"id a was asked for and never answered done"}},
		{"asked again after done", `
1 1s p/0 life 1 note ask [""/-1 {id=a}]
2 2s p/0 life 1 note answer done [""/-1 {id=a}]
3 2s p/0 life 1 note ask [""/-1 {id=a}]
`, nil},
	})
}

func TestAckedOffsetsUniqueEdges(t *testing.T) {
	proptest.Edges(t, props.AckedOffsetsUnique("t"), []proptest.Edge{
		{"one send acked twice is one", `
1 1s p/0 life 1 note send [t/-1 {id=a}]
2 2s p/0 life 1 note ack done [t/0 {@0 id=a}]
3 2s p/0 life 1 note ack done [t/0 {@0 id=a}]
`, nil},
		{"two lives are two sends", `
1 1s p/0 life 1 note send [t/-1 {id=a}]
2 2s p/0 life 1 note ack done [t/0 {@0 id=a}]
3 3s p/0 life 2 note send [t/-1 {id=a}]
4 4s p/0 life 2 note ack done [t/0 {@0 id=a}]
`, []string{"t/0@0 was acked for id a and again for id a"}},
		{"two ids", `
1 2s p/0 life 1 note ack done [t/0 {@0 id=a}]
2 2s p/0 life 1 note ack done [t/0 {@0 id=b}]
`, []string{"t/0@0 was acked for id a and again for id b"}},
		{"partitions, topics, no offset, not done", `
1 2s p/0 life 1 note ack done [t/0 {@0 id=a}]
2 2s p/0 life 1 note ack done [t/1 {@0 id=b}]
3 2s p/0 life 1 note ack done [u/0 {@0 id=c}]
4 2s p/0 life 1 note ack done [t/0 {id=d}]
5 2s p/0 life 1 note ack done [t/0 {id=e}]
6 2s p/0 life 1 note ack unknown [t/0 {@0 id=f}]
`, nil},
	})
}

func TestOneOwnerEdges(t *testing.T) {
	proptest.Edges(t, props.OneOwner(), []proptest.Edge{
		{"an older epoch of the same life", `
1 1s v/0 life 1 reply InitProducerID 1 done producer=1 epoch=3 txn=x
2 1s v/0 life 1 reply EndTxn 1 done producer=1 epoch=2 txn=x note=commit
3 1s v/0 life 1 reply EndTxn 2 done producer=2 epoch=4 txn=x note=commit
`, []string{"as producer 1 epoch 2 after v/0 life 1 had been given producer 1 epoch 3",
			"as producer 2 epoch 4"}},
		{"epochs that grow by themselves, an epoch that was given late, and began anew", `
1 1s v/0 life 1 request InitProducerID 1 txn=x
2 1s v/1 life 1 request InitProducerID 1 txn=x
3 1s v/1 life 1 reply InitProducerID 1 done of=2 producer=1 epoch=1 txn=x
4 2s v/0 life 1 reply InitProducerID 1 unknown of=1 producer=1 epoch=0 txn=x
5 3s v/1 life 1 reply EndTxn 1 done producer=1 epoch=1 txn=x note=commit
6 3s v/1 life 1 reply EndTxn 2 done producer=1 epoch=2 txn=x note=commit
7 4s v/0 life 2 reply InitProducerID 1 done producer=2 epoch=0 txn=x
8 4s v/0 life 2 reply EndTxn 1 done producer=2 epoch=0 txn=x note=commit
`, nil},
		{"aborts, refusals, other ids and ids that nobody was given", `
1 1s v/0 life 1 reply InitProducerID 1 done producer=1 epoch=3 txn=x
2 1s v/1 life 1 reply EndTxn 1 done producer=1 epoch=2 txn=x note=abort
3 1s v/1 life 1 reply EndTxn 2 not-done err=PRODUCER_FENCED producer=1 epoch=2 txn=x note=commit
4 1s v/1 life 1 reply InitProducerID 1 not-done err=CONCURRENT_TRANSACTIONS txn=x
5 1s v/1 life 1 reply EndTxn 3 done producer=7 epoch=0 txn=y note=commit
6 1s v/1 life 1 reply InitProducerID 2 done producer=9 epoch=0
7 1s v/0 life 1 reply EndTxn 1 done producer=1 epoch=3 txn=x note=commit
`, nil},
	})
}

func TestSeenOnceEdges(t *testing.T) {
	proptest.Edges(t, props.SeenOnce("out", "reader"), []proptest.Edge{
		{"two readers, each at another offset", `
1 1s reader/0 life 1 note seen [out/0 {@1 id=a from=in/0@0}]
2 1s reader/1 life 1 note seen [out/0 {@4 id=a from=in/0@0}]
`, []string{"in/0@0 (id a) was seen at out/0@1 by reader/0 and at out/0@4 by reader/1"}},
		{"an aborted copy does not count, before or after", `
1 1s reader/0 life 1 note seen [out/0 {@0 id=a from=in/0@0}]
2 1s reader/0 life 1 note seen [out/0 {@2 id=a from=in/0@0}]
3 1s reader/0 life 1 note seen [out/0 {@4 id=a from=in/0@0}]
4 9s - observe log [out/0 @0 end=6 {@0 aborted id=a} {@1 abort} {@2 id=a} {@3 commit} {@4 aborted id=a} {@5 abort}]
`, nil},
		{"origins, none, other processes and topics", `
1 1s reader/0 life 1 note seen [out/0 {@0 id=a from=in/0@0}]
2 1s reader/0 life 1 note seen [out/0 {@1 id=a from=in/1@0}]
3 1s reader/0 life 1 note seen [out/0 {@2 id=a}]
4 1s reader/0 life 1 note seen [out/0 {@3 id=a}]
5 1s peek/0 life 1 note seen [out/0 {@4 id=a from=in/0@0}]
6 1s reader/0 life 1 note seen [u/0 {@5 id=a from=in/0@0}]
`, nil},
	})
}

func TestDeprecatedSometimes(t *testing.T) {
	proptest.Sometimes(t, []proptest.Sight{
		{props.SometimesPaused(), "1 1s l/0 life 1 pause\n", "1 1s l/0 life 1 resume\n"},
		{
			props.SometimesLostReply(),
			"1 1s l/0 life 1 return put 1 unknown key=k\n",
			`
1 1s l/0 life 1 return put 1 unknown err=timeout key=k
2 1s l/0 life 1 note ack unknown [t/0 {id=a}]
`,
		},
		{
			props.SometimesServerCrash(),
			"1 1s a/0 life 1 fault note=\"database a/0 life 1 at call claim 1 crashes\"\n",
			"1 1s a/0 life 1 fault note=\"outage a/0 life 1 at request Produce 1 for 2s\"\n",
		},
		{
			props.SometimesStaleGeneration(),
			"1 1s v/0 life 1 reply TxnOffsetCommit 1 unknown group=g txn=x " +
				"[t/0 @1 err=STALE_MEMBER_EPOCH]\n",
			`
1 1s v/0 life 1 request OffsetCommit 1 not-done group=g [t/0 @1]
2 1s v/0 life 1 reply OffsetCommit 1 not-done of=1 group=g [t/0 @1 err=ILLEGAL_GENERATION]
3 1s v/0 life 1 reply Heartbeat 1 not-done err=ILLEGAL_GENERATION group=g
4 1s v/0 life 1 reply TxnOffsetCommit 1 not-done group=g txn=x [t/0 @1 err=PRODUCER_FENCED]
`,
		},
		{
			props.SometimesRebalanceInTransaction("g"),
			`
1 1s v/0 life 1 request Produce 1 producer=1 epoch=0 txn=x [t/0 seq=0]
2 1s v/0 life 1 reply ConsumerGroupHeartbeat 1 done group=g member=m1 gen=2 [t/0] note=assignment
`,
			`
1 1s v/0 life 1 request JoinGroup 1 group=g
2 1s v/0 life 1 request Produce 1 producer=1 epoch=0 txn=x [t/0 seq=0]
3 1s v/0 life 1 reply ConsumerGroupHeartbeat 1 done group=g member=m1 gen=2
4 1s v/0 life 1 reply JoinGroup 1 done group=h
5 1s v/1 life 1 reply JoinGroup 1 done group=g
6 1s v/0 life 1 reply EndTxn 1 done producer=1 epoch=0 txn=x note=abort
7 1s v/0 life 1 request JoinGroup 2 group=g
`,
		},
	})
}

func TestDrainsLateCommit(t *testing.T) {
	history := func(first, outcome string) string {
		return `
1 1s p/0 life 1 reply OffsetCommit 2 done group=g [t/0 ` + first + `]
2 2s p/0 life 1 request OffsetCommit 1 ` + outcome + `group=g [t/0 @1]
3 2s p/0 life 1 reply OffsetCommit 1 unknown of=2 group=g [t/0 @1]
4 9s - observe log [t/0 @0 end=2 {@0 id=a} {@1 id=b}]
5 9s - observe commit group=g [t/0 @1]
`
	}
	proptest.Edges(t, props.Drains("t", "g"), []proptest.Edge{
		{"the client had given up on it", history("@2", "unknown "), nil},
		{"the program went back", history("@2", ""), []string{"g has committed 1"}},
		{"the group never reached the end", history("@1", "unknown "), []string{"g has committed 1"}},
	})
}
