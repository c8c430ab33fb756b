package supervise

import (
	"os"

	"github.com/hopcheck/hopcheck/sim/engine"
)

// hideTokens takes the tokens out of the URLs in the log of a process that has ended. A log that cannot be cleaned is
// removed.
func hideTokens(path string) {
	text, err := os.ReadFile(path)
	if clean := engine.WithoutTokens(string(text)); clean != string(text) {
		err = os.WriteFile(path, []byte(clean), 0o600)
	}
	if err != nil {
		_ = os.Remove(path)
	}
}
