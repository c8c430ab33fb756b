package props_test

import "os"

// shortForm says whether long tests try fewer cases. HOPCHECK_TESTS=whole makes them try all.
var shortForm = os.Getenv("HOPCHECK_TESTS") != "whole"
