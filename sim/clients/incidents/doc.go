// Package incidents tests wrong and correct programs under the faults of real incidents: a closed port, a read-only or
// hanging connection, a partial bulk request, and a record that a database refuses. It has only tests.
package incidents
