package check

// Promise is another name for Property.
//
// Deprecated: Use [Property].
type Promise = Property
