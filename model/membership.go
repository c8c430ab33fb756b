package model

// Assigns reports whether e is a response that gives a member of a group its partitions.
func (e *Event) Assigns() bool {
	return e.Kind == Reply && e.Err == "" && (e.Op == "SyncGroup" || e.Op == "ConsumerGroupHeartbeat" && e.Note == "assignment")
}

// MembershipErrors returns the errors for the commit of a member whose group has gone on without it.
func MembershipErrors() []string {
	return []string{"UNKNOWN_MEMBER_ID", "ILLEGAL_GENERATION", "STALE_MEMBER_EPOCH", "FENCED_MEMBER_EPOCH", "REBALANCE_IN_PROGRESS"}
}
