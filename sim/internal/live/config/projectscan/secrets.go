package projectscan

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
)

// standIn replaces a secret. Programs often refuse to start without a value, and the servers of a test accept any.
const standIn = "dummy"

// origin says who may see a file.
type origin bool

const (
	// A public file is committed, as hopcheck.yaml will be. Its values are copied, unless they look secret.
	public origin = false
	// A private file, such as .env, may have a secret of any form. Only known forms are copied from it.
	private origin = true
)

const (
	// word is one that people choose. Random text has digits among its letters, changes its case often, or is longer.
	word = `(?:[a-z]{1,15}(?:[A-Z][a-z]{2,14}){0,3}|(?:[A-Z][a-z]{2,14}){1,4}|[A-Z]{1,15}|\d{1,4}|[a-zA-Z]{1,2}\d{1,2}|` +
		`(?:kafka|broker|redpanda|node|host|server|redis|mongo|mysql|postgres|topic|group|test|app|utf|utf8mb)\d{1,2})`
	// words are a name, such as orders.v1.
	words = `_{0,2}` + word + `(?:(?:[._-]|__)` + word + `){0,9}`
	host  = `(?:(?:` + words + `|\[::1?\])(?::\d{1,5})?|:\d{1,5})`
)

// whole returns a form that must fit all of a text.
func whole(form string) repo.Pattern { return re(`^(?:` + form + `)$`) }

func listOf(form string) repo.Pattern { return whole(form + `(?:, ?` + form + `)*`) }

var (
	isSwitch = whole(`(?i:true|false)`)
	isTiny   = whole(`\d{0,2}|(?i:yes|no|on|off)`)
	isName   = whole(words)
	isNames  = listOf(words)
	isHosts  = listOf(host)
	// isVariable does not fit the lines of a key in Base64, which look like NAME=.
	isVariable = whole(words + `|[a-z]{2,15}[A-Z]{2,4}|[A-Z][A-Z\d]{0,19}(?:_+[A-Z\d]{1,20})+`)
)

// kind is a sort of setting that is no secret: how its name ends, and which values it has.
type kind struct {
	name  repo.Pattern
	value repo.Pattern
}

var addressName = re(`(HOST(NAME)?|UR[LI]|DSN|ADDR(ESS)?|ENDPOINT|SERVER|BROKER|BOOTSTRAP|DATA_?SOURCE)S?$`)

// kinds are all that is copied from a private file, beside switches, tiny numbers and the parts of an address.
var kinds = []kind{
	{addressName, isHosts},
	{re(`(^|_)PORT$|^PGPORT$`), whole(`\d{1,5}`)},
	{re(`(_MS|MILLIS|SECOND|TIMEOUT|INTERVAL|DELAY|TTL|SIZE|BYTE|COUNT|LIMIT|RECORD|RETRIE|ATTEMPT|WORKER|THREAD|PARTITION)S?$`),
		whole(`\d{1,9}(?i:ms|[smh]|[kmg]b)?`)},
	{re(`(TOPIC|GROUP|(GROUP|KAFKA_CLIENT)_ID|DB|DATABASE|CATALOG|SCHEMA|COLLECTION|TABLE|BUCKET|REGION|USER(_ID)?|NAME|` +
		`MODE|STRATEGY|POLICY|FORMAT|GUARANTEE|APPLICATION_ID|` +
		`ENV|LEVEL|ACTIVE|PROTOCOL|MECHANISM|RESET|ACKS|SOURCE|SSL_?MODE|REPLICA_?SET|CHARSET|ENCODING|TIME_?ZONE)S?$`), isNames},
	{re(`(SERIALIZER|DIALECT)$`), whole(`(?:[a-z]{1,15}\.)+(?:[A-Z][A-Za-z]{1,20}){1,3}(?:erializer|Dialect)`)},
}

var (
	secretWord = re(`(^|_)(PASS|PASSPHRASE|PASSCODE|PW|\w*KEYS?|SALT|PEPPER|PIN|SEED|LICENSE|COOKIE|USER_INFO)(_|$)`)
	// surelySecret counts even in the name of a kind, as in PASSWORD_DB.
	surelySecret = re(`PASSW|SECRET|(^|_)(PASS|PWD|API_?KEY)_`)
	// token fits long words. Those with a digit before a letter, or many changes of case, look random.
	token  = re(`[A-Za-z0-9+]{16,}|[0-9a-fA-F-]{36}`)
	random = re(`\d[A-Za-z]|([a-z][A-Z].*){6}|^[A-Z\d]+$`)
)

var (
	// aboutSecret fits settings that have a secret in their name, but only say how it is used.
	aboutSecret = re(`(EXPIR[A-Z]*(_IN|_TIME)?|MINUTES|HOURS|DAYS|LIFETIME|LENGTH|ROUNDS)=\d{1,9}[smhd]?$|ALGORITHM=[HRE]S\d{3}$`)
	namesTopic  = re(`(TOPIC|GROUP(_ID)?)S?$`)
	isPlainName = whole(`[a-z._-]+\d{1,4}[a-z._-]+`)
)

// namesSecret reports whether a variable says that it has a secret. AUTH_URL and TOKEN_TOPIC do not.
func namesSecret(name string) bool {
	ofKind := slices.ContainsFunc(kinds, func(k kind) bool { return k.name.MatchString(name) })
	return !strings.HasSuffix(name, "TOPIC") && (surelySecret.MatchString(name) || !ofKind && (secret.Field(name) || secretWord.MatchString(name)))
}

// longestPrivate is in bytes. No harmless form is longer, and a long text is slow to compare with them.
const longestPrivate = 1000

// shown returns what a proposal may have of a value, or false if it may have nothing. Each value passes it on its way in.
func (from origin) shown(name, value string) (string, bool) {
	if from == private && len(value) > longestPrivate && !namesSecret(asVariable(name)) {
		return "", false
	}
	if text, ok := from.plain(name, value); ok {
		return text, true
	}
	return from.rebuilt(value)
}

// plain is shown for a value that is no address, or is public.
func (from origin) plain(name, value string) (string, bool) {
	switch name = asVariable(name); {
	case isSwitch.MatchString(value), from == public && aboutSecret.MatchString(name+"="+value):
		return value, true
	case namesSecret(name) || strings.Contains(value, "-----BEGIN"):
		return standIn, true
	case from == public && namesTopic.MatchString(name) && isPlainName.MatchString(value):
		return value, true
	case from == public:
		return publicText(value), true
	case isTiny.MatchString(value), strings.Contains(name, "TOPIC") && isNames.MatchString(value),
		slices.ContainsFunc(kinds, func(k kind) bool { return k.name.MatchString(name) && k.value.MatchString(value) }):
		return value, true
	}
	return "", false
}

// addressInText fits an address among other words, as in a command.
var addressInText = re(`(?:jdbc:oracle:\w+:|\b[a-z][\w+]*://)[^\s"']+`)

// publicText hides what looks secret in a text of a public file.
func publicText(text string) string {
	text = addressInText.ReplaceAllStringFunc(text, func(address string) string {
		if rebuilt, ok := public.rebuilt(address); ok {
			return rebuilt
		}
		return address
	})
	text = strings.ReplaceAll(secret.Command(text)[0], "***", standIn)
	return token.ReplaceAllStringFunc(text, func(word string) string {
		if random.MatchString(word) {
			return standIn
		}
		return word
	})
}
