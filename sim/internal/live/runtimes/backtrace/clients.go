package backtrace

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
// extension in C also have the name of their type. Those in Node have their package and a colon.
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
	// These write objects in threads of Rust or C++.
	lakes = `(deltalake|pyiceberg|pyarrow)\..*`
	// boto3's upload_file and copy wait here for a pool of threads.
	transfers = `s3transfer\.futures\.result`
	sends     = `(pymysql|MySQLdb|mysql\.connector)\..*|pymongo\.(\w+\.)?collection\..*|` +
		`(com\.mysql\.cj|org\.mariadb)\.jdbc\.\S*\.(execute\w*|commit)|com\.mongodb\.client\..*`
)

// The same in Go and in Node.
const (
	franz       = `github\.com/twmb/franz-go/pkg/kgo\.`
	sarama      = `github\.com/(IBM|Shopify)/sarama\.`
	kafkaGo     = `github\.com/segmentio/kafka-go\.`
	confluentGo = `\S*/confluent-kafka-go\S*/kafka\.`
	nodeClient  = `(kafkajs|@confluentinc/kafka-javascript|@platformatic/kafka):`

	goTransacts = franz + `\(\*(Client|GroupTransactSession)\)\.End(Transaction)?|` + sarama + `\(\*\w+Producer\)\.(Commit|Abort)Txn|` +
		confluentGo + `\(\*Producer\)\.(Commit|Abort|SendOffsetsTo)Transaction`
	goProduces = franz + `\(\*(Client|FirstErrPromise)\)\.(ProduceSync|Flush|Err)|` + sarama + `\(\*syncProducer\)\.SendMessages?|` +
		kafkaGo + `\(\*Writer\)\.(WriteMessages|Close)|` + confluentGo + `\(\*Producer\)\.Flush`
	goCommits = franz + `\(\*Client\)\.(Commit\w+|Close\w*|LeaveGroup\w*)|` + sarama + `\(\*offsetManager\)\.(Commit|Close)|` +
		kafkaGo + `\(\*Reader\)\.(CommitMessages|Close)|` + confluentGo + `\(\*Consumer\)\.(Commit\w*|Close)`
	goQueries  = `(database/sql|github\.com/jackc/pgx\S*)\.\(\*(DB|Tx|dbTx|Stmt|Conn|Pool|Rows?|baseRows|batchResults)\)\.[A-Z]\w*`
	goCommands = `github\.com/(go-)?redis/\S*\.\(\*baseClient\)\.process\w*|github\.com/gomodule/redigo/redis\.\(\*conn\)\.Do\w*`
	goRequests = `net/http\.\(\*(Client\)\.do|Transport\)\.RoundTrip)`
	goMongo    = `go\.mongodb\.org/mongo-driver\S*/mongo\.\(\*Collection\)\.\w+`

	nodeQueries  = `(pg|pg-pool|postgres|mysql2):(query|execute|then)|(knex|sequelize|typeorm|drizzle-orm|kysely):_?(query|execute(Query)?)`
	nodeCommands = `(ioredis|@redis/client):sendCommand`
	nodeRequests = `(node|undici|node-fetch):fetch|(axios|undici):_?request|@smithy/smithy-client:send`
	nodeMongo    = `mongodb:((insert|update|replace|delete)(One|Many)|bulkWrite|findOne\w*)`
)

var (
	transaction = anyOf(transacts, goTransacts, nodeClient+`(commit|abort|sendOffsets)`)
	request     = anyOf(requests, goRequests, nodeRequests)
	store       = anyOf(requests, lakes, transfers, goRequests, nodeRequests)

	waits = map[string]functions{
		"Produce":      anyOf(produces, goProduces, goTransacts, nodeClient+`send(Batch)?`),
		"OffsetCommit": anyOf(commits, goCommits, nodeClient+`commit(Offsets\w*)?`), "EndTxn": transaction, "TxnOffsetCommit": transaction,
		model.SQL: anyOf(queries, sends, goQueries, nodeQueries), model.Mongo: anyOf(sends, goMongo, nodeMongo),
		model.Redis: anyOf(commands, goCommands, nodeCommands), "send": anyOf(sends),
		model.HTTP: request, "catalog-commit": request, "get": store, "put": store, "putif": store, "delete": store,
	}
)

// waitsFor returns the functions that wait for an operation, or nil if none are known.
func waitsFor(op string) functions {
	if database := model.DatabaseOf(op); database != "" {
		op = database
	}
	return waits[op]
}

var (
	polls = anyOf(javaClient+`consumer\.KafkaConsumer\.poll`, confluent+`Consumer\.(poll|consume)`,
		pythonClient+`consumer\.(group|consumer)\.(poll|getone|getmany)`, franz+`\(\*Client\)\.Poll\w+`, kafkaGo+`\(\*Reader\)\.FetchMessage`)
	// Spring calls a listener for each record, and its KafkaTemplate returns a future.
	listener         = anyOf(`org\.springframework\.kafka\.listener\..*`)
	future           = anyOf(`java\.util\.concurrent\.(CompletableFuture|FutureTask)\.(get|join)`)
	containerCommits = anyOf(`org\.springframework\.kafka\.listener\.\S*\.processCommits`, sarama+`\(\*offsetManager\)\.mainLoop`,
		`kafkajs:autoCommitOffsets\w*`)
	// These goroutines exist only if the client commits by a timer.
	commitTimer = anyOf(franz+`\(\*groupConsumer\)\.loopCommit`, kafkaGo+`\(\*Reader\)\.commitLoopInterval`)
	// These threads work for one that waits in transfers.
	transferPool = anyOf(`s3transfer\.tasks\..*`)
	// See node.js for this one.
	notAwaited = anyOf(`not awaited`)
	// See sitecustomize.py for these three.
	hasReturned = anyOf(`has returned`)
	librdkafka  = anyOf(`librdkafka`)
	unknownCall = anyOf(`\?`)
)
