// Package tile serves the deprecated `live audit --tile`. It judges the folder of a file sink of Spark, or of hop 3.
// Package compare says which files count, and compares rows with records. This package adds the checkpoint and sums.
//
//	report, err := tile.Audit{Files: compare.Disk("lake/progress"), Column: "events"}.Run(ctx)
//
// Read audit.go first. logs.go judges the sink log and the checkpoint, rows.go the files, topic.go the records.
package tile
