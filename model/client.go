package model

import "strings"

// ClientSetting begins the Setting of a request that shows which Kafka client has sent it: "client=sarama". Only the first
// request of a connection and a JoinGroup can have it.
const ClientSetting = "client="

// ClientIDSetting follows the client in that Setting if only its default client ID shows kafka-python. The ID of a consumer has
// the release: "client=kafka-python;id=kafka-python-2.0.2".
const ClientIDSetting = ";id="

// The Kafka clients that a request can show.
const (
	FranzGo     = "franz-go"
	Sarama      = "sarama"
	KafkaGo     = "kafka-go"
	Librdkafka  = "librdkafka"
	KafkaPython = "kafka-python"
	KafkaJS     = "KafkaJS"
	JavaClient  = "Java"
	Aiokafka    = "aiokafka"

	OtherClient   = "other"   // it gives another name
	UnnamedClient = "unnamed" // it gives no name
)

// FrameworkSetting begins the Setting of a Metadata request whose client ID shows a framework: "framework=watermill".
const FrameworkSetting = "framework="

// CredentialsSetting begins the Setting of an HTTP request that has a token, a password or an API key.
const CredentialsSetting = "credentials;"

// HasRefusalSetting ends the Setting of an HTTP response if the test knows how the service would refuse that request.
const HasRefusalSetting = ";has-refusal"

// CutOff is the Err of an HTTP response whose connection a fault has ended in the middle of its body.
const CutOff = "cut-off"

// StatedRefusal is the Err of an HTTP response if a fault has sent that refusal. The Note has its status and body.
const StatedRefusal = "refused"

// ClosedIdle is the Op of the note that a server has closed a connection without requests. Its Key is that of the last call, or ""
// for a broker.
const ClosedIdle = "closed-idle"

// The frameworks that a request can show.
const (
	Flink     = "Flink"
	Watermill = "watermill"
)

// ClientOf returns the Kafka client of a process. It returns "" if that is not known, or if the process may use several.
func (h *History) ClientOf(proc string) (client string) {
	unnamed := false
	for i := range h.events {
		name, shown := strings.CutPrefix(h.events[i].Setting, ClientSetting)
		switch name, _, _ = strings.Cut(name, ClientIDSetting); {
		case !shown || h.events[i].Proc != proc:
		case name == UnnamedClient:
			unnamed = true
		case name == OtherClient, client != "" && name != client:
			return ""
		default:
			client = name
		}
	}
	if unnamed && client != KafkaGo && client != KafkaJS { // the others give their name on each connection
		return ""
	}
	return client
}
