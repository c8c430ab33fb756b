package props_test

import (
	"testing"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/props/proptest"
)

func TestCommitWithinResolvedEdges(t *testing.T) {
	proptest.Edges(t, props.CommitWithinResolved("t", "g", "d"), resolvedEdges)
}

var resolvedEdges = []proptest.Edge{
	{"the answer of a paused process comes after another's commit", `
1 1s world/0 life 1 reply Produce 1 done [t/0 @0 {@0 id=a}]
2 2s landing/0 life 1 call put 1 key=k digest=d1 [t/0 {@0 id=a}]
3 3s landing/1 life 1 request OffsetCommit 1 group=g [t/0 @1]
4 3s landing/1 life 1 reply OffsetCommit 1 done group=g [t/0 @1]
5 9s landing/0 life 1 return put 1 done key=k digest=d1 [t/0 {@0 id=a}]
`, nil},
	{"a call that never took effect resolves nothing", `
1 1s world/0 life 1 reply Produce 1 done [t/0 @0 {@0 id=a}]
2 2s landing/0 life 1 call put 1 not-done key=k digest=d1 [t/0 {@0 id=a}]
3 2s landing/0 life 1 return put 1 not-done err=SlowDown key=k digest=d1 [t/0 {@0 id=a}]
4 3s landing/0 life 1 request OffsetCommit 1 group=g [t/0 @1]
5 3s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @1]
6 4s landing/0 life 1 call put 2 key=k digest=d1 [t/0 {@0 id=a}]
7 4s landing/0 life 1 return put 2 done key=k digest=d1 [t/0 {@0 id=a}]
`, []string{"landing/0 committed t/0@1 when t/0@0 (id a) was in no object"}},
	{"a lost answer is a put all the same", `
1 1s world/0 life 1 reply Produce 1 done [t/0 @0 {@0 id=a}]
2 2s landing/0 life 1 return put 1 unknown key=k digest=d1 [t/0 {@0 id=a}]
3 3s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @1]
`, nil},
	{"a time-out hid the put, and a get found it", `
1 1s world/0 life 1 reply Produce 1 done [t/0 @0 {@0 id=a}]
2 2s landing/0 life 1 call putif 1 key=k digest=d1 [t/0 {@0 id=a}]
3 2s landing/0 life 1 return putif 1 unknown err=timeout key=k digest=d1 [t/0 {@0 id=a}]
4 2s landing/0 life 1 call putif 2 key=k digest=d1 [t/0 {@0 id=a}]
5 2s landing/0 life 1 return putif 2 not-done err=precondition key=k digest=d1 [t/0 {@0 id=a}]
6 2s landing/0 life 1 return get 1 done key=k digest=d1
7 3s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @1]
`, nil},
	{"a get found other bytes", `
1 1s world/0 life 1 reply Produce 1 done [t/0 @0 {@0 id=a}]
2 2s landing/0 life 1 call putif 1 key=k digest=d1 [t/0 {@0 id=a}]
3 2s landing/0 life 1 return putif 1 unknown err=timeout key=k digest=d1 [t/0 {@0 id=a}]
4 2s landing/0 life 1 return get 1 done key=k digest=d0
5 3s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @1]
`, []string{"landing/0 committed t/0@1 when t/0@0 (id a)"}},
	{"a refused commit passes nothing", `
1 1s world/0 life 1 reply Produce 1 done [t/0 @0 {@0 id=a}]
2 3s landing/0 life 1 reply OffsetCommit 1 not-done group=g [t/0 @1 err=ILLEGAL_GENERATION]
3 3s landing/0 life 1 request OffsetCommit 2 not-done group=g [t/0 @1]
4 3s landing/0 life 1 reply OffsetCommit 2 done group=h [t/0 @1]
`, nil},
	{"dead letter before, after and refused", `
1 1s world/0 life 1 reply Produce 1 done [t/0 @0 {@0 id=a} {@1 id=b}]
2 2s landing/0 life 1 reply Produce 1 unknown [d/0 @0 {@0 id=x from=t/0@0}]
3 2s landing/0 life 1 reply Produce 2 not-done [d/0 err=NOT_ENOUGH_REPLICAS {id=x from=t/0@1}]
4 3s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @1]
5 3s landing/0 life 1 reply OffsetCommit 2 done group=g [t/0 @2]
6 4s landing/0 life 1 reply Produce 3 done [d/0 @1 {@1 id=x from=t/0@1}]
`, []string{"landing/0 committed t/0@2 when t/0@1 (id b)"}},
	{"a gap is told once, the next one too", `
1 1s world/0 life 1 reply Produce 1 done [t/0 @0 {@0 id=a} {@1 id=b}]
2 3s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @1]
3 3s landing/0 life 1 reply OffsetCommit 2 done group=g [t/0 @2]
4 4s landing/0 life 1 return put 1 done key=k digest=d1 [t/0 {@0 id=a}]
5 5s landing/0 life 1 reply OffsetCommit 3 done group=g [t/0 @2]
`, []string{"committed t/0@1 when t/0@0 (id a)", "committed t/0@2 when t/0@1 (id b)"}},
	{"markers, aborted data, holes and what retention took are no gaps", `
1 3s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @7]
2 9s - observe log [t/0 @2 end=7 {@1 id=a} {@2 commit} {@3 aborted id=b} {@4 abort}]
`, nil},
	{"a hole or reject line alone resolves nothing", `
1 1s landing/0 life 1 return put 1 done key=k digest=d1 [t/0 {@0 hole}]
2 2s landing/0 life 1 return put 2 done key=l digest=d2 [t/1 {@0 reject}]
3 3s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @1] [t/1 @1]
4 9s - observe log [t/0 @0 end=1 {@0 id=a}]
5 9s - observe log [t/1 @0 end=1 {@0 id=b}]
`, []string{"t/0@0 (id a)", "t/1@0 (id b)"}},
	{"the end, and past it", `
1 3s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @0]
2 3s landing/0 life 1 reply OffsetCommit 2 done group=g [t/0 @1]
3 9s - observe log [t/0 @0 end=0]
`, []string{"landing/0 committed t/0@1, past the end of the log at 0"}},
	{"aborted or not, a transaction's records need the audit", `
1 1s p/0 life 1 reply Produce 1 done txn=x [t/0 @0 {@0 id=a}]
2 3s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @1]
`, nil},
}

func TestCommitMonotonicEdges(t *testing.T) {
	const twoLate = `
1 1s landing/0 life 1 request OffsetCommit 1 group=g [t/0 @3]
2 1s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @3]
3 2s landing/0 life 1 request OffsetCommit 2 group=g [t/0 @5]
4 2s landing/0 life 1 reply OffsetCommit 2 done group=g [t/0 @5]
5 3s landing/0 life 1 request OffsetCommit 3 group=g [t/0 @9]
6 3s landing/0 life 1 reply OffsetCommit 3 done group=g [t/0 @9]
7 4s landing/0 life 1 request OffsetCommit 4 unknown group=g [t/0 @3]
8 4s landing/0 life 1 reply OffsetCommit 4 unknown group=g [t/0 @3]
9 5s landing/0 life 1 request OffsetCommit 5 unknown group=g [t/0 @5]
10 5s landing/0 life 1 reply OffsetCommit 5 unknown group=g [t/0 @5]
11 9s - observe commit group=g `
	proptest.Edges(t, props.CommitMonotonic("g"), []proptest.Edge{
		{"the answer of a paused process comes late", `
1 1s landing/0 life 1 request OffsetCommit 1 group=g [t/0 @5]
2 2s landing/1 life 1 request OffsetCommit 1 group=g [t/0 @9]
3 2s landing/1 life 1 reply OffsetCommit 1 done group=g [t/0 @9]
4 8s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @5]
`, nil},
		{"a zombie asks late and is let through", `
1 1s landing/0 life 1 request OffsetCommit 1 group=g gen=-1 [t/0 @5]
2 2s landing/1 life 1 request OffsetCommit 1 group=g [t/0 @9]
3 2s landing/1 life 1 reply OffsetCommit 1 done group=g [t/0 @9]
4 8s landing/0 life 1 request OffsetCommit 2 group=g gen=-1 [t/0 @5]
5 8s landing/0 life 1 reply OffsetCommit 2 unknown group=g gen=-1 [t/0 @5]
`, []string{"landing/0 committed t/0@5 after 9 had been committed"}},
		{"partitions, groups and refusals", `
1 1s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @5]
2 1s landing/0 life 1 reply OffsetCommit 2 done group=g [t/1 @4] [u/0 @4]
3 1s landing/0 life 1 reply OffsetCommit 3 done group=h [t/0 @4]
4 1s landing/0 life 1 reply OffsetCommit 4 not-done err=NOT_COORDINATOR group=g [t/0 @4]
5 1s landing/0 life 1 reply OffsetCommit 5 not-done group=g [t/0 @4 err=ILLEGAL_GENERATION]
`, nil},
		{"the audit finds the last late request", twoLate + "[t/0 @5]\n", nil},
		{"the audit finds an earlier one", twoLate + "[t/0 @3]\n", []string{"the audit found t/0@3 after 9 had been committed"}},
		{"the audit finds less", `
1 1s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @5]
2 9s - observe commit group=g [t/0 @4]
`, []string{"the audit found t/0@4 after 5 had been committed"}},
		{"the offset expired", `
1 1s landing/0 life 1 reply OffsetCommit 1 done group=g [t/0 @5]
2 9s - observe commit group=g [t/0]
`, nil},
	})
}
