package sim_test

import "context"

// panicsAtOnce is in the digests of testdata/released, with its name, its file and its line. So it has a file of its own.
func panicsAtOnce(context.Context) error { panic("at once") }
