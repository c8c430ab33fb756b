package props

import "testing"

func TestComparesTimes(t *testing.T) {
	for condition, want := range map[string]bool{
		"handled < now() - interval '5 minutes'": true,
		"created_at <= $1":                       true,
		`"Inbox"."createdAt" < $1`:               true,
		"keep_until < ?":                         true,
		"part = $1 and position >= $2":           false,
		"processed and id < $1":                  false,
		"created_at <> $1":                       false,
		"body->>'date' = $1":                     false,
	} {
		if got := comparesTimes("DELETE FROM updates WHERE " + condition); got != want {
			t.Errorf("%s: got %v", condition, got)
		}
	}
}
