// Package disk keeps the programs of a test from the user's files, and the files of one run from the next.
//
// layers.go gives a run a private layer over the folders in which programs usually write. Where there is none, guard.go stops a
// change of a file that was there before the test, and journal.go notes and removes new ones. volumes.go has the folders of --state.
//
// One layer over / would be simpler, but a user namespace may not put a layer over a folder that contains other mounts. The journal
// is needed because many file systems do not keep the time at which a file was created.
//
// Layers need Linux 5.13, and a folder with no other file system mounted below it. The replicas of a run and the user's commands share
// one. It begins with the files that --migrate has written, and with what tools have compiled in the program's first start. With
// --reset, it begins with all files of that start. The first write to an older file copies all of it into the layer, in each run.
package disk
