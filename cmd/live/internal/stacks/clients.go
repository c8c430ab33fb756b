package stacks

import (
	"regexp"
	"strings"
	"sync"

	"github.com/hopcheck/hopcheck/model"
)

// functions matches the names of some functions. It is compiled when it is needed, and not at the start of each life.
type functions func() *regexp.Regexp

func anyOf(names ...string) functions {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(` + strings.Join(names, "|") + `)$`) })
}

// The functions in which clients wait for a response. Those in Python have the name of their module, and those of an
// extension in C also have the name of their type.
const (
	javaClient   = `org\.apache\.kafka\.clients\.`
	pythonClient = `(aio)?kafka\.`
	confluent    = `(confluent_kafka\.)?cimpl\.`

	produces = javaClient + `producer\.(KafkaProducer\.(flush|close|commitTransaction)|internals\.FutureRecordMetadata\.get)|` +
		pythonClient + `producer\.(future\.get|(kafka|producer)\.(flush|close|stop|send_and_wait|commit_transaction))|` +
		confluent + `Producer\.(flush|close|commit_transaction)`
	commits = javaClient + `consumer\.KafkaConsumer\.(commitSync|close)|` +
		pythonClient + `consumer\.(group|consumer)\.(commit|close|stop)|` + confluent + `Consumer\.(commit|close|__exit__)`
	transacts = javaClient + `producer\.KafkaProducer\.(commit|abort|sendOffsetsTo)Transaction|` +
		`(` + pythonClient + `producer\.\w+|` + confluent + `Producer)\.(commit|abort|send_offsets_to)_transaction`
	queries  = `org\.postgresql\.core\..*|(psycopg2?|asyncpg|pg8000)\..*`
	commands = `redis\..*|io\.lettuce\.core\.\S*\.await\w*|org\.redisson\.command\.CommandAsyncService\.get`
	requests = `(http\.client|httpcore|aiohttp\.client)\..*|jdk\.internal\.net\.http\.HttpClientImpl\.send|` +
		`sun\.net\.www\.http\.HttpClient\.parseHTTP|okhttp3\.\S*RealCall\..*|org\.apache\.(http|hc)\.\S*\.execute`
	sends = `(pymysql|MySQLdb|mysql\.connector)\..*|pymongo\.(\w+\.)?collection\..*|` +
		`(com\.mysql\.cj|org\.mariadb)\.jdbc\.\S*\.(execute\w*|commit)|com\.mongodb\.client\..*`
)

var waits = map[string]functions{
	"Produce": anyOf(produces), "OffsetCommit": anyOf(commits), "EndTxn": anyOf(transacts), "TxnOffsetCommit": anyOf(transacts),
	model.SQL: anyOf(queries, sends), model.Mongo: anyOf(sends), model.Redis: anyOf(commands), "send": anyOf(sends),
	model.HTTP: anyOf(requests), "put": anyOf(requests), "putif": anyOf(requests), "delete": anyOf(requests),
}

// waitsFor returns the functions that wait for an operation, or nil if none are known.
func waitsFor(op string) functions {
	if database := model.DatabaseOf(op); database != "" {
		op = database
	}
	return waits[op]
}

var (
	polls = anyOf(javaClient+`consumer\.KafkaConsumer\.poll`, confluent+`Consumer\.(poll|consume)`,
		pythonClient+`consumer\.(group|consumer)\.(poll|getone|getmany)`)
	// Spring calls a listener for each record, and its KafkaTemplate returns a future.
	listener         = anyOf(`org\.springframework\.kafka\.listener\..*`)
	future           = anyOf(`java\.util\.concurrent\.(CompletableFuture|FutureTask)\.(get|join)`)
	containerCommits = anyOf(`org\.springframework\.kafka\.listener\.\S*\.processCommits`)
	// See sitecustomize.py for these two.
	librdkafka  = anyOf(`librdkafka`)
	unknownCall = anyOf(`\?`)
)
