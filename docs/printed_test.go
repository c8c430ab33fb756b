package docs

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// released returns the addresses that messages of releases print. They must work for as long as those releases are in use.
func released() []string {
	all := []string{
		"docs/exec.md", "docs/reach.md", "docs/verdicts.md#rules",
		"docs/tutorials/exec.md", "docs/explanations/reach.md", "docs/guides/containers.md",
		"docs/explanations/limits.md", "docs/guides/ci.md", "docs/guides/live.md", "docs/guides/pipelines.md",
		"docs/guides/producers.md", "docs/guides/upgrading.md",
	}
	for cause := range strings.FieldsSeq(releasedCauses) {
		all = append(all, "docs/causes.md#"+cause)
	}
	return all
}

const releasedCauses = `
commits-first confirms-first resumes-too-late does-not-wait-for-the-response goes-on-after-an-error gives-up-after-some-tries
weak-acks no-flush-at-shutdown dual-write marker-before-the-work a-write-that-is-not-idempotent a-short-memory-of-duplicates
an-idempotency-key-that-collides a-stale-write-after-a-rebalance a-poison-record a-consumer-that-stops-while-its-process-lives
no-progress-after-an-error members-that-evict-each-other commits-without-any-write an-event-before-its-commit
passes-a-number-that-commits-later state-without-a-changelog no-commit-for-a-skipped-record commits-one-too-low
waits-at-a-gap-in-the-offsets starts-at-the-end a-new-group-at-each-start two-programs-share-a-group
commits-to-a-topic-that-it-does-not-read removes-its-data-at-each-start how-the-cures-are-tested`

var address = regexp.MustCompile(`\bdocs/[\w/-]+\.md(#[\w-]+)?`)

// TestAddresses wants each address that a message prints, or that a comment names, to lead to a page and a heading.
// TestEachCauseHasATestAndASection in sim/story does that for the causes, whose addresses are computed.
func TestAddresses(t *testing.T) {
	named := map[string][]string{"a release": released()}
	for path, text := range files(t, ".go") {
		named[path] = address.FindAllString(text, -1)
	}
	for by, all := range named {
		for _, a := range all {
			page, anchor, _ := strings.Cut(a, "#")
			if _, err := os.Stat("../" + page); err != nil {
				t.Errorf("%s names %s, which does not exist", by, page)
			} else if anchor != "" && !slices.Contains(anchors(t, "../"+page), anchor) {
				t.Errorf("%s names %s, but the page has no such heading", by, a)
			}
		}
	}
}
