package secret

import (
	"regexp"
	"slices"
	"strings"
)

// fieldWords are parts of the names of fields whose values are never saved.
var fieldWords = []string{"passw", "pwd", "secret", "token", "auth", "credential", "signature", "apikey", "api_key", "api-key"}

// Field reports whether a field with this name may have a secret. It says yes too often, so hide such a value only in
// that field.
func Field(name string) bool {
	name = strings.ToLower(name)
	return slices.ContainsFunc(fieldWords, func(word string) bool { return strings.Contains(name, word) })
}

// credential matches the name of an option, a variable or a header whose value is one. Its end decides, so --token-url
// and --max-tokens are not among them.
const credential = `(?P<name>(?:[\w.-]*[_.-])?(?:pass|pw|sig|auth)|[\w.-]*(?:password|passwd|passphrase|pwd|secret|token|` +
	`authorization|credentials?|signature|cookie|user.info|(?:api|access|secret|private|account|subscription)[_.-]?key))`

const (
	// scheme may come before the credential in a header.
	scheme = `(?:(?:bearer|basic|token|bot) +)?`
	// value is one inside a longer text, with or without quotes.
	value = `(?:\\"(?P<value>[^"]+)\\"|"(?P<value>(?:[^"\\]|\\.)+)"|'(?P<value>[^']+)'|` + scheme + `(?P<value>[^\s"'\\;&]+))`
)

// forms are the ways to write a credential in one word. That may be a command of the shell, or an HTTP request.
var forms = compile(
	`(?is)^(?:--header=(?:[\w.-]+=)?|-+)`+credential+`=`+scheme+`(?P<value>.+)`, // the rest of the word, with its blanks
	`(?i)(?:^|[^\w.-])`+credential+`(?:=| = |["']: *)`+value,
	`(?im)(?:^|["'=])`+credential+`: +`+scheme+`(?P<value>[^"'\r\n]+)`,
	`(?i)(?:^|\s)--?`+credential+` +`+value,
	`(?i)\b(?P<name>bearer) +(?P<value>[\w.~+/=-]{8,})`,
	`(?i)[?&](?P<name>key|code)=(?P<value>[^\s"'&#]+)`,
	// Logins: in a URL, in the address for Go's MySQL driver, and for the usual commands of --sink.
	`://(?P<name>[^\s"'/:]*):(?P<value>[^\s"'/]+)@`,
	`(?i)https?://(?P<value>[^\s"'/:@]{12,}):?@`,
	`(?P<name>\w+):(?P<value>[^\s"']+)@(?:tcp|unix)\(`,
	`\b(?:mysql|mariadb)\b[^|;&\n]*? (?P<name>-p)`+value,
	`\b(?:redis-cli\b[^|;&\n]*? (?P<name>-a)|(?:mongosh|cqlsh)\b[^|;&\n]*? (?P<name>-p)) +`+value,
	`\bcurl\b[^|;&\n]*? (?:-u|--user) +["']?(?P<name>[^\s:]*):(?P<value>[^\s"']+)`,
	// Keys whose beginning says what they are: JWT, Stripe, GitHub, GitLab and Slack.
	`\b(?P<value>eyJ[\w-]{8,}\.[\w.-]{8,}|(?:[sr]k_(?:live|test)_|gh[pos]_|github_pat_|glpat-|xox[abp]-)[\w-]{10,})`,
)

var (
	option   = regexp.MustCompile(`(?i)^--?` + credential + `$`)
	variable = regexp.MustCompile(`(?is)^` + credential + `=` + scheme + `(?P<value>.+)`)
	// harmless values are switches, or name the place of the credential.
	harmless = regexp.MustCompile(`(?i)^(true|false|none|yes|no|on|off|0|1|--.*|\$\w+|\$[({].*|\{\{.*)$`)
)

func compile(patterns ...string) (all []*regexp.Regexp) {
	for _, p := range patterns {
		all = append(all, regexp.MustCompile(p))
	}
	return all
}

// place is where a word has a credential, in bytes.
type place struct {
	name     string
	from, to int
}

func placesBy(form *regexp.Regexp, word string) (all []place) {
	for _, found := range form.FindAllStringSubmatchIndex(word, -1) {
		var p place
		for i, group := range form.SubexpNames() {
			switch from, to := found[2*i], found[2*i+1]; {
			case from < 0:
			case group == "name":
				p.name = word[from:to]
			case group == "value":
				p.from, p.to = from, to
			}
		}
		if !harmless.MatchString(word[p.from:p.to]) {
			all = append(all, p)
		}
	}
	return all
}

// places returns the credentials in word i of a command. They may overlap.
func places(words []string, i int) (all []place) {
	word := words[i]
	if i > 0 && option.MatchString(words[i-1]) && !strings.HasPrefix(words[i-1], "--no-") && word != "" && !harmless.MatchString(word) {
		all = append(all, place{words[i-1], 0, len(word)})
	}
	for _, form := range forms {
		all = append(all, placesBy(form, word)...)
	}
	return all
}

// Command returns the words of a command with *** for each credential. It also hides what [Known] hides.
func Command(words ...string) []string {
	hidden := slices.Clone(words)
	for i, word := range words {
		all := places(words, i)
		slices.SortFunc(all, func(a, b place) int { return a.from - b.from })
		var text strings.Builder
		done := 0
		for _, p := range all {
			if p.from >= done {
				text.WriteString(word[done:p.from] + stars)
			}
			done = max(done, p.to)
		}
		hidden[i] = Known(text.String() + word[done:])
	}
	return hidden
}
