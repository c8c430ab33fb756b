// Package compare says which records of a topic or table have no effect in a topic, a table or a folder of files, and
// which have more than one. It only reads.
//
// Read [Audit] first: it fixes a [Plan], reads each [Source] ([Topic], [Folder], [Table]) into a [Side], and calls
// [Judge], which gives each record one [Outcome]. [ID] says how a record and its effect are matched.
//
// The plan first fixes the group's offsets, then the end of the effects, and then the end of the records. In another order, a
// running pipeline would seem to lose or repeat records. Two IDs with one hash are judged together, so a collision invents no finding.
package compare
