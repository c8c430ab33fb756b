// Package secret keeps credentials out of histories, pages and reports. It guards against accidents: it finds only what
// looks like a credential.
//
// This package is not for users of Hopcheck.
//
// Read words.go first, which finds credentials on a command line. known.go remembers them for the whole process, and
// hides them in any text. urls.go has the tokens in the paths of URLs. All functions are safe for concurrent use.
//
// It is public only because both sim and the commands need it. It is not for users.
package secret
