package model

// The Ops of the notes about the health check of a process. Each probe has one for its begin, and one for its result.
const (
	ProbeSent = "probe-sent"
	Healthy   = "healthy"
	Unhealthy = "unhealthy" // Note says why, such as "status 503"
)

// StartupProbe begins the Note of a result of that probe. Other results are of the liveness probe.
const StartupProbe = "startup probe"

// FailedHealthCheck is the Note of a [Stop] with which the test restarts an unhealthy process.
const FailedHealthCheck = "failed its health check"

// IsHealthRestart reports whether e is such a [Stop].
func (e *Event) IsHealthRestart() bool { return e.Kind == Stop && e.Note == FailedHealthCheck }
