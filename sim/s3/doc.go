// Package s3 answers the requests of S3 clients from a [Store]. The key of an object begins with its bucket:
// "lake/orders/1".
//
// This package is not for users of Hopcheck.
//
// What a client sees follows the API reference of Amazon S3. Every bucket exists, and signatures are not checked.
// Versions, access rights and the settings of buckets are left out. A request for them is answered with
// NotImplemented, and noted in the history.
//
// Five of 93 relevant tests of https://github.com/ceph/s3-tests fail: buckets always exist, keys may have any character, metadata
// keeps its bytes, a write's If-None-Match takes only *, and encoding-type=url encodes the prefix. Amazon documents the last two.
//
// Read handler.go first, which has the list of operations, and then boundary.go, which makes calls of them.
package s3
