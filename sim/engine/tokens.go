package engine

import (
	"regexp"
	"strings"
	"unicode"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/tap"
)

var (
	urlPath  = regexp.MustCompile(`(https?://[^\s"'/]+)(/[^\s"']*)`)
	longWord = regexp.MustCompile(`[A-Za-z0-9_+%-]{16,}`)
	// plainWords are words and numbers, such as "order-confirmations" or "createInvoice_4700000001".
	plainWords = regexp.MustCompile(`^(([a-z]{1,15}([A-Z][a-z]{1,15}){0,3}|([A-Z][a-z]{1,15}){1,4}|v\d|\d{1,4}|470\d{7})([_-]|$))+$`)
)

// HideTokens replaces the tokens in the URLs of an event: see [WithoutTokens].
func HideTokens(e *model.Event) {
	if e.Op == model.HTTP {
		e.Key, e.Place = hideAfterHost(e.Key), hideAfterHost(e.Place)
	}
	e.Err, e.Note = WithoutTokens(e.Err), WithoutTokens(e.Note)
}

// WithoutTokens replaces what looks like a token in the path or query of each URL in a text: 16 or more characters
// that are not plain words. Web hooks have their secret there. The same token always gets the same short digest, so
// that different places stay different.
func WithoutTokens(text string) string {
	if !strings.Contains(text, "://") {
		return text
	}
	return urlPath.ReplaceAllStringFunc(text, func(url string) string {
		scheme, rest, _ := strings.Cut(url, "://")
		return scheme + "://" + hideAfterHost(rest)
	})
}

func hideAfterHost(url string) string {
	host, path, found := strings.Cut(url, "/")
	if !found {
		return url
	}
	return host + "/" + longWord.ReplaceAllStringFunc(path, func(word string) string {
		if plainWords.MatchString(word) && strings.ContainsFunc(word, unicode.IsLetter) {
			return word
		}
		return "#" + tap.Digest([]byte(word))[:12]
	})
}
