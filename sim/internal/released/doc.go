// Package released tests that the programs in the documentation of release 7967ad8 still compile and run. They are
// in example_test.go, readme_test.go and guide_test.go, as they were: do not change them.
package released
