package supervise

import (
	"os"

	"github.com/hopcheck/hopcheck/sim/support/secret"
)

// hideTokens takes credentials out of the log of a process that has ended. A log that cannot be cleaned is removed.
func hideTokens(path string) {
	text, err := os.ReadFile(path)
	if clean := secret.Text(string(text)); clean != string(text) {
		err = os.WriteFile(path, []byte(clean), 0o600)
	}
	if err != nil {
		_ = os.Remove(path)
	}
}
