package exec

import (
	"cmp"
	"fmt"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/live/run/supervise"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/waits"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
)

// waitDescriber says in words what a run waits for.
type waitDescriber struct {
	setup    *runSetup
	progress *runProgress
	advisor  *startupAdvisor // nil after discovery
	// waitingForRecordsSince is when the run last waited for something else than its records.
	waitingForRecordsSince time.Duration
}

func (r *waitDescriber) updateWaitingForRecordsSince(s supervise.Status, isStopped bool) {
	if isStopped || !s.Ready() || r.progress.activity.hasDrained() {
		r.waitingForRecordsSince = s.Now
	}
}

// absoluteTime returns a time of a run on the clock.
func absoluteTime(s supervise.Status, at time.Duration) time.Time { return time.Now().Add(at - s.Now) }

// describeCurrentWait returns what a run waits for, if its consumer has not stopped.
func (r *waitDescriber) describeCurrentWait(s supervise.Status) waits.Wait {
	processes, stream := &r.progress.processes, &r.progress.replication
	isStarting := !processes.isReadyForInput && !s.Drained && !r.progress.activity.hasDrained()
	streamsWithoutInput := !r.setup.hasInput() && stream.isStreaming
	memberStart, awaitsMember := r.describePipelineStartWait()
	switch crashes := processes.crashLoop(); {
	case crashes != nil && s.Now >= s.Calm:
		return r.describeCrashLoopWait(s, crashes)
	case s.Now < s.Calm:
		return describeLongFaultWait()
	case len(processes.terminating) > 0:
		return waits.Wait{
			For: "the program to end after SIGTERM",
			Advice: fmt.Sprintf("The test kills it after %v, unless --health states another grace period. "+
				"A program that exits sooner shortens this", engine.Grace),
		}
	case awaitsMember:
		return memberStart
	case processes.isReadyForInput && (stream.awaitsWALStreamStart() || streamsWithoutInput), s.Ready() && stream.awaitsLSNAck():
		return r.describeReplicationWait()
	case isStarting || !r.setup.hasInput():
		return r.describeProgramStartWait(s)
	case r.setup.world.Hop.Probe != nil:
		return waits.Wait{For: r.setup.world.Hop.Probe.Purpose, State: "That shows for how long each run must wait"}
	case s.Deploying:
		return waits.Wait{For: "the new process of a deploy to join its group"}
	case !s.Answered:
		return waits.Wait{For: "responses to its requests", More: r.quoteNewestLog}
	case !s.Fed && r.setup.spec.Schedule.Idle() > 0 && r.progress.processes.gotInput:
		return waits.Wait{For: "the end of the quiet time"}
	case r.awaitsFlush(s):
		return waits.Wait{For: "the program's next flush", State: "It " + r.setup.timing().String(), Advice: r.setup.timing().Advice()}
	case !s.Fed:
		return waits.Wait{For: "the program to read all partitions and get its input"}
	case r.setup.config.isPipeline() && r.progress.pipeline.hasUncommittedRecords:
		return waits.Wait{
			For: "each program to commit its records", Since: absoluteTime(s, max(s.Advanced, s.Calm)), More: r.quoteNewestLog,
		}
	case r.setup.endsWhenIdle():
		return waits.Wait{
			For: "the output to rest", Since: absoluteTime(s, max(s.Advanced, s.Calm)),
			State: fmt.Sprintf("No commit says when the program is done, so nothing counts as missing before %v without a write",
				r.setup.world.Rest.Long),
			Advice: r.setup.config.adviceUnlessFlagSet("rest", "If it never pauses for so long, add a shorter --rest"),
		}
	case r.progress.activity.hasDrained():
		return describeLateWriteWait(r.progress, r.setup.longWait())
	}
	return r.describeOffsetCommitWait(s)
}

// awaitsFlush reports whether a slow program has records, and is not late with them.
func (r *waitDescriber) awaitsFlush(s supervise.Status) bool {
	timing := r.setup.timing()
	return timing.Period > 0 && r.progress.processes.gotInput && r.progress.timeWithoutProgress(s) < timing.UntilNextFlush(0)
}

func (r *waitDescriber) quoteNewestLog() string {
	return waits.Quote(r.setup.readLog(r.progress.processes.lastStartedReplica, r.progress.processes.newestLife))
}

// shortProgressText says how much of its input a run has processed, or "" before the input.
func (r *waitDescriber) shortProgressText(s supervise.Status) string {
	all := r.progress.activity.inputRecords()
	switch {
	case all == 0 || !r.progress.processes.gotInput:
		return ""
	case !r.progress.activity.triedCommit:
		return fmt.Sprintf("%d of %d written", r.progress.activity.writtenRecords, all)
	case r.progress.activity.writtenRecords == 0: // sums have no IDs
		return fmt.Sprintf("%d of %d committed", r.progress.committedRecords(s), all)
	}
	return fmt.Sprintf("%d written, %d of %d committed", r.progress.activity.writtenRecords, r.progress.committedRecords(s), all)
}

// progressSentence says how far the program is.
func (r *waitDescriber) progressSentence(s supervise.Status) string {
	text := fmt.Sprintf("It has committed %d of %d records", r.progress.committedRecords(s), r.progress.activity.inputRecords())
	if r.progress.activity.writtenRecords > 0 { // sums have no IDs
		text += fmt.Sprintf(", and written %d", r.progress.activity.writtenRecords)
	}
	return text
}

// describeLongFaultWait is the wait for the end of a long fault, such as an outage.
func describeLongFaultWait() waits.Wait {
	return waits.Wait{For: "the end of a fault", State: "That is normal: such a fault must outlast the timeouts of clients"}
}

func describeLateWriteWait(p *runProgress, timeout time.Duration) waits.Wait {
	return waits.Wait{
		For: "late writes", Since: cmp.Or(p.activity.allCommittedAt, p.activity.lastWriteAt),
		State: fmt.Sprintf("All records are committed, but a buffer or an outbox relay may still write. The first run, and one that "+
			"lacks something, ends after %v without a write", p.extendTimeoutForRetries(timeout)),
	}
}

func (r *waitDescriber) describeStoppedConsumerWait(s supervise.Status, stop waits.Stop) waits.Wait {
	w := waits.Wait{
		For: "a consumer that seems to have stopped", Since: absoluteTime(s, stop.At), Count: r.shortProgressText(s),
		State: fmt.Sprintf("Suspicion: the process lives, but it %s. %s", stop.Text(), r.progressSentence(s)),
		Advice: fmt.Sprintf("It may only back off, so the test waits up to %v. A program that exits when its consumer stops "+
			"is restarted at once", r.progress.stuckTimeout()),
		More: func() string {
			log := r.setup.readLog(stop.Proc, stop.Life)
			if task := waits.StoppedTask(log); task != "" {
				return "\n  " + task + waits.Quote(log)
			}
			return waits.Quote(log)
		},
	}
	if r.progress.observed.IsKafkaConnect {
		w.Advice = fmt.Sprintf("The test waits up to %v for the task to come back", r.progress.stuckTimeout())
	}
	return w
}

func (r *waitDescriber) describeCrashLoopWait(s supervise.Status, c *crashSeries) waits.Wait {
	return waits.Wait{
		For: c.programName() + ", which keeps exiting", Since: absoluteTime(s, max(c.firstAt, s.Calm)),
		State:  fmt.Sprintf("It has ended %d times without progress", c.count),
		Urgent: r.setup.isDiscoveryRun() && c.replicaName == relayProc, // it may only need the tables of a program that still starts
		More:   func() string { return waits.Quote(r.setup.readLog(c.replicaName, c.lastLife)) },
	}
}

func (r *waitDescriber) describeProgramStartWait(s supervise.Status) waits.Wait {
	processes := &r.progress.processes
	w := waits.Wait{For: "the program to start", Since: absoluteTime(s, processes.startedAt), State: "It has not begun to take input"}
	switch {
	case processes.lastStartedReplica == "": // the time so far was that of --reset
		w.Since = time.Time{}
	case !r.setup.hasInput() && r.advisor != nil:
		w.State += fmt.Sprintf(". The test waits up to %v%s", r.setup.startOptions.startTimeout(),
			r.setup.config.adviceUnlessFlagSet("start-timeout", " (--start-timeout)"))
		w.More, w.Advice = r.advisor.describeRunSoFar, r.advisor.httpInputAdvice()
	case processes.sentJoinGroup:
		w.For, w.Since = "the group to assign partitions", absoluteTime(s, max(processes.sentJoinGroupAt, s.Calm))
		w.Advice = "It may wait for an earlier member. A lower session.timeout.ms shortens this"
	default:
		w.State += ". Each run and each restart needs this time. A quicker start or more cores shorten the test"
	}
	return w
}

// describePipelineStartWait returns the wait for the start of a program of a pipeline, if there is one.
func (r *waitDescriber) describePipelineStartWait() (waits.Wait, bool) {
	pipeline := &r.progress.pipeline
	name := pipeline.programStillStarting(pipeline.startups)
	if !r.setup.hasInput() {
		name, _ = pipeline.firstUnreadyProgram()
		if name == "" {
			return waits.Wait{For: "the end of the run without input"}, r.setup.config.isPipeline()
		}
	}
	advice := ""
	if r.advisor != nil {
		advice = r.advisor.pipelinePortAdvice(name)
	}
	return waits.Wait{
		For: name + " to start", State: "The input comes when all programs are ready", Advice: advice, Urgent: advice != "",
		More: func() string { return waits.Quote(r.setup.readLog(engine.Replica(name, 0), 1)) },
	}, name != ""
}

// describeReplicationWait is the wait for the replication stream to begin, or for its confirmation.
func (r *waitDescriber) describeReplicationWait() waits.Wait {
	if r.progress.replication.awaitsWALStreamStart() || !r.setup.hasInput() {
		return waits.Wait{
			For: "the replication stream to begin", State: "The input comes after that",
			More: func() string { return waits.Quote(r.setup.readLog(relayProc, 1)) },
		}
	}
	return waits.Wait{
		For: "a confirmation of the replication stream", Since: r.progress.replication.firstChangeAt,
		Advice: "If it comes by a timer, set that to about a second for the test: status_interval in psycopg2, " +
			"offset.flush.interval.ms in Kafka Connect",
	}
}

// describeOffsetCommitWait is the wait for a program that reads, and has not committed all records.
func (r *waitDescriber) describeOffsetCommitWait(s supervise.Status) waits.Wait {
	a := r.progress.activity
	writesNoIDs := a.writtenRecords == 0 && a.writesVisibleInRequests
	lacksFirstCommit := !a.triedCommit && a.writtenRecords > 0
	mayBeDoneWriting := a.wroteAllRecords() || writesNoIDs || lacksFirstCommit
	hasFaults := len(r.setup.spec.Schedule.Faults) > 0
	commitRefused := r.progress.processes.lastCommitRefusedByFault
	expectsLateCommit := !hasFaults || commitRefused || r.setup.discovered.CommitsRarely

	w := waits.Wait{
		Since: absoluteTime(s, max(s.Now-r.progress.timeWithoutProgress(s), r.waitingForRecordsSince)), State: r.progressSentence(s),
	}
	switch {
	case time.Since(w.Since) < waits.Long/2:
		w.For, w.Since = "the program to process its records", time.Time{}
		w.State += r.setup.config.adviceUnlessFlagSet("records", ". It makes progress. Fewer --records shorten each run")
	case mayBeDoneWriting && expectsLateCommit:
		w.For = "a commit"
		if hasFaults && commitRefused {
			w.State += ". A fault has made its last commit fail, so it gets time to try again"
		} else {
			w.Advice = r.commitAdvice()
		}
	case r.advisor != nil:
		w.For, w.More = "a write or a commit", r.advisor.describeRunSoFar
		if r.progress.observed.IsKafkaConnect {
			w.Advice = r.commitAdvice()
		}
	default:
		w.For, w.More = "the program to go on", r.quoteNewestLog
		w.Advice = fmt.Sprintf("It counts as stuck after %v without progress. If it backs off, a shorter pause shortens this",
			r.progress.stuckTimeout())
	}
	return w
}

func (r *waitDescriber) commitAdvice() string {
	if r.progress.observed.IsKafkaConnect && r.progress.tracker.Advance.Retries.WritesTable {
		return "Iceberg's sink commits every 5 minutes by default, and each run waits for it. To shorten that, set " +
			"iceberg.control.commit.interval-ms=10000 for the connector, and offset.flush.interval.ms=1000 for the worker"
	}
	if r.progress.observed.IsKafkaConnect {
		return "Kafka Connect commits by a timer, once a minute by default, and each run waits for it. To shorten that, set " +
			"offset.flush.interval.ms=1000 in the properties of the worker"
	}
	return "If the program commits by a timer, each run waits for it. To shorten that, set the timer to about a second for " +
		"the test: auto.commit.interval.ms in most clients, commit.interval.ms in Kafka Streams, offset.flush.interval.ms in Kafka Connect"
}
