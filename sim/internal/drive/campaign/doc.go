// Package campaign chooses the schedules of a test, makes a failure small, and reports the result. It plays schedules by a [Runner],
// in runner.go, so simulations and live mode use the same code. It tests any world, and does not import package hop.
//
// Runs are exact in a simulation: they are fast, and a schedule always gives the same history. Those of real processes are not.
// A tally, of package claims, adds up what all runs of a hop have shown. It is nil for other worlds.
//
// # The steps
//
// Read runSteps and finishReport in campaign.go first. Each step returns its result and its error:
//
//  1. saved.go plays the schedules that saved_files.go reads. search.go and neighbours.go play similar ones.
//  2. baseline.go runs the world without faults, to see its requests. From these, plan.go and records.go plan the table, with
//     package sim/internal/decide/faultplan.
//  3. table.go fills the table. failed_cells.go begins with the cells that failed last time, and problems.go groups the failures of
//     a campaign that keeps going. postponed.go knows the failures that do not end it.
//  4. random.go plays random schedules, with package sim/internal/decide/growth. A simulation plays them in batches.go, and
//     jobs.go shares these and the runs of the table among the processes that workers.go starts.
//  5. choose.go looks for a more common fault with the same failure, such as one from package sim/internal/decide/everyday.
//  6. shrink.go and shrink_values.go make it small, with package sim/internal/decide/shrink.
//  7. report_failure.go reports the failure. bound.go finds how long its fault must last, with package sim/internal/decide/bound.
//  8. explain.go and experiment.go tell its story, and other_problems.go names further problems.
//  9. omissions.go lists all that was not tested.
//  10. facts.go and conclusion.go collect the facts and the warnings. Package sim/internal/decide/verdict decides: held, broken or not tested.
//
// If nothing has broken, a Go test adds the runs of after_pass.go.
//
// # What the steps share
//
// player.go plays a schedule, and allowed.go says which faults it may have. finding.go carries a broken property from step to step.
// report_builder.go adds each run to the [Report], and to the tally of a hop. Its parts are report_bounds.go, in_hand.go,
// progress.go for callbacks and the time limit, and interrupt.go for a campaign that ends early.
//
// explore.go with enumeration.go, replay.go and simulation.go use these for sim.Explore, sim.Replay and sim.Simulate.
//
// # What users read
//
//	the fields of a report and of a failure, as in JSON   report.go
//	the parts of the screen, the log and the page         report_result.go. Package sim/internal/explain/report lays them out
//	the verdict as a Go test words it                     test_verdict.go
//	the text of a failure                                 failure_text.go, excerpt.go for its events, versions.go
//	the offer to accept a risk                            failure_risk.go
//	the list of problems                                  problems_text.go
//	the picture of a history                              page.go
//	the table of a pipeline                               flow.go
//	the result of a shard                                 shard.go
//
// With the build tag "record", record.go and record_runs.go save failures and runs as test data. Otherwise record_off.go stands in.
package campaign
