package target

// BrokerVariables are those from which most programs take their brokers. A test sets them all.
var BrokerVariables = []string{
	"KAFKA_BOOTSTRAP_SERVERS", "BOOTSTRAP_SERVERS", "KAFKA_BROKERS", "SPRING_KAFKA_BOOTSTRAP_SERVERS",
}
