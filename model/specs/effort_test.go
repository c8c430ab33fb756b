package specs

import "os"

// shortForm says whether long tests try fewer cases. HOPCHECK_TESTS=whole makes them try all.
var shortForm = os.Getenv("HOPCHECK_TESTS") != "whole"

// ShortForm is shortForm for the tests of package specs_test.
var ShortForm = shortForm
