package model

// AcksOne is the Setting of a Produce that only the leader has to acknowledge.
const AcksOne = "acks=1"

// Acks returns the setting acks of a Produce: "0", "1" or "all". Histories of format version 1 have "all" for "1".
func (e *Event) Acks() string {
	switch {
	case e.Note == "acks=0":
		return "0"
	case e.Setting == AcksOne:
		return "1"
	}
	return "all"
}
