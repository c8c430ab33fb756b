package deployment

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/hopcheck/hopcheck/sim/internal/facts/health"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
)

// Times are those of a probe. A field that is 0 has the default of Kubernetes.
type Times struct {
	health.Times
	// Unknown names a setting whose value cannot be read, or is "".
	Unknown string
	// Doubt says why the grace period is a guess, or is "".
	Doubt string
	// Differ says that another container of the program has other times.
	Differ bool
}

// Compare orders times by how late they restart a process.
func (t Times) Compare(other Times) int {
	a, b := health.Probe{Times: t.Times}, health.Probe{Times: other.Times}
	return cmp.Or(cmp.Compare(a.UntilSIGTERM(), b.UntilSIGTERM()), cmp.Compare(a.UsedTimes().Grace, b.UsedTimes().Grace))
}

// For returns the times for the key health of a probe, and why they are a guess, or "".
func (t Times) For(p Probe) (times health.Times, doubt string) {
	times = t.Times
	if p.Command != "" && times.Timeout <= health.CommandTimeout { // less is too short while runs share the cores
		times.Timeout = 0
	}
	if p == (Probe{}) {
		times = health.Times{Grace: times.Grace}
	}
	if _, err := health.Parse(p.String() + times.String()); err != nil {
		return health.Times{}, "no test can use its times" + times.String()
	}
	switch {
	case t.Unknown != "":
		doubt = "the value of its " + t.Unknown + " is unknown"
	case t.Differ:
		doubt = "other containers of the program have other times"
	default:
		doubt = t.Doubt
	}
	return times, doubt
}

const graceKey = "terminationGracePeriodSeconds"

// shortestGrace is what the kubelet gives a container at least.
const shortestGrace = 2 * time.Second

// timesOf returns those of a probe, without a grace period.
func timesOf(probe any) (t Times) {
	seconds := func(key string) time.Duration { return t.seconds(key, at(probe, key)) }
	t.Period = seconds("periodSeconds")
	t.Threshold = t.number("failureThreshold", at(probe, "failureThreshold"))
	t.Timeout = seconds("timeoutSeconds")
	t.Delay = seconds("initialDelaySeconds")
	return t
}

func (t *Times) number(key string, value any) int {
	n, err := strconv.ParseInt(asText(value), 10, 32)
	if value != nil && (err != nil || n < 0) {
		t.Unknown = cmp.Or(t.Unknown, key)
		return 0
	}
	return int(n)
}

func (t *Times) seconds(key string, value any) time.Duration {
	return time.Duration(t.number(key, value)) * time.Second
}

// takeGrace sets the time from SIGTERM to SIGKILL. The kubelet runs the preStop hook before SIGTERM, and counts it towards the grace
// period. ofPod is nil if the pod states none.
func (t *Times) takeGrace(ofPod any, container object) {
	ofProbe := at(container, "livenessProbe", graceKey)
	if ofProbe != nil && asText(ofProbe) != asText(ofPod) {
		t.Doubt = "its probe has another grace period than its pod"
	}
	t.Grace = t.seconds(graceKey, ofPod)
	isStated := t.Grace > 0 || asText(ofPod) == "0"
	if hook := t.preStop(at(container, "lifecycle", "preStop")); isStated {
		t.Grace = max(t.Grace-hook, shortestGrace)
	} else if hook > 0 {
		t.Grace = max(health.Probe{}.UsedTimes().Grace-hook, shortestGrace)
	}
}

var (
	// sleepCommand has its time in a group.
	sleepCommand = re(`(?:^|[\s;&/])sleep ([\d.]+[smh]?)(?:$|[\s;&])`)
	onlySleeps   = re(`^((\S*/)?(ba|a)?sh -\w*c )?(\S*/)?sleep [\d.]+[smh]?;?$`)
	sendsSignal  = re(`\b(p?kill|killall)\b`)
)

// preStop returns for how long a hook sleeps before the program gets SIGTERM.
func (t *Times) preStop(hook any) (all time.Duration) {
	if sleep := at(hook, "sleep"); sleep != nil {
		return t.seconds("preStop", at(sleep, "seconds"))
	}
	command := strings.TrimSpace(strings.Join(texts(at(hook, "exec", "command")), " "))
	if len(asObject(hook)) > 0 && !onlySleeps.MatchString(command) {
		t.Doubt = "the test does not run its preStop hook, which may take more of the grace period"
	}
	if signal := sendsSignal.Compiled().FindStringIndex(command); signal != nil {
		command = command[:signal[0]]
	}
	for _, text := range repo.Groups(sleepCommand, command) {
		d, err := time.ParseDuration(text)
		if err != nil {
			d, _ = time.ParseDuration(text + "s") // else the hook fails at once
		}
		all += d
	}
	return all
}

// dockerDefaults differ from those of Kubernetes.
var dockerDefaults = health.Times{Period: 30 * time.Second, Threshold: 3, Timeout: 30 * time.Second, Grace: 10 * time.Second}

// DockerTimes returns the times of a service whose image has a HEALTHCHECK with some options. Each value of the service replaces that
// of the image. The start period is no delay, because it ends when a probe passes.
func DockerTimes(options []string, service types.ServiceConfig) Times {
	t := Times{Times: dockerDefaults}
	for _, option := range options {
		t.takeOption(option)
	}
	replace := func(field *time.Duration, stated *types.Duration) {
		if stated != nil && *stated > 0 {
			*field = time.Duration(*stated)
		}
	}
	if check := service.HealthCheck; check != nil {
		replace(&t.Period, check.Interval)
		replace(&t.Timeout, check.Timeout)
		if check.Retries != nil && *check.Retries > 0 {
			t.Threshold = int(*check.Retries)
		}
	}
	if grace := service.StopGracePeriod; grace != nil {
		t.Grace = max(time.Duration(*grace), time.Second)
	}
	return t
}

// takeOption reads one such as "--interval=5s". Docker takes 0 for its default.
func (t *Times) takeOption(option string) {
	name, value, _ := strings.Cut(option, "=")
	value = strings.Trim(value, `"'`)
	var err error
	if field := map[string]*time.Duration{"--interval": &t.Period, "--timeout": &t.Timeout}[name]; field != nil {
		var d time.Duration
		d, err = time.ParseDuration(value)
		*field = cmp.Or(d, *field)
	} else if name == "--retries" {
		var n int
		n, err = strconv.Atoi(value)
		t.Threshold = cmp.Or(n, t.Threshold)
	}
	if err != nil {
		t.Unknown = cmp.Or(t.Unknown, name)
	}
}
