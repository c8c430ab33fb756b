// Package s3 answers the requests of S3 clients from a [tap.Store]. The key of an object begins with its bucket:
// "lake/orders/1".
//
// This package is not for users of Hopcheck.
//
// What a client sees follows the API reference of Amazon S3. Versions, metadata, access rights and
// everything else that is not about the bytes of objects is left out. Requests for it are answered
// with NotImplemented, except that metadata sent with an object is ignored.
package s3
