// Package disk keeps the programs of a test from the user's files, and the files of one run from the next.
//
// layers.go gives a run a private layer over the folders in which programs usually write. Where there is none, guard.go stops a
// change of a file that was there before the test, and journal.go notes and removes new ones. volumes.go has the folders of --state.
//
// One layer over / would be simpler, but a user namespace may not put a layer over a folder that contains other mounts. The journal
// is needed because many file systems do not keep the time at which a file was created.
package disk
