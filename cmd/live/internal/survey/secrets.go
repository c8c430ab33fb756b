package survey

import (
	"strings"

	"github.com/hopcheck/hopcheck/sim/support/secret"
)

// standIn replaces a secret. Programs often refuse to start without a value, and the servers of a test accept any.
const standIn = "dummy"

var (
	secretName = re(`(^|_)(PASS|PASSPHRASE|PASSCODE|PW|\w*KEYS?|SALT|PEPPER|PIN|SEED|LICENSE|COOKIE|USER_INFO)(_|$)`)
	// surelySecret counts even in a plainName, as in PASSWORD_DB.
	surelySecret = re(`PASSW|SECRET|(^|_)(PASS|PWD|API_?KEY)_`)
	// plainName fits names that say that their value is no secret, though an address may have one in it.
	plainName = re(`(HOST(NAME)?|PORT|UR[LI]|DSN|ADDR(ESS)?|ENDPOINT|SERVER|BROKER|BOOTSTRAP|TOPIC|GROUP|(GROUP|KAFKA_CLIENT)_ID|DB|DATABASE|` +
		`SCHEMA|COLLECTION|TABLE|BUCKET|REGION|USER|NAME|ENV|LEVEL|ACTIVE|PROTOCOL|MECHANISM|RESET|SERIALIZER|DIALECT|SOURCE|_MS|TIMEOUT)S?$`)
	plainValue = re(`(?i)^(true|false|\d{0,5})$`)

	// login fits all up to the last @, because a password may have any character.
	login   = re(`(://(?:[^:/@\s]*:)?)\S*@`)
	webHook = re(`(?i)(https?://(?:[^/\s]*hook[^/\s]*|\S*?/(?:web)?hooks?)/)\S+`)
	query   = re(`(https?://[^?#\s]*)[?#]\S*`)
	// token fits long words. Those with a digit before a letter, or many changes of case, look random.
	token  = re(`[A-Za-z0-9+]{16,}|[0-9a-fA-F-]{36}`)
	random = re(`\d[A-Za-z]|([a-z][A-Z].*){6}|^[A-Z\d]+$`)
)

// harmless reports whether a variable of a private file may be copied, after withoutSecret.
func harmless(name, value string) bool {
	name = asVariable(name)
	return plainName.MatchString(name) || strings.Contains(name, "TOPIC") || plainValue.MatchString(value)
}

// withoutSecret replaces a value, or parts of it, if they look secret.
func withoutSecret(name, value string) string {
	name = asVariable(name)
	isSwitch := strings.EqualFold(value, "true") || strings.EqualFold(value, "false")
	byName := (secret.Field(name) || secretName.MatchString(name)) && !plainName.MatchString(name) || surelySecret.MatchString(name)
	if byName && !isSwitch && !strings.HasSuffix(name, "TOPIC") || strings.Contains(value, "-----BEGIN") {
		return standIn
	}
	value = login.ReplaceAllString(value, "${1}"+standIn+"@")
	value = query.ReplaceAllString(webHook.ReplaceAllString(value, "${1}"+standIn), "$1")
	value = strings.ReplaceAll(secret.Command(value)[0], "***", standIn)
	return token.ReplaceAllStringFunc(value, func(word string) string {
		if random.MatchString(word) {
			return standIn
		}
		return word
	})
}
