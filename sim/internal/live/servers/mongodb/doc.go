// Package mongodb gives each run of `live exec --mongodb` its own private MongoDB. Import it to add that flag.
//
// Drivers store legacy UUIDs in different byte orders. The test infers the order from the values or from the driver.
//
// # Reading order
//
// kind.go registers it, and shared.go passes it to a worker.
// campaign.go keeps the files that each run begins with, image.go copies and changes them, and
// server.go starts a server on them. run.go serves one run.
//
// files.go, formats.go and archive.go read the first documents, and first.go keeps and loads them.
//
// changes.go reads the committed writes. followed.go applies them to the documents, with update.go. rules.go returns what
// rules see, and collection.go describes collections. variables.go leads the program to its server. Package proxy makes the calls.
package mongodb
