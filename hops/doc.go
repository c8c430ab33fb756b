// Package hops holds programs that move course-progress events through Kafka.
//
// This package is not for users of Hopcheck.
//
// Each hop is written as a service would write it: a config struct, a constructor, a blocking Run or a Send, typed
// errors, and an Alert callback for operators. A hop prints nothing and has no global state, so several can run in
// one process.
//
//   - [Player] publishes [Progress] events, each at least once.
//   - [Landing] copies the topic into an [ObjectStore], at least once: one object for each offset or for each
//     fixed block of offsets. Rejects go to a dead-letter topic.
//   - [Tile] counts events by window and course, and writes the counts to Parquet files with the file sink
//     protocol of Spark Structured Streaming. Each batch in the sink log counts exactly once. [ReadTile] reads the
//     files.
//   - [CourseDays] counts landing's records by course and day: lines, and distinct event ids.
//   - [Validated] copies valid events into a second topic, exactly once: the output and the offsets are in one
//     transaction, and readers use read_committed. [ValidatedReader] is such a reader.
//   - [Poller] and [LogPublisher] publish the changes that a [Registrar] commits to a database: at least once, the
//     first copies of a key in the order of commits. [Cohort] folds them by their LSN, so duplicates change
//     nothing. [SlotMonitor] raises an alert if nothing reads the database's log.
//
// These guarantees hold for each hop alone. An event that is sent twice has two offsets, and landing stores both.
// To count events, count distinct event ids.
//
// Landing handles its partitions in one goroutine, in turn. So a slow store slows them all, but a failed call
// stops only its own partition.
//
// A remote call is done, not done, or unknown. If the response is lost, the outcome is unknown, never "failed".
// Each hop continues correctly in both cases.
//
// Reading order: progress.go (the data and its contract), store.go (what hops need from a store), retry.go, then one hop
// after the other:
//
//   - player.go, player_flight.go
//   - landing.go (options, start and end), landing_loop.go (polls), landing_partition.go (the state of a
//     partition), landing_record.go or landing_block.go (what is stored), landing_dlq.go, landing_body.go
//   - validated.go, validated_loop.go (polls and produces), validated_settle.go (the end of a transaction, and
//     where to continue), validated_origin.go, validated_reader.go
//   - tile.go, tile_batch.go (a batch, step by step), tile_recovery.go (where a run starts), tile_checkpoint.go
//     and tile_sinklog.go (the logs), tile_parquet.go, tile_source.go, tile_store.go, tile_errors.go,
//     tile_reader.go
//   - enrollment.go (a change), enrollment_store.go (what is needed from the database), registrar.go, poller.go,
//     log_publisher.go and log_publisher_stream.go, enrollment_producer.go, cohort.go,
//     cohort_session.go, cohort_fold.go, cohort_store.go, slot_monitor.go
package hops
