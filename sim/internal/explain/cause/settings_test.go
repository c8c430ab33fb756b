package cause

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
)

const (
	livePrograms      = repository + "cmd/live/testdata/cases/cures/"
	simulatedPrograms = repository + "sim/clients/cures/"

	property      = `"(?:--)?([a-z]+(?:\.[a-z-]+)+|acks)["=]`
	pythonKeyword = `[(,]\s*(\w+)=|"(\w+)": [o"]`
	goField       = `[{,\t] ?([A-Z]\w+): |\.([A-Z]\w+)(?:,[\w., ]+)? = `
	jsField       = `[{,] (\w+): `
)

// connects fits the settings that each program has anyway: addresses, names, formats and where a new group starts.
var connects = regexp.MustCompile(`(?i)broker|bootstrap|addr|host|topic|group|client.?id|serializ|marshaler|value|^messages$|` +
	`reset|startingoffsets|beginning|^initial$|_dir|tmp\.dirs`)

// curedPrograms say how each program writes its settings. onlyForTest are those that let a short run show a mistake. No cure needs them.
var curedPrograms = []struct{ client, file, setting, onlyForTest string }{
	{model.FranzGo, simulatedPrograms + "franz_test.go", `[\t ]kgo\.(\w+)\((?:[^or]|$)`, "DisableAutoCommit ProducerLinger"},
	{model.KafkaGo, simulatedPrograms + "kafkago_test.go", goField, "Completion"},
	{model.Sarama, simulatedPrograms + "sarama_test.go", goField, ""},
	{model.Watermill, simulatedPrograms + "watermill_test.go", goField, "Max"},
	{model.Librdkafka, livePrograms + "librdkafka/with_librdkafka.py", property, "linger.ms enable.auto.commit"},
	{model.KafkaPython, livePrograms + "kafka-python/with_kafka_python.py", pythonKeyword, "linger_ms max_records"},
	{model.Aiokafka, livePrograms + "aiokafka/with_aiokafka.py", pythonKeyword, "auto_commit_interval_ms"},
	{quix, livePrograms + "Quix-Streams/with_quix.py", `[(,]\s*(\w+)=`, "commit_every stateful"},
	{model.KafkaJS, livePrograms + "KafkaJS/with_kafkajs.js", jsField, "logLevel setTimeout"},
	{nestJS, livePrograms + "NestJS/with_nest.js", jsField, "producerOnlyMode controllers consumer subscribe transport"},
	{model.JavaClient, livePrograms + "Java/WithJava.java", property, "linger.ms max.poll.records"},
	{spring, livePrograms + "Spring/WithSpring.java", property, "spring.main.web-application-type"},
	{model.Flink, livePrograms + "Flink/WithFlink.java", property + `|\.((?:set|enable)\w+)\([^"n]`, "setParallelism"},
}

// TestCuresNameTheirSettings fails if a cured program has a setting that no cure for its client names. A user who follows the text
// would get another program than the tested one.
func TestCuresNameTheirSettings(t *testing.T) {
	texts := make(map[string]string)
	for _, c := range clientCures {
		texts[c.client] += c.setting
	}
	for _, c := range frameworkCures {
		texts[c.framework] += c.setting
	}
	unchecked := maps.Clone(texts)
	delete(unchecked, relay) // it has no settings
	for _, p := range curedPrograms {
		delete(unchecked, p.client)
		source, err := os.ReadFile(p.file)
		settings := regexp.MustCompile(p.setting).FindAllStringSubmatch(string(source), -1)
		if len(settings) == 0 {
			t.Errorf("%s has no settings: %v", p.file, err)
		}
		for _, groups := range settings {
			name := cmp.Or(groups[1:]...)
			isExempt := connects.MatchString(name) || slices.Contains(strings.Fields(p.onlyForTest), name)
			if !isExempt && !strings.Contains(texts[p.client], name) {
				t.Errorf("%s sets %s, and no cure for %s says so", filepath.Base(p.file), name, p.client)
			}
		}
	}
	for client := range unchecked {
		t.Errorf("%s has cures, but no row in curedPrograms", client)
	}
}
