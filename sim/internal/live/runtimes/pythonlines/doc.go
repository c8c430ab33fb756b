// Package pythonlines finds out which branches of a program in Python have run. It needs Python 3.12, and leaves other programs alone.
//
// It watches the files below the working directories, also in child processes, but no installed packages. The user's own sitecustomize
// and coverage.py still work. A branch on the line of its condition, as in "if late: continue", counts as run when that line has run.
//
// # Reading order
//
// probe.go makes Python load sitecustomize.py, which starts hopcheck_probe.py. That appends each line to a file when it first runs, and
// record.go reads such files. After the test, branches.go asks find_branches.py which branches these lines belong to.
package pythonlines
