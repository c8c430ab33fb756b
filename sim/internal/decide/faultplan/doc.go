// Package faultplan plans the schedules that fill the table of a campaign. It reads only histories, so simulation and live
// mode share it.
//
// A run without faults shows the kinds of request. For each kind, the plan picks one request at which much is at
// stake, and aims each kind of fault at it. A run with a fault may show further kinds, such as a retry. The plan then
// adds a second fault to the schedule of that run.
//
// Each run of a hop also shows crash states: see package crashes. A state that no kill has met gets one. For real processes, these kills
// replace those before a write, and those in retries, shutdowns and rebalances. A program keeps all kills if its requests do not show
// all that it stores: with --state, --sink, logical replication, or a commit before any write.
//
// # How far a plan goes
//
//   - If one record causes several requests of one kind, each of them is refused, and the first three get all other faults too.
//   - Real processes are slow. So they get fewer faults at retries, at dead letters, and at requests that only a flood causes.
//   - The first kills go where a record is committed but not yet stored. Then come the other crash states, the pairs of neighbouring
//     records, and the states that only a fault causes: up to 48 of each group.
//   - Recovery has a run for each pair of request kinds: a kill at the first, and one at the second after the restart or the takeover.
//     Real processes get at most 48 such runs, or 4 if the program reads nothing back.
//   - A server is down at each restart. It is down at the very first start only in a simulation, or if the program sets something up
//     there, and never for a program that may skip the records from before that start.
//   - Most runs have one broker, because a poll then mixes partitions, which shows more wrong commits. Input goes on while a broker or
//     a partition fails, unless the results may depend on the time.
//   - The number of partitions does not vary if the user has stated it, or if the program creates topics or chooses partitions itself.
//   - No request gets an error that a correct program may read as "already stored". So an INSERT gets a constraint violation only if it
//     has ON CONFLICT or ON DUPLICATE KEY, or if its table has a CHECK or a foreign key.
//
// # Reading order
//
// recipes.go: the columns, and their faults with times and likelihood; a new one is a row there. plan.go: which run,
// and when. settings.go: which come first because of the program's settings. times.go: how long faults last on each clock.
// core.go: which of them no test leaves out. lasting.go: which go on while the program tries again.
// trial.go: at which request they aim. point.go: how a schedule names it. goal.go: whether a run counts for its cell, and the
// next try. conditions.go: what must happen meanwhile. failed_commit.go: and after a commit.
// rows.go: the table, with its error paths and gaps. steps.go: the requests in a history.
// names.go: their kinds. faults.go: from a recipe to faults. states.go: the crash states, and what kills
// have done there. kills.go: the trials for them. records.go: a refusal for each record.
// restarts.go: processes that end after several commits. recovery.go: faults for their successors. restore.go: state that
// these read from a topic. follow_ups.go: kills that show what an earlier fault has left behind.
// cluster.go: brokers and partitions that fail, and other numbers of partitions. start.go: servers that are away at the start. past_end.go: a kill after a commit past the end of the log.
// slow.go: faults for a program that collects records. midnight.go: the end of a day. met.go: which writes have met a kill and a refusal.
// late_requests.go: whether a service accepts requests again. omissions.go: what the plan leaves out.
// reader.go: the requests of a run, for package growth.
package faultplan
