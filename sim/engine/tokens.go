package engine

import (
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/support/secret"
)

// HideTokens replaces the tokens in the URLs of an event: see [WithoutTokens].
func HideTokens(e *model.Event) {
	if e.Op == model.HTTP {
		e.Key, e.Place = secret.Tokens(e.Key), secret.Tokens(e.Place)
	}
	e.Err, e.Note = secret.Text(e.Err), secret.Text(e.Note)
}

// WithoutTokens replaces what looks like a token in the path or query of each URL in a text: 16 or more characters
// that are not plain words. Web hooks have their secret there. The same token always gets the same short digest, so
// that different places stay different. Under `live exec`, it also hides the credentials of the command line.
func WithoutTokens(text string) string { return secret.Text(text) }
