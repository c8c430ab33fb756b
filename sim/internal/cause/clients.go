package cause

import "github.com/hopcheck/hopcheck/model"

// ForClient returns the Kafka client of a process as a run shows it, and the setting of that client that cures a cause.
// Both are "" if the client is not known, or if none of its defaults leads to this cause.
func ForClient(h *model.History, proc, cause string) (client, setting string) {
	return "", ""
}
